# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Waits until this node serves again."""

from __future__ import annotations

import time
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import step_records
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.processes import Process
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.unit_files import unit_properties
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, Progress, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd import (
    CLIENT_CERTIFICATE,
    Ask,
    EtcdError,
    asker,
    list_members,
    local_endpoints,
    with_health,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.balancer import OUT_OF_SERVICE
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.node_serving import behind, node_problems, when_booted, when_started
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import KUBELET_KUBECONFIG
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import COMPONENTS, has, just_started, start_limit, why_unhealthy
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes import comparison

ROOT = Path("/")
# Whence the kubelet has it, too (machine/info.go of cAdvisor).
BOOT = ROOT / "proc/sys/kernel/random/boot_id"
PAUSE = 0.5
# A kubelet of another version may give static pods new UIDs. It stops the old ones at its first housekeeping, two to four seconds after its start.
SETTLING = 6.0


def look(node: str, version: str, kubectl: Kubectl, ask: Ask | None) -> list[str]:
    """Say what is wrong now."""
    asked, components = time.time(), [component for component in COMPONENTS if has(component, ROOT)]
    # Not by the conditions of their pods: after each start of the kubelet these are false for 10 to 20 seconds, until its startup probes have run again.
    unhealthy = [reason for component in components if (reason := why_unhealthy(component, ROOT))]
    if unhealthy:
        return unhealthy
    if young := just_started(ROOT):
        return [f"{component} has only just started" for component in young]
    shown = run(["systemctl", "show", "--property=MainPID,ExecMainStartTimestamp", "kubelet.service"], extra_environment={"TZ": "UTC"})
    unit = next(iter(unit_properties(shown.stdout)), {})
    if unit.get("MainPID", "0") == "0":
        return ["its kubelet does not run"]
    since = Process(int(unit["MainPID"])).started()
    if components and asked - since < SETTLING:
        return ["its kubelet has only just started"]
    began, boot = when_started(unit, since), BOOT.read_text(encoding="ascii").strip()
    said = node_problems(kubectl.objects("get", "node", node)[0], version, began, boot)
    return said + (behind(ask, list_members(ask, local_endpoints()), node, with_health) if ask else [])


def booted() -> float:
    """Return when the node booted."""
    shown = run(["systemctl", "show", "--property=UserspaceTimestamp"], extra_environment={"TZ": "UTC"})
    return when_booted(next(iter(unit_properties(shown.stdout)), {}), Process(1).started())


def _compare_answers() -> None:
    try:
        comparison.check(ROOT)
    except comparison.Harmful as error:
        raise Refused(f"{error}\nCorrect its settings or files. If the difference is intended, delete /{comparison.RECORD} on that node") from None
    comparison.forget(ROOT)
    step_records.clear(ROOT / OUT_OF_SERVICE)


def wait_until_back(node: str, control_plane: bool, timeout: float, version: str = "") -> float:
    """Return how many seconds it took, or raise Refused."""
    timeout = start_limit(timeout, ROOT, COMPONENTS)
    deadline = Deadline(timeout)
    # A kubelet may read its own node.
    kubectl = local_kubectl(deadline) if control_plane else Kubectl(str(ROOT / KUBELET_KUBECONFIG), deadline)
    ask = asker() if control_plane and (ROOT / CLIENT_CERTIFICATE).exists() else None
    progress, began = Progress(deadline), time.monotonic()
    for _attempt in attempts(deadline, PAUSE):
        try:
            problems = look(node, version, kubectl, ask)
        except (EtcdError, KubectlError, OSError) as error:
            problems = [str(error)]
        if not problems:
            if control_plane:
                _compare_answers()
            return round(time.monotonic() - began, 1)
        # After a boot the components of a control plane come up one after the other.
        progress.note({"solved": -len(problems)})
    raise Refused(f"{node} is not back in service after {timeout:g} s: {'; '.join(problems)}. See `journalctl -u kubelet` and /var/log/pods there")
