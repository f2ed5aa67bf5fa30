#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give names their lines in /etc/hosts."""

from __future__ import annotations

DOCUMENTATION = r"""
module: hosts_entries
short_description: Manage entries in /etc/hosts
version_added: 0.1.0
author: Quorum contributors (@quorum)
description:
  - Maps each name to exactly the given addresses. If another line maps the name to another address, the name is removed from that line.
  - Keeps the line with the machine's own name, such as Debian's C(127.0.1.1 cp1.example.org cp1), whose first name is the machine's fully qualified name.
  - Marks each line with its owner, so that lines that are no longer wanted can be removed.
  - Pods on the host network have a copy of the file from when they started. A copy in which the owner's lines differ is updated in place, so that kube-proxy
    finds the endpoint's new address without a restart.
  - If cloud-init regenerates the file at every boot (C(manage_etc_hosts)), its template gets the same lines.
extends_documentation_fragment: quorum.kubeadm.attributes.changes
attributes: {diff_mode: {support: full}}
options:
  owner:
    description:
      - The owner of the lines, as one word. Lines of other owners are left alone, unless they have a name of O(entries) or O(absent).
    type: str
    required: true
  entries:
    description:
      - All lines of the owner, in their order. A name with two addresses has two of them.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description:
          - The host name.
        type: str
        required: true
      address:
        description:
          - Its IP address.
        type: str
        required: true
  absent:
    description:
      - Names to remove from the file, including from lines that this module did not write.
    type: list
    elements: str
    default: []
  refuse_own_names:
    description:
      - Whether to fail if a name in O(entries) is one of the machine's own host names. Use it for names that must resolve to another host.
    type: bool
    default: false
    version_added: 0.2.0
  path:
    description:
      - The file.
    type: path
    default: /etc/hosts
  root:
    description:
      - The root directory under which the pods' copies of the file and the template are found.
    type: path
    default: /
"""

EXAMPLES = r"""
- name: Name the nodes
  quorum.kubeadm.hosts_entries:
    owner: nodes
    entries:
      - {name: cp1, address: 192.0.2.11}
      - {name: cp2, address: 192.0.2.12}
  become: true

- name: Let the endpoint's name go
  quorum.kubeadm.hosts_entries:
    owner: endpoint
    entries: []
  become: true
"""

RETURN = r"""
lines:
  description: The owner's lines as they are now, or would be in check mode.
  returned: success
  type: list
  elements: str
  sample: ["192.0.2.10 api.example.org # quorum.kubeadm endpoint"]
pods:
  description: The pods on the host's network whose copy of the file was rewritten, or would be in check mode.
  returned: success
  type: list
  elements: str
  sample: [kube-system/kube-proxy-x7k2p]
"""

from ansible.module_utils.basic import AnsibleModule  # noqa: E402

from ansible_collections.quorum.kubeadm.plugins.module_utils._host.hosts_change import set_entries  # noqa: E402
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.hosts_file import Entry, HostsFileError  # noqa: E402


def main() -> None:
    """Write the file when a line differs."""
    module = AnsibleModule(
        argument_spec={
            "owner": {"type": "str", "required": True},
            "entries": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {"name": {"type": "str", "required": True}, "address": {"type": "str", "required": True}},
            },
            "absent": {"type": "list", "elements": "str", "default": []},
            "refuse_own_names": {"type": "bool", "default": False},
            "path": {"type": "path", "default": "/etc/hosts"},
            "root": {"type": "path", "default": "/"},
        },
        supports_check_mode=True,
    )
    params = module.params
    try:
        entries = [Entry(**entry) for entry in params["entries"]]
        change = set_entries(
            params["owner"], entries, params["absent"], params["path"], params["root"], module.check_mode, refuse_own=params["refuse_own_names"]
        )
        for edit in change.edits if not module.check_mode else ():
            module.set_default_selinux_context(edit.path, False)
    except (HostsFileError, OSError) as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=change.changed, lines=change.lines, pods=change.pods, diff=[edit.diff for edit in change.edits])


if __name__ == "__main__":
    main()
