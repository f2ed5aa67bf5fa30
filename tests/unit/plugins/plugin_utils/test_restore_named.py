# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore that continues an earlier run, and one of a snapshot from before `change_endpoint`."""

from __future__ import annotations

import shutil
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import make_plan, prepared
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.plan_types import Plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import ControllerFiles
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore.endpoint import with_endpoint

from builders.cluster_plan import CLUSTER, LEASE, LEAVING, OURS, control_plane, living, request
from builders.damaged_archives import packed
from builders.restoration import DEAD, NOW, refused, restored
from builders.restore_named import taken_with, workers_at
from builders.snapshot_archive import SNAPSHOT as DATABASE

OWN, OTHER = DATABASE[-32:].hex(), "0" * 64
MEMBER = "cp1:/var/lib/etcd/member/snap/db"
OLD, NEW = "old.lab.test:17443", "api.lab.test:16443"


def resumed(named: str, record: dict[str, Any], has_lease: bool, on_host: Any = None, **words: Any) -> Plan:
    recorded = {"revision": 2, "first_revision": 10**9, "uid": None, **record}
    found = {**living("cp2", "cp3"), "cp1": control_plane("cp1", restoring=not has_lease, unfinished_restore=recorded, snapshot=on_host)}
    cluster = {**CLUSTER, "lease": {**LEASE, "procedure": "restore"} if has_lease else None, "etcd_members": CLUSTER["etcd_members"][:1]}
    asked = request(found=found, cluster=cluster, procedure="restore", lease_verdict="dead", words={"restore": named, **words})
    return make_plan(prepared(replace(asked, now=NOW), ControllerFiles(str, str, bytes)))


def keeps_data(plan: Plan) -> bool:
    return not (plan["restore"] and plan["restore"]["path"])


@pytest.mark.parametrize("has_lease", [False, True])
def test_a_repeated_run_continues_only_with_the_same_snapshot(tmp_path: Path, has_lease: bool) -> None:
    path = str(packed(tmp_path / "a.tar", {}))
    same = {"sha256": OWN, "named": path}
    for named in (path, "", str(shutil.copy(path, tmp_path / "copy.tar"))):
        assert keeps_data(resumed(named, same, has_lease))
    # Also where another file has taken the name, and has the same revision.
    for earlier in ("/srv/b.tar", path):
        with pytest.raises(Refused, match="a.tar is not known to be the same; to finish that restore, leave out -e restore") as refusal:
            resumed(path, {"sha256": OTHER, "named": earlier}, has_lease)
        assert len(str(refusal.value).splitlines()) == 2
    again = resumed(path, {"sha256": OTHER, "named": "/srv/b.tar"}, has_lease, restore_again=True, restore_over="kubernetes")
    assert again["restore"] and again["restore"]["path"] == path


def test_the_same_command_continues_without_its_file_and_another_does_not() -> None:
    assert keeps_data(resumed("/srv/gone.tar", {"sha256": OWN, "named": "/srv/gone.tar"}, True))
    with pytest.raises(Refused, match="has already restored /srv/gone.tar, and /srv/typo.tar cannot be compared"):
        resumed("/srv/typo.tar", {"sha256": OWN, "named": "/srv/gone.tar"}, True)


def test_the_database_of_a_member_is_known_by_its_place() -> None:
    there = {"path": MEMBER[4:], "problem": None, "taken": "2026-11-28T17:00:00Z", "revision": None, "ca_hash": OURS, "ca_certificate": "the CA"}
    assert keeps_data(resumed(MEMBER, {"sha256": OWN, "named": MEMBER}, True, there))
    with pytest.raises(Refused, match="has already restored /srv/a.tar"):
        resumed(MEMBER, {"sha256": OWN, "named": "/srv/a.tar"}, True, there)


def test_the_record_of_an_earlier_release_has_only_the_revision(tmp_path: Path) -> None:
    path = str(packed(tmp_path / "a.tar", {}))
    assert keeps_data(resumed(path, {}, True))
    with pytest.raises(Refused, match="has already restored a snapshot"):
        resumed(path, {"revision": 3}, True)


@pytest.mark.parametrize("archived", [OLD, None])
@pytest.mark.parametrize("used", [NEW, None])
def test_a_snapshot_from_before_change_endpoint_gets_the_new_one(archived: str | None, used: str | None) -> None:
    plan = restored({**DEAD, **workers_at(used)}, taken_with(archived))
    assert plan["kubeadm"]["cluster_configuration"]["controlPlaneEndpoint"] == NEW
    assert sum(f"The restored cluster gets the inventory's, {NEW}" in warning for warning in plan["warnings"]) == 1


def test_an_endpoint_that_no_node_uses_is_refused() -> None:
    assert f"is {NEW}, but the cluster has {OLD}" in refused({**DEAD, **workers_at(OLD)}, taken_with(OLD))[0]


def test_an_inventory_from_before_change_endpoint_does_not_cut_the_workers_off_unannounced() -> None:
    moved = workers_at("later.lab.test:443")
    survivor = control_plane("cp2", api_ready=False, endpoint="https://later.lab.test:443")
    assert "but the cluster has later.lab.test:443" in refused({**DEAD, **moved, "cp2": survivor})[0]
    assert any("w1, w2 and w3 use another endpoint" in warning for warning in restored({**DEAD, **moved})["warnings"])


def test_the_archived_configuration_changes_only_in_what_belongs_to_the_endpoint() -> None:
    flag = {"name": "v", "value": "2"}
    archived = {"controlPlaneEndpoint": OLD, "clusterName": "then", "apiServer": {"certSANs": ["old.lab.test"], "extraArgs": [flag]}}
    described = {"controlPlaneEndpoint": NEW, "apiServer": {"certSANs": ["192.0.2.9"], "extraArgs": [*LEAVING, {"name": "event-ttl", "value": "2h"}]}}
    server = {"certSANs": ["192.0.2.9"], "extraArgs": [flag, *LEAVING]}
    assert with_endpoint(archived, described) == {"controlPlaneEndpoint": NEW, "clusterName": "then", "apiServer": server}
    assert with_endpoint(archived, {**described, "controlPlaneEndpoint": OLD})["apiServer"] == {"certSANs": ["old.lab.test", "192.0.2.9"], "extraArgs": [flag]}
    assert with_endpoint(archived, {"controlPlaneEndpoint": OLD}) == with_endpoint(archived, {}) == archived
