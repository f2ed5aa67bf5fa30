# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a controller manager does its work. It starts its controllers only once it leads, and so a standby is healthy with settings that end it then."""

from __future__ import annotations

import time
from pathlib import Path
from typing import Callable

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError, epoch_seconds
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import flag
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import CONTROLLER_MANAGER, NotUp

PAUSE = 1.0
# Seconds for the elections: each leader that exits costs the duration of its Lease.
PATIENCE = 120


def wait_for_leader(kubectl: Kubectl, root: Path, sleep: Callable[[float], None] = time.sleep) -> None:
    """Wait until some controller manager keeps the lead. Raise NotUp if none does, or if this node's exits after it has taken the lead.

    No leader can be chosen. So such settings show at the latest on the last control plane, which then leads with its old ones.
    """
    manifest = text_of(root / static_pods.manifest_of(CONTROLLER_MANAGER))
    if flag(manifest, "leader-elect") == "false":
        return
    name, namespace = flag(manifest, "leader-elect-resource-name") or CONTROLLER_MANAGER, flag(manifest, "leader-elect-resource-namespace") or "kube-system"
    own, first, why = static_pods.pids(CONTROLLER_MANAGER, root), None, "no controller manager keeps the lead"
    for _attempt in attempts(kubectl.deadline, PAUSE, sleep):
        try:
            found = kubectl.at_least(10).objects("get", "lease", name, f"--namespace={namespace}", "--ignore-not-found")
            lease = found[0]["spec"] if found else {}
        except KubectlError as error:
            why = f"the leader is not known: {error}"
            continue
        if static_pods.pids(CONTROLLER_MANAGER, root) != own:
            why = "it has exited during the election"
            break
        # One that has stopped stays in the Lease until that expires, which the owner may have set to minutes.
        if not first:
            first = lease
            kubectl.deadline.extend(2 * lease.get("leaseDurationSeconds", 0))
        if lease.get("holderIdentity") and lease["renewTime"] != first.get("renewTime"):
            acquired, renewed = (epoch_seconds(f"{lease[field][:19]}Z") for field in ("acquireTime", "renewTime"))
            if renewed - acquired >= static_pods.STEADY:
                return
    raise NotUp(f"{CONTROLLER_MANAGER} starts, but {why}. Last log lines: {static_pods.last_words(CONTROLLER_MANAGER, root)}")
