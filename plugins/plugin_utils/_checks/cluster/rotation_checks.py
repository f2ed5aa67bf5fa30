# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What other procedures must not do while CAs are rotated, and with a worker that has missed that."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import RUN_REPAIR, listed, verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.authorities import rotation as state
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.situation import Situation


def check_no_rotation(situation: Situation) -> Iterator[Problem]:
    """kubeadm would write kubeconfigs with one CA, and a manifest whose controller manager cannot sign."""
    procedure, found = situation.request.procedure, situation.request.found
    runs_kubeadm = procedure.gives_steps or procedure.applies_settings or procedure.replaces_packages
    rotation = state.current(found)
    if rotation and (runs_kubeadm or procedure.renews_certificates or procedure.changes_endpoint) and situation.request.restoration is None:
        stage, advice = state.describe(rotation, found)
        expired = {name for host in situation.with_kubelet for name in host.expired(situation.request.now)} - set(state.NAMES)
        yield Problem("this cluster", stage, f"{RUN_REPAIR}, which replaces expired certificates meanwhile" if expired else f"first {advice}")


def check_none_missed(situation: Situation) -> Iterator[Problem]:
    """Not for a procedure that says so itself, or removes nodes."""
    procedure = situation.request.procedure
    late = [host for host in state.missed(situation.request.found) if host in situation.hosts and situation.hosts[host].in_run]
    if late and state.ROTATE not in procedure.words and not procedure.removes_by:
        yield Problem(listed(late), f"{verb(late, 'was', 'were')} away while the CA was replaced", f"run `{state.catch_up_command(late)}`")
