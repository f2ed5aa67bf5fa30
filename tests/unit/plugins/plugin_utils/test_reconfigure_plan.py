# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the plan of `reconfigure` announces: its drains, its second pass, and the command that continues another run."""

from __future__ import annotations

from dataclasses import replace

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drain import admission
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import make_plan

from builders import kubelet_certificates as certificates, node_loss_budget as budgets
from builders.cluster_plan import LEASE, SIX, cluster, living, plan, request
from builders.obstacles import asked, with_pods
from builders.task_files import ROOT, read


def draining(*hosts, **words):
    return make_plan(replace(request(**with_pods(asked("reconfigure", **words), "bare")), drained=frozenset(hosts) if hosts else None))


def test_only_the_nodes_that_need_it_are_drained():
    assert not draining()["drains"]
    made = draining("w2")
    assert made["drains"] and [host for host, visit in made["visits"].items() if not visit.get("keeps_pods")] == ["w2"]
    assert admission.questions(made, ["cp1", "w2"], ["kubelet-config"])["nodes"] == ["w2"]


def test_a_drain_has_the_usual_checks():
    with pytest.raises(Refused, match="w1: has pods without a controller"):
        draining("w1")
    assert draining("w1", evict_unmanaged_pods="yes")["drains"]
    assert not draining("w1", skip_drain="yes")["drains"]


def second_pass(found, inputs, **more):
    return [line for line in certificates.plan(found, inputs, **more)["summary"] if line.startswith("A second pass follows")]


def test_the_first_pass_announces_the_second():
    (line,) = second_pass(certificates.cluster(approver=False), certificates.ON)
    assert line.endswith("It restarts the API servers, which then accept only kubelet certificates of the cluster's CA.")
    assert second_pass(certificates.cluster(signed=SIX), certificates.ON) == []
    # It would have nothing to do.
    assert second_pass(certificates.cluster(approver=False), certificates.ON, run=SIX[:5]) == []


@pytest.mark.parametrize(("there", "wanted", "second"), [(None, 10, "controller managers"), (10, 30, "kubelets")])
def test_a_budget_announces_its_second_pass(there, wanted, second):
    summary = budgets.reconfigure(budgets.built(there), {budgets.BUDGET: wanted})["summary"]
    assert f"A second pass follows, with a plan of its own. It restarts the {second} with the timings of cluster_node_loss_budget." in summary


def test_the_shutdown_service_is_announced():
    assert any("cluster_orderly_shutdown is installed on cp1" in line for line in certificates.plan(living(), {"cluster_orderly_shutdown": True})["summary"])
    assert not any("cluster_orderly_shutdown" in line for line in certificates.plan(living(), {"cluster_orderly_shutdown": False})["summary"])


def test_the_second_pass_does_not_take_written_files_for_drift():
    tasks = read(ROOT / "playbooks/tasks/reconfigure/one_step.yml")[0]["tasks"]
    forgets = next(number for number, task in enumerate(tasks) if task.get("ansible.builtin.set_fact") == {"control_plane_files_written": {}})
    assert "../drift/own_files.yml" in [task.get("ansible.builtin.import_tasks") for task in tasks[forgets:]]


def test_the_command_that_continues_a_run_has_its_options():
    lease = {**LEASE, "procedure": "reboot", "run": "", "failed": "w1: no", "options": "--limit w1 -e reboot_update=yes"}
    with pytest.raises(Refused, match="run `ansible-playbook quorum.kubeadm.reboot --limit w1 -e reboot_update=yes` again first, or"):
        plan(procedure="reconfigure", found=living(), cluster=cluster(lease=lease))
