# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restarts the control plane components whose files have changed."""

from __future__ import annotations

from pathlib import Path
from typing import Sequence


from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import last_check
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import back_off, kubelet_server
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import (
    COMPONENTS,
    ETCD,
    KUBE_APISERVER,
    has,
    outdated,
    pids,
    start_anew,
    wait_served,
    wait_up,
)

ROOT = Path("/")


def bring_up(timeout: int, check_mode: bool, runner: Runner, root: Path = ROOT, keep_quorum: bool = False) -> list[str]:
    """Start anew what is outdated, and return it; raise NotUp where a component is not well at the end, whether it was started anew or not."""
    old = outdated(root)
    if check_mode:
        return old
    with kubelet_server.elsewhere(runner, root, when=ETCD in old or (KUBE_APISERVER in old and kubelet_server.has_budget(root))):
        down = [one for one in COMPONENTS if has(one, root) and not pids(one, root)]
        back_off.clear([*old, *down], runner, root)
        if keep_quorum and ETCD in old:
            last_check.wait_until_spare(root)
        _bring_up(old, timeout, root)
    return old


def _bring_up(old: Sequence[str], timeout: int, root: Path) -> None:
    for component in (one for one in COMPONENTS if has(one, root)):
        # A leader exits by itself while its API server is away, and has then read the new files.
        if component in old and component in outdated(root):
            start_anew(component, timeout, root)
        else:
            wait_up(component, [], timeout, root)
        wait_served(component, timeout, root)
