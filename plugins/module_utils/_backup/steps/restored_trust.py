# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Make nodes and pods work with the CAs and keys of a restored cluster.

Changes something only if an authority was rotated between the snapshot and the restore, or a rotation was under way at either time.
Does nothing in check mode, in which there is no restored control plane.
"""

from __future__ import annotations

from functools import partial
from pathlib import Path
from typing import Any, Callable, Mapping

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import restored_trust
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import NoControlPlane, local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import RESTART, KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import NotUp

ROOT = Path("/")


def work(params: Mapping[str, Any], check_mode: bool, runner: Runner, warn: Callable[[str], None], root: Path = ROOT) -> dict[str, Any]:
    """Do one step."""
    step, trust = params["step"], params["trust"]
    if check_mode:
        return {"changed": False}
    if step == "read":
        trust = restored_trust.read(params["known"], root)
        if trust["stale_data"]:
            warn(
                "The snapshot was taken before a CA rotation ended. If the API server rejects tokens or kubeconfigs that are stored in Secrets, "
                "create them again."
            )
            if lacking := restored_trust.wait_published(trust["ca"], local_kubectl(Deadline(RESTART), root)):
                warn(f"kube-root-ca.crt lacks the cluster's CA in {', '.join(lacking)}: see the controller manager's log, and then restart the pods there.")
        return {"changed": False, "trust": trust}
    if step == "issue":
        return {"changed": False, "client": restored_trust.issue(params["name"], params["cluster_configuration"], runner, root)}
    if step == "distrust":
        return {"changed": restored_trust.distrust(trust, local_kubectl(Deadline(RESTART), root), root)}
    if step == "record":
        return {"changed": restored_trust.record(trust, root)}
    if not params["client"] and restored_trust.needs_certificate(trust, root):
        return {"changed": False, "needs_certificate": True, "restarted": 0}
    done = restored_trust.follow(trust, params["client"], runner, root)
    if done["restarted"]:
        warn(
            "Pods were restarted because their CA or token did not match the restored keys. If the restore has undone a rotation, "
            "repeat it with `ansible-playbook quorum.kubeadm.rotate_ca -e rotate=all`."
        )
    return {**done, "needs_certificate": False}


def main(module: AnsibleModule) -> None:
    answer(module, partial(work, warn=module.warn), KubectlError, NoControlPlane, NotUp, Refused)


STEP = ModuleStep(
    main,
    argument_spec={
        "step": {"type": "str", "choices": ["read", "issue", "follow", "distrust", "record"], "required": True},
        "known": {"type": "str", "default": ""},
        "trust": {"type": "dict"},
        "name": {"type": "str"},
        "cluster_configuration": {"type": "dict", "default": {}},
        "client": {"type": "str", "no_log": True},
    },
    required_if=[("step", "issue", ["name"]), *(("step", step, ["trust"]) for step in ("follow", "distrust", "record"))],
    supports_check_mode=True,
)
