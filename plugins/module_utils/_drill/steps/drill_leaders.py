# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep a control plane out of the leader elections for a moment.

Pauses this host's controller manager and scheduler for at most a minute, so that another control plane takes their Leases. One that led is restarted.
"""

from __future__ import annotations

import socket
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused, failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill import drill_guard
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_background import Background
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.pods.leaders import holders, pause
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import CONTROLLER_MANAGER, SCHEDULER, pids, wait_up

ELECTED = (CONTROLLER_MANAGER, SCHEDULER)
ROOT = Path("/")
# Less than kubeadm's liveness probes allow.
LONGEST = 60
RESTART = 15


def main(module: AnsibleModule) -> None:
    guard, hostname = Background("leaders", Path("/run/quorum-drill")), socket.gethostname()

    def leaders() -> dict[str, str]:
        return holders(local_kubectl(Deadline(LONGEST)).objects("get", "leases.coordination.k8s.io", *ELECTED, "--namespace=kube-system"))

    with failing(module):
        if module.params["state"] == "paused":
            guard.end(LONGEST)
            recipe = pause({name: pids(name, ROOT) for name in ELECTED}, [name for name, holder in leaders().items() if holder == hostname])
            guard.start(drill_guard, {**recipe._asdict(), "lead": 0, "hold": LONGEST}, LONGEST)
            guard.wait_started(LONGEST, lambda found: any(one[0] == "broken" for one in found))
            module.exit_json(changed=True, hostname=hostname)
        moved = wait_until(lambda: not {"", *module.params["away_from"]} & set(leaders().values()), Deadline(LONGEST), 1.0)
        guard.end(LONGEST)
        guard.forget()
        if not wait_until(lambda: all(pids(name, ROOT) for name in ELECTED), Deadline(RESTART), 0.5):
            # Its back-off doubles with every round, and a restart clears it.
            module.run_command(["systemctl", "restart", "kubelet.service"], check_rc=True)
        for name in ELECTED:
            wait_up(name, [], module.params["timeout"])
        if not moved:
            raise Refused(f"the target did not become the leader within {LONGEST} s. Read the logs of its controller manager and its scheduler")
        module.exit_json(changed=True, hostname=hostname)


STEP = ModuleStep(
    main,
    argument_spec={
        "state": {"type": "str", "choices": ["paused", "resumed"], "required": True},
        "away_from": {"type": "list", "elements": "str", "default": []},
        "timeout": {"type": "float", "default": 300},
    },
    supports_check_mode=False,
)
