# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reset a control plane before a restore, and keep its data.

Runs `kubeadm reset` on a control plane, which all of them need before the cluster is restored from a snapshot. It first copies `/etc/kubernetes` and moves
etcd's data to a new directory below `/var/lib/quorum.kubeadm/replaced`.
Static pods that are not kubeadm's stay, with the files that they mount. They run again when kubeadm starts the kubelet.
Removes the pod network's interfaces, routes, rules and files, because a node that joins again gets other pod addresses.
"""

from __future__ import annotations

from datetime import datetime, timezone
from pathlib import Path
from typing import Any, Mapping

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.replaced_node import has_anything, set_aside
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.restored_node import given_directories
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import answer, member_files

ROOT = Path("/")


def work(params: Mapping[str, Any], check_mode: bool, runner: Runner, root: Path = ROOT) -> dict[str, Any]:
    """Set aside what there is."""
    directories = given_directories(params.get("etcd_directories"), root)
    needed = has_anything(root) or bool(member_files(directories))
    if check_mode:
        return {"changed": needed, "kept": None}
    kept = set_aside(root, runner, params["cri_socket"], f"{datetime.now(timezone.utc):%Y%m%dT%H%M%SZ}", params["pod_subnets"], directories)
    return {"changed": needed, "kept": str(kept) if kept else None}


def main(module: AnsibleModule) -> None:
    answer(module, work, Refused, ValueError)


STEP = ModuleStep(
    main,
    argument_spec={
        "pod_subnets": {"type": "list", "elements": "str", "default": []},
        "cri_socket": {"type": "str", "default": "unix:///run/containerd/containerd.sock"},
        "etcd_directories": {"type": "dict"},
    },
    supports_check_mode=True,
)
