---
argument_specs:
  main:
    short_description: Open ports for specific hosts in firewalld, ufw or nftables
    description:
      - Opens ports of this host to other hosts, and removes rules of earlier runs that are no longer listed.
      - Does not start firewalld or enable ufw, since either may block SSH. Other rules are not changed.
    author: Quorum contributors
    options:
      firewall_kind:
        description: The firewall to configure. C(none) removes this role's rules from any firewall.
        type: str
        choices: [none, firewalld, ufw, nftables]
        required: true
      firewall_openings:
        description: The incoming traffic to allow. C(sources) are addresses, networks, names from C(firewall_peers), or C(any).
        type: list
        elements: dict
        default: []
        options:
          purpose:
            description: A comment for the rule.
            type: str
            required: true
          protocol:
            description: One of C(tcp), C(udp), C(vrrp) and C(ipencap), which is IP in IP and unknown to ufw.
            type: str
            default: tcp
          port:
            description: A port, or a range such as C(30000-32767). Omitted for a protocol without ports.
            type: str
            default: ""
          sources:
            description: The allowed sources.
            type: list
            elements: str
            required: true
      firewall_peers:
        description: Named lists of addresses and networks, for use in C(sources).
        type: dict
        default: {}
      firewall_pods:
        description: The pod subnets, whose traffic firewalld and ufw allow the host to forward.
        type: list
        elements: str
        default: []
      firewall_closes:
        description: Whether nftables drops all other incoming traffic, except SSH, ICMP, DHCP and replies.
        type: bool
        default: false
      firewall_ssh_ports:
        description: The SSH ports, which nftables never blocks.
        type: list
        elements: int
        default: [22]
      firewall_bundle_path:
        description: The directory of a bundle on the controller, which is tried for nftables before the host's repositories.
        type: str
        default: ""
        version_added: 0.17.0
      firewall_node:
        description: >-
          The result C(node) of M(quorum.kubeadm.node_info), if the play has it already. If empty, the role runs the module when it has to install nftables.
        type: dict
        default: {}
