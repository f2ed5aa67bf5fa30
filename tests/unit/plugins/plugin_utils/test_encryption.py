# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Encryption at rest: the steps of a change, what a control plane begins with, and what is refused."""

from __future__ import annotations

import json
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption import encryption_at_rest
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import FILE, Layout, Provider, layout
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_MANIFEST
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._encryption.encryption import files
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import make_plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.plan_types import Plan

from builders import external_etcd as apart
from builders.cluster_plan import CLUSTER, CONTROL_PLANES, LEASE, SIX, living, node, plan, request
from builders.encryption import NEW, NEWEST, OLD, PLAIN, Cluster, archive, by, encrypting, first, key, keys, secrets, steps_of
from builders.restoration import DEAD, SNAPSHOT, WORKING, restored


def rotation(*layouts: Layout | None, inputs: dict[str, Any], **differs: Any) -> Plan:
    return plan(found=encrypting(*layouts), cluster=CLUSTER, procedure="rotate_encryption_key", inputs=inputs, **differs)


CHANGES = {
    "another key": (secrets("old", "identity"), keys(NEW, OLD), secrets("new", "identity")),
    "switched on": (PLAIN, keys(NEW), secrets("new", "identity")),
    "switched off": (secrets("old", "identity"), keys(OLD, provider="identity"), PLAIN),
    "another provider": (secrets("aescbc old", "identity"), keys(OLD), secrets("old", "identity")),
    "one resource more": (
        secrets("old", "identity"),
        keys(OLD, resources=["secrets", "configmaps"]),
        {**secrets("old", "identity"), "configmaps": by("old", "identity")},
    ),
    "one resource less": ({**secrets("old", "identity"), "configmaps": by("old", "identity")}, keys(OLD), secrets("old", "identity")),
}


@pytest.mark.parametrize("name", CHANGES)
def test_no_step_writes_what_another_api_server_cannot_read(name: str) -> None:
    before, inputs, after = CHANGES[name]
    cluster = Cluster(dict.fromkeys(CONTROL_PLANES, before))
    assert rotation(before, inputs=inputs)["todo"] == list(CONTROL_PLANES)
    for _moment in steps_of(cluster, inputs):
        pass
    assert cluster.layouts == dict.fromkeys(CONTROL_PLANES, after)
    assert rotation(after, inputs=inputs)["todo"] == []


@pytest.mark.parametrize("name", CHANGES)
def test_a_run_that_was_killed_anywhere_is_gone_on_with_even_by_another_key(name: str) -> None:
    before, inputs, after = CHANGES[name]
    for killed in range(10):
        for wanted, result in ((inputs, after), ({**inputs, **keys(NEWEST, NEW, OLD), "cluster_encryption_provider": "aesgcm"}, None)):
            cluster = Cluster(dict.fromkeys(CONTROL_PLANES, before))
            cut_short = steps_of(cluster, inputs)
            for _number in range(killed):
                next(cut_short)
            for _moment in steps_of(cluster, wanted):
                pass
            assert result is None or cluster.layouts == dict.fromkeys(CONTROL_PLANES, result)


def test_the_steps_of_a_rotation() -> None:
    steps = rotation(secrets("old", "identity"), inputs=keys(NEW, OLD))["encryption"]
    assert steps["readable"] == dict.fromkeys(CONTROL_PLANES, secrets("old", "new", "identity"))
    assert steps["written"] == secrets("new", "old", "identity")
    assert steps["described"] == secrets("new", "identity")
    assert steps["resources"] == ["secrets"] and not steps["unused"] and not steps["retired"]
    fewer = rotation({**secrets("old", "identity"), "widgets.example.org": by("old", "identity")}, inputs=keys(OLD))["encryption"]
    assert fewer["resources"] == ["secrets", "widgets.example.org"] and fewer["retired"] == ["widgets.example.org"]


def test_a_run_that_was_killed_at_the_last_step_is_seen_to_its_end() -> None:
    lease = {**LEASE, "procedure": "rotate_encryption_key"}
    done: dict[str, Any] = {"found": encrypting(secrets("new", "identity")), "procedure": "rotate_encryption_key", "inputs": keys(NEW, OLD)}
    assert plan(**done, cluster={**CLUSTER, "lease": lease}, lease_verdict="dead")["todo"] == list(CONTROL_PLANES)
    assert plan(**done, cluster=CLUSTER, words={"encryption_rewrite": "yes"})["todo"] == list(CONTROL_PLANES)
    with pytest.raises(Refused, match="reboot is running"):
        plan(**done, cluster={**CLUSTER, "lease": LEASE}, lease_verdict="alive")


def test_what_changes_is_said_before() -> None:
    assert rotation(secrets("old", "identity"), inputs=keys(NEW, OLD))["summary"] == [
        "Plan: encrypt secrets by secretbox new; until now: secretbox old.",
        "Plan: then erase the old values from etcd's files on cp1, cp2 and cp3, by a compaction, a defragmentation and a new WAL.",
    ]
    assert rotation(PLAIN, inputs=keys(NEW))["summary"][0] == "Plan: encrypt secrets by secretbox new; until now: nothing."
    assert len(rotation(secrets("old", "identity"), inputs=keys(OLD, provider="identity"))["summary"]) == 1
    assert rotation(secrets("new", "identity"), inputs=keys(NEW))["summary"] == []


OLD_VALUES = [
    "etcd's files on cp1, cp2 and cp3 have none of their values in plain text, or under an earlier key.",
    "Backups from before the encryption or a rotation keep the old values: the archives in /var/tmp/quorum-snapshots, snapshots on the hosts and copies of "
    "your own. Replace those backups, or the secrets.",
]


def test_what_is_left_to_do_is_said_at_the_end() -> None:
    assert rotation(secrets("old", "identity"), inputs=keys(NEW, OLD))["closing"] == [
        "Done: secrets are encrypted by secretbox new.",
        "Delete old from cluster_encryption_keys: nothing in etcd needs it. The control planes keep it for earlier snapshots.",
        *OLD_VALUES,
    ]
    assert rotation(secrets("old", "identity"), inputs=keys(OLD, provider="identity"))["closing"] == [
        "Done: nothing in etcd is encrypted.",
        "Delete cluster_encryption_keys from the inventory, and run `ansible-playbook quorum.kubeadm.reconfigure`.",
    ]


def test_archives_are_named_without_a_directory_too() -> None:
    made = rotation(PLAIN, inputs={**keys(NEW), "cluster_snapshot_directory": ""})
    assert "keep the old values: archives, snapshots on the hosts" in made["closing"][-1]


def rotation_with(there: dict[str, Any], inputs: dict[str, Any], **differs: Any) -> Any:
    for host in CONTROL_PLANES:
        there["found"][host]["encryption"] = {"flag": FILE, "layout": PLAIN}
    return apart.plan(**there, procedure="rotate_encryption_key", inputs={**inputs, **keys(NEW)}, **differs)


def test_old_values_are_erased_on_dedicated_etcd_hosts() -> None:
    made = rotation_with(apart.dedicated(), {})
    assert made["encryption"]["members"] == list(apart.THREE) and set(made["todo"]) == {*CONTROL_PLANES, *apart.THREE}
    assert [host for host, visit in made["visits"].items() if visit["proxies"]] == []
    with pytest.raises(Refused, match="etcd3: is left out by --limit, and etcd's files there would keep the old values"):
        rotation_with(apart.dedicated(), {}, run=[*SIX, "etcd1", "etcd2"])


def test_an_external_etcd_is_said_to_keep_the_old_values() -> None:
    made = rotation_with(apart.cluster_with(apart.THEIRS), apart.EXTERNAL, etcd=())
    assert made["encryption"]["members"] == [] and len(made["summary"]) == 1
    assert made["closing"][1].startswith("etcd is external, so old values, plain or under an earlier key, were not erased")


def test_a_new_key_in_the_wrong_place_is_not_called_an_old_one() -> None:
    made = rotation(secrets("old", "identity"), inputs=keys(OLD, NEW))
    assert made["todo"] == [] and made["closing"] == [
        "Done: secrets are encrypted by secretbox old.",
        "Nothing is encrypted by new. If that is to be the new key, write it first into cluster_encryption_keys, and run this again.",
        *OLD_VALUES,
    ]


# What a control plane begins with.


def test_a_new_cluster_encrypts_from_the_beginning() -> None:
    made = plan(inputs=keys(NEW, OLD))
    assert first(made) == dict.fromkeys(CONTROL_PLANES, secrets("new", "identity"))
    server = made["kubeadm"]["cluster_configuration"]["apiServer"]
    assert {"name": "encryption-provider-config", "value": FILE} in server["extraArgs"]
    assert {"name": "encryption-provider-config-automatic-reload", "value": "true"} in server["extraArgs"]
    assert server["extraVolumes"][0]["hostPath"] == FILE.rpartition("/")[0]
    off = plan(inputs=keys(provider="identity"))
    assert first(off) == {} and "extraVolumes" not in off["kubeadm"]["cluster_configuration"]["apiServer"]


def test_a_control_plane_that_joins_gets_what_the_others_have() -> None:
    found = {**encrypting(secrets("old", "identity")), "cp3": node("cp3", encryption={"flag": None, "layout": secrets("newest")})}
    assert first(plan(found=found, cluster=CLUSTER, inputs=keys(NEW, OLD))) == {"cp3": secrets("old", "identity")}


def test_a_living_cluster_begins_with_a_file_that_encrypts_nothing() -> None:
    made = plan(found=encrypting(None), cluster=CLUSTER, inputs=keys(NEW), procedure="reconfigure")
    assert first(made) == dict.fromkeys(CONTROL_PLANES, PLAIN)


def test_the_file_of_an_encryption_that_was_switched_off_goes() -> None:
    made = plan(found=encrypting(PLAIN), cluster=CLUSTER, procedure="reconfigure", inputs=keys(provider="identity"))
    assert made["encryption"]["unused"] and first(made) == {}
    assert not plan(found=encrypting(None), cluster=CLUSTER, procedure="reconfigure")["encryption"]["unused"]


@pytest.mark.parametrize("path", [FILE, "/etc/kubernetes/encryption.yaml"])
def test_a_cluster_is_restored_with_the_keys_of_its_snapshot(path: str) -> None:
    snapshot = archive(path, secrets("aescbc old", "identity"), OLD)
    made = restored({**DEAD, **WORKING}, snapshot, inputs=keys(NEW, OLD))
    assert first(made) == dict.fromkeys(CONTROL_PLANES, secrets("new", "aescbc old", "identity"))
    if path == FILE:
        assert first(restored({**DEAD, **WORKING}, snapshot, inputs=keys(NEW))) == first(made)
        return
    with pytest.raises(Refused, match=f"lacks the key old, .*; add it after yours; `tar -xf {SNAPSHOT['path']} files{path}`"):
        restored({**DEAD, **WORKING}, snapshot, inputs=keys(NEW))


# What is refused.


def refused(**differs: Any) -> str:
    with pytest.raises(Refused) as error:
        plan(**differs)
    text = str(error.value)
    assert not any(one["secret"] in text for one in (OLD, NEW, NEWEST))
    return text


@pytest.mark.parametrize(
    ("inputs", "problem"),
    [
        (keys({"name": "a", "secret": "not-for-print"}), "the secret of a is not base64; generate one with `head -c 32"),
        (keys(key("a", 31)), "the secret of a has 31 bytes instead of 32"),
        (keys(key("a", 16)), "the secret of a has 16 bytes, and secretbox takes 32"),
        (keys(OLD, OLD), "old is listed more than once"),
        (keys({**OLD, "name": "a:b"}), "its key 1 has an invalid name"),
        (keys({"name": "a"}), "its key 1 has an invalid name, no secret"),
        (keys(provider="kms"), "cluster_encryption_kms_socket: is not set, and cluster_encryption_provider is kms"),
        (keys(kms_socket="/run/kms/a.sock"), "cluster_encryption_keys: is not set, and cluster_encryption_provider is secretbox"),
        (keys(kms_socket="/a.sock", provider="kms"), "is not the path of a socket in a dedicated directory"),
        (keys(OLD, resources=["*.*"]), "has '*.*', which is not a resource that can be encrypted"),
        (keys(OLD, resources=[]), "cluster_encryption_resources: is empty"),
        (
            {**keys(OLD), "cluster_kubeadm_config": {"apiServer": {"extraArgs": [{"name": "encryption-provider-config", "value": "/etc/a"}], "extraVolumes": [
                {"name": "a", "hostPath": "/etc/a", "mountPath": "/etc/a"}]}}},
            "has the flag encryption-provider-config, which cluster_encryption_keys sets",
        ),
    ],
)
def test_inputs_that_cannot_be(inputs: dict[str, Any], problem: str) -> None:
    text = refused(inputs=inputs)
    assert problem in text and text.count("\n") == 1 and "not-for-print" not in text


def test_an_old_key_may_be_shorter_than_the_new_provider_wants() -> None:
    assert plan(inputs=keys(NEW, key("a", 16)))


@pytest.mark.parametrize("procedure", ["site", "reconfigure", "rotate_encryption_key"])
def test_a_key_may_leave_the_inventory_but_not_lend_its_name(procedure: str) -> None:
    given: dict[str, Any] = {"found": encrypting(secrets("old", "identity")), "cluster": CLUSTER, "procedure": procedure}
    for inputs in (keys(NEW), {}):
        assert plan(**given, inputs=inputs)["encryption"]["readable"]["cp1"]["secrets"][0] == by("old")[0]
    other = {"name": "old", "secret": NEW["secret"]}
    assert "has another secret for old than the one with which objects in etcd are encrypted" in refused(**given, inputs=keys(other))


def test_a_kms_must_stay_until_nothing_needs_it() -> None:
    socket = "/run/kms/kms.sock"
    found = encrypting({"secrets": [Provider(kind="kms", name=f"secrets@{socket}", mark=""), *by("identity")]})
    given: dict[str, Any] = {"found": found, "cluster": CLUSTER, "procedure": "rotate_encryption_key"}
    assert f"cluster_encryption_kms_socket: is not {socket}, with which objects in etcd are encrypted" in refused(**given, inputs=keys(NEW))
    assert plan(**given, inputs=keys(NEW, kms_socket=socket))["todo"] == list(CONTROL_PLANES)
    assert plan(**given, inputs=keys(kms_socket=socket, provider="kms"))["todo"] == []


def test_a_file_that_somebody_else_has_written_is_left_to_them() -> None:
    found = encrypting(None)
    found["cp2"]["encryption"] = {"flag": "/etc/kubernetes/enc.yaml", "layout": None}
    assert "cp2: encrypts by /etc/kubernetes/enc.yaml, which these playbooks have not written" in refused(found=found, cluster=CLUSTER, inputs=keys(NEW))
    assert plan(found=found, cluster=CLUSTER)


OWNERS = "/etc/kubernetes/api-server/owners.yaml"


def owners_file(*given):
    lines = "".join(f"            - name: {one['name']}\n              secret: {one['secret']}\n" for one in given)
    head = "apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\nresources:\n  - resources: [secrets]\n    providers:\n"
    return f"{head}      - aescbc:\n          keys:\n{lines}      - identity: {{}}\n"


def rotated_by_hand(root):
    """A cluster whose API servers encrypt with the key `new` of the owner's file."""
    for path, text in {OWNERS: owners_file(NEW, OLD), API_SERVER_MANIFEST: f"command:\n- --encryption-provider-config={OWNERS}\n"}.items():
        (root / path.lstrip("/")).parent.mkdir(parents=True, exist_ok=True)
        (root / path.lstrip("/")).write_text(text)
    found = living()
    for host in CONTROL_PLANES:
        found[host]["encryption"] = encryption_at_rest.read(root)
    assert NEW["secret"] not in json.dumps(found)
    return found


STALE = {
    "without the key": owners_file(OLD),
    "with another secret": owners_file({**NEW, "secret": NEWEST["secret"]}, OLD),
    "for another resource": owners_file(NEW, OLD).replace("[secrets]", "[configmaps, '*.apps']"),
    "with an empty document": f"---\n{owners_file(OLD)}---\n",
}


@pytest.mark.parametrize("stale", STALE.values(), ids=STALE)
def test_an_owners_file_must_have_the_key_that_encrypts(tmp_path, stale):
    found = rotated_by_hand(tmp_path)
    (tmp_path / "source").write_text(stale)
    message = f"cluster_files: {OWNERS} lacks the key new for a resource that cp1, cp2 and cp3 encrypt with it now"
    for file in ({"content": stale}, {"source": str(tmp_path / "source")}):
        inputs = {"cluster_files": [{"path": OWNERS, **file}]}
        assert message in refused(found=found, cluster=CLUSTER, procedure="reconfigure", inputs=inputs)
    # site writes the file only for a control plane that joins.
    assert plan(found=found, cluster=CLUSTER, inputs=inputs)
    assert "lacks the key new" in refused(found={**found, "cp3": node("cp3")}, cluster=CLUSTER, inputs=inputs)


@pytest.mark.parametrize("given", [[NEW, OLD], [NEW], [NEWEST, NEW]], ids=["the same", "without the old key", "with a further key first"])
@pytest.mark.parametrize("resource", ["secrets", "'*.'", "'*.*'"])
def test_an_owners_file_may_take_the_next_step_of_a_rotation(tmp_path, given, resource):
    inputs = {"cluster_files": [{"path": OWNERS, "content": owners_file(*given).replace("secrets", resource)}]}
    assert plan(found=rotated_by_hand(tmp_path), cluster=CLUSTER, procedure="reconfigure", inputs=inputs)


def test_no_control_plane_is_left_behind_by_a_rotation() -> None:
    given: dict[str, Any] = {"cluster": CLUSTER, "procedure": "rotate_encryption_key", "inputs": keys(NEW, OLD)}
    there = encrypting(secrets("old", "identity"))
    assert "cp3: is left out by --limit" in refused(**given, found=there, run=tuple(host for host in SIX if host != "cp3"))
    assert "cp3" in refused(**given, found={**there, "cp3": None})
    sick = {**there["cp3"], "api_ready": False, "api_problem": "etcd failed"}
    assert "cp3: its API server is not ready (etcd failed)" in refused(**given, found={**there, "cp3": sick})
    unread = {**there["cp3"], "encryption": {"flag": None, "layout": None}}
    assert f"cp3: its API server does not read {FILE} yet; run `ansible-playbook quorum.kubeadm.reconfigure` first" in refused(
        **given, found={**there, "cp3": unread}
    )
    without = tuple(host for host in CONTROL_PLANES if host != "cp3")
    assert "cp3: is a control plane, and not in the inventory" in refused(**given, found=there, control_planes=without)


# The file.


def test_the_file_has_the_secrets_and_the_plan_has_none() -> None:
    made = rotation(secrets("old", "identity"), inputs=keys(NEW, OLD))
    assert not any(one["secret"] in json.dumps(made) for one in (OLD, NEW))
    (file,) = files(made["encryption"]["written"], [NEW, OLD])
    assert file["path"] == FILE and file["mode"] == "0600" and file["secret"] is True
    assert json.loads(file["content"]) == {
        "apiVersion": "apiserver.config.k8s.io/v1",
        "kind": "EncryptionConfiguration",
        "resources": [{"resources": ["secrets"], "providers": [{"secretbox": {"keys": [NEW]}}, {"secretbox": {"keys": [OLD]}}, {"identity": {}}]}],
    }
    assert layout(json.loads(file["content"])) == made["encryption"]["written"]
    assert not list(files({}, [NEW]))


def test_each_resource_has_a_kms_of_its_own_name() -> None:
    made = plan(inputs=keys(kms_socket="/run/kms/kms.sock", provider="kms", resources=["secrets", "configmaps"]))
    (file,) = files(made["encryption"]["described"], [])
    services = [entry["providers"][0]["kms"] for entry in json.loads(file["content"])["resources"]]
    assert services[0] == {"apiVersion": "v2", "name": "secrets@/run/kms/kms.sock", "endpoint": "unix:///run/kms/kms.sock"}
    assert len({service["name"] for service in services}) == 2
    volumes = made["kubeadm"]["cluster_configuration"]["apiServer"]["extraVolumes"]
    assert [volume["hostPath"] for volume in volumes] == [FILE.rpartition("/")[0], "/run/kms"]


def test_the_request_is_one_of_the_procedures() -> None:
    assert make_plan(request(found=living(), cluster=CLUSTER, procedure="rotate_encryption_key"))["todo"] == []
