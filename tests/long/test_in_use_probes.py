# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""verify, the measuring clients and the drill under admission rules and with a broken API."""

from __future__ import annotations

import pytest
from harness import client, in_use
from harness.checks import assert_drill_holds
from harness.commands import FILES

pytestmark = in_use.NEEDS
PROBED = ("^✓ Pods reach pods on other nodes: 20 connections", "^✓ Pod addresses .*: 5 in ", "^[✓!] DNS and Services work")
MEASURED = r": [1-9]\d* reads?, .* No acknowledged write was lost"
MEASURE = str(FILES / "in_use/measure.yml")
DRILL = {"drill_faults": ["haproxy_reloaded"], "drill_repeats": 1}


@pytest.fixture(autouse=True)
def nothing_is_left(cluster):
    in_use.furnish()
    yield
    for label in ("owner", "probe", "load"):
        kinds = "namespaces,pods,services,serviceaccounts,roles,rolebindings,clusterroles,clusterrolebindings,configmaps"
        assert client.names(kinds, "--all-namespaces", f"--selector=quorum.kubeadm/{label}") == []


def test_default_inputs_probe_and_measure(cluster):
    cluster.run("verify").says(*PROBED, "5 pods in the namespace default", "^✓ Every API", "^✓ No admission webhook is down: .*pods.guard.example.org")
    cluster.run(MEASURE).says(MEASURED)
    assert_drill_holds(cluster, **DRILL)


def test_an_unavailable_api_fails_only_its_own_line(cluster):
    with in_use.applied(in_use.case("broken_api.yaml")):
        # With the label, a temporary namespace would be admitted, and would stay.
        run = cluster.fails("verify", cluster_probe_labels="team=platform")
    run.says(*PROBED, "5 pods in the namespace default", r"the APIService v1beta1.metrics.k8s.io is unavailable \(ServiceNotFound", r"\b1 of \d+ checks failed")


def test_a_dead_webhook_fails_only_its_own_line(cluster):
    with in_use.applied(in_use.case("dead_webhook.yaml")):
        run = cluster.fails("verify", cluster_probe_labels="team=platform")
    run.says("^✗ No admission webhook is down: pods.policy.example.org: the Service policy/policy does not exist", r"\b1 of \d+ checks failed")
    run.says("in the namespace quorum-verify-.*failed calling webhook", "in the namespace default: .*failed calling webhook", "cluster_probe_namespace")
    assert len(run.lines("^– .*could not run")) == 4


def test_probes_that_are_not_admitted_say_how_to_admit_them(cluster):
    strict = {"cluster_probe_namespace": "strict"}
    labelled = {**strict, "cluster_probe_labels": {"team": "platform"}}
    rejected = ("could not run", "everything needs the label team", "cluster_probe_labels")
    with in_use.applied(in_use.case("probe_policies.yaml")):
        cluster.fails("drill", drill_confirm="yes", **DRILL, **strict).says(*rejected, "No fault was injected")
        cluster.run(MEASURE, **strict).says(*rejected, "was not measured")
        cluster.run(MEASURE, **labelled).says(MEASURED)
        cluster.run("verify", **labelled).says(*PROBED, "5 pods in the namespace strict")
        assert set(client.names("pods,configmaps,roles", "--namespace=strict")) - {"kube-root-ca.crt"} == {"settings"}
