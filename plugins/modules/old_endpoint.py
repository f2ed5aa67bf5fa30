#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record the endpoint that a cluster is leaving, check that a host no longer uses it, and forget it."""

from __future__ import annotations

DOCUMENTATION = r"""
module: old_endpoint
short_description: Track the old control plane endpoint on a host while it is replaced
version_added: 0.4.0
author: Quorum contributors (@quorum)
description:
  - A change of the endpoint overwrites the files that name the old one. The record in C(/var/lib/quorum.kubeadm/endpoint-change.json) tells the next run what
    an interrupted one has still to remove.
  - Requires C(become).
extends_documentation_fragment:
  - quorum.kubeadm.attributes.changes
  - quorum.kubeadm.internal
options:
  state:
    description:
      - V(recorded) writes O(record), and copies C(/etc/hosts) to C(/var/lib/quorum.kubeadm/backups).
      - V(unused) waits until neither the kubelet nor a pod on the host network is connected to one of O(peers), and fails if one stays.
      - V(disconnected) resets the connections that the host has accepted at O(peers), if C(ss) and the kernel can. Added in 0.21.0.
      - V(absent) takes the record's virtual addresses off the interfaces, and removes the record.
    type: str
    choices: [recorded, unused, disconnected, absent]
    required: true
  record:
    description: The keys C(since), C(servers), C(addresses) and C(virtual), as the plan has them.
    type: dict
    default: {}
  peers:
    description: Where the old endpoint listens, each as C(address:port).
    type: list
    elements: str
    default: []
  timeout:
    description: Seconds to wait with O(state=unused).
    type: float
    default: 30
"""

EXAMPLES = r"""
- name: Check that nothing uses the old endpoint
  quorum.kubeadm.old_endpoint:
    state: unused
    peers: ["192.0.2.10:8443"]
"""

RETURN = r"""
path:
  description: Where the record is kept.
  returned: success
  type: str
  sample: /var/lib/quorum.kubeadm/endpoint-change.json
"""

from pathlib import Path
from typing import Any, Mapping

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import step_records
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner, run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused, failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, last_problem
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.clients import connected
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.proxy_daemons import release
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.backups import keep_copy
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_remains import ENDPOINT_RECORD


def work(params: Mapping[str, Any], check_mode: bool, runner: Runner, root: Path = Path("/")) -> bool:
    """Bring the host into the state; return whether that changed it."""
    path = root / ENDPOINT_RECORD
    there = step_records.load(path, strict=True)
    if params["state"] == "unused":
        if not check_mode and (users := last_problem(lambda: ", ".join(connected(params["peers"], root)), Deadline(params["timeout"]), 1.0)):
            raise Refused(f"the old endpoint stays, since it still has connections from {users}: point them at the new one, or restart them")
        return False
    if params["state"] == "disconnected":
        words = ["ss", "--tcp", "--numeric", "--no-header", *([] if check_mode else ["--kill"]), "state", "established", "src"]
        return bool("".join(runner([*words, peer]).stdout for peer in params["peers"]))
    wanted = params["record"] if params["state"] == "recorded" else None
    if wanted == there or check_mode:
        return bool(wanted != there)
    if wanted is None:
        for address in there["virtual"]:
            release(address, runner)
        step_records.clear(path)
    else:
        keep_copy(root / "etc/hosts")
        step_records.store(path, wanted)
    return True


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": ["recorded", "unused", "disconnected", "absent"], "required": True},
            "record": {"type": "dict", "default": {}},
            "peers": {"type": "list", "elements": "str", "default": []},
            "timeout": {"type": "float", "default": 30},
        },
        supports_check_mode=True,
    )
    with failing(module):
        changed = work(module.params, module.check_mode, run)
    module.exit_json(changed=changed, path=f"/{ENDPOINT_RECORD}")


if __name__ == "__main__":
    main()
