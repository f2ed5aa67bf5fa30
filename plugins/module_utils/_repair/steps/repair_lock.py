# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lock out other runs during a repair, with or without an API server.

Writes the name of the run to `/run/quorum.kubeadm.repair`, where the plans of other runs find it. Fails if another run has the lock.
"""

from __future__ import annotations

from contextlib import suppress
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import NoControlPlane, local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.lock import set_file, set_lease


def main(module: AnsibleModule) -> None:
    given, kubectl = module.params, None
    if module.check_mode:
        module.exit_json(changed=False, answered=False)
    hold = given["state"] == "held"
    with suppress(NoControlPlane, OSError):
        kubectl = local_kubectl(Deadline(8 if hold else 30)) if given["lease"] else None
    with failing(module):
        set_file(Path("/"), hold, given["run"], given["dead"])
        answered = kubectl is not None and set_lease(kubectl, hold, given["run"], given["dead"])
    if given["lease"] and not hold and not answered:
        module.warn("The Lease could not be released. When the API server answers again, run the same command again to release it.")
    module.exit_json(changed=False, answered=answered)


STEP = ModuleStep(
    main,
    argument_spec={
        "state": {"type": "str", "choices": ["held", "free"], "default": "held"},
        "run": {"type": "str", "required": True},
        "dead": {"type": "list", "elements": "str", "default": []},
        "lease": {"type": "bool", "default": False},
    },
    supports_check_mode=True,
)
