#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Apply one of the remedies for etcd."""

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_repair
short_description: Apply a remedy to the local etcd member
version_added: 0.17.0
author: Quorum contributors (@quorum)
description:
  - Does what the playbook C(quorum.kubeadm.repair) has decided from the evidence of all hosts. Needs no API server.
  - Old data is moved to C(before-repair-*) in etcd's data directory.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.changes
  - quorum.kubeadm.internal
options:
  remedy:
    description:
      - V(rebuild) replaces the member by a learner, and promotes that.
      - V(continue) makes a new cluster of the member's data.
      - V(make_room) compacts, defragments all members, and clears the alarm NOSPACE.
      - V(raise_quota) restarts the member with O(quota).
      - V(disarm) clears the alarm CORRUPT.
      - V(resume) starts an API server that waits in the kubelet's back-off. V(restart) also ends one that runs, to empty its caches.
    type: str
    choices: [rebuild, continue, make_room, raise_quota, disarm, resume, restart]
    required: true
  peers:
    description: For V(rebuild), the client URLs of the other members that have a quorum.
    type: list
    elements: str
    default: []
  damaged:
    description: For V(rebuild), the IDs of the members to remove.
    type: list
    elements: str
    default: []
  disarm:
    description: For V(rebuild), whether to clear the alarm CORRUPT once they are removed.
    type: bool
    default: false
  cluster:
    description: For V(continue), the ID of the cluster that has lost its quorum. Without it, only an interrupted call is finished.
    type: str
    default: ""
  gone:
    description: For V(continue), the peer URLs at whose addresses nothing may answer.
    type: list
    elements: str
    default: []
  quota:
    description: For V(raise_quota), the bytes that the database may take.
    type: int
    default: 0
    version_added: 0.25.0
  timeout:
    description: Seconds that etcd may take to copy or defragment its database.
    type: float
    default: 600
"""

EXAMPLES = r"""
- name: Rebuild the member from the others
  quorum.kubeadm.etcd_repair:
    remedy: rebuild
    peers: ["https://192.0.2.11:2379", "https://192.0.2.12:2379"]
    damaged: [8e9e05c52164694d]
"""

RETURN = r"""
kept:
  description: The directories to which this call has moved old data.
  returned: success
  type: list
  elements: str
note:
  description: The same as a sentence.
  returned: if data was moved
  type: str
"""

from functools import partial
from pathlib import Path
from typing import Any, Callable, Mapping

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcdutl import EtcdutlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import NotUp
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.etcd import member, pods, remedies, space

ROOT = Path("/")


def work(params: Mapping[str, Any], check_mode: bool, runner: Runner, warn: Callable[[str], None], root: Path = ROOT) -> dict[str, Any]:
    """Apply the remedy."""
    remedy, own, deadline = params["remedy"], member.local(root), Deadline(params["timeout"])
    kept: list[str] = []
    problem = None
    if check_mode:
        return {"changed": True, "kept": kept}
    if remedy in ("resume", "restart"):
        problem = pods.resume_api_server(runner, root, restart=remedy == "restart")
    elif own is None:
        raise Refused(
            "etcd's data directory is unknown, because etcd.yaml is missing or does not name it: run `ansible-playbook quorum.kubeadm.repair` to see the cause"
        )
    elif remedy == "rebuild":
        kept, problem = remedies.rebuild(own, params["peers"], params["damaged"], params["disarm"], deadline, runner, root)
    elif remedy == "continue":
        kept, problem = remedies.continue_alone(own, params["cluster"], params["gone"], deadline, runner, root)
    elif remedy == "raise_quota":
        space.raise_quota(own, params["quota"], runner, root)
    elif remedy == "make_room":
        if warning := space.make_room(own, root, params["timeout"]):
            warn(warning)
    else:
        member.disarm(etcd.asker(root, 10), own.client_url, "CORRUPT")
    # No failure: it may have a second cause, which the next round finds.
    if problem:
        warn(f"the API server is not ready yet: {problem}")
    return {"changed": True, "kept": kept, **({"note": f"etcd's old data is in {' and '.join(kept)}"} if kept else {})}


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "remedy": {"type": "str", "choices": ["rebuild", "continue", "make_room", "raise_quota", "disarm", "resume", "restart"], "required": True},
            "peers": {"type": "list", "elements": "str", "default": []},
            "damaged": {"type": "list", "elements": "str", "default": []},
            "disarm": {"type": "bool", "default": False},
            "cluster": {"type": "str", "default": ""},
            "gone": {"type": "list", "elements": "str", "default": []},
            "quota": {"type": "int", "default": 0},
            "timeout": {"type": "float", "default": 600},
        },
        supports_check_mode=True,
    )
    answer(module, partial(work, warn=module.warn), Refused, NotUp, etcd.EtcdError, EtcdutlError)


if __name__ == "__main__":
    main()
