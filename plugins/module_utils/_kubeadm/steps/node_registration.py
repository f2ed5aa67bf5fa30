# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Register a node again after its Node object was deleted.

Before that, it gives the kubelet the flags `cloud-provider` and `provider-id` of `configuration`, which reach a Node only when it registers.
A `kubeadm init` or `kubeadm join` that was killed after it had done its work still counts as unfinished. This module records that it is complete.
"""

from __future__ import annotations

import re
import time
from pathlib import Path
from typing import Any, Callable, Mapping, TypedDict

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._cloud.cloud_nodes import EXTERNAL, PROVIDER_ID
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import parse_node
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import RESTART
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeadm_config as config
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import answer, kubeadm, own_version
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import kubelet
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.membership import actual_membership, clear_stale_mark, registered_node
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import KUBELET_CERTIFICATE, KUBELET_FILES, read_api_server, read_node_name
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import NotUp

ROOT = Path("/")
PAUSE = 0.5
# For how many seconds the Node is waited for.
PATIENCE = RESTART


class Outcome(TypedDict):
    """What the module returns."""

    changed: bool
    registered: bool
    marked: bool
    completed: bool
    diff: dict[str, str]


def wait_for_node(root: Path, sleep: Callable[[float], None]) -> dict[str, Any]:
    """Return the Node when the cluster has it; raise Refused when it does not get it."""
    for _attempt in attempts(Deadline(PATIENCE), PAUSE, sleep):
        if (node := registered_node(root)) is not None:
            return node
    raise Refused(f"the kubelet was restarted, and the cluster has no Node of it after {PATIENCE} seconds: see `journalctl -u kubelet` here")


def set_cloud_flags(configuration: Mapping[str, Any], root: Path) -> None:
    """Change these flags alone: others may need the node out of service."""
    given = (configuration.get("nodeRegistration") or {}).get("kubeletExtraArgs") or []
    flags = {flag["name"]: flag["value"] for flag in given if flag["name"] in (EXTERNAL["name"], PROVIDER_ID)}
    file = root / KUBELET_FILES["kubeadm-flags.env"]
    if not flags or not file.exists():
        return
    text = there = file.read_text(encoding="utf-8")
    for name, value in flags.items():
        if re.findall(rf'--{name}=([^\s"]*)', text) != [value]:
            text = re.sub(rf' ?--{name}=[^\s"]*', "", text).replace('KUBELET_KUBEADM_ARGS="', f'KUBELET_KUBEADM_ARGS="--{name}={value} ', 1)
    if text != there:
        with backups.recording([file]):
            backups.keep_copy(file)
            atomic.rewrite(file, text)


def register(params: Mapping[str, Any], check_mode: bool, runner: Runner, root: Path = ROOT, sleep: Callable[[float], None] = time.sleep) -> Outcome:
    """Bring the node back to where its cluster has it."""
    name = read_node_name(root)
    if name is None:
        raise Refused(f"this host is not a node of a cluster: {root / KUBELET_CERTIFICATE} names none")
    node = registered_node(root)
    lost = node is None
    if lost and not check_mode:
        set_cloud_flags(params["configuration"], root)
        kubelet.restart(runner)
        node = wait_for_node(root, sleep)
    unmarked = read_api_server(root) is not None and (node is None or not parse_node(node)["control_plane"])
    if unmarked and not check_mode:
        registration = {**(params["configuration"].get("nodeRegistration") or {}), "name": name}
        documents = [config.init_configuration({**params["configuration"], "nodeRegistration": registration})]
        kubeadm(runner, ["init", "phase", "mark-control-plane"], [*documents, config.cluster_configuration({"kubernetesVersion": own_version(runner)})])
    completed = clear_stale_mark(root, actual_membership(root), check_mode)
    done = [
        word for word, is_done in (("registered", lost), ("marked as a control plane", unmarked), ("its kubeadm counts as complete", completed)) if is_done
    ]
    return Outcome(changed=bool(done), registered=lost, marked=unmarked, completed=completed, diff={"prepared": f"{name}: {', '.join(done)}\n"} if done else {})


def main(module: AnsibleModule) -> None:
    answer(module, register, NotUp, Refused)


STEP = ModuleStep(
    main,
    argument_spec={"configuration": {"type": "dict", "default": {}}},
    supports_check_mode=True,
)
