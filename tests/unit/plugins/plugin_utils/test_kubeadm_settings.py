# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Settings that were made by hand in kubeadm's files: what is refused, and that the printed lines keep them."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift import preservation_action
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_config import without_etcd_tag
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.preservation import Verdict, judge
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reconfigure.procedure import RECONFIGURE

from builders.actions import run_action
from builders.cluster_plan import CLUSTER, SIX, at, living, plan, upgrade
from builders.drift import API_SERVER, FLAGS, KUBELET, LIVING, file
from builders.kubeadm_settings import CONSENT, KUBELET_CONFIG, MANIFEST, manifest, on_control_planes, pasted, world

ENCRYPTION = "--encryption-provider-config=/etc/kubernetes/enc/enc.yaml"
OIDC = ("--oidc-issuer-url=https://id.example.org", "--oidc-client-id=kubernetes")
AUDIT = "--audit-log-maxage=7"
VOLUME = {"name": "enc", "hostPath": "/etc/kubernetes/enc", "mountPath": "/etc/kubernetes/enc", "readOnly": True, "pathType": "DirectoryOrCreate"}


def test_an_untouched_cluster_is_upgraded_as_it_is() -> None:
    assert judge("upgrade", world(on_control_planes(manifest()))) == Verdict([], {})


def test_an_upgrade_keeps_encryption_oidc_and_audit_by_the_printed_lines() -> None:
    files = on_control_planes(manifest(ENCRYPTION, *OIDC, AUDIT, volume=True))
    refused = judge("upgrade", world(files))
    assert "- cp1, cp2 and cp3: kube-apiserver has the flag --encryption-provider-config, which the inventory does not have" in refused.refusal
    flags = [dict(zip(("name", "value"), flag[2:].split("="), strict=True)) for flag in (ENCRYPTION, *OIDC, AUDIT)]
    assert pasted(refused) == {"group_vars/all": {"cluster_kubeadm_config": {"apiServer": {"extraArgs": flags, "extraVolumes": [VOLUME]}}}}

    passed = judge("upgrade", world(files, pasted(refused)))
    expected = yaml.safe_load(LIVING["cluster"]["documents"]["cluster"])
    expected["apiServer"] |= {"extraArgs": [*expected["apiServer"]["extraArgs"], *flags], "extraVolumes": [VOLUME]}
    assert passed.refusal == [] and {name: yaml.safe_load(text) for name, text in passed.documents.items()} == {"cluster": expected}


def test_the_lines_have_what_the_inventory_had_and_the_upgrade_stores_only_what_nodes_have() -> None:
    own = {"scheduler": {"extraArgs": [{"name": "v", "value": "4"}]}}
    files = on_control_planes(manifest(AUDIT))
    lines = pasted(judge("upgrade", world(files, {"group_vars/all": {"cluster_kubeadm_config": own}})))
    assert lines["group_vars/all"]["cluster_kubeadm_config"]["scheduler"] == own["scheduler"]
    assert yaml.safe_load(judge("upgrade", world(files, lines)).documents["cluster"])["scheduler"] == {}


def test_the_stored_document_is_read_by_go_and_by_the_upgrade_as_it_is_meant() -> None:
    files = on_control_planes(manifest(OIDC[0], "--oidc-client-id=1e5", "--oidc-groups-prefix=y"))
    seen = world(files, pasted(judge("upgrade", world(files))))
    tagged = seen.cluster["documents"]["cluster"].replace("/var/lib/etcd\n", "/var/lib/etcd\n    imageTag: 3.6.14-0\n")
    stored = judge("upgrade", seen._replace(cluster={"documents": {"cluster": tagged}})).documents["cluster"]
    assert "value: '1e5'" in stored and "value: 'y'" in stored and "imageTag" in stored and "imageTag" not in without_etcd_tag(stored)


def test_flags_as_people_write_them() -> None:
    text = manifest("--audit-log-compress", "--audit-log-maxage", "7", "--service-account-key-file=/etc/kubernetes/pki/old.pub", "--external-hostname={{ x }}")
    refused = judge("upgrade", world(on_control_planes(text)))
    flags = pasted(refused)["group_vars/all"]["cluster_kubeadm_config"]["apiServer"]["extraArgs"]
    assert [flag["value"] for flag in flags] == ["/etc/kubernetes/pki/sa.pub", "/etc/kubernetes/pki/old.pub", "true", "7", "{{ x }}"]
    assert '        value: !unsafe "{{ x }}"' in refused.refusal


def test_the_value_of_an_environment_variable_is_not_printed() -> None:
    files = on_control_planes(manifest(env=[{"name": "KMS_KEY", "value": "hunter2"}]))
    refused = judge("upgrade", world(files))
    lines = pasted(refused)
    (variable,) = lines["group_vars/all"]["cluster_kubeadm_config"]["apiServer"]["extraEnvs"]
    assert "hunter2" not in str(refused) and variable == {"name": "KMS_KEY", "value": "{{ vault_apiserver_kms_key }}"}
    variable["value"] = "hunter2"
    assert "hunter2" in judge("upgrade", world(files, lines)).documents["cluster"]
    assert "hunter2" not in str(judge("upgrade", world(on_control_planes(manifest(AUDIT)), lines)))


def test_other_fields_of_a_pod_are_kept_by_a_patch() -> None:
    resources = {"requests": {"cpu": "2"}}
    assert pasted(judge("upgrade", world(on_control_planes(manifest(resources=resources))))) == {
        "group_vars/all": {"cluster_kubeadm_patches": "{{ inventory_dir }}/.patches"},
        ".patches/kube-apiserver-kept+strategic.yaml": {"spec": {"containers": [{"name": "kube-apiserver", "resources": resources}]}},
    }


@pytest.mark.parametrize(("hosts", "stored"), [(("w1",), []), (SIX, ["kubelet"])])
def test_a_field_of_the_kubelet_is_kept_by_a_patch_or_by_the_cluster(hosts: tuple[str, ...], stored: list[str]) -> None:
    files = {host: {"path": KUBELET, "there": f"{KUBELET_CONFIG}maxPods: 200\n", "wanted": KUBELET_CONFIG} for host in hosts}
    lines = pasted(judge("upgrade", world(files)))
    assert lines == {f"host_vars/{host}": {"cluster_kubelet_config": {"maxPods": 200}} for host in hosts}
    seen = world(files, lines)
    passed = judge("upgrade", seen)
    assert (passed.refusal, list(passed.documents)) == ([], stored)
    assert "maxPods" in str(passed.documents if stored else seen.plan["nodes"]["w1"]["patches"])


@pytest.mark.parametrize(
    ("files", "said"),
    [
        (on_control_planes(manifest("--etcd-servers=https://192.0.2.1:2379")), "it follows from cluster_etcd_topology"),
        (on_control_planes(manifest("--anonymous-auth=false")), "write anonymous into cluster_authentication_config"),
        ({**on_control_planes(manifest(AUDIT)), "cp3": on_control_planes(manifest("--audit-log-maxage=8"))["cp3"]}, "make it the same on all"),
        (on_control_planes("spec: ["), "cannot be read as kubeadm's file"),
    ],
)
def test_what_no_input_keeps_is_refused_without_lines(files: dict[str, dict[str, Any]], said: str) -> None:
    refused = judge("upgrade", world(files))
    assert said in refused.refusal[1] and pasted(refused) == {}
    assert judge("upgrade", world(files, words=CONSENT)) == Verdict([], {})


def test_a_flag_is_not_given_to_a_control_plane_without_its_file() -> None:
    files = {"cp1": on_control_planes(manifest(ENCRYPTION, volume=True))["cp1"]}
    seen = world(files, pasted(judge("upgrade", world(files))))
    found = {**seen.found, "cp2": {**seen.found["cp2"], "absent_files": ["/etc/kubernetes/enc/enc.yaml"]}}
    assert judge("upgrade", seen._replace(found=found)).refusal[1].startswith("- cp2: kube-apiserver would get --encryption-provider-config, and there is no")


def test_an_interrupted_upgrade_tells_additions_from_the_defaults_of_its_new_kubeadm() -> None:
    other_default = manifest().replace("NodeRestriction", "NodeRestriction,AlwaysPullImages")
    assert judge("upgrade", world(on_control_planes(other_default))).refusal
    assert not judge("upgrade", world(on_control_planes(other_default), kubeadm="1.38.0")).refusal
    assert judge("upgrade", world(on_control_planes(manifest(AUDIT)), kubeadm="1.38.0")).refusal


def test_a_node_that_could_not_be_compared_is_not_upgraded() -> None:
    seen = world({})
    assert "w1: its files could not be compared" in judge("upgrade", seen._replace(files={host: seen.files[host] for host in SIX if host != "w1"})).refusal[1]


@pytest.mark.parametrize("text", [manifest(ENCRYPTION, volume=True), manifest(*OIDC), manifest("--service-account-key-file=/etc/kubernetes/pki/old.pub")])
def test_reconfigure_removes_what_data_or_logins_depend_on_only_by_consent(text: str) -> None:
    files = on_control_planes(text)
    refused = judge("reconfigure", world(files))
    assert "-e discard_settings=yes" in refused.refusal[-1] and "discard_settings" in RECONFIGURE.words
    assert judge("reconfigure", world(files, pasted(refused))).refusal == judge("reconfigure", world(files, words=CONSENT)).refusal == []


def test_reconfigure_does_not_take_the_volume_from_a_flag_that_stays() -> None:
    files = on_control_planes(manifest(ENCRYPTION, volume=True))
    files = {host: {**one, "wanted": manifest(ENCRYPTION)} for host, one in files.items()}
    assert pasted(judge("reconfigure", world(files)))["group_vars/all"]["cluster_kubeadm_config"] == {"apiServer": {"extraVolumes": [VOLUME]}}


def test_reconfigure_keeps_the_kubelets_directory() -> None:
    there = file(FLAGS, "w1")["there"]
    files = {"w1": {"path": FLAGS, "there": there.replace('="', '="--root-dir=/srv/kubelet '), "wanted": there}}
    lines = pasted(judge("reconfigure", world(files)))
    flags = {"nodeRegistration": {"kubeletExtraArgs": [{"name": "root-dir", "value": "/srv/kubelet"}]}}
    assert lines == {"host_vars/w1": {"cluster_kubeadm_node_config": flags}}
    assert judge("reconfigure", world(files, lines)).refusal == judge("upgrade", world(files)).refusal == []


@pytest.mark.parametrize(
    ("there", "wanted"),
    [
        (manifest(AUDIT), MANIFEST),
        (manifest("--authentication-config=/etc/kubernetes/api-server/authentication.yaml"), MANIFEST),
        (MANIFEST, MANIFEST.replace("authorization-mode=Node,RBAC", "authorization-config=/etc/kubernetes/api-server/authorization.yaml")),
    ],
    ids=["audit", "an input that is switched off", "an input that is switched on"],
)
def test_reconfigure_needs_no_consent_for_other_changes(there: str, wanted: str) -> None:
    assert judge("reconfigure", world({"cp1": {"path": API_SERVER, "there": there, "wanted": wanted}})).refusal == []


def test_no_control_plane_joins_without_the_encryption_of_the_others() -> None:
    files = on_control_planes(manifest(ENCRYPTION, volume=True))
    refused = judge("site", world(files, joining_control_planes=["cp4"]))
    again = judge("site", world(files, pasted(refused), joining_control_planes=["cp4"]))
    assert pasted(refused) and again.refusal[1].startswith("- cp4: would join without") and "reconfigure` first" in again.refusal[1]


def test_which_hosts_are_compared() -> None:
    assert plan()["compared"] == plan(found=living("w3"), cluster=CLUSTER)["compared"] == []
    assert plan(found=living("cp3"), cluster=CLUSTER)["compared"] == ["cp1", "cp2"]
    assert upgrade(at("1.36.5"))["compared"] == list(SIX)


def test_the_action_fails_by_what_hosts_have_registered(capsys: pytest.CaptureFixture[str]) -> None:
    seen = world(on_control_planes(manifest(*OIDC)))
    hostvars = {host: {"found": {"node": seen.found[host]}, "stored_files": seen.files[host]} for host in SIX}
    arguments = {"before": "upgrade", "plan": seen.plan, "cluster": seen.cluster, "files_variable": "stored_files"}
    assert run_action(preservation_action, arguments, {"hostvars": hostvars})["failed"]
    assert "value: https://id.example.org" in capsys.readouterr().out


@pytest.mark.parametrize(("path", "position"), [("tasks/site/comparison.yml", 0), ("tasks/upgrade/one_version.yml", 0)])
def test_the_check_comes_before_any_change(path: str, position: int) -> None:
    plays = yaml.safe_load((Path(__file__).parents[4] / "playbooks" / path).read_text())
    assert plays[position]["ansible.builtin.import_playbook"].endswith("preserve.yml")


def test_an_input_replaces_the_owners_own_file_only_by_consent() -> None:
    ours = manifest("--authentication-config=/etc/kubernetes/api-server/authentication.yaml")
    files = {"cp1": {"path": API_SERVER, "there": manifest("--authentication-config=/etc/kubernetes/pki/authn.yaml"), "wanted": ours}}
    lines = {"group_vars/all": {"cluster_authentication_config": {"anonymous": {"enabled": True}}}}
    refused = judge("reconfigure", world(files, lines))
    assert "write what /etc/kubernetes/pki/authn.yaml has into cluster_authentication_config" in refused.refusal[1] and pasted(refused) == {}
    assert judge("reconfigure", world(files, lines, words=CONSENT)).refusal == []


def test_a_control_plane_that_joins_alone_is_compared_with_the_primary(capsys: pytest.CaptureFixture[str]) -> None:
    seen = world(on_control_planes(manifest(ENCRYPTION, volume=True)), joining_control_planes=["cp3"], compared=[])
    arguments = {"before": "site", "plan": seen.plan, "cluster": seen.cluster, "primary_files": seen.files["cp1"]}
    assert run_action(preservation_action, arguments, {"hostvars": {"cp3": {"found": {"node": seen.found["cp3"]}}}})["failed"]
    assert "- cp3: would join without" in capsys.readouterr().out


def test_no_control_plane_joins_while_the_others_cannot_be_compared() -> None:
    seen = world({}, joining_control_planes=["cp3"], compared=["cp1"])
    assert "cp1: its files could not be compared" in judge("site", seen._replace(files={})).refusal[1]
