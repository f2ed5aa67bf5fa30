# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What API servers are given to read, and what a security profile makes of a cluster."""

from __future__ import annotations

from typing import Any

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs import security_profile
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs, HostInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read_inputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm.api_server_files import AUDIT_POLICY
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.plan_types import Plan

from builders.cluster_plan import CLUSTER, LEAVING, PLAIN_NODES, living, plan

HARDENED = {"cluster_security_profile": "hardened", "cluster_encryption_keys": [{"name": "a", "secret": f"{'YWFh' * 10}YWE="}]}


def flags(made: Plan, component: str = "apiServer") -> dict[str, str]:
    return {flag["name"]: flag["value"] for flag in made["kubeadm"]["cluster_configuration"][component]["extraArgs"]}


def documents(made: Plan) -> dict[str, Any]:
    assert made["nodes"]["w1"]["files"] == []
    return {file["path"]: yaml.safe_load(file["content"]) for file in made["nodes"]["cp2"]["files"]}


def test_without_encryption_api_servers_read_nothing_more() -> None:
    made = plan(inputs={**PLAIN_NODES, "cluster_encryption_provider": "identity"})
    assert documents(made) == {} and made["summary"][-1].startswith("  endpoint")
    assert set(flags(made)) == {flag["name"] for flag in LEAVING} and "extraVolumes" not in made["kubeadm"]["cluster_configuration"]["apiServer"]


def test_a_document_comes_with_its_flag_and_its_directory() -> None:
    """In upstream's words, and the directory as a volume, since a file that is replaced would stay the old one in the pod."""
    authenticator = {"issuer": {"url": "https://login.example.org", "audiences": ["k8s"]}, "claimMappings": {"username": {"claim": "sub", "prefix": ""}}}
    made = plan(inputs={"cluster_authentication_config": {"jwt": [authenticator]}})
    path = flags(made)["authentication-config"]
    assert documents(made) == {path: {"apiVersion": "apiserver.config.k8s.io/v1", "kind": "AuthenticationConfiguration", "jwt": [authenticator]}}
    [volume] = made["kubeadm"]["cluster_configuration"]["apiServer"]["extraVolumes"]
    assert volume["hostPath"] == volume["mountPath"] == path.rpartition("/")[0] and volume["pathType"] == "DirectoryOrCreate" and volume["readOnly"]


def test_a_flag_of_the_users_may_name_a_file_in_that_directory() -> None:
    egress = {"apiServer": {"extraArgs": [{"name": "egress-selector-config-file", "value": "/etc/kubernetes/api-server/egress.yaml"}]}}
    assert plan(inputs={"cluster_audit_log": True, "cluster_kubeadm_config": egress})
    with pytest.raises(Refused, match="the pod does not see /etc/kubernetes/api-server/egress.yaml"):
        plan(inputs={"cluster_kubeadm_config": egress, "cluster_encryption_provider": "identity"})


def test_an_audit_log_with_the_users_policy_and_rotation() -> None:
    rotation = {"apiServer": {"extraArgs": [{"name": "audit-log-maxage", "value": "90"}]}}
    made = plan(inputs={"cluster_audit_log": True, "cluster_audit_policy": {"rules": [{"level": "Metadata"}]}, "cluster_kubeadm_config": rotation})
    has = flags(made)
    assert (has["audit-log-maxage"], has["audit-log-maxbackup"], has["audit-log-maxsize"]) == ("90", "10", "100")
    assert documents(made)[has["audit-policy-file"]] == {"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "rules": [{"level": "Metadata"}]}
    [log] = [volume for volume in made["kubeadm"]["cluster_configuration"]["apiServer"]["extraVolumes"] if not volume["readOnly"]]
    assert has["audit-log-path"].startswith(f"{log['mountPath']}/")


def test_a_control_plane_that_joins_has_what_the_others_read() -> None:
    """Their flags are the cluster's, whatever the inventory says by now."""
    of_cluster = {**CLUSTER["documents"], "cluster": f"{CLUSTER['documents']['cluster']}apiServer:\n  - value: /etc/kubernetes/api-server/audit-policy.yaml\n"}
    found = {host: facts for host, facts in living().items() if host != "w3"}
    grown: dict[str, Any] = {"found": found, "cluster": {**CLUSTER, "documents": of_cluster}}
    assert plan(**grown)["joining"] == ["w3"]
    grown.update(control_planes=("cp1", "cp2", "cp3", "cp4"))
    with pytest.raises(Refused, match="cp4: would not start as a control plane: .*audit-policy.yaml, .*; run `ansible-playbook quorum.kubeadm.reconfigure`"):
        plan(**grown)
    assert plan(**grown, inputs={"cluster_audit_log": True})["joining_control_planes"] == ["cp4"]


def level(user: str, groups: list[str], verb: str, what: str) -> str:
    """The level at which the policy logs a request, by the rules of pkg/audit/policy/checker.go of k8s.io/apiserver; `what` is a path, or group:resource."""
    group, _colon, resource = what.partition(":")
    for rule in AUDIT_POLICY["rules"]:
        of_paths, of_resources = rule.get("nonResourceURLs", []), rule.get("resources", [])
        paths = any(what == path or (path.endswith("*") and what.startswith(path[:-1])) for path in of_paths)
        resources = any(one["group"] == group and resource in one.get("resources", [resource]) for one in of_resources)
        matches = paths if what.startswith("/") and (of_paths or of_resources) else resources if of_paths or of_resources else True
        if matches and user in rule.get("users", [user]) and verb in rule.get("verbs", [verb]) and set(rule.get("userGroups", groups)) & set(groups):
            return str(rule["level"])
    return "None"


ADMIN, KUBELET, CALICO = ("admin", ["system:masters"]), ("system:node:w1", ["system:nodes"]), ("calico", ["system:serviceaccounts:kube-system"])


@pytest.mark.parametrize(
    ("who", "verb", "what", "expected"),
    [
        (ADMIN, "get", ":secrets", "Metadata"),
        (ADMIN, "update", ":secrets", "Metadata"),
        (ADMIN, "create", ":configmaps", "Metadata"),
        (ADMIN, "create", "authentication.k8s.io:tokenreviews", "Metadata"),
        (ADMIN, "create", ":pods", "Metadata"),
        (ADMIN, "create", ":pods/exec", "Metadata"),
        (ADMIN, "create", "rbac.authorization.k8s.io:clusterrolebindings", "Request"),
        (ADMIN, "get", "/logs/kubelet.log", "Metadata"),
        # Who has taken a node, or the account of a component, reads with its name.
        (KUBELET, "list", ":secrets", "Metadata"),
        (CALICO, "list", ":secrets", "Metadata"),
        (KUBELET, "create", ":serviceaccounts/token", "Metadata"),
        (KUBELET, "watch", ":pods", "None"),
        (KUBELET, "update", "coordination.k8s.io:leases", "None"),
        (KUBELET, "create", ":events", "None"),
        (("system:kube-scheduler", ["system:authenticated"]), "update", "coordination.k8s.io:leases", "None"),
        (("system:kube-scheduler", ["system:authenticated"]), "create", ":pods/binding", "Metadata"),
        (("system:anonymous", ["system:unauthenticated"]), "get", "/readyz", "None"),
    ],
)
def test_the_policy_logs_who_did_what_and_nothing_secret(who: tuple[str, list[str]], verb: str, what: str, expected: str) -> None:
    assert level(*who, verb, what) == expected


def test_a_profile_sets_inputs_that_are_right() -> None:
    """All that it sets can be written by a user."""
    names = {*ClusterInputs.__dataclass_fields__, *HostInputs.__dataclass_fields__}
    for profile in security_profile.PROFILES.values():
        assert set(profile) <= names
        assert read_inputs({"cp1": {"cluster_endpoint_name": "api.lab.test", **{f"cluster_{name}": value for name, value in profile.items()}}}).problems == []


def test_a_hardened_cluster() -> None:
    made = plan(inputs={**HARDENED, "cluster_reserve_resources": False})
    has = flags(made)
    assert (has["profiling"], has["tls-min-version"], has["service-account-extend-token-expiration"]) == ("false", "VersionTLS12", "false")
    assert flags(made, "scheduler")["profiling"] == flags(made, "controllerManager")["profiling"] == "false"
    assert made["kubeadm"]["cluster_configuration"]["etcd"]["local"]["dataDir"] == "/var/lib/etcd"
    assert made["kubeadm"]["kubelet_configuration"]["tlsMinVersion"] == "VersionTLS12"
    assert made["kubeadm"]["kubelet_configuration"]["serverTLSBootstrap"] and has["kubelet-certificate-authority"] == "/etc/kubernetes/pki/ca.crt"
    assert all(node["patches"] == [] for node in made["nodes"].values())
    assert all(node["encryption"]["secrets"][0]["kind"] == "secretbox" for node in made["nodes"].values() if node["control_plane"])
    assert [has[flag] for flag in ("audit-policy-file", "authentication-config", "admission-control-config-file")] == list(documents(made))
    allowed = [condition["path"] for condition in documents(made)[has["authentication-config"]]["anonymous"]["conditions"]]
    assert allowed == ["/livez", "/readyz", "/healthz", "/api/v1/namespaces/kube-public/configmaps/cluster-info"]


def test_the_profile_needs_no_key() -> None:
    without = {"cluster_security_profile": "hardened"}
    assert "encryption-provider-config" in flags(plan(inputs=without))
    assert "encryption-provider-config" not in flags(plan(inputs={**without, "cluster_encryption_provider": "identity"}))
    own = [{"name": "encryption-provider-config", "value": "/etc/kubernetes/api-server/own.yaml"}]
    assert plan(inputs={**without, "cluster_kubeadm_config": {"apiServer": {"extraArgs": own}}})


def test_the_user_goes_before_the_profile_and_the_plan_says_where() -> None:
    flag = {"name": "profiling", "value": "true"}
    own: dict[str, Any] = {
        "cluster_audit_log": False,
        "cluster_authentication_config": {"anonymous": {"enabled": True}},
        "cluster_admission_config": {"plugins": [{"name": "EventRateLimit", "configuration": {}}]},
        "cluster_kubeadm_config": {"apiServer": {"extraArgs": [flag]}, "featureGates": {"RootlessControlPlane": False}},
    }
    made = plan(inputs={**HARDENED, **own}, hosts={"w1": {"cluster_kubelet_config": {"podPidsLimit": -1, "maxPods": 50}}})
    assert flags(made)["profiling"] == "true" and "audit-log-path" not in flags(made) and flags(made)["tls-min-version"] == "VersionTLS12"
    read = documents(made)
    assert read[flags(made)["authentication-config"]]["anonymous"] == {"enabled": True}
    # What it adds has another name.
    assert [plugin["name"] for plugin in read[flags(made)["admission-control-config-file"]]["plugins"]] == ["PodSecurity", "EventRateLimit"]
    assert '"podPidsLimit": -1' in made["nodes"]["w1"]["patches"][0]["content"] and '"podPidsLimit": 4096' in made["nodes"]["w2"]["patches"][0]["content"]
    said = (
        "Plan: the inventory overrides the security profile hardened in cluster_audit_log, cluster_authentication_config (anonymous.conditions), "
        "cluster_kubeadm_config (apiServer.extraArgs.profiling) and cluster_kubelet_config (podPidsLimit)."
    )
    assert made["summary"][-1] == said
    there = {"found": living(), "cluster": CLUSTER, "inputs": {**HARDENED, "cluster_audit_log": False}}
    summaries = {procedure: " ".join(plan(procedure=procedure, **there)["summary"]) for procedure in ("site", "reconfigure", "reboot")}
    assert [procedure for procedure, summary in summaries.items() if "hardened" in summary] == ["site", "reconfigure"]


POD_SECURITY = {"apiVersion": "pod-security.admission.config.k8s.io/v1", "kind": "PodSecurityConfiguration", "defaults": {"enforce": "restricted"}}


def test_the_users_pod_security_keeps_the_exemptions_of_the_profile() -> None:
    own = {**POD_SECURITY, "exemptions": {"namespaces": ["monitoring", "kube-system"]}}
    made = plan(inputs={**HARDENED, "cluster_admission_config": {"plugins": [{"name": "PodSecurity", "configuration": own}]}})
    (plugin,) = documents(made)[flags(made)["admission-control-config-file"]]["plugins"]
    namespaces = ["kube-system", "calico-system", "calico-apiserver", "tigera-operator", "monitoring"]
    assert plugin == {"name": "PodSecurity", "configuration": {**POD_SECURITY, "exemptions": {"namespaces": namespaces}}}


def test_pod_security_in_a_file_must_exempt_kube_system() -> None:
    def inputs(configuration: dict[str, Any]) -> dict[str, Any]:
        path = "/etc/kubernetes/api-server/pods.yaml"
        admission = {"plugins": [{"name": "PodSecurity", "path": path}]}
        return {**HARDENED, "cluster_admission_config": admission, "cluster_files": [{"path": path, "content": yaml.safe_dump(configuration)}]}

    with pytest.raises(Refused, match="pods.yaml, with which no kube-proxy"):
        plan(inputs=inputs(POD_SECURITY))
    assert plan(inputs=inputs({**POD_SECURITY, "exemptions": {"namespaces": ["kube-system"]}}))
