#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let a node register again with a cluster that has lost it."""

from __future__ import annotations

DOCUMENTATION = r"""
module: node_registration
short_description: Register a node again after its Node object was deleted
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - A kubelet registers only when it starts. If the Node of a running machine was deleted, this module restarts the kubelet and waits for the Node. The node's
    pods were deleted with it, and their controllers create new ones.
  - Before that, it gives the kubelet the flags C(cloud-provider) and C(provider-id) of O(configuration), which reach a Node only when it registers.
  - A control plane also gets back the labels and taints that C(kubeadm) sets. The kubelet sets those of its own flags.
  - A C(kubeadm init) or C(kubeadm join) that was killed after it had done its work still counts as unfinished. This module records that it is complete.
  - Does nothing on a node that is registered and marked.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.changes
  - quorum.kubeadm.internal
attributes: {diff_mode: {support: full}}
options:
  configuration:
    description: Fields of kubeadm's InitConfiguration. Of these, C(nodeRegistration.taints) counts, the taints of a control plane, and those flags.
    type: dict
    default: {}
"""

EXAMPLES = r"""
- name: Register again
  quorum.kubeadm.node_registration:
  become: true
"""

RETURN = r"""
registered:
  description: Whether the cluster had no Node of this machine.
  returned: success
  type: bool
marked:
  description: Whether the Node of a control plane lacked its mark.
  returned: success
  type: bool
completed:
  description: Whether the node's C(kubeadm) still counted as unfinished.
  returned: success
  type: bool
"""

import re
import time
from pathlib import Path
from typing import Any, Callable, Mapping, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._cloud.cloud_nodes import EXTERNAL, PROVIDER_ID
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import SilentModule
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


def main() -> None:
    """Entry point."""
    module = SilentModule(
        argument_spec={"configuration": {"type": "dict", "default": {}}},
        supports_check_mode=True,
    )
    answer(module, register, NotUp, Refused)


if __name__ == "__main__":
    main()
