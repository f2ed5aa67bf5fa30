---
argument_specs:
  main:
    short_description: Prepare a Linux host for Kubernetes
    description:
      - Adds the nodes to /etc/hosts, loads kernel modules, sets kernel parameters and disables swap, now and at every boot.
    author: Quorum contributors
    options:
      node_hosts:
        description: Names and addresses to add to /etc/hosts. Such a name is removed from any other line.
        type: list
        elements: dict
        default: []
        options:
          name:
            description:
              - The host's name.
            type: str
            required: true
          address:
            description:
              - Its IPv4 or IPv6 address.
            type: str
            required: true
      node_kernel_modules:
        description:
          - Kernel modules to load. Those that the kernel has built in count as loaded.
          - Without br_netfilter in the list the bridge's kernel parameters are not set either.
        type: list
        elements: str
        default: [overlay, br_netfilter, nf_conntrack]
      node_packages:
        description: Packages of the distribution to install first, such as iptables, which the kubelet and the CNI plugins run.
        type: list
        elements: str
        default: []
      node_bundle_path:
        description: The directory of a bundle on the controller, which is tried for the packages before the host's repositories.
        type: str
        default: ""
        version_added: 0.17.0
      node_facts:
        description: The result C(node) of the module node_info, if the play has it already. Otherwise the role gathers it when it installs packages.
        type: dict
        default: {}
      node_sysctls:
        description: Kernel parameters that add to or override those that Kubernetes needs.
        type: dict
        default: {}
      node_swap:
        description:
          - Whether swap is turned off, now and at boot, or left as it is.
        type: str
        choices: ["off", keep]
        default: "off"
