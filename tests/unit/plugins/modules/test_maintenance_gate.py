# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the gate asks a cluster for, before a node is worked on."""

from __future__ import annotations

from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance import gate
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.gate import renewals, unrenewed
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.maintenance_gate import Verdict, leaderless
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.steps import maintenance_gate

from builders.machines import objects

LEASES = objects("drain/leases.json")


class Asked:
    """A kubectl that knows the Leases of a living cluster."""

    def objects(self, *arguments: str) -> list[dict[str, Any]]:
        return [lease for lease in LEASES if lease["metadata"]["name"] in arguments]


@pytest.fixture(name="root")
def control_plane(tmp_path: Path) -> Path:
    (tmp_path / "etc/kubernetes/manifests").mkdir(parents=True)
    for name in ("kube-controller-manager", "kube-scheduler"):
        (tmp_path / f"etc/kubernetes/manifests/{name}.yaml").write_text(f"    - {name}\n    - --leader-elect=true\n")
    return tmp_path


def test_a_lease_that_nobody_renews_has_no_leader(root: Path) -> None:
    before = renewals(Asked(), root)  # type: ignore[arg-type]
    assert set(before) == {"kube-controller-manager", "kube-scheduler"}
    renewed = {**before, "kube-scheduler": "2026-12-17T20:20:02.000000Z"}
    assert leaderless(before, renewed) == ["kube-controller-manager has no leader at the moment"]
    assert leaderless(before, {name: f"{moment} later" for name, moment in before.items()}) == []


def test_one_that_is_not_elected_renews_nothing(root: Path) -> None:
    """The user's own flag; a Lease of earlier days is nobody's."""
    (root / "etc/kubernetes/manifests/kube-scheduler.yaml").write_text("    - kube-scheduler\n    - --leader-elect=false\n")
    assert set(renewals(Asked(), root)) == {"kube-controller-manager"}  # type: ignore[arg-type]


@pytest.mark.parametrize(("renewed_after", "waited", "problems"), [(0.5, 0.6, 0), (2.0, 2.1, 0), (15, 2.55, 2)])
def test_the_wait_ends_with_the_next_renewal_and_not_before(root, monkeypatch, renewed_after, waited, problems):
    pauses = []
    monkeypatch.setattr("time.sleep", pauses.append)

    class Renewing(Asked):
        deadline = Deadline(60, lambda: sum(pauses))

        def objects(self, *arguments):
            return [{**lease, "spec": {"renewTime": "later"}} if sum(pauses) >= renewed_after else lease for lease in super().objects(*arguments)]

    assert len(unrenewed(renewals(Asked(), root), Renewing(), root)) == problems
    assert sum(pauses) == pytest.approx(waited)


def test_a_member_that_fails_during_the_wait_is_seen(monkeypatch):
    module, problems = Mock(params={"node": "cp1", "absent": [], "timeout": 0}), []

    def waited(*_arguments):
        problems.append("cp3 is down")
        return []

    for name in ("local_kubectl", "read_control_plane", "local_endpoints", "asker", "renewals"):
        monkeypatch.setattr(gate, name, Mock())
    monkeypatch.setattr(gate, "is_dedicated", Mock(return_value=False))
    monkeypatch.setattr(gate, "unrenewed", waited)
    monkeypatch.setattr(gate, "look", lambda *_arguments, **_named: Verdict(list(problems), ""))
    maintenance_gate.main(module)
    assert not module.exit_json.called and module.fail_json.call_args.kwargs["msg"].endswith("cp3 is down")
