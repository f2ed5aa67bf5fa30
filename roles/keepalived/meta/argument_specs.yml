---
argument_specs:
  main:
    short_description: Provide a virtual IP address with keepalived
    description:
      - Installs keepalived and configures it to hold a virtual IP address on one of several hosts, with VRRP version 3 between the listed peers.
    author: Quorum contributors
    options:
      keepalived_vip:
        description: The virtual IP address, such as C(192.0.2.10). With the prefix length of its network (C(/24)), the kernel may use it as a source address.
        type: str
        required: true
      keepalived_second_vip:
        description: A virtual IP address of the other IP family, which moves together with the first.
        type: str
        default: ""
      keepalived_further_addresses:
        description: Further IP addresses on the same interface, which follow the virtual IP and never cause it to move.
        type: list
        elements: str
        default: []
        version_added: 0.21.0
      keepalived_interface:
        description: The interface for the virtual IP.
        type: str
        required: true
      keepalived_address:
        description: This host's address on that interface, the source of its VRRP advertisements.
        type: str
        required: true
      keepalived_peers:
        description: The addresses of all other hosts. Advertisements are sent only to them, and accepted only from them. Empty for multicast.
        type: list
        elements: str
        default: []
      keepalived_router_id:
        description: The virtual router id, 1 to 255, the same on all these hosts and different from all others on the network segment.
        type: int
        required: true
      keepalived_priority:
        description: >-
          This host's priority, 1 to 254. The healthy host with the highest one takes the address if no host holds it. All hosts need different priorities, as
          far apart as possible, but less than 127 between the highest and the lowest.
        type: int
        required: true
      keepalived_advert_interval:
        description: Milliseconds between two advertisements, in steps of ten. A failed active router is replaced after more than three intervals.
        type: int
        default: 100
      keepalived_state_file:
        description:
          - The file in which the proxy on this host reports its health, the C(haproxy_state_file) of the role P(quorum.kubeadm.haproxy#role).
          - >-
            1 is healthy and keeps the address, 0 is healthy, -1 ranks below every healthy host, and -2 or less is unusable. keepalived reads the file when it
            changes.
          - It must be in a dedicated directory below C(/run). Empty for none.
        type: str
        default: ""
      keepalived_bundle_path:
        description: The directory of a bundle on the controller, which is tried for keepalived before the host's repositories.
        type: str
        default: ""
        version_added: 0.17.0
      keepalived_node:
        description: The result C(node) of M(quorum.kubeadm.node_info), if the play has it already. If empty, the role runs the module.
        type: dict
        default: {}
