# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A living cluster beside its description: what differs, who has it, and which procedure applies it."""

from __future__ import annotations

from typing import Any

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.drift import Difference, Drift, Seen, api_server_names, compare

from builders.drift import API_SERVER, CHANGED, FLAGS, KUBELET, LIVING, differing, file, seen


def changed() -> Seen:
    """The same cluster, with another description."""
    return seen(plan=CHANGED["plan"], files=CHANGED["files"])


def subjects(drift: Drift, host: str) -> list[str]:
    return [one.subject for one in drift.differences if one.host == host]


def test_a_cluster_as_it_is_described_has_no_drift() -> None:
    drift = compare(seen())
    assert drift == Drift([], {}) and drift.rows == drift.lines == []


@pytest.mark.parametrize(
    ("name", "there", "wanted", "rows"),
    [
        ("audit-policy", "rules: [{level: None}]", "rules: [{level: Metadata}]", ["update audit-policy.yaml rules"]),
        ("admission", None, "plugins: []", ["create /etc/kubernetes/api-server/admission.yaml"]),
        # Some of it is read anew while an API server runs, and of some it keeps what it began with.
        (
            "authentication",
            "anonymous: {enabled: true}",
            "jwt: [{issuer: {url: https://a}}]\nanonymous: {enabled: true, conditions: [{path: /livez}]}",
            [
                "update authentication.yaml anonymous",
                "update authentication.yaml jwt, which API servers read without a restart",
            ],
        ),
        ("authentication", "jwt: [ ]", "jwt: []", []),
    ],
)
def test_what_api_servers_read(name: str, there: str | None, wanted: str, rows: list[str]) -> None:
    drift = compare(differing(f"/etc/kubernetes/api-server/{name}.yaml", there, wanted))
    assert [str(one) for one in drift.differences] == rows and {one.procedure for one in drift.differences} <= {"reconfigure"}


def test_everything_that_another_description_changes() -> None:
    drift = compare(changed())
    of_every_node = [
        "kubelet failCgroupV1",
        "kubelet localStorageCapacityIsolation",
        "kubelet maxPods",
        "kubelet resolvConf",
        "label example.org/empty",
        "label example.org/rack",
        "taint example.org/gpu:NoSchedule",
    ]
    assert subjects(drift, "cp1") == subjects(drift, "cp2") == [
        "a name in the API server's certificate",
        "etcd --election-timeout",
        "etcd image",
        "kube-apiserver --audit-policy-file",
        "kube-apiserver --service-account-issuer",
        "kube-apiserver --shutdown-delay-duration",
        "kube-apiserver image",
        "kube-apiserver volumeMounts.audit",
        "kube-apiserver volumes.audit",
        "kube-controller-manager --bind-address",
        "kube-controller-manager image",
        "kube-controller-manager livenessProbe.httpGet.host",
        "kube-controller-manager startupProbe.httpGet.host",
        "kube-scheduler env",
        "kube-scheduler image",
        "kube-scheduler metadata.annotations",
        "kubelet --node-labels",
        *(f"kubelet evictionHard.{name}" for name in ("imagefs.available", "imagefs.inodesFree", "memory.available", "nodefs.available", "nodefs.inodesFree")),
        *of_every_node,
        "taint node-role.kubernetes.io/control-plane:NoSchedule",
    ]
    assert [subject for subject in subjects(drift, "w1") if not subject.startswith("kubelet evictionHard")] == [
        "kubelet --node-labels",
        "kubelet --register-with-taints",
        *of_every_node,
    ]
    assert {(one.procedure, one.host) for one in drift.differences if one.host} == {("reconfigure", host) for host in ("cp1", "cp2", "w1")}


SAID = [
    "add k8s.lab.test to the API server's certificate",
    "change etcd --election-timeout from 500 to 2000",
    "set kube-apiserver --audit-policy-file to /etc/kubernetes/audit/policy.yaml",
    "change kube-apiserver --service-account-issuer from https://kubernetes.default.svc.cluster.local "
    "to https://issuer.lab.test, https://kubernetes.default.svc.cluster.local",
    "set kube-apiserver volumes.audit to {hostPath: {path: /etc/kubernetes/audit, type: DirectoryOrCreate}}",
    "remove kube-controller-manager livenessProbe.httpGet.host (now 127.0.0.1)",
    "set kube-scheduler env to {GOGC: '********'}",
    "set kube-scheduler metadata.annotations to {example.org/team: platform}",
    "set kubelet maxPods to 60",
    "set label example.org/rack to a",
    'set label example.org/empty to ""',
    "add taint example.org/gpu=a100:NoSchedule",
    "remove taint node-role.kubernetes.io/control-plane:NoSchedule",
    "change kubeadm-config apiServer.extraArgs.shutdown-delay-duration from 5s to 10s",
    "set kubeadm-config controllerManager to {extraArgs: {bind-address: '::'}}",
    "change kubeadm-config apiServer.certSANs from [198.18.64.10, api.lab.test] to [198.18.64.10, api.lab.test, k8s.lab.test]",
    "set kubelet-config maxPods to 60",
    "change kube-proxy mode from iptables to nftables",
    "change coredns image from registry.k8s.io/coredns/coredns:v1.14.6 to registry.lab.test/k8s/coredns:v1.14.6",
]


@pytest.mark.parametrize("line", SAID)
def test_what_is_there_and_what_is_described(line: str) -> None:
    assert line in [str(one) for one in compare(changed()).differences]


@pytest.mark.parametrize("patched", [("cp1", "cp2", "w1"), ("cp1", "cp2")])
def test_a_field_that_each_node_has_for_itself(patched: tuple[str, ...]) -> None:
    """A worker that is to have more pods than the others makes a patch on all nodes of what they shared."""
    world = seen()
    world.cluster["documents"]["kubelet"] += "maxPods: 110\nmaxOpenFiles: 1000\n"
    for host in patched:
        own = {"path": "/etc/kubernetes/quorum.kubeadm/patches/kubeletconfiguration-of-this-node+merge.json", "content": '{"maxPods": 60}'}
        world.plan["nodes"][host]["patches"].append(own)
    fields = ["maxOpenFiles"] if len(patched) == 3 else ["maxOpenFiles", "maxPods"]
    assert subjects(compare(world), "") == [f"kubelet-config {field}" for field in fields]


def test_what_is_printed() -> None:
    shutdown = [Difference("kube-apiserver --v", host, "2", "4", "reconfigure") for host in ("cp1", "cp2")]
    kept = [Difference(f"kubeadm-config apiServer.extraArgs.{name}", "", "", "4", "reconfigure") for name in ("v", "w")]
    version = Difference("kubelet version", "w1", "1.36.5", "1.37.2", "upgrade")
    assert Drift([version, *shutdown, *kept], {"w2": "kubeadm version failed"}).lines == [
        "Drift: the cluster differs from the inventory.",
        "  `ansible-playbook quorum.kubeadm.upgrade` applies these changes:",
        "    w1  change kubelet version from 1.36.5 to 1.37.2",
        "  `ansible-playbook quorum.kubeadm.reconfigure` applies these changes:",
        "    cp1, cp2     change kube-apiserver --v from 2 to 4",
        "    the cluster  update apiServer.extraArgs.v, apiServer.extraArgs.w in kubeadm-config",
        "  w2 could not be compared: kubeadm version failed",
    ]
    # A run that was killed before it wrote the cluster's document: nothing else says what is in it.
    assert Drift(kept[:1], {}).rows[1] == "  the cluster  set kubeadm-config apiServer.extraArgs.v to 4"


# Files.


def test_a_file_that_means_the_same_is_no_difference() -> None:
    manifest = file(API_SERVER)["there"]
    written_otherwise = yaml.safe_dump(yaml.safe_load(manifest.replace("status: {}\n", "")), default_flow_style=False, indent=4, sort_keys=True)
    assert written_otherwise != manifest
    assert compare(differing(API_SERVER, written_otherwise, manifest)) == Drift([], {})
    configuration = file(KUBELET)["there"]
    older = configuration.replace("crashLoopBackOff: {}\n", "").replace("syncFrequency: 0s\n", "")
    assert older != configuration
    assert compare(differing(KUBELET, older, configuration)) == Drift([], {})


def test_the_order_of_flags_counts_where_one_is_repeated() -> None:
    manifest = file(API_SERVER)["wanted"]
    issuers = [line for line in manifest.splitlines(keepends=True) if "--service-account-issuer=" in line]
    flags = manifest.replace("".join(issuers), "".join(reversed(issuers)))
    assert subjects(compare(differing(API_SERVER, flags, manifest)), "cp1") == ["kube-apiserver --service-account-issuer"]


def test_a_flag_without_a_value_is_there() -> None:
    manifest = file(API_SERVER)["there"]
    with_flag = manifest.replace("    - --allow-privileged=true\n", "    - --allow-privileged=true\n    - --tracing-config-file=\n")
    (difference,) = compare(differing(API_SERVER, with_flag, manifest)).differences
    assert difference == Difference("kube-apiserver --tracing-config-file", "cp1", '""', "", "reconfigure")


def test_directories_of_ca_certificates_are_the_machines_own() -> None:
    manifest = file(API_SERVER)["there"]
    mount = "    - mountPath: /usr/share/ca-certificates\n      name: usr-share-ca-certificates\n      readOnly: true\n"
    volume = "  - hostPath:\n      path: /usr/share/ca-certificates\n      type: DirectoryOrCreate\n    name: usr-share-ca-certificates\n"
    without = manifest.replace(mount, "").replace(volume, "")
    assert without.count("usr-share-ca-certificates") == 0 < manifest.count("usr-share-ca-certificates")
    assert compare(differing(API_SERVER, without, manifest)) == Drift([], {})


@pytest.mark.parametrize(
    ("path", "there", "subject"),
    [
        (API_SERVER, None, API_SERVER),
        (API_SERVER, "", "kube-apiserver"),
        (API_SERVER, "{", "kube-apiserver"),
        (API_SERVER, "kind: Pod\n", "kube-apiserver --advertise-address"),
        (FLAGS, "", "kubelet --node-ip"),
        (FLAGS, "KUBELET_KUBEADM_ARGS=--node-ip=198.18.64.99", "kubelet --node-ip"),
    ],
)
def test_a_file_that_somebody_broke(path: str, there: str | None, subject: str) -> None:
    wanted = 'KUBELET_KUBEADM_ARGS="--node-ip=198.18.64.11"\n' if path == FLAGS else file(API_SERVER)["there"]
    world = seen()
    # The version of the API server is not read from what is no manifest.
    world.files["cp1"]["files"].append({"path": path, "there": there, "wanted": wanted})
    found = compare(world)
    assert {one.host for one in found.differences} == {"cp1"}
    assert any(one.startswith(subject) for one in subjects(found, "cp1"))


@pytest.mark.parametrize(("described", "found"), [("/etc/resolv.pods.conf", ["kubelet resolvConf"]), ("/run/systemd/resolve/resolv.conf", [])])
def test_the_resolver_that_kubeadm_found_is_the_machines_own(described: str, found: list[str]) -> None:
    configuration = file(KUBELET)["wanted"]
    assert "resolvConf" not in configuration
    assert subjects(compare(differing(KUBELET, configuration, f"{configuration}resolvConf: {described}\n")), "cp1") == found
    assert subjects(compare(differing(KUBELET, f"{configuration}resolvConf: {described}\n", configuration)), "cp1") == found


def test_a_node_that_could_not_be_compared() -> None:
    world = changed()
    world.files["cp1"].update(problem="kubeadm refuses the documents", files=[], shared=None, served_names=None)  # type: ignore[attr-defined]
    world.cluster["nodes"].clear()
    drift = compare(world)
    assert drift.not_compared == {"cp1": "kubeadm refuses the documents"}
    assert subjects(drift, "cp1") == [] != subjects(drift, "cp2")


def test_a_machine_that_is_no_node_yet_has_no_drift() -> None:
    world = changed()
    for host in ("cp1", "cp2"):
        world.found[host]["state"] = "clean"  # type: ignore[index]
    assert {one.host for one in compare(world).differences if one.host} == {"w1"}


def test_a_cluster_that_was_not_asked() -> None:
    drift = compare(changed()._replace(cluster={}))
    assert [one for one in drift.differences if not one.host or one.subject.startswith(("label", "taint"))] == []
    assert "kube-apiserver --audit-policy-file" in subjects(drift, "cp1")


# Versions.


def test_another_version() -> None:
    world = seen()
    world.plan["inputs"]["kubernetes_version"] = "1.37.3"
    assert [tuple(one) for one in compare(world).differences] == [
        ("Kubernetes", "", "1.37.2", "1.37.3", "upgrade"),
        *(("control plane version", host, "1.37.2", "1.37.3", "upgrade") for host in ("cp1", "cp2")),
        *(("kubelet version", host, "1.37.2", "1.37.3", "upgrade") for host in ("cp1", "cp2", "w1")),
    ]


def test_programs_that_a_package_upgrade_has_put_ahead() -> None:
    """Their nodes' files cannot be compared, which must not pass for no drift."""
    world = seen(found={**LIVING["found"], "cp2": {**LIVING["found"]["cp2"], "kubelet": {"version": "1.37.3"}}})
    world.files["w1"]["kubeadm"] = "1.38.0"  # type: ignore[index]
    assert sorted(map(tuple, compare(world).differences)) == [
        ("kubeadm version", "w1", "1.38.0", "1.37.2", "upgrade"),
        ("kubelet version", "cp2", "1.37.3", "1.37.2", "upgrade"),
    ]


def test_a_component_that_has_not_read_its_files() -> None:
    found = {host: {**node, "outdated_components": ["kube-apiserver"] if host == "cp2" else []} for host, node in LIVING["found"].items()}
    world = seen(found=found)
    assert compare(world).rows[1] == "  cp2  restart kube-apiserver, which is older than the files that it reads"


def test_a_kubelet_that_a_killed_run_has_left_with_another_api_server() -> None:
    left = ["https://198.18.64.11:6443", "https://198.18.64.12:6443"]
    found = {host: {**node, "kubelet_elsewhere": left if host == "cp2" else []} for host, node in LIVING["found"].items()}
    assert compare(seen(found=found)).rows[1] == "  cp2  change the kubelet's API server from https://198.18.64.11:6443 to https://198.18.64.12:6443"


def test_another_containerd() -> None:
    world = seen()
    world.plan["containerd"]["version"] = "2.4.0"
    assert {(one.procedure, one.host) for one in compare(world).differences if one.host} == {("upgrade", host) for host in ("cp1", "cp2", "w1")}
    assert compare(world).rows[1] == "  cp1, cp2, w1  change containerd from 2.3.7 to 2.4.0"


def test_an_upgrade_that_was_killed_between_kubeadm_and_the_static_pods() -> None:
    """A newer kubeadm writes other defaults; what differs by them is not for reconfigure."""
    world = changed()
    world.plan["inputs"]["kubernetes_version"] = "1.37.3"
    for host in ("cp1", "w1"):
        world.files[host]["kubeadm"] = "1.37.3"  # type: ignore[index]
    drift = compare(world)
    for host in ("cp1", "w1"):
        assert [subject for subject in subjects(drift, host) if not subject.startswith(("label", "taint", "a name"))] == [
            *(["control plane version"] if host == "cp1" else []),
            "kubelet version",
        ]
    assert [one.subject for one in drift.differences if not one.host] == ["Kubernetes"]
    assert "kube-apiserver --audit-policy-file" in subjects(drift, "cp2")


def test_an_upgrade_that_was_killed_before_the_kubelet() -> None:
    world = changed()
    world.plan["inputs"]["kubernetes_version"] = world.cluster["version"] = "1.37.3"  # type: ignore[index]
    world.files["cp1"]["kubeadm"] = "1.37.3"  # type: ignore[index]
    for changed_file in world.files["cp1"]["files"]:
        changed_file["there"] = changed_file["there"].replace("kube-apiserver:v1.37.2", "kube-apiserver:v1.37.3")
    drift = compare(world)
    assert {"kubelet version", "kube-apiserver --audit-policy-file"} <= set(subjects(drift, "cp1"))
    assert not {"control plane version", "kubelet maxPods"} & set(subjects(drift, "cp1"))


# Names, labels and taints.


def test_names_of_an_api_server() -> None:
    planned, configuration = LIVING["plan"]["nodes"]["cp1"], LIVING["plan"]["kubeadm"]["cluster_configuration"]
    assert sorted(api_server_names(planned, configuration)) == sorted(LIVING["files"]["cp1"]["served_names"])
    two_families = {
        "controlPlaneEndpoint": "[2001:DB8::10]:6443",
        "networking": {"serviceSubnet": "fd00:10:96::/112,10.96.0.0/12", "dnsDomain": "cluster.local"},
        "apiServer": {"certSANs": ["K8S.lab.test", "2001:0db8::0010"]},
    }
    names = api_server_names({"name": "cp1", "address": "2001:db8::11"}, two_families)
    assert names[5:] == ["fd00:10:96::1", "2001:db8::11", "2001:db8::10", "k8s.lab.test"]


def test_a_name_that_is_described_no_more() -> None:
    world = seen()
    world.files["cp1"]["served_names"].append("old.lab.test")
    assert compare(world).differences == [Difference("a name in the API server's certificate", "cp1", "old.lab.test", "", "reconfigure")]


def with_flags(there: str, wanted: str) -> Seen:
    """A worker whose kubelet was given other flags when it joined."""
    return differing(FLAGS, f'KUBELET_KUBEADM_ARGS="{there}"\n', f'KUBELET_KUBEADM_ARGS="{wanted}"\n', host="w1")


def test_a_label_that_is_described_no_more_is_known_by_the_kubelets_flags() -> None:
    world = with_flags("--node-ip=198.18.64.21 --node-labels=example.org/rack=a,example.org/gone=b", "--node-ip=198.18.64.21")
    node = next(node for node in world.cluster["nodes"] if node["name"] == "w1")
    node["labels"].update({"example.org/rack": "a", "administrators.own": "c"})
    assert [one for one in compare(world).differences if one.subject.startswith("label")] == [
        Difference("label example.org/rack", "w1", "a", "", "reconfigure")
    ]


@pytest.mark.parametrize(("value", "there"), [("b", "b"), (None, '""')])
def test_a_label_with_another_value(value: str | None, there: str) -> None:
    world = changed()
    next(node for node in world.cluster["nodes"] if node["name"] == "w1")["labels"]["example.org/rack"] = value or ""
    assert Difference("label example.org/rack", "w1", there, "a", "reconfigure") in compare(world).differences


def test_a_taint_that_is_described_no_more_is_known_by_the_kubelets_flags() -> None:
    world = with_flags("--node-ip=198.18.64.21 --register-with-taints=example.org/gpu=a100:NoSchedule,gone:NoExecute", "--node-ip=198.18.64.21")
    own = {"key": "administrators.own", "value": None, "effect": "NoSchedule"}
    node = next(node for node in world.cluster["nodes"] if node["name"] == "w1")
    node["taints"] += [{"key": "example.org/gpu", "value": "a100", "effect": "NoSchedule"}, own]
    assert [one for one in compare(world).differences if one.subject.startswith("taint")] == [
        Difference("taint example.org/gpu:NoSchedule", "w1", "example.org/gpu=a100:NoSchedule", "", "reconfigure")
    ]


@pytest.mark.parametrize(("taint", "missed"), [("node.cilium.io/agent-not-ready", False), ("node.cilium.io/agent", True)])
def test_a_taint_of_new_nodes_alone_is_not_missed(taint: str, missed: bool) -> None:
    world = seen()
    world.plan["nodes"]["w1"]["init_configuration"]["nodeRegistration"]["taints"] = [{"key": taint, "value": "true", "effect": "NoExecute"}]
    assert bool(compare(world).differences) is missed


def test_what_the_inventory_gave_a_node_is_known_by_its_annotation() -> None:
    """Labels that no kubelet may set, and taints of control planes, are in no flag."""
    world = seen()
    cp1 = next(node for node in world.cluster["nodes"] if node["name"] == "cp1")
    cp1["annotations"]["quorum.kubeadm/marks"] = "node-role.kubernetes.io/old,node-role.kubernetes.io/gone,example.org/old:NoSchedule"
    cp1["labels"].update({"node-role.kubernetes.io/old": "", "node-role.kubernetes.io/anybodys": ""})
    cp1["taints"] += [{"key": "example.org/old", "value": None, "effect": "NoSchedule"}, {"key": "example.org/anybodys", "value": None, "effect": "NoSchedule"}]
    world.plan["nodes"]["cp1"]["inputs"]["node_labels"] = {"node-role.kubernetes.io/new": ""}
    assert compare(world).differences == [
        Difference("label node-role.kubernetes.io/new", "cp1", "", '""', "reconfigure"),
        Difference("label node-role.kubernetes.io/old", "cp1", '""', "", "reconfigure"),
        Difference("taint example.org/old:NoSchedule", "cp1", "example.org/old:NoSchedule", "", "reconfigure"),
    ]


def test_a_control_plane_without_its_taint() -> None:
    world = seen()
    next(node for node in world.cluster["nodes"] if node["name"] == "cp1")["taints"].clear()
    taint = "node-role.kubernetes.io/control-plane:NoSchedule"
    assert compare(world).differences == [Difference(f"taint {taint}", "cp1", "", taint, "reconfigure")]


def test_by_what_objects_are_encrypted() -> None:
    def by(*names: str) -> dict[str, Any]:
        plain = {"kind": "identity", "name": "", "mark": ""}
        return {"secrets": [*({"kind": "secretbox", "name": name, "mark": "7c2e91ab"} for name in names), plain]}

    def rows(layout: dict[str, Any] | None) -> list[str]:
        world = seen()
        world.plan["encryption"]["described"] = by("new")
        there = {host: {**found, "encryption": {"flag": None, "layout": layout if host == "cp1" else by("new")}} for host, found in world.found.items()}
        return compare(world._replace(found=there)).rows

    heading = "`ansible-playbook quorum.kubeadm.rotate_encryption_key` applies these changes:"
    assert rows(by("old")) == [heading, "  cp1  change encryption of secrets from secretbox old to secretbox new"]
    assert rows(None) == [heading, "  cp1  set encryption of secrets to secretbox new"]
    assert rows(by("new")) == []
