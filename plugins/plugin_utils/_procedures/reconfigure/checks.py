# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What keeps the settings of a cluster from being changed."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render import ADDONS
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_MANIFEST, ISSUER_FLAG, token_issuers
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift import addon_settings, kubeadm_settings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.drift import Seen, compare
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.inventory_lines import Findings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.kubeadm_edits import Edit
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import YES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reconfigure.steps import reconfiguration
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade import upgrade

IGNORE_CHANGED_ANSWERS = "ignore_changed_answers"


def check_etcd_tag(situation: Situation) -> Iterator[Problem]:
    """A member does not start with the data of a later minor, nor with those of the one before the last (etcd's guides on upgrades and downgrades)."""
    wanted = upgrade.etcd_release(situation.etcd_tag or "")
    there = [found for one in situation.versions if (found := upgrade.etcd_release(one.components.get(upgrade.ETCD, "")))]
    # The cluster has the version of its oldest member.
    if wanted and there and wanted[1] - min(there)[1] not in (0, 1):
        yield Problem(
            "cluster_kubeadm_config",
            f"has etcd.local.imageTag {situation.etcd_tag}, which cannot run with the data of the cluster's etcd {'.'.join(map(str, min(there)))}",
            "write a tag of the same minor version or of the next one, or leave it out",
        )


def check_issuers(seen: Seen, findings: Findings) -> None:
    """The tokens that pods have stay in use for up to an hour, so the issuer that has signed them has to stay too."""
    manifests = [(host, file) for host, answer in seen.files.items() for file in answer["files"] if file["path"] == f"/{API_SERVER_MANIFEST}"]
    for host, file in manifests:
        accepted, wanted = token_issuers(file["there"] or ""), token_issuers(file["wanted"])
        if accepted and accepted[0] not in wanted:
            advice = "keep it after the new one, and remove it an hour after that run"
            findings.add(host, f"kube-apiserver would reject the tokens of all pods, whose issuer is {accepted[0]}; {advice}", discardable=False)
            both = [{"name": ISSUER_FLAG, "value": value} for value in dict.fromkeys((*wanted, *accepted))]
            kubeadm_settings.add_lines(seen.plan, host, Edit("kube-apiserver", "extraArgs", (ISSUER_FLAG,), both), findings)


def losses(seen: Seen, discards: bool, findings: Findings) -> dict[str, str]:
    lost = [] if discards else kubeadm_settings.critical_losses(seen)
    kubeadm_settings.refuse(seen.plan, lost, findings)
    if seen.plan["words"].get(IGNORE_CHANGED_ANSWERS) not in YES and all(edit.path != (ISSUER_FLAG,) for _host, edit in lost):
        check_issuers(seen, findings)
    report = addon_settings.report_in(seen.files)
    written = [part for part in reconfiguration(compare(seen), seen.plan)["shared"] if part in ADDONS] if report else []
    # The plan lists a change of an image.
    addon_settings.check(seen.plan, report, written, discards, findings, images=False)
    return {}


def needs_stacked_etcd(_situation: Situation, visited: Sequence[Host]) -> str:
    return "reconfigure would replace it by a local etcd in the cluster's settings" if any(host.control_plane for host in visited) else ""
