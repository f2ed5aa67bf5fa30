---
platforms:
  - {name: quorum-forwarder-proxy, address: 198.18.66.11, groups: [proxy]}
  - {name: quorum-forwarder-node, address: 198.18.66.12, groups: [api]}
