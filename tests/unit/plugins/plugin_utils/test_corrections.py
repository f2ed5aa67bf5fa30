# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The summary of `site` says what the run has corrected."""

from __future__ import annotations

import re

import pytest

from ansible_collections.quorum.kubeadm.plugins.lookup._host_program import program_files
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.cluster_summary import summary
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.site import corrections

from builders.cluster_plan import CLUSTER, living, plan
from builders.layout import PLUGINS
from builders.task_files import plays_of
from builders.terminal_runs import run

KEEPALIVED = "start and enable keepalived.service"


def corrected(made, *changed):
    found = corrections.completed([], made, lambda host, variable: f"{host} {variable}" in changed)
    return [" ".join(row.split()) for row in corrections.rows(found)]


@pytest.mark.parametrize(
    ("changed", "rows"),
    [
        ("", []),
        ("cp1 calico_result", ["the cluster apply the pod network's manifests"]),
        ("cp1 __manifests_applied", ["the cluster apply the pod network's manifests"]),
        ("cp1 __kubeadm_init_fetched", ["the cluster update the kubeconfig on the controller"]),
        ("w1 __site_revoked", ["the cluster revoke the join credentials of an earlier run"]),
        ("cp1 kubeadm_init_result", ["cp1 restore root's kubeconfig, or clean up after an interrupted kubeadm init"]),
        ("cp2 __kubelet_certificates_written", ["cp2 set up the approver of kubelet certificates"]),
        ("cp2 __site_upload", ["cp2 upload an archive"]),
        ("cp3 __kubelet_certificates_removed", ["cp3 remove the approver of kubelet certificates"]),
    ],
)
def test_work_that_is_not_predicted(changed, rows):
    assert corrected(plan(found=living(), cluster={**CLUSTER, "certificates_uploaded": True}), changed) == rows


def test_building_and_joining_are_no_corrections():
    assert corrected(plan(), "cp1 calico_result", "cp1 kubeadm_init_result") == []
    growing = {**plan(found=living(), cluster=CLUSTER), "joining": ["cp3"], "revoke": True, "etcd": {"needing_authority": ["cp2", "cp3"]}}
    assert corrected(growing, "cp1 __site_revoked", "cp3 __kubelet_certificates_written") == ["cp2 install etcd's CA"]


def test_the_variables_are_registered():
    files = [*PLUGINS.parent.glob("playbooks/**/*.yml"), *PLUGINS.parent.glob("roles/*/tasks/*.yml")]
    registered = {name for file in files for name in re.findall(r"register: (\w+)", file.read_text(encoding="utf-8"))}
    assert {corrections.FETCHED, corrections.REVOKED}.union(corrections.POD_NETWORK, *corrections.ON_HOSTS.values()) <= registered


@pytest.mark.parametrize(
    ("joining", "check_mode", "is_as_described", "heading"),
    [((), True, True, "Would correct:"), ((), False, False, "Corrected:"), (("w3",), False, True, "Corrected:")],
)
def test_every_summary_ends_with_them(joining, check_mode, is_as_described, heading):
    arguments = (plan(found=living(*joining), cluster=CLUSTER), check_mode, "verify", is_as_described)
    assert summary(*arguments, ["  row"]) == [*summary(*arguments), heading, "  row"]


def test_the_tasks_of_site_bring_them_to_the_terminal_and_the_result(tmp_path):
    plays = plays_of("site.yml")
    tasks = [task for play in plays for task in play.get("tasks", []) if task.get("quorum.kubeadm._plan", {}).get("step") in ("scope", "summary")]
    releases = [{"namespace": "shop", "name": "web", "action": "upgrade", "reason": "other values"}, {"name": "same", "action": "none", "reason": ""}]
    results = {
        "planned": {"plan": plan(found=living(), cluster=CLUSTER)},
        "kubeadm_files": {"differences": [KEEPALIVED]},
        "kubeadm_init_result": {"changed": False},
        "__charts": {"releases": releases},
        "calico_result": {"changed": True},
    }
    status, output, result = run(tmp_path, [{"name": "Finish", "tasks": [{"set_fact": results}, *tasks]}], hosts=["cp1", "cp2"])
    lines = [
        "Done: the cluster kubernetes (Kubernetes 1.37.2) now matches the inventory.",
        "Corrected:",
        f"  cp1, cp2     {KEEPALIVED}",
        "  the cluster  upgrade the Helm release shop/web",
        "  the cluster  apply the pod network's manifests",
    ]
    assert status == 0 and "\n".join(lines) in output, output
    assert result["corrections"] == [
        {"hosts": ["cp1", "cp2"], "changes": [KEEPALIVED]},
        {"hosts": [], "changes": ["upgrade the Helm release shop/web"]},
        {"hosts": [], "changes": ["apply the pod network's manifests"]},
    ]


def test_the_modules_of_a_program_are_one_change():
    changes = [f"create {file['path']}" for file in program_files("_certificates.renewal.renewer", "/opt/renewal/run")]
    assert corrections.rows([{"hosts": ["cp1"], "changes": changes}]) == ["  cp1  schedule the renewal of certificates"]
    assert corrections.rows([{"hosts": ["cp1"], "changes": changes[-1:]}]) == ["  cp1  create /opt/renewal/run"]
