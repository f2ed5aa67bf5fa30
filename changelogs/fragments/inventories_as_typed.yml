---
minor_changes:
  - >-
    Inputs are converted as Ansible's modules convert their options: text for numbers and booleans, one value or commas for a list, a leading ``v`` of a
    version, any letter case of a choice. INI inventories and ``-e cluster_drain_timeout=900`` therefore work. Secrets are used exactly as written.
  - A host in both ``control_planes`` and ``workers`` becomes a control plane without the taint.
  - The plan prints the address of every new node, and names the hosts of other groups that are not part of the cluster.
  - The module ``node_info`` returns ``node_ip``, the address with which a node joined.
bugfixes:
  - >-
    A new node no longer gets the public address of its default route when ``ip``, ``ansible_host`` or the virtual IP point to its private network. An
    ambiguous case is refused before any change. Members keep their addresses, and nodes that join them use the same network.
  - Proxies that share no network are advised to use ``node_local``, instead of an address in a network that does not exist.
