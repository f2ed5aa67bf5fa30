---
argument_specs:
  main:
    short_description: Install updates and reboot a host if required
    description:
      - Optionally installs system updates, and reboots the host if it requires a reboot, or unconditionally. Waits until it has booted.
      - Held packages, including Kubernetes and containerd, are not updated.
    author: Quorum contributors
    options:
      reboot_always:
        description: Whether to reboot even if the host does not require it.
        type: bool
        default: false
      reboot_updates:
        description: Whether to install system updates first.
        type: bool
        default: false
      reboot_updates_downloaded:
        description: Whether the entry point C(prepare) has run, so that APT need not fetch the package lists again.
        type: bool
        default: false
      reboot_timeout:
        description: Seconds within which the host must be reachable again, and for which another package manager is waited for.
        type: int
        default: 600
      reboot_boot_id_command:
        description: >-
          A command on the host whose output changes with every boot. The kernel's boot ID does not work in a container, which shares it with its host.
        type: str
        default: cat /proc/sys/kernel/random/boot_id
      reboot_command:
        description: >-
          A command on the controller, as a list of arguments, that reboots the machine and returns once the reboot has begun. C({host}) is replaced by the
          host's inventory name. If empty, the machine reboots itself.
        type: list
        elements: str
        default: []
      reboot_facts:
        description: What M(quorum.kubeadm.node_info) returned as C(node). If empty, the role gathers it.
        type: dict
        default: {}
        version_added: 0.4.0
  prepare:
    short_description: Fetch the package lists and download the system's updates
    description:
      - Installs nothing. Fails if a repository does, so use it before a node is drained.
    author: Quorum contributors
    options:
      reboot_timeout:
        description: Seconds within which the host must be reachable again, and for which another package manager is waited for.
        type: int
        default: 600
      reboot_facts:
        description: What M(quorum.kubeadm.node_info) returned as C(node). If empty, the role gathers it.
        type: dict
        default: {}
        version_added: 0.4.0
