# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which deleted objects are created again, where, and who refuses until then."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.objects import corefile
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.objects import catalogue as known
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.cause import Step
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.objects import diagnose

from builders.causes_objects import facts

PROXY = known.WORKLOADS[known.PROXY]


def test_objects_are_created_at_the_oldest_running_version() -> None:
    (cause,) = diagnose(facts(PROXY))
    assert cause.refuses and cause.step == Step("objects.yml", ["cp2"], {"objects": [PROXY], "version": "1.37.2"})


@pytest.mark.parametrize(
    "given",
    [
        facts(),
        facts(PROXY, kubeadm_config={"proxy": {"disabled": True}}),
        facts(known.COREFILE, stored="dns:\n  disabled: true\n"),
        facts(PROXY, known.COREFILE, known.CLUSTER_INFO, skipped=["addon", "bootstrap-token"]),
        facts(*known.HARDENING, kubeadm_defaults=True),
    ],
)
def test_what_is_not_wanted(given: Facts) -> None:
    assert not list(diagnose(given))


@pytest.mark.parametrize("other", [{"restoring": True}, facts().found["cp1"]])
def test_a_restore_or_an_api_server_that_has_the_object(other: Any) -> None:
    given = facts(PROXY)
    given.found["cp1"].update(other)
    assert not list(diagnose(given))


def test_only_runs_that_need_the_object_are_refused() -> None:
    given = facts(known.CLUSTER_INFO)
    assert not next(diagnose(given)).refuses
    given.found["w1"] = {"state": "clean"}
    assert next(diagnose(given)).refuses


def test_an_inventory_with_another_subnet_is_not_uploaded() -> None:
    (cause,) = diagnose(facts(known.KUBEADM_CONFIG, service_subnets=["10.96.0.0/12"]))
    assert cause.step is None and cause.remedy.endswith("cluster_service_subnets: ['fd00:0::/108']")


@pytest.mark.parametrize("able", [["cp1"], []])
def test_the_administrators_binding_needs_a_key(able: list[str]) -> None:
    given = facts()
    for host, found in given.found.items():
        found["damage"]["objects"] = {"denied": "forbidden", "has_key": host in able}
    (cause,) = diagnose(given)
    assert (cause.kind, cause.step.hosts if cause.step else []) == ("admin_binding", able)


@pytest.mark.parametrize(("lease", "kinds"), [(None, ["left_exemptions"]), ({"procedure": "repair"}, ["left_exemptions"]), ({"procedure": "restore"}, [])])
def test_exemptions_of_a_killed_run(lease: Any, kinds: list[str]) -> None:
    given = facts()
    given.cluster["lease"] = lease
    for found in given.found.values():
        found["damage"]["objects"]["exempt"] = True
    assert [cause.kind for cause in diagnose(given)] == kinds


def test_an_adopted_cluster_gets_an_add_on_only_if_the_inventory_asks() -> None:
    advice, deleted = diagnose(facts(PROXY, known.PROXY_CONFIG, known.COREFILE, kubeadm_defaults=True))
    assert not (advice.step or advice.refuses) and deleted.step and deleted.step.arguments["objects"] == [known.COREFILE]
    (asked,) = diagnose(facts(PROXY, kubeadm_defaults=True, kubeadm_config={"proxy": {"disabled": False}}))
    assert asked.step and asked.step.arguments["objects"] == [PROXY]


def test_the_corefile_is_taken_from_a_pod_of_coredns(tmp_path: Path) -> None:
    path = "/var/lib/kubelet/pods/{}/volumes/kubernetes.io~configmap/config-volume/Corefile"
    for pod in ("kube-system_coredns-5d-x_1", "shop_coredns-5d-x_2"):
        (tmp_path / "var/log/pods" / pod).mkdir(parents=True)
        (tmp_path / path.format(pod[-1])[1:]).parent.mkdir(parents=True)
        (tmp_path / path.format(pod[-1])[1:]).touch()
    (tmp_path / "var/log/pods/kube-system_coredns-5d-gone_3").mkdir()
    given = facts(known.COREFILE)
    assert "no node of this run has the old one" in next(diagnose(given)).cost
    given.found["w1"] = {"state": "worker", "damage": {"corefile": corefile.read(tmp_path, True)}}
    (cause,) = diagnose(given)
    assert cause.step and cause.step.arguments["corefile"] == {"host": "w1", "path": path.format(1)}
