# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wait until a load balancer has left a backend, or uses it again.

A backend is left when no connection has gone to it for as long as it took until the last one, and for at least ten seconds.
If all connections of this host go to the same backend, it cannot see that, and waits for `wait` seconds.
Fails if the load balancer is seen not to follow, or has no other healthy backend.
"""

from __future__ import annotations

import time

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.balancer import IGNORED, NEEDED, UNSEEN, Balancer, describe, watch
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ApiServer


def main(module: AnsibleModule) -> None:
    given = module.params
    if module.check_mode:
        module.exit_json(changed=False)
    leaving, own = given["state"] == "left", ApiServer(given["own_address"], given["backend_port"]) if given["own_address"] else None
    balancer = Balancer(given["host"], given["port"], given["wait"], given["addresses"])
    # By another host's clock, which may be wrong.
    late = min(max(0.0, time.time() - given["since"]), given["wait"] / 4) if given["since"] else 0.0
    result = watch(balancer, ApiServer(given["address"], given["backend_port"]), own, leaving, late)
    # What asks the reporter may be the owner's monitoring.
    excused = result.outcome == IGNORED and given["observed"] and leaving
    if result.outcome == UNSEEN or excused:
        module.warn(describe(result, given["name"], leaving))
    end = module.fail_json if result.outcome in (IGNORED, NEEDED) and not excused else module.exit_json
    end(changed=False, msg=describe(result, given["name"], leaving), **result._asdict())


STEP = ModuleStep(
    main,
    argument_spec={
        "state": {"type": "str", "choices": ["left", "used"], "required": True},
        "name": {"type": "str", "required": True},
        "address": {"type": "str", "required": True},
        "backend_port": {"type": "int", "default": 6443},
        "own_address": {"type": "str", "default": ""},
        "host": {"type": "str", "required": True},
        "addresses": {"type": "list", "elements": "str", "default": []},
        "port": {"type": "int", "default": 6443},
        "since": {"type": "float"},
        "wait": {"type": "float", "default": 180.0},
        "observed": {"type": "bool", "default": False},
    },
    supports_check_mode=True,
)
