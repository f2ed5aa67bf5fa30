#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let the etcd member of this host give back the space that its database does not use."""

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_defragment
short_description: Defragment the local etcd member
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - etcd rewrites its database without the unused pages. It never does so by itself, so the file, which counts against the quota, otherwise only grows.
  - The member, and the API server on the same node, do not answer for some seconds. Run this on one control plane at a time, within the role
    P(quorum.kubeadm.node_maintenance#role), which first moves traffic and etcd's leadership away.
  - Under the alarm NOSPACE, whatever O(above) says, it compacts, defragments all members one at a time, clears the alarm and tests a write, as the playbook
    C(quorum.kubeadm.repair) does. It fails if the alarm stays, and names the largest resources.
  - Requires C(become), to read etcd's keys.
extends_documentation_fragment: quorum.kubeadm.attributes.changes
options:
  above:
    description: How many MiB of the database are not in use before it is worth it.
    type: int
    default: 100
  timeout:
    description: Seconds that etcd may take. It gets at least one for each 10 MiB of its database.
    type: float
    default: 300
"""

EXAMPLES = r"""
- name: Give back what etcd does not use
  quorum.kubeadm.etcd_defragment:
    above: 100
"""

RETURN = r"""
before:
  description: What the database took on the disk before, in bytes.
  returned: success
  type: int
  sample: 1717986918
after:
  description: What it takes now; in check mode, what of it is in use.
  returned: success
  type: int
  sample: 104857600
disarmed:
  description: Whether the alarm NOSPACE was cleared.
  returned: success
  type: bool
"""

from pathlib import Path
from typing import Any, Callable

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.etcd import member, space

ROOT = Path("/")
MEBIBYTE = 2**20
# Bytes that a slow disk rewrites in a second.
SLOWEST = 10 * MEBIBYTE


def give_back(ask: etcd.Ask, endpoints: list[str], above: int, check_mode: bool) -> dict[str, Any]:
    """Defragment the member at these endpoints where it has more than `above` MiB to give back."""
    before = etcd.status(ask, endpoints)
    size, in_use = before["db_size"] or 0, before["db_in_use"] or 0
    if size - in_use <= above * MEBIBYTE:
        return {"changed": False, "before": size, "after": size, "disarmed": False}
    if check_mode:
        return {"changed": True, "before": size, "after": in_use, "disarmed": False}
    etcd.defragment(ask, endpoints)
    after = etcd.status(ask, endpoints)
    has_room = after["quota"] is None or (after["db_size"] or 0) < after["quota"]
    return {"changed": True, "before": size, "after": after["db_size"], "disarmed": has_room and etcd.disarm(ask, endpoints, "NOSPACE")}


def work(endpoints: list[str], above: int, timeout: float, check_mode: bool, warn: Callable[[str], None]) -> dict[str, Any]:
    """Defragment this member, or all if etcd has no room."""
    # Its status lists the alarms of all members, and needs no quorum.
    status = etcd.patient(etcd.asker(ROOT, timeout))(f"{endpoints[0]}/v3/maintenance/status", {})
    timeout = max(timeout, int(status.get("dbSize", 0)) / SLOWEST)
    ask, own = etcd.patient(etcd.asker(ROOT, timeout)), member.local(ROOT)
    if "NOSPACE" not in str(status.get("errors")):
        return give_back(ask, endpoints, above, check_mode)
    if own is None:
        raise Refused("etcd has raised NOSPACE, and its manifest on this host names no data directory: run this on another member")
    before = etcd.status(ask, endpoints)
    if check_mode:
        return {"changed": True, "before": before["db_size"], "after": before["db_in_use"], "disarmed": False}
    if warning := space.make_room(own, ROOT, timeout):
        warn(warning)
    return {"changed": True, "before": before["db_size"], "after": etcd.status(ask, endpoints)["db_size"], "disarmed": True}


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={"above": {"type": "int", "default": 100}, "timeout": {"type": "float", "default": 300}},
        supports_check_mode=True,
    )
    try:
        endpoints = etcd.local_endpoints(ROOT)
        if not endpoints:
            module.fail_json(msg="kubeadm runs no etcd on this host")
        answer = work(endpoints, module.params["above"], module.params["timeout"], module.check_mode, module.warn)
    except Refused as error:
        module.fail_json(msg=str(error))
    except (etcd.EtcdError, OSError) as error:
        module.fail_json(msg=f"etcd's database on this host cannot be defragmented: {error}")
    module.exit_json(**answer)


if __name__ == "__main__":
    main()
