# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Encryption without keys in the inventory: which key each run plans, and what it leaves alone."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timezone
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import FILE, FILE_FLAG, RELOAD_FLAG, UNMADE, Layout, Provider
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import make_plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.plan_types import Plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore.restoration import with_encryption

from builders.cluster_plan import CLUSTER, CONTROL_PLANES, LEASE, SIX, node, request
from builders.encryption import NEW, OLD, PLAIN, archive, by, encrypting, first, keys, secrets
from builders.restoration import DEAD, SNAPSHOT, WORKING, restored

NOW = datetime(2027, 1, 8, 13, 0, 5, tzinfo=timezone.utc)
FIRST, SECOND = "generated-20260101-000000", "generated-20260601-000000"
HAS_FIRST = secrets(FIRST, "identity")
OWN = {"extraArgs": [{"name": FILE_FLAG, "value": "/etc/a/b"}], "extraVolumes": [{"name": "a", "hostPath": "/etc/a", "mountPath": "/etc/a"}]}


def plan(**differs: Any) -> Plan:
    return make_plan(replace(request(**differs), now=NOW))


def rotation(there: Layout, inputs: dict[str, Any]) -> Plan:
    return plan(found=encrypting(there), cluster=CLUSTER, procedure="rotate_encryption_key", inputs=inputs)


def unmade(kind: str = "secretbox") -> list[Provider]:
    return [Provider(kind=kind, name="generated-20270108-130005", mark=UNMADE), *by("identity")]


def has_flag(made: Plan) -> bool:
    return {"name": FILE_FLAG, "value": FILE} in made["kubeadm"]["cluster_configuration"]["apiServer"].get("extraArgs", [])


def is_protected(made: Plan) -> bool:
    return next(one["is_on"] for one in made["protections"] if one["name"] == "encrypted Secrets")


@pytest.mark.parametrize("inputs", [{}, keys(), {"cluster_security_profile": "hardened"}])
def test_a_new_cluster_gets_a_key(inputs: dict[str, Any]) -> None:
    made = plan(inputs=inputs)
    assert first(made) == dict.fromkeys(CONTROL_PLANES, {"secrets": unmade()})
    assert has_flag(made) and is_protected(made) and made["encryption"]["holders"] == ["cp1"]


def test_a_killed_first_run_keeps_its_key() -> None:
    found = {host: node(host) for host in SIX} | {"cp1": node("cp1", encryption={"flag": None, "layout": HAS_FIRST})}
    assert first(plan(found=found)) == dict.fromkeys(CONTROL_PLANES, HAS_FIRST)


def test_a_new_cluster_with_the_owners_file_gets_no_key(tmp_path: Path) -> None:
    (tmp_path / "kube-apiserver+json.json").write_text(f'[{{"op": "add", "path": "/spec/containers/0/command/-", "value": "--{FILE_FLAG}=/etc/a"}}]')
    for inputs in ({"cluster_kubeadm_config": {"apiServer": OWN}}, {"cluster_kubeadm_patches": str(tmp_path)}):
        made = plan(inputs=inputs)
        assert first(made) == {} and not has_flag(made)


def test_the_first_control_plane_is_replaced_with_the_keys_of_the_others() -> None:
    found = {**encrypting(HAS_FIRST), "cp1": node("cp1")}
    found["cp3"]["encryption"]["keyring"] = [["old", by("old")[0]["mark"]]]
    made = plan(found=found, cluster=CLUSTER)
    assert first(made) == {"cp1": HAS_FIRST} and has_flag(made) and made["encryption"]["holders"] == ["cp2", "cp3"]


@pytest.mark.parametrize("procedure", ["site", "reboot", "verify", "renew_certificates"])
@pytest.mark.parametrize("there", [None, PLAIN, HAS_FIRST, {**secrets("aescbc old", "identity"), "configmaps": by("aescbc old", "identity")}])
def test_other_playbooks_keep_what_the_cluster_has(procedure: str, there: Layout | None) -> None:
    made = plan(found=encrypting(there), cluster=CLUSTER, procedure=procedure)
    assert (first(made), made["encryption"]["described"], has_flag(made)) == ({}, there or {}, there is not None)
    assert is_protected(made) is (there not in (None, PLAIN))


def test_reconfigure_and_a_rotation_encrypt_an_existing_cluster() -> None:
    made = plan(found=encrypting(None), cluster=CLUSTER, procedure="reconfigure")
    assert first(made) == dict.fromkeys(CONTROL_PLANES, PLAIN) and has_flag(made) and not is_protected(made)
    made = rotation(PLAIN, inputs={})
    assert made["encryption"]["readable"]["cp2"] == {"secrets": unmade()[::-1]}
    assert made["encryption"]["described"] == {"secrets": unmade()} and is_protected(made)


def test_a_rotation_before_reconfigure_does_nothing_and_says_what_comes_first() -> None:
    made = plan(found=encrypting(None), cluster=CLUSTER, procedure="rotate_encryption_key")
    assert made["todo"] == [] and "quorum.kubeadm.apply" in made["closing"][0] and not is_protected(made)


def test_reconfigure_begins_only_with_all_control_planes_and_no_file_of_the_owner() -> None:
    assert not has_flag(plan(found=encrypting(None), cluster=CLUSTER, procedure="reconfigure", run=["cp1", "w1"]))
    found = encrypting(None)
    found["cp2"]["encryption"]["flag"] = "/etc/kubernetes/enc.yaml"
    assert not has_flag(plan(found=found, cluster=CLUSTER, procedure="reconfigure"))


def test_a_lost_file_is_not_replaced_by_one_without_its_key() -> None:
    found = encrypting(None)
    for host in CONTROL_PLANES:
        found[host]["encryption"]["flag"] = FILE
    made = plan(found=found, cluster=CLUSTER, procedure="reconfigure")
    assert first(made) == {} and has_flag(made)


@pytest.mark.parametrize("inputs", [{}, keys(NEW)])
def test_a_file_that_all_have_lost_leads_to_repair(inputs: dict[str, Any]) -> None:
    found = encrypting(None)
    for host in CONTROL_PLANES:
        found[host]["encryption"]["flag"] = FILE
    given: dict[str, Any] = {"found": found, "cluster": CLUSTER, "inputs": inputs}
    made = plan(**given, procedure="verify")
    assert not is_protected(made) and "kubeadm.repair" in made["protections"][0]["text"]
    assert any("kubeadm.repair" in line for line in plan(**given, procedure="reconfigure")["warnings"])
    for differs in ({"procedure": "rotate_encryption_key"}, {"found": {**found, "cp3": node("cp3")}}):
        with pytest.raises(Refused, match=r"kubeadm\.repair") as error:
            plan(**{**given, **differs})
        assert "reconfigure" not in str(error.value)


def test_a_stale_inventory_does_not_bring_a_retired_key_back() -> None:
    found = encrypting(secrets("new", "identity"))
    found["cp2"]["encryption"]["keyring"] = [["old", by("old")[0]["mark"]]]
    given: dict[str, Any] = {"found": found, "cluster": CLUSTER, "procedure": "rotate_encryption_key"}
    with pytest.raises(Refused, match="retired"):
        plan(**given, inputs=keys(OLD))
    assert plan(**given, inputs=keys(OLD, NEW))["encryption"]["new_key"] == "old"
    # Killed between the keyring and the API server's file.
    lease = {**LEASE, "procedure": "rotate_encryption_key", "run": "", "steps": ["2026-06-01T00:00:09Z lets API servers read by the new key old"]}
    assert plan(**{**given, "cluster": {**CLUSTER, "lease": lease}}, inputs=keys(OLD))["encryption"]["new_key"] == "old"


def test_the_only_copy_of_a_key_is_not_to_be_deleted() -> None:
    found = encrypting(PLAIN)
    given: dict[str, Any] = {"found": found, "cluster": CLUSTER, "procedure": "rotate_encryption_key", "inputs": keys(OLD, provider="identity")}
    assert plan(**given)["closing"][1].startswith("Keep a copy of old")
    for host in CONTROL_PLANES:
        found[host]["encryption"]["keyring"] = [["old", by("old")[0]["mark"]]]
    assert plan(**given)["closing"][1].startswith("Delete")


@pytest.mark.parametrize("procedure", ["site", "verify"])
@pytest.mark.parametrize(("seen", "is_on"), [([False, None, None], True), ([False, True, False], False), ([None, None, None], False)])
def test_secrets_count_as_encrypted_only_if_etcd_shows_it(procedure: str, seen: list[bool | None], is_on: bool) -> None:
    found = encrypting(HAS_FIRST)
    for host, has_plain in zip(CONTROL_PLANES, seen, strict=True):
        found[host]["encryption"]["has_plain_secret"] = has_plain
    assert is_protected(plan(found=found, cluster=CLUSTER, procedure=procedure)) is is_on


def test_a_rotation_keeps_provider_and_resources_unless_they_are_set() -> None:
    there = dict.fromkeys(["secrets", "configmaps"], by("aescbc old", "identity"))
    assert rotation(there, inputs={})["encryption"]["described"] == dict.fromkeys(there, unmade("aescbc"))
    assert rotation(there, inputs=keys(provider="secretbox", resources=["secrets"]))["encryption"]["described"] == {"secrets": unmade()}


@pytest.mark.parametrize("there", [[HAS_FIRST, secrets(FIRST, SECOND, "identity")], [secrets(SECOND, FIRST, "identity")], [secrets(SECOND, "identity")]])
def test_a_killed_rotation_continues_with_its_key(there: list[Layout]) -> None:
    lease = {**LEASE, "procedure": "rotate_encryption_key", "run": "", "steps": [f"2026-06-01T00:00:09Z lets API servers read by the new key {SECOND}"]}
    made = plan(found=encrypting(*there), cluster={**CLUSTER, "lease": lease}, procedure="rotate_encryption_key")
    assert made["encryption"]["described"] == secrets(SECOND, "identity")


def test_a_rotation_that_was_killed_before_its_first_step_still_brings_a_new_key() -> None:
    lease = {**LEASE, "procedure": "rotate_encryption_key", "run": "", "steps": []}
    made = plan(found=encrypting(HAS_FIRST), cluster={**CLUSTER, "lease": lease}, procedure="rotate_encryption_key")
    assert made["encryption"]["described"] == {"secrets": unmade()}


def test_keys_of_the_inventory_replace_a_generated_one() -> None:
    assert rotation(HAS_FIRST, inputs=keys(NEW))["encryption"]["written"] == secrets("new", FIRST, "identity")


def test_identity_keeps_the_file_until_a_rotation_has_decrypted() -> None:
    made = plan(found=encrypting(HAS_FIRST), cluster=CLUSTER, procedure="reconfigure", inputs=keys(provider="identity"))
    assert has_flag(made) and not made["encryption"]["unused"]
    assert rotation(HAS_FIRST, inputs=keys(provider="identity"))["encryption"]["described"] == PLAIN


def test_an_archive_brings_its_keys_or_none() -> None:
    there = secrets("aescbc old", "identity")
    made = restored({**DEAD, **WORKING}, archive(FILE, there, OLD))
    assert first(made) == dict.fromkeys(CONTROL_PLANES, there) and has_flag(made) and is_protected(made)
    made = restored({**DEAD, **WORKING}, SNAPSHOT)
    assert first(made) == {} and not has_flag(made) and not is_protected(made)


def test_a_snapshot_from_before_a_rotation_gets_the_retired_key() -> None:
    found: dict[str, Any] = {**DEAD, **WORKING, "cp2": node("cp2", encryption={"flag": None, "layout": secrets(SECOND, "identity")})}
    snapshot: Any = {**SNAPSHOT, "encrypted": {"secrets": [["secretbox", FIRST]]}}
    with pytest.raises(Refused, match=f"lacks the key {FIRST}"):
        restored(found, snapshot)
    found["cp2"]["encryption"]["keyring"] = [[FIRST, by(FIRST)[0]["mark"]]]
    made = restored(found, snapshot)
    assert first(made) == dict.fromkeys(CONTROL_PLANES, secrets(SECOND, FIRST, "identity")) and "cp2" in made["encryption"]["holders"]


def test_a_snapshot_from_before_the_encryption_keeps_the_key_and_is_off_until_a_rotation() -> None:
    made = restored({**DEAD, **WORKING, "cp2": node("cp2", encryption={"flag": None, "layout": HAS_FIRST})}, SNAPSHOT)
    assert first(made) == dict.fromkeys(CONTROL_PLANES, HAS_FIRST) and has_flag(made)
    assert any("rotate_encryption_key" in one["text"] for one in made["protections"]) and not is_protected(made)
    prepared: Any = {**archive(FILE, PLAIN), "encryption_keys": [(FIRST, by(FIRST)[0]["mark"])]}
    assert not is_protected(restored({**DEAD, **WORKING, "cp2": node("cp2", encryption={"flag": None, "layout": HAS_FIRST})}, prepared))


def test_an_archive_from_before_the_encryption_gets_both_flags() -> None:
    flags = with_encryption({}, plan()["kubeadm"]["cluster_configuration"])["apiServer"]["extraArgs"]
    assert [flag["name"] for flag in flags] == [FILE_FLAG, RELOAD_FLAG]
