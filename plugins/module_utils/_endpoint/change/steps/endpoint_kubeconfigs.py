# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Point a node's kubeconfigs at the control plane endpoint.

A kubelet, controller manager or scheduler that uses the API server on its own node keeps it. The latter two are pointed at it if they do not.
Also restarts a kubelet that has not yet seen `server` in kube-proxy's ConfigMap, since it would start the next kube-proxy with the old one.
The kubelet is also restarted if its CrashLoopBackOff would delay a component.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.unit_files import look_at_units
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change import clients
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.references import with_server
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.backups import keep_copy
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeconfig_copies import find_copies
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import back_off, kubelet, static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ADMIN_KUBECONFIG, KUBELET_KUBECONFIG, read_api_server

# Seconds for each component.
PATIENCE = static_pods.RESTARTING


def to_change(server: str, root: Path) -> dict[Path, str]:
    """Return the server for each file that has another one."""
    own = read_api_server(root)
    wrong = {path: own.url if own and path in clients.LOCAL else server for path, there in clients.read_servers(root).items() if there != server}
    # Before admin.conf: they are recognised by being like it.
    copies = find_copies(root, every=True) if ADMIN_KUBECONFIG in wrong else []
    return {**dict.fromkeys(copies, server), **{root / path: url for path, url in wrong.items()}}


def kubelet_is_behind(server: str, old_peers: Collection[str], runner: Runner, root: Path) -> bool:
    """Tell whether the kubelet still works with something of the old endpoint."""
    units = look_at_units(runner, ["kubelet.service"], [str(root / KUBELET_KUBECONFIG)])
    stays = any(name.startswith("kubelet ") for name in clients.connected(old_peers, root))
    return bool(units.stale) or stays or any(seen != server for seen in clients.kube_proxy_servers(root))


def work(params: Mapping[str, Any], check_mode: bool, runner: Runner, root: Path = Path("/")) -> dict[str, Any]:
    """Change the files, and restart what reads them."""
    files = to_change(params["server"], root)
    restarted = []
    if not check_mode:
        for path, url in files.items():
            keep_copy(path)
            atomic.rewrite(path, with_server(path.read_text(encoding="utf-8"), url))
        restarted = static_pods.outdated(root, list(clients.LOCAL.values()))
        has_new_kubelet = back_off.clear(restarted, runner, root)
        for component in restarted:
            static_pods.start_anew(component, PATIENCE, root)
        if kubelet_is_behind(params["server"], params["old_peers"], runner, root):
            kubelet.restart(runner)
            has_new_kubelet = True
        if has_new_kubelet:
            restarted.append("kubelet")
        kubelet.wait_up(PATIENCE, runner, root)
    return {"changed": bool(files or restarted), "files": [str(path) for path in files], "restarted": restarted}


def main(module: AnsibleModule) -> None:
    answer(module, work, static_pods.NotUp, ValueError)


STEP = ModuleStep(
    main,
    argument_spec={"server": {"type": "str", "required": True}, "old_peers": {"type": "list", "elements": "str", "default": []}},
    supports_check_mode=True,
)
