# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What each host registered, put together to the work on each."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reconfigure import reconfiguration_action
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible import drift_action
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.drift import Difference, Drift

from builders.actions import run_action

PLAN = {"nodes": {"cp1": {}, "w1": {}}, "todo": [], "primary": "cp1", "inputs": {}}


def determine(drift: Drift, monkeypatch: pytest.MonkeyPatch, needs_drain: bool = False) -> dict[str, Any]:
    monkeypatch.setattr(drift_action, "compared", lambda arguments, task_vars: drift)
    hostvars = {"cp1": {}, "w1": {"kubeadm_files": {"files": [], "needs_drain": needs_drain}}}
    result: dict[str, Any] = run_action(reconfiguration_action, {"plan": PLAN}, {"hostvars": hostvars})
    return result


def test_differences_are_printed_and_become_work(monkeypatch: pytest.MonkeyPatch, printed: list[str]) -> None:
    result = determine(Drift([Difference("kubelet maxPods", "w1", "110", "50", "reconfigure")], {}), monkeypatch)
    assert (result["changed"], result["todo"], result["hosts"]["w1"]["components"]) == (False, ["w1"], ["kubelet"])
    assert result["drained"] == []
    assert printed == [
        "This run applies these changes:",
        "  w1  change kubelet maxPods from 110 to 50",
        "Each node whose kubelet changes starts a test pod, before and after.",
    ]


def test_a_new_policy_needs_a_drain(monkeypatch: pytest.MonkeyPatch, printed: list[str]) -> None:
    result = determine(Drift([Difference("kubelet cpuManagerPolicy", "w1", "", "static", "reconfigure")], {}), monkeypatch, needs_drain=True)
    assert result["drained"] == ["w1"] and printed[2].startswith("w1: running pods cannot follow the kubelet's new settings")


def test_a_host_whose_files_are_to_be_written_is_visited(monkeypatch: pytest.MonkeyPatch, printed: list[str]) -> None:
    result = determine(Drift([Difference("/etc/policy.yaml", "cp1", "missing or out of date", "the inventory's", "reconfigure")], {}), monkeypatch)
    assert (result["todo"], result["hosts"]["cp1"]["components"]) == (["cp1"], [])
    assert printed == [
        "This run applies these changes:",
        "  cp1  update /etc/policy.yaml",
    ]
    assert determine(Drift([], {}), monkeypatch)["todo"] == []


def test_what_is_in_the_way_ends_the_run(monkeypatch: pytest.MonkeyPatch) -> None:
    result = determine(Drift([], {"w1": "kubeadm refuses it"}), monkeypatch)
    assert result["failed"] and result["msg"] == "w1 could not be compared: kubeadm refuses it"
