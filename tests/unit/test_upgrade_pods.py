# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When an upgrade starts its test pods."""

from __future__ import annotations

import pytest

from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template

from builders.task_files import ROOT, arguments, read


@pytest.mark.parametrize(
    ("behind", "containerd", "starts_pods", "expected"),
    [
        (["w1"], "2.3.7", True, ["before", "after"]),
        (["w1"], "2.3.7", False, ["before"]),
        ([], "2.2.0", False, ["before"]),
        ([], "2.3.7", False, ["after"]),
    ],
)
def test_a_node_that_an_earlier_run_has_upgraded_has_to_start_a_pod(behind, containerd, starts_pods, expected):
    variables = {
        "inventory_hostname": "w1",
        "node": {"control_plane": False},
        "plan": {"upgrade": {"nodes": behind}, "containerd": {"version": "2.3.7"}},
        "found": {"node": {"containerd": {"version": containerd}}},
        "__visit_pod_before": {"runs": starts_pods},
    }
    by_file = {arguments(task, "import_tasks"): task for task in read(ROOT / "playbooks/tasks/upgrade/work.yml")}

    def runs(moment):
        return Templar(loader=DataLoader(), variables=variables).evaluate_conditional(trust_as_template(by_file[f"../nodes/pod_{moment}.yml"]["when"]))

    assert list(filter(runs, ("before", "after"))) == expected
