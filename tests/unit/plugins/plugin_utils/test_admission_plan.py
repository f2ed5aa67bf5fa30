# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which dry runs a plan calls for, and which results refuse it."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drain.admission import questions, verdict

from builders.cluster_plan import plan
from builders.obstacles import asked


def test_kubeadms_objects_are_tried_only_with_a_control_plane():
    made = plan(**asked("upgrade"))
    whole = questions(made, made["todo"], ["coredns"])
    assert whole["objects"] == ["coredns"] and whole["health_check_image"].startswith("registry.k8s.io/pause:")
    assert questions(made, ["w1"], ["coredns"]) == {"nodes": ["w1"], "drain": True, "joining": [], "leaving": [], "objects": [], "health_check_image": ""}


def test_a_preflight_check_that_is_ignored_is_not_tried():
    arguments = asked("upgrade")
    arguments["inputs"]["cluster_ignore_preflight_errors"] = ["CreateJob"]
    made = plan(**arguments)
    assert questions(made, made["todo"], [])["health_check_image"] == ""


@pytest.mark.parametrize(("procedure", "tried"), [("reboot", False), ("remove_node", True)])
def test_without_a_drain_only_a_removed_node_loses_its_pods(procedure, tried):
    found = questions(plan(**asked(procedure, skip_drain="yes")), ["w1"], [])
    assert (found["drain"], found["leaving"]) == (tried, ["w1"] * tried)


@pytest.mark.parametrize(("certain", "ignored", "continues", "refused"), [(1, 0, 0, 1), (0, 0, 0, 0), (1, 1, 0, 0), (1, 0, 1, 0)])
def test_what_does_not_refuse_is_a_warning(certain, ignored, continues, refused):
    problems, warnings = verdict([{"subject": "a", "problem": "b", "advice": "c", "certain": certain, "pods": []}], ignored, continues)
    assert (list(map(str, problems)), warnings) == ((["a: b; c"], []) if refused else ([], ["a: b."]))
