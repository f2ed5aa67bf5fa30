# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Disable the units that would bring traffic back to a suspended node, or enable them again.

What a visit changes lasts only until the next boot. Without its health reporter, an API server fails the checks of every proxy and load balancer.
"""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import checked, run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.renewal.status import TIMER

REPORTER, KEEPALIVED = "quorum-api-health.service", "keepalived.service"


def main(module: AnsibleModule) -> None:
    enabled, changed = module.params["enabled"], False
    with failing(module):
        for unit in (TIMER, REPORTER, *([KEEPALIVED] if module.params["keepalived"] else [])):
            state = run(["systemctl", "is-enabled", unit]).stdout.strip()
            if state not in ("enabled", "disabled"):
                continue  # the host does not have it, or its owner has masked it
            # address_handover starts and stops keepalived, when the address may move.
            now = [] if unit == KEEPALIVED and enabled else ["--now"]
            is_as_wanted = (state == "enabled") is enabled and (not now or (run(["systemctl", "is-active", "--quiet", unit]).rc == 0) is enabled)
            changed |= not is_as_wanted
            if not is_as_wanted and not module.check_mode:
                checked(run, "systemctl", "enable" if enabled else "disable", *now, unit)
    module.exit_json(changed=changed)


STEP = ModuleStep(
    main,
    argument_spec={"enabled": {"type": "bool", "required": True}, "keepalived": {"type": "bool", "default": False}},
    supports_check_mode=True,
)
