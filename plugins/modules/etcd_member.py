#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Take the member of a machine out of etcd."""

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_member
short_description: Remove a member from etcd
version_added: 0.1.0
author: Quorum contributors (@quorum)
description:
  - Runs on a working control plane. Removes the member of a failed control plane that a new machine with the same name or address replaces. The new member
    cannot join while the old one is listed.
  - Removes only a member that stays unhealthy for O(patience) seconds. A healthy member is an error, unless O(living) is set.
  - Fails if the remaining members have no healthy majority. Returns when they no longer list the member.
  - Requires C(become), to read etcd's keys.
extends_documentation_fragment: quorum.kubeadm.attributes.changes
options:
  living:
    description: Whether to allow removing a healthy member, for the planned removal of a node.
    type: bool
    default: false
    version_added: 0.2.0
  name:
    description: The name of the member, which is that of its node.
    type: str
  address:
    description: The address at which the other members reached it.
    type: str
  state:
    description: The desired state of the member.
    type: str
    choices: [absent]
    default: absent
  patience:
    description: For how many seconds a member has to be unhealthy, each time it is asked, before it is removed.
    type: int
    default: 5
"""

EXAMPLES = r"""
- name: Make room for the machine that replaces a dead control plane
  quorum.kubeadm.etcd_member:
    name: cp2
    address: 192.0.2.12
  delegate_to: cp1
"""

RETURN = r"""
removed:
  description: The members that were removed, or in check mode would be.
  returned: success
  type: list
  elements: dict
  sample: [{name: cp2, id: c310162780e4bb6b, peer_urls: ["https://192.0.2.12:2380"]}]
"""

import time
from functools import partial
from pathlib import Path
from typing import Any, Callable

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts, retrying, wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd

ROOT = Path("/")
PAUSE = 1.0
# Seconds in which the members that stay have to agree.
FORGOTTEN = 30.0


def forget(
    name: str | None,
    address: str | None,
    patience: float,
    check_mode: bool,
    living: bool,
    root: Path = ROOT,
    asker: Callable[[Path], etcd.Ask] = etcd.asker,
    sleep: Callable[[float], None] = time.sleep,
) -> list[etcd.Member]:
    """Remove the member of a machine that is gone, or that leaves; return what was removed, once the others have forgotten it."""
    endpoints = etcd.local_endpoints(root)
    if not endpoints:
        raise etcd.EtcdError("kubeadm runs no etcd on this host: run this on a working control plane")
    ask = asker(root)

    def listed() -> list[etcd.Member]:
        return etcd.patiently(lambda: etcd.list_members(ask, endpoints), sleep)

    def leaving() -> list[etcd.Member]:
        return etcd.leaving_members(etcd.with_health(ask, listed()), name, address, living)

    def remove(member: etcd.Member) -> None:
        try:
            etcd.remove(ask, endpoints, member)
        except etcd.EtcdError:
            # Only the answer may be lost.
            if any(one["id"] == member["id"] for one in listed()):
                raise

    for _attempt in attempts(Deadline(patience), PAUSE, sleep):
        # A member that stays may miss one health check.
        gone = retrying(leaving, lambda error: "no majority" in str(error), Deadline(patience), PAUSE, sleep)
        if not gone or living:
            break
    for member in [] if check_mode else gone:
        etcd.patiently(partial(remove, member), sleep)
    left = set() if check_mode else {member["id"] for member in gone}
    if not wait_until(lambda: left.isdisjoint(member["id"] for member in listed()), Deadline(FORGOTTEN), PAUSE, sleep):
        raise etcd.EtcdError(f"etcd accepted the removal, but still lists the member after {FORGOTTEN:g} seconds")
    return gone


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "living": {"type": "bool", "default": False},
            "name": {"type": "str"},
            "address": {"type": "str"},
            "state": {"type": "str", "choices": ["absent"], "default": "absent"},
            "patience": {"type": "int", "default": 5},
        },
        required_one_of=[("name", "address")],
        supports_check_mode=True,
    )
    given: dict[str, Any] = module.params
    try:
        gone = forget(given["name"], given["address"], given["patience"], module.check_mode, given["living"])
    except (etcd.EtcdError, OSError) as error:
        module.fail_json(msg=f"the etcd member of {given['name'] or given['address']} cannot be removed: {error}")
    module.exit_json(changed=bool(gone), removed=[{key: member[key] for key in ("name", "id", "peer_urls")} for member in gone])


if __name__ == "__main__":
    main()
