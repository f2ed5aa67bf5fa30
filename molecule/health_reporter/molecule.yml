---
platforms:
  - {name: quorum-reporter-api, address: 198.18.66.12, groups: [api]}
