# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies among a member's manifests, from its files to the plan."""

import json
from pathlib import Path

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.machine_condition import read_condition

from builders.cluster_plan import CLUSTER, living, plan

CAPTURED = json.loads((Path(__file__).parents[2] / "fixtures/adopt/single.json").read_text(encoding="utf-8"))
SCHEDULER = CAPTURED["adoption_info"]["cp1"]["files"]["/etc/kubernetes/manifests/kube-scheduler.yaml"]["content"]
OWN = '{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "vip"}}'
HIDDEN = (
    "cp2: kube-scheduler.yaml and {0} in /etc/kubernetes/manifests define the same pod, and the kubelet runs {0}, the last by name; "
    "compare them, and move {0} out of that directory"
)


@pytest.fixture
def warnings(tmp_path):
    def of(files, procedure, **more):
        directory, found = tmp_path / "etc/kubernetes/manifests", living()
        directory.mkdir(parents=True)
        for name, text in {"kube-scheduler.yaml": SCHEDULER, **files}.items():
            (directory / name).write_text(text)
        condition = read_condition([], "cp2", lambda _argv: Result(0, "", ""), tmp_path)
        found["cp2"]["condition"].update({key: value for key, value in condition.items() if key in ("leftovers", "duplicate_manifests")})
        return [text for text in plan(found=found, cluster=CLUSTER, procedure=procedure, **more)["warnings"] if "/manifests" in text]

    return of


@pytest.mark.parametrize("procedure", ["site", "verify", "renew_certificates"])
@pytest.mark.parametrize("name", ["kube-scheduler.yaml.bak", "kube-scheduler.yaml~", "old.yaml"])
def test_a_copy_is_named(warnings, procedure, name):
    assert warnings({name: SCHEDULER}, procedure) == [HIDDEN.format(name) + "."]


@pytest.mark.parametrize("procedure", ["upgrade", "reconfigure"])
def test_a_manifest_that_the_kubelet_does_not_use_is_not_rewritten(warnings, procedure):
    with pytest.raises(Refused, match=HIDDEN.format("kube-scheduler.yaml.bak")):
        warnings({"kube-scheduler.yaml.bak": SCHEDULER}, procedure)


def test_a_copy_outside_the_run_does_not_stop_it(warnings):
    assert warnings({"old.yaml": SCHEDULER}, "reconfigure", run=("w1",)) == [HIDDEN.format("old.yaml") + "."]


@pytest.mark.parametrize(
    ("files", "said"),
    [
        ({"kube-scheduler.bak": SCHEDULER}, "runs kube-scheduler.yaml, the last by name; compare them, and move kube-scheduler.bak out"),
        ({"vip.json": OWN, "vip.json.orig": OWN}, "runs vip.json.orig, the last by name; compare them, and move all but one out"),
        ({"vip.json.disabled": OWN, "notes": "{[\0"}, "has notes and vip.json.disabled. The kubelet reads files there whatever their suffix"),
    ],
)
def test_what_hides_nothing_of_kubeadm_is_only_named(warnings, files, said):
    (warning,) = warnings(files, "reconfigure")
    assert said in warning


def test_other_pods_and_hidden_files_are_no_fault(warnings):
    assert warnings({"vip.json": OWN, ".kube-scheduler.yaml.swp": SCHEDULER, "second.yaml": SCHEDULER.replace("kube-system", "batch")}, "reconfigure") == []
