# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Move the virtual IP off a host before maintenance, and rejoin VRRP afterwards.

Before that, connections to forwarded ports get 1.5 seconds to end, while new ones are held back.
It resets the connections that this host still has on the address, so that idle clients reconnect at once.
It then stops keepalived, so that the address does not return during maintenance. If no other host takes the address within a few seconds, it stays on this host
and the module fails.
"""

from __future__ import annotations

import ipaddress
import os

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.handover import LEAVES, addresses, hand_over
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.state_file import PATH

UNIT = "keepalived.service"


def main(module: AnsibleModule) -> None:
    given = module.params
    there = run(["systemctl", "is-enabled", "--quiet", UNIT]).rc == 0
    active = run(["systemctl", "is-active", "--quiet", UNIT]).rc == 0
    address, before = str(ipaddress.ip_address(given["address"])), addresses(run)
    had, away = address in before, given["state"] == "away"
    changed = active if away else there and not active
    if not changed or module.check_mode:
        module.exit_json(changed=changed, had_address=had)
    if away and had and os.path.exists(LEAVES):
        with failing(module):
            hand_over(given["address"], given["state_file"], before, run)
    done = run(["systemctl", "stop" if away else "start", UNIT])
    if done.rc:
        module.fail_json(msg=f"{UNIT} does not {'stop' if away else 'start'}: {done.stderr.strip()}")
    module.exit_json(changed=True, had_address=had)


STEP = ModuleStep(
    main,
    argument_spec={
        "address": {"type": "str", "required": True},
        "state": {"type": "str", "choices": ["away", "present"], "required": True},
        "state_file": {"type": "path", "default": PATH},
    },
    supports_check_mode=True,
)
