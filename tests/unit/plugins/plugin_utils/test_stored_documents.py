# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`repair` and `verify` start although an edit has broken one of kubeadm's ConfigMaps, and other playbooks point to `repair`."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import parse_cluster
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.objects import catalogue as known
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.stored_documents import FROM_CONFIGURATION, without_damaged
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.objects import diagnose
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused

from builders.causes_objects import facts
from builders.cluster_plan import at, plan

WHOLE = "clusterName: kubernetes\nkubernetesVersion: v1.37.2\nnetworking:\n  dnsDomain: cluster.local\n"
BROKEN = {
    f"{WHOLE}\ttoken: hunter2\n": "is not valid YAML in line 5",
    WHOLE[:24]: "lacks kubernetesVersion or networking",
    "- a\n": "has no fields",
    "": "has no fields",
}


def read(text: str) -> dict[str, Any]:
    cluster = at("1.37.2")["cluster"]
    parsed: Any = parse_cluster([], [{"kind": "ConfigMap", "metadata": {"name": "kubeadm-config"}, "data": {"ClusterConfiguration": text}}])
    return {**cluster, **{name: parsed[name] for name in FROM_CONFIGURATION}, "documents": {**cluster["documents"], "cluster": text}}


def test_whole_documents_stay() -> None:
    assert without_damaged(read(WHOLE)) == read(WHOLE)


@pytest.mark.parametrize("text", BROKEN)
def test_a_broken_configuration_is_a_cause(text: str) -> None:
    cluster, found = without_damaged(read(text)), at("1.37.2")["found"]
    for procedure in ("repair", "verify"):
        assert plan(found=found, cluster=cluster, procedure=procedure)["repair"]["hosts"]
    (cause,) = diagnose(replace(facts(), cluster=cluster))
    assert cause.evidence == [f"{known.KUBEADM_CONFIG} {BROKEN[text]}"]
    assert cause.step and cause.step.arguments["objects"] == cause.step.arguments["damaged"] == [known.KUBEADM_CONFIG]
    with pytest.raises(Refused, match="kubeadm-config is missing.* run `ansible-playbook quorum.kubeadm.repair"):
        plan(found=found, cluster=cluster)


def test_a_broken_kubelet_configuration_hides_nothing_else() -> None:
    cluster = read(WHOLE)
    cluster = without_damaged({**cluster, "documents": {**cluster["documents"], "kubelet": "maxPods: ["}})
    (cause,) = diagnose(replace(facts(), cluster=cluster))
    assert (cluster["version"], cause.step and cause.step.arguments["damaged"]) == ("1.37.2", [known.KUBELET_CONFIG])
