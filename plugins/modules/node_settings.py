#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Set what Kubernetes wants of a Linux host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: node_settings
short_description: Configure host names, kernel modules, kernel parameters and swap for a Kubernetes node
version_added: 0.1.0
author: Quorum contributors (@quorum)
description:
  - Adds the nodes to C(/etc/hosts), loads kernel modules, sets kernel parameters, turns swap off, and keeps NetworkManager and systemd-networkd from managing
    the pods' interfaces and routes. The settings apply at once and at every boot.
  - These are one module because each check is instant, and separate tasks would each need a round trip.
extends_documentation_fragment: quorum.kubeadm.attributes.changes
attributes: {diff_mode: {support: full}}
options:
  hosts:
    description:
      - Names and addresses that get lines of their own in C(/etc/hosts), as M(quorum.kubeadm.hosts_entries) writes them for the owner V(nodes).
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: A host name.
        type: str
        required: true
      address:
        description: An IPv4 or IPv6 address of it.
        type: str
        required: true
  kernel_modules:
    description:
      - Modules to load. One that the kernel has built in counts as loaded.
    type: list
    elements: str
    default: []
  sysctls:
    description:
      - Kernel parameters by name. One that is not as wanted in the running kernel is set, whoever changed it.
      - At boot they override all other files, and a unit sets them and loads O(kernel_modules) once more before the kubelet starts.
    type: dict
    default: {}
  kernel_only:
    description: Whether to leave C(/etc/hosts) as it is, whatever O(hosts) says.
    type: bool
    default: false
    version_added: 0.25.0
  minimum_sysctls:
    description:
      - Numeric kernel parameters by name, which are raised to at least these values and never lowered.
      - O(sysctls) and other files in C(sysctl.d) take precedence; a lower value in such a file causes a warning.
      - Ignored in a container, whose limits are those of its host.
    type: dict
    default: {}
    version_added: 0.3.0
  swap:
    description:
      - V(off) turns every swap area off, comments those in C(/etc/fstab) out, and masks or disables the units that would turn one on at boot.
      - V(keep) leaves swap alone.
    type: str
    choices: ["off", keep]
    default: keep
  unmanaged_interfaces:
    description:
      - Interfaces, as patterns with V(*), that NetworkManager and systemd-networkd must not touch where they manage the host's network.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Prepare the kernel for pods
  quorum.kubeadm.node_settings:
    kernel_modules: [overlay, br_netfilter]
    sysctls:
      net.ipv4.ip_forward: 1
    swap: "off"
  become: true
"""

RETURN = r"""
changes:
  description: What was changed, or would be in check mode.
  returned: success
  type: list
  elements: str
  sample: [load overlay, set net.ipv4.ip_forward = 1 (was 0)]
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.hosts_file import Entry, HostsFileError
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.settings_change import Settings


def main() -> None:
    """Make the host as wanted."""
    module = AnsibleModule(
        argument_spec={
            "hosts": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {"name": {"type": "str", "required": True}, "address": {"type": "str", "required": True}},
            },
            "kernel_modules": {"type": "list", "elements": "str", "default": []},
            "sysctls": {"type": "dict", "default": {}},
            "kernel_only": {"type": "bool", "default": False},
            "minimum_sysctls": {"type": "dict", "default": {}},
            "swap": {"type": "str", "choices": ["off", "keep"], "default": "keep"},
            "unmanaged_interfaces": {"type": "list", "elements": "str", "default": []},
        },
        supports_check_mode=True,
    )
    params = module.params
    settings = Settings(module.check_mode)
    try:
        for path in () if params["kernel_only"] else settings.hosts([Entry(**entry) for entry in params["hosts"]]):
            if not module.check_mode:
                module.set_default_selinux_context(path, False)
        settings.apply(params)
    except (HostsFileError, Refused) as error:
        module.fail_json(msg=str(error), changes=settings.changes)
    except OSError as error:
        module.fail_json(msg=f"{error.filename}: {error.strerror}", changes=settings.changes)
    for warning in settings.warnings:
        module.warn(warning)
    module.exit_json(changed=bool(settings.changes), changes=settings.changes, diff=settings.diff)


if __name__ == "__main__":
    main()
