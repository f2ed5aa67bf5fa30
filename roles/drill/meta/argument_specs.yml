---
argument_specs:
  main:
    short_description: Breaks a cluster's endpoint in every way there is, and measures what that costs
    description:
      - Runs on the controller and delegates to the hosts it is told of. Refuses to begin on a cluster that is not well, and waits until it is well
        again after each fault.
      - Everything it breaks is mended after a bounded time by the host itself, whatever becomes of the controller.
    author: Quorum contributors
    options:
      drill_confirm:
        description: Must be C(yes), since the drill breaks things.
        type: bool
        default: false
      drill_endpoint_name:
        description: The endpoint's name, for which its certificate is.
        type: str
        required: true
      drill_endpoint_address:
        description: The virtual IP address.
        type: str
        required: true
      drill_endpoint_port:
        description: The endpoint's port.
        type: int
        default: 16443
      drill_ca_certificate:
        description: The cluster's CA, PEM.
        type: str
        required: true
      drill_nodes:
        description: The nodes by their names in the inventory, each with C(name) in the cluster, C(address), and whether it is a C(control_plane).
        type: dict
        required: true
      drill_proxies:
        description: The hosts that can have the address, by their names in the inventory, each with C(address) and C(interface).
        type: dict
        required: true
      drill_state_file:
        description: The file in which the proxies say what they are worth.
        type: str
        default: /run/quorum-kubeadm/proxy
      drill_timings:
        description: >-
          Timings that are otherwise than read from the proxies' configuration files, by the names of the class C(Timings) in the module_utils
          C(failover).
        type: dict
        default: {}
      drill_faults:
        description: What to break, in this order, by the names in C(docs/operations/drill.md). Empty for all faults but those of overload.
        type: list
        elements: str
        default: []
      drill_repeats:
        description: How many times each.
        type: int
        default: 3
      drill_budget:
        description: Seconds of outage that a fault may cost.
        type: float
        default: 1.0
      drill_write_budget:
        description: Seconds for which nothing may be written after etcd's leader was lost.
        type: float
        default: 2.0
      drill_lead:
        description: Seconds of measuring before something is broken.
        type: float
        default: 1
      drill_hold:
        description: Seconds for which it stays broken.
        type: float
        default: 3
      drill_quiet:
        description: Seconds after it was mended for which the drill itself does nothing but measure.
        type: float
        default: 3
      drill_tail:
        description: Seconds of measuring after the cluster is well again.
        type: float
        default: 1
      drill_recovery:
        description: Seconds within which the cluster must be well again.
        type: int
        default: 300
      drill_probes:
        description: The hosts that measure, by their names in the inventory. Empty for hosts outside each fault, workers first.
        type: list
        elements: str
        default: []
      drill_probe_count:
        description: How many hosts measure when none are named.
        type: int
        default: 1
      drill_rate:
        description: New connections a second from each of them, at most 200.
        type: int
        default: 20
      drill_output:
        description: A directory on the controller. Each drill makes one in it.
        type: path
        default: drill
      drill_power_off_command:
        description: >-
          A command on the controller, as a list of words, that powers the machine off at once; without it the machine resets itself. C({host}) in it
          stands for the host's name in the inventory.
        type: list
        elements: str
        default: []
      drill_power_on_command:
        description: A command on the controller, as a list of words, that powers it on again. C({host}) in it stands for the host's name in the inventory.
        type: list
        elements: str
        default: []
      drill_freeze_command:
        description: >-
          A command on the controller, as a list of words, that stops the machine's processors. C({host}) in it stands for the host's name in the
          inventory.
        type: list
        elements: str
        default: []
      drill_thaw_command:
        description: A command on the controller, as a list of words, that lets them go on. C({host}) in it stands for the host's name in the inventory.
        type: list
        elements: str
        default: []
      drill_cut_off_command:
        description: >-
          A command on the controller, as a list of words, that keeps every frame from and to the machine while its link stays up. C({host}) in it
          stands for the host's name in the inventory.
        type: list
        elements: str
        default: []
      drill_reconnect_command:
        description: A command on the controller, as a list of words, that lets them pass again. C({host}) in it stands for the host's name in the inventory.
        type: list
        elements: str
        default: []
      drill_pull_cable_command:
        description: A command on the controller, as a list of words, that takes the link down. C({host}) in it stands for the host's name in the inventory.
        type: list
        elements: str
        default: []
      drill_plug_cable_command:
        description: A command on the controller, as a list of words, that brings it up again. C({host}) in it stands for the host's name in the inventory.
        type: list
        elements: str
        default: []
      drill_reboot_command:
        description: >-
          A command on the controller, as a list of words, that shuts the machine down in order, or reboots it. C({host}) in it
          stands for the host's name in the inventory.
        type: list
        elements: str
        default: []
      drill_block_vrrp_command:
        description: >-
          A command on the controller, as a list of words, that drops IP protocol 112 from and to the machine. C({host}) in it stands for
          the host's name in the inventory.
        type: list
        elements: str
        default: []
      drill_pass_vrrp_command:
        description: >-
          A command on the controller, as a list of words, that lets it pass again. C({host}) in it stands for the host's name in the inventory.
        type: list
        elements: str
        default: []
      drill_boot_command:
        description: >-
          A command on the controller, as a list of words, that starts the machine after O(drill_reboot_command), if that does not. C({host}) in it
          stands for the host's name in the inventory.
        type: list
        elements: str
        default: []
