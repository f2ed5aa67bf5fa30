#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find and erase what etcd's files still have of values that were encrypted anew.

The member does not answer while it is defragmented. Erase on one host at a time, within the role `node_maintenance`.
"""

from __future__ import annotations

DOCUMENTATION = r"""
module: _etcd_old_values
short_description: Internal. Find or erase the values in etcd's files that are not encrypted with the current key
author: Quorum contributors (@quorum)
description: Works on the files of this host's etcd member, if it has one. It returns no value, and never stops the member.
options:
  state:
    description:
      - V(found) searches the files, and changes nothing. On a control plane without a member, it reads the objects from etcd instead.
      - V(noted) returns the present moment of etcd, after C(settle) seconds.
      - >-
        V(erased) compacts the history before C(moment), defragments the member and deletes the segments of its WAL up to then. It fails if a search then finds
        anything.
    type: str
    choices: [found, noted, erased]
    default: found
  layout:
    description: The providers of each resource, without their secrets. A value is old unless the first of them has encrypted it.
    type: dict
    default: {}
  prefix:
    description: What the cluster's keys begin with.
    type: str
    default: /registry
  moment:
    description: What C(state=noted) has returned after all objects were rewritten.
    type: list
    elements: int
  settle:
    description: Seconds for lists and watches that began before the moment to get past it. A compaction would end them.
    type: int
    default: 30
  timeout:
    description: Seconds that each step may take. It gets at least one for each 10 MiB of the database.
    type: float
    default: 300
"""

EXAMPLES = r"""
# See playbooks/rotate_encryption_key.yml.
"""

import time
from pathlib import Path
from typing import Any, Mapping

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import scheduled_snapshots
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.etcd_snapshot import NoRoomError
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.restored_node import KEPT, STAGED
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused, failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption import stored_objects
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd, old_values
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_remains import HANDED_OVER
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ETCD_MANIFEST, KUBERNETES
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.etcd import member

COPIES = (f"{scheduled_snapshots.DIRECTORY}/*.db*", f"{KEPT}/*", STAGED, f"{HANDED_OVER}/*", f"{KUBERNETES}/tmp/kubeadm-backup-etcd-*")


def copies(own: member.Local | None, root: Path) -> list[str]:
    repaired = [path for place in (own.data, own.wal.parent) for path in place.glob("before-repair-*")] if own else []
    return sorted({str(path) for path in (*repaired, *(path for pattern in COPIES for path in root.glob(pattern.lstrip("/"))))})


def work(params: Mapping[str, Any], check_mode: bool, root: Path = Path("/")) -> dict[str, Any]:
    own, state = member.local(root), params["state"]
    if own is None:
        if state == "noted" or (root / ETCD_MANIFEST).exists():
            raise Refused(f"/{ETCD_MANIFEST} does not say where etcd has its data: give it the flag --data-dir and no --config-file, and run again")
        live = stored_objects.old_live_value(root, params["layout"]) if state == "found" else None
        return {"changed": False, "found": [f"etcd has {live}"] if live else [], "copies": copies(own, root)}
    if state == "noted":
        moment = old_values.now(own.client_url, etcd.client(root))
        time.sleep(0 if check_mode else params["settle"])
        return {"changed": False, "moment": list(moment)}
    files = old_values.Files(own.data / "member", own.wal)
    if state == "found":
        return {"changed": False, "found": old_values.find(files, params["prefix"], params["layout"])}
    if not check_mode:
        old_values.erase(old_values.Moment(*params["moment"]), files, own.client_url, etcd.client(root), params["timeout"])
        if left := old_values.find(files, params["prefix"], params["layout"]):
            raise Refused(
                f"old values remain: {'; '.join(left)}. Move a file that is not etcd's own elsewhere. If the API does not list an object, install its "
                "CustomResourceDefinition again, or delete its key from etcd (docs/operations/etcd.md#run-etcdctl)"
            )
    return {"changed": True, "copies": copies(own, root)}


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": ["found", "noted", "erased"], "default": "found"},
            "layout": {"type": "dict", "default": {}},
            "prefix": {"type": "str", "default": "/registry"},
            "moment": {"type": "list", "elements": "int"},
            "settle": {"type": "int", "default": 30},
            "timeout": {"type": "float", "default": 300},
        },
        required_if=[("state", "erased", ["moment"])],
        supports_check_mode=True,
    )
    with failing(module):
        try:
            result = work(module.params, module.check_mode)
        except (etcd.EtcdError, NoRoomError, OSError) as error:
            raise Refused(f"etcd's files may still have old values: {error}. Check etcd's health and the free space of its disk, and run again") from None
    module.exit_json(**result)


if __name__ == "__main__":
    main()
