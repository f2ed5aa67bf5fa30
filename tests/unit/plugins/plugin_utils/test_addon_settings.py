# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the procedures make of edits of the add-ons, and of a Corefile. corefiles.json has the answers of kubeadm's migration library."""

from __future__ import annotations

import json
from typing import Any

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits.addon_edits import directives
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits.fields import dotted
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits.kubeadm_objects import DAEMON_SET, DEPLOYMENT
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm import reconcile
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm.releases import VALUES, Revision, Wanted
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.release_output import shown
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.addon_settings import check, patch_name
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.inventory_lines import Findings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.preservation import Verdict, judge
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.minors import MINORS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.adopt.facts import Description
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.adopt.hand_edits import describe_addons
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.upgrade import corefile
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.edits import _edits
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.evidence import Evidence

from builders.edits import MEMORY, Cluster, changed
from builders.kubeadm_settings import CONSENT, pasted, world
from builders.machines import FIXTURES
from builders.verification import healthy

BOTH = ["CoreDNSUnsupportedPlugins", "CoreDNSMigration"]


def verdict(report: dict[str, Any], tag: str = "v1.14.2", ignored: Any = (), **of_plan: Any) -> Verdict:
    upgrade = {"there": "1.36.5", "version": "1.37.2", "further": [], "nodes": {"cp1": {"mode": "apply"}}}
    seen = world({}, {"group_vars/all": {"cluster_ignore_preflight_errors": list(ignored)}}, upgrade=upgrade, **of_plan)
    files = {**seen.files, "cp1": {**seen.files["cp1"], "addon_edits": report}}
    return judge("upgrade", seen._replace(files=files, cluster={**seen.cluster, "addons": {"coredns": f"coredns:{tag}"} if tag else {}}))


def test_an_upgrade_names_what_it_keeps() -> None:
    found = verdict(Cluster("edited").report())
    assert found.refusal == [] and len(found.kept) == 5


def test_a_patch_that_the_inventory_lacks_is_printed_and_adopted() -> None:
    cluster, description = Cluster("untouched"), Description({})
    changed(cluster.live[DEPLOYMENT], MEMORY, "1Gi")
    patch = {"spec": {"template": {"spec": {"containers": [{"name": "coredns", "resources": {"limits": {"memory": "1Gi"}}}]}}}}
    assert pasted(verdict(cluster.report()))[".patches/corednsdeployment_kept+strategic.yaml"] == patch
    assert verdict(cluster.report(), words=CONSENT).refusal == []
    describe_addons(cluster.report(), description)
    assert list(map(yaml.safe_load, description.patches.values())) == [patch]


@pytest.mark.parametrize(("version", "is_refused"), [("1.36.5", True), ("1.37.2", False)])
def test_a_kube_proxy_that_is_kept_off_nodes_never_starts_there(version: str, is_refused: bool) -> None:
    cluster, findings = Cluster("untouched"), Findings()
    changed(cluster.live[DAEMON_SET], dotted("spec.template.spec.nodeSelector"), {"non-calico": "true"}, "kubectl-patch")
    plan = world({}).plan
    plan["nodes"][plan["primary"]]["version"] = version
    check(plan, cluster.report(), ["kube-proxy"], False, findings)
    assert ["proxy: {disabled: true}" in row for row in findings.rows] == [True] * is_refused
    advised = world({}, {"group_vars/all": {"cluster_kubeadm_config": {"proxy": {"disabled": True}}}})
    assert advised.plan["kubeadm"]["cluster_configuration"]["proxy"] == {"disabled": True}


def test_the_printed_patch_comes_last() -> None:
    taken = ["corednsdeployment.yaml", "corednsdeploymentmine+json.yaml"]
    assert patch_name(DEPLOYMENT, taken) > max(taken)


def test_objects_that_could_not_be_read_are_not_taken_for_untouched() -> None:
    assert "could not be compared" in verdict({"problem": "timeout"}).refusal[1]


@pytest.mark.parametrize("case", json.loads((FIXTURES / "edits/corefiles.json").read_text(encoding="utf-8")))
def test_a_corefile_is_read_as_kubeadm_reads_it(case: dict[str, Any]) -> None:
    assert list(corefile.unsupported(directives(case["corefile"]))) == case["unsupported"]


@pytest.mark.parametrize(
    ("used", "tag", "is_edited", "ignored", "said"),
    [
        (["template"], "v1.14.2", False, ["Mem"], "cluster_ignore_preflight_errors: [Mem, CoreDNSUnsupportedPlugins]"),
        (["template"], "v1.14.2", False, BOTH, ""),
        (["template"], "v1.14.6", False, [], ""),
        ([], "v1.15.0", True, BOTH, "cannot migrate CoreDNS 1.15.0 to 1.14.6"),
        ([], "v1.14.9", False, [], ""),
        (None, "", False, [], ", ".join(BOTH)),
        (None, "", False, BOTH, ""),
    ],
)
def test_what_would_stop_kubeadm_stops_the_plan(used: Any, tag: str, is_edited: bool, ignored: list[str], said: str) -> None:
    refusal = verdict({"directives": used, "dns_image_edited": is_edited}, tag, ignored, words=CONSENT).refusal
    assert said in refusal[1] if said else refusal == []


def test_the_coredns_of_every_minor_is_known() -> None:
    assert {corefile.release_of(f"1.{minor}.0") for minor in MINORS} <= set(corefile.RELEASES)


def test_the_refusal_of_a_release_has_whole_commands_and_no_value() -> None:
    there = Revision(2, "deployed", "dns", "1", {"login": "not-to-be-shown", "watch": "kube-system"}, "kind: List", {VALUES: "other"}, 0)
    release = reconcile.Release(Wanted("dns", "kube-system", pod_network=True), there)
    reconcile.check_edits([release], Cluster("edited").kubectl, discards=False)
    (text,) = shown([{}], {"releases": [release.result(False)]}, {})[2]
    assert "get values dns --namespace=kube-system --output=yaml\n" in text and "get deployment.apps/coredns --namespace=kube-system" in text
    assert "cluster_pod_network_values" in text and "not-to-be-shown" not in text


@pytest.mark.parametrize(("manifest", "warns"), [({"kept": ["said"]}, False), ({"problem": "said"}, True), ({"failed": True, "msg": "said"}, True)])
def test_verify_lists_the_edits_of_a_manifest(manifest: dict[str, Any], warns: bool) -> None:
    (line,) = _edits(Evidence(**healthy()._asdict(), manifest=manifest))
    assert line.passed and line.warning is warns and line.detail.endswith("said")
