# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What hosts have registered is compared, for the actions that print it or work on it."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible import drift_action
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.drift import Difference, Drift

FIXTURES = Path(__file__).parents[2] / "fixtures" / "drift"
LIVING = json.loads((FIXTURES / "living.json").read_text())
CHANGED = json.loads((FIXTURES / "changed.json").read_text())


def compared(described: dict[str, Any], **skipped: Any) -> Drift:
    """Compare as the actions do; what is `skipped` of a host takes the place of what it registered."""
    hostvars = {
        host: {"found": {"node": LIVING["found"][host]}, "kubeadm_files": {"changed": False, **described["files"][host]}, **skipped.get(host, {})}
        for host in LIVING["found"]
    }
    arguments = {name: option.get("default") for name, option in drift_action.OPTIONS.items()}
    return drift_action.compared({**arguments, "plan": described["plan"], "cluster": LIVING["cluster"]}, {"hostvars": hostvars})


def test_nothing_differs() -> None:
    drift = compared(LIVING)
    assert (list(drift.differences), drift.not_compared, drift.lines) == ([], {}, [])


def test_what_differs() -> None:
    drift = compared(CHANGED)
    assert drift.lines[:2] == ["Drift: the cluster differs from the inventory.", "  `ansible-playbook quorum.kubeadm.reconfigure` applies these changes:"]
    # A host whose version the row of another repeats is named with it.
    assert "    cp1, cp2, w1  set kubelet maxPods to 60" in drift.lines
    assert Difference("kubelet maxPods", "w1", "", "60", "reconfigure") in drift.differences


def test_hosts_that_told_nothing_are_left_out() -> None:
    drift = compared(CHANGED, cp2={"found": {"unreachable": True}}, w1={"kubeadm_files": {"skipped": True}})
    assert {one.host for one in drift.differences} == {"", "cp1", "w1"}
    assert {one.subject.split()[0] for one in drift.differences if one.host == "w1"} == {"label", "taint"}


def test_a_file_of_the_inventory_that_is_not_written_yet() -> None:
    results = [{"item": {"path": "/etc/new.yaml"}, "changed": True}, {"item": {"path": "/etc/same.yaml"}, "changed": False}]
    drift = compared(LIVING, cp2={"control_plane_files_written": {"results": results}})
    assert drift.differences == [Difference("/etc/new.yaml", "cp2", "missing or out of date", "the inventory's", "reconfigure")]
