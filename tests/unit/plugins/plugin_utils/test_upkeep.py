# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Snapshots, renewal and defragmentation without an input."""

from __future__ import annotations

import json
import os
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.scheduled_snapshots import ARCHIVED, read_scheduled
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.uploads.names import ArchiveName, surplus
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import read_etcd_facts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup import archive_place
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.defaults import upkeep
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.defaults.upkeep import BACKUPS, DEFRAGMENTATION, OFF_SITE, RENEWAL
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.procedure_run import Run
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import RefusedPlan, make_plan

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.snapshot import checks
from builders import external_etcd as elsewhere
from builders.cluster_plan import CONTROL_PLANES, OTHERS, OURS, at, images, plan, request
from builders.machines import lay_out
from builders.uploads import RECIPIENT
from builders.verification import healthy

FLAG = "bootstrap-defrag-threshold-megabytes"
ON = [{"name": FLAG, "value": "100"}]
NO_DIRECTORY = {"cluster_snapshot_directory": None}


def state(made: Any, name: str) -> bool | None:
    return next((one["is_on"] for one in made["protections"] if one["name"] == name), None)


def flags(configuration: Any) -> Any:
    return configuration.get("etcd", {}).get("local", {}).get("extraArgs", [])


def existing(version: str = "1.37.2", **facts: Any) -> dict[str, Any]:
    there = at(version)
    for host in CONTROL_PLANES:
        there["found"][host] |= facts
    return there


def test_a_new_cluster_has_all_but_a_backup_elsewhere() -> None:
    made = plan()
    assert (made["inputs"]["snapshot_schedule"], made["inputs"]["renewal_schedule"]) == ("hourly", "daily")
    assert [state(made, name) for name in (BACKUPS, OFF_SITE, RENEWAL, DEFRAGMENTATION)] == [True, False, True, True]
    assert flags(made["kubeadm"]["cluster_configuration"]) == flags(elsewhere.plan()["etcd_hosts"]["etcd1"]["cluster_configuration"]) == ON


@pytest.mark.parametrize("value", [False, "off", ""])
def test_the_timers_are_turned_off(value: object) -> None:
    made = plan(inputs={"cluster_snapshot_schedule": value, "cluster_renewal_schedule": value})
    assert (made["inputs"]["snapshot_schedule"], made["inputs"]["renewal_schedule"], state(made, BACKUPS), state(made, RENEWAL)) == ("", "", False, False)


def test_someone_elses_etcd_gets_neither_snapshots_nor_the_flag() -> None:
    made = plan(inputs=elsewhere.EXTERNAL, procedure="verify", **elsewhere.cluster_with(elsewhere.THEIRS))
    assert (made["inputs"]["snapshot_schedule"], state(made, BACKUPS), state(made, DEFRAGMENTATION)) == ("", False, False)


@pytest.mark.parametrize(("keyless", "schedule"), [(CONTROL_PLANES, ""), (CONTROL_PLANES[:1], "daily")])
def test_renewal_needs_the_key_of_the_ca(keyless: tuple[str, ...], schedule: str) -> None:
    there = existing()
    for host in CONTROL_PLANES:
        there["found"][host]["has_ca_key"] = host not in keyless
    assert plan(**there)["inputs"]["renewal_schedule"] == schedule


@pytest.mark.parametrize(("procedure", "value", "is_on"), [("site", None, True), ("verify", None, False), ("verify", "daily", None)])
def test_an_existing_cluster_gets_the_timers_by_site(procedure: str, value: str | None, is_on: bool | None) -> None:
    made = plan(procedure=procedure, inputs={"cluster_snapshot_schedule": value, "cluster_renewal_schedule": value}, **existing())
    assert (state(made, BACKUPS), state(made, RENEWAL)) == (is_on, is_on)


@pytest.mark.parametrize(("off", "marks"), [((BACKUPS, RENEWAL), []), ((), [False, False])])
def test_verify_fails_for_a_missing_timer_only_if_no_warning_names_it(off: tuple[str, ...], marks: list[bool]) -> None:
    world = healthy()
    world.plan["inputs"] |= {"snapshot_schedule": "hourly", "renewal_schedule": "daily"}
    world.plan.update(protections=[{"name": name, "is_on": False, "text": ""} for name in off], etcd_hosts={}, kubeadm={"cluster_configuration": {}})
    for found in world.found.values():
        found["snapshots"] = {"scheduled": False, "failed": False, "last": None}
        found["renewal"] = {"installed": False, "problem": "the timer is not set up", "configuration": {}}
    assert [one.passed for one in world.verdict() if one.name.endswith("on schedule")] == marks


@pytest.mark.parametrize(("days", "is_on"), [(2, True), (40, False)])
def test_an_archive_counts_for_a_month(tmp_path: Path, days: int, is_on: bool) -> None:
    taken = f"{datetime.now(UTC) - timedelta(days=days):%FT%TZ}"
    lay_out(tmp_path, {ARCHIVED: json.dumps({"taken": taken})})
    recorded = read_scheduled(lambda *_arguments: Result(0, "", ""), tmp_path)
    for facts in ({"snapshots": recorded}, {"uploads": {"last": taken}}):
        assert state(plan(procedure="verify", **existing(**facts)), OFF_SITE) is is_on


@pytest.mark.parametrize(("procedure", "is_on"), [("site", None), ("verify", False)])
def test_the_run_that_uploads_does_not_ask_for_an_upload(procedure: str, is_on: bool | None) -> None:
    inputs = {"cluster_snapshot_destination": "/mnt/b", "cluster_snapshot_recipients": [RECIPIENT]}
    assert state(plan(procedure=procedure, inputs=inputs, **existing()), OFF_SITE) is is_on


def test_a_destination_needs_no_schedule_and_reaches_back_a_month() -> None:
    assert plan(inputs={"cluster_snapshot_destination": "/mnt/b", "cluster_snapshot_recipients": [RECIPIENT]})["inputs"]["snapshot_schedule"] == "hourly"
    names = [ArchiveName(datetime(2027, 1, 1, tzinfo=UTC) + timedelta(hours=hour), "a", "b", "c") for hour in range(24 * 40)]
    assert set(names) - set(surplus(names[:-1], names[-1], 30, days=30)) == {*names[24 * 9 :: 24], *names[-30:]}


@pytest.mark.parametrize(("procedure", "wanted"), [("reconfigure", ON), ("site", []), ("verify", []), ("upgrade", []), ("renew_certificates", [])])
def test_only_reconfigure_gives_running_members_the_flag(procedure: str, wanted: object) -> None:
    assert flags(plan(procedure=procedure, **existing())["kubeadm"]["cluster_configuration"]) == wanted
    assert flags(elsewhere.plan(procedure=procedure, **elsewhere.dedicated())["etcd_hosts"]["etcd1"]["cluster_configuration"]) == wanted


def test_the_flag_is_kept_after_half_a_reconfiguration(tmp_path: Path) -> None:
    lay_out(tmp_path, {"etc/kubernetes/manifests/etcd.yaml": f"spec:\n  containers:\n  - command:\n    - --{FLAG}=100\n    image: etcd\n"})
    member, stored = existing(), existing()
    member["found"]["cp2"]["etcd"] = read_etcd_facts(tmp_path)
    stored["cluster"]["documents"]["cluster"] += f'etcd:\n  local:\n    extraArgs:\n    - name: {FLAG}\n      value: "100"\n'
    for there in (member, stored):
        made = plan(procedure="verify", **there)
        assert (flags(made["kubeadm"]["cluster_configuration"]), state(made, DEFRAGMENTATION)) == (ON, False)
    assert state(plan(procedure="verify", **existing(etcd=read_etcd_facts(tmp_path))), DEFRAGMENTATION)


@pytest.mark.parametrize(("version", "local"), [("1.33.5", {}), ("1.34.2", {"imageTag": "3.5.27-0"}), ("1.34.2", {})])
def test_etcd_3_5_does_not_get_a_flag_that_it_lacks(version: str, local: dict[str, str]) -> None:
    inputs = {"cluster_kubernetes_version": version, "cluster_kubeadm_config": {"etcd": {"local": local}} if local else {}}
    made = plan(procedure="reconfigure", inputs=inputs, **existing(version, images=images(version, "3.5.27-0")))
    assert flags(made["kubeadm"]["cluster_configuration"]) == []


@pytest.mark.parametrize(
    ("kind", "name", "value", "is_on"),
    [("extraArgs", FLAG, "0", False), ("extraArgs", FLAG, "500", True), ("extraEnvs", "ETCD_BOOTSTRAP_DEFRAG_THRESHOLD_MEGABYTES", "0", False)],
)
def test_the_owners_setting_is_the_only_one(kind: str, name: str, value: str, is_on: bool) -> None:
    own = [{"name": name, "value": value}]
    made = plan(inputs={"cluster_kubernetes_version": "1.36.5", "cluster_kubeadm_config": {"etcd": {"local": {kind: own}}}})
    assert (flags(made["kubeadm"]["cluster_configuration"]), state(made, DEFRAGMENTATION)) == (own if kind == "extraArgs" else [], is_on)


def test_each_cluster_has_a_directory_that_outlasts_its_ca(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def directory(procedure: str, ca: str) -> str:
        there = existing()
        for found in there["found"].values():
            found["ca_hash"] = ca
        return str(plan(procedure=procedure, inputs=NO_DIRECTORY, **there)["inputs"]["snapshot_directory"])

    monkeypatch.setenv("XDG_DATA_HOME", str(tmp_path))
    own = tmp_path / "quorum.kubeadm/snapshots/kubernetes-aaaaaaaa"
    assert (directory("snapshot", OURS), directory("verify", OURS)) == (str(own), "")
    own.mkdir(parents=True)
    assert (directory("verify", OURS), directory("snapshot", OTHERS)) == (str(own), str(own.with_name("kubernetes-bbbbbbbb")))
    monkeypatch.setattr(upkeep, "lineage", lambda *_arguments: {OURS, OTHERS})
    assert directory("snapshot", OTHERS) == str(own)


def test_a_plain_archive_is_written_unasked_only_into_a_private_directory_without_encrypted_ones(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def encrypts(**differs: Any) -> bool:
        return plan(procedure="snapshot", **{"inputs": NO_DIRECTORY, "vault": False, **existing(), **differs})["encrypts_archive"]

    monkeypatch.setenv("XDG_DATA_HOME", str(tmp_path))
    assert (encrypts(), encrypts(vault=True), encrypts(vault=True, words={"snapshot_encrypt": "no"})) == (False, True, False)
    for differs in ({"inputs": {}}, {"words": {"snapshot_encrypt": "yes"}}):
        with pytest.raises(RefusedPlan, match="vault password"):
            encrypts(**differs)
    lay_out(tmp_path, {"quorum.kubeadm/snapshots/kubernetes-aaaaaaaa/earlier.tar": ""})
    monkeypatch.setattr(checks, "description_of", lambda _path: {"encrypted": True})
    with pytest.raises(RefusedPlan, match="vault password"):
        encrypts()


def test_a_disk_without_room_for_a_week_is_a_warning() -> None:
    there = existing(snapshots={"scheduled": True, "last": None, "failed": False})
    assert state(plan(procedure="verify", **there), "a week of backups") is None
    there["found"]["cp2"]["snapshots"] = {"scheduled": True, "last": None, "failed": False, "room_for_days": 0}
    for procedure in ("site", "verify"):
        made = plan(procedure=procedure, **there)
        assert (state(made, BACKUPS), state(made, "a week of backups")) == (True, False)
        assert not any("7 days" in one["text"] for one in made["protections"] if one["is_on"])
    assert state(plan(procedure="verify", inputs={"cluster_snapshot_keep": 3}, **there), "a week of backups") is None


@pytest.mark.parametrize(
    ("place", "inputs", "counts"),
    [("machine", NO_DIRECTORY, True), ("container", NO_DIRECTORY, False), ("awx", NO_DIRECTORY, False), ("container", {}, True), ("cp2", {}, False)],
)
def test_an_archive_that_vanishes_or_stays_is_not_recorded(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, place: str, inputs: Any, counts: bool) -> None:
    monkeypatch.setattr(os, "environ", {"XDG_DATA_HOME": str(tmp_path), **({"AWX_PRIVATE_DATA_DIR": "/runner"} if place == "awx" else {})})
    monkeypatch.setattr(archive_place, "CONTAINER_FILES", [tmp_path] if place == "container" else [])
    there = existing()
    there["found"]["cp2"]["condition"].update(boot_id="b" if place == "cp2" else "other", pid_namespace="1")
    made = make_plan(replace(request(procedure="snapshot", inputs=inputs, **there), own_run=Run("here", "b", "1", "2", "3")))
    assert (made["records_archive"], any("does not count" in line for line in made["warnings"])) == (counts, not counts)
    verified = make_plan(replace(request(procedure="verify", inputs=inputs, vault=False, **there), own_run=Run("here", "b", "1", "2", "3")))
    [advice] = [one["text"] for one in verified["protections"] if one["name"] == OFF_SITE]
    assert "snapshot --ask-vault-pass" in advice
    assert ("cluster_snapshot_directory" in advice or "another machine" in advice) is not counts


@pytest.mark.parametrize("vault", [True, False])
def test_an_unencrypted_archive_is_a_warning(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, vault: bool) -> None:
    monkeypatch.setenv("XDG_DATA_HOME", str(tmp_path))
    made = plan(procedure="snapshot", inputs=NO_DIRECTORY, vault=vault, **existing())
    assert any("unencrypted" in line for line in made["warnings"]) is not vault


@pytest.mark.parametrize(
    ("inputs", "retention"),
    [
        ({}, {"archives": 7, "snapshots": 0, "uploads": 30, "upload_days": 30}),
        ({"cluster_snapshot_keep": 3, "cluster_snapshot_destination_keep": 0}, {"archives": 3, "snapshots": 3, "uploads": 0, "upload_days": 0}),
    ],
)
def test_a_number_of_backups_replaces_the_retention_by_age(inputs, retention):
    assert plan(inputs=inputs)["retention"] == retention
