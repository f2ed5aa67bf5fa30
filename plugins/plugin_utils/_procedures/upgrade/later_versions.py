# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What would stop an upgrade only at a later version of its path is refused before the first."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm.kubelet_checks import check_removed_flags
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import Check
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.upgrade import checks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software import installation_checks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software.package_checks import check_packages
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software.software_checks import check_bundle, check_containerd
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.upgrade import Upgrade


def _check_installations(situation: Situation) -> Iterator[Problem]:
    return installation_checks.problems(situation, situation.members)


# Not that of Calico: no release of it is tested with all versions of a long path, so it is raised on the way.
CHECKS: tuple[Check, ...] = (
    check_containerd,
    _check_installations,
    check_removed_flags,
    checks.check_upgrade_settings,
    checks.check_upgrade_gates,
    checks.check_upgrade_kubelet_flags,
    checks.check_upgrade_cgroups,
    # Last, because it downloads.
    check_packages,
)


def _with_next(situation: Situation, following: Upgrade) -> Situation:
    procedure = replace(situation.request.procedure, next_upgrade=lambda _situation: following)
    return situation.seen_by(procedure)


def check(situation: Situation) -> Iterator[Problem]:
    """Each check speaks of the first version that it refuses, since the later ones would repeat it."""
    following = situation.upgrade
    if following is None or not following["further"]:
        return
    later = [_with_next(situation, {**following, "version": version, "further": []}) for version in following["further"]]
    # But a bundle is made elsewhere, so all that it lacks is named at once.
    if situation.inputs.bundle_path:
        yield from dict.fromkeys(problem for step in later for problem in check_bundle(step))
    for one in CHECKS:
        # Of the next version, it has spoken by itself.
        if not any(one(situation)):
            yield from next((problems for step in later if (problems := list(one(step)))), [])


def warnings(situation: Situation) -> list[str]:
    for version in situation.upgrade["further"] if situation.upgrade else ():
        problem = checks.calico_problem(situation, version)
        if problem:
            return [f"The upgrade will stop before Kubernetes {version}: {problem.wrong}. Raise Calico then, and run the same command again."]
    return []
