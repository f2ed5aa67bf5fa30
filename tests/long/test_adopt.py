# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clusters are adopted: two that were built with plain commands, and one that the collection has built."""

from __future__ import annotations

import base64
import json
import tarfile

import pytest
from harness import by_hand, checks, client
from harness.commands import report
from harness.machines import CONTROL_PLANES, CP1, NODES
from harness.waiting import in_parallel

# Every file and directory with its time of change, but for what running programs and logins write by themselves.
FILES = r"""
find / /var -xdev \( -path /var/log -o -path /var/lib/containerd -o -path /var/lib/etcd -o -path /var/lib/kubelet/pods -o -path /var/lib/cni \
    -o -path /var/lib/systemd -o -path '/var/tmp/systemd-*' \) -prune -o -type d -printf '%p\n' -o -printf '%p %C@\n'
"""


def files(nodes):
    listed = in_parallel(lambda node: node.shell(FILES).splitlines(), nodes)
    assert all(any(line.startswith("/var/lib/kubelet/config.yaml ") for line in lines) for lines in listed)
    return {(node, line) for node, lines in zip(nodes, listed, strict=True) for line in lines}


def adopt(cluster, nodes, *words):
    before = files(nodes)
    run = by_hand.adopt(cluster, *words)
    report(*run.output[run.output.index("Wrote the inventory") :].partition("\nPLAY RECAP")[0].splitlines())
    assert files(nodes) ^ before == set()
    return run.says("^Cannot be managed: nothing")


def texts(directory):
    return {str(path.relative_to(directory)): path.read_text() for path in directory.rglob("*") if path.is_file()}


def workload():
    return {pod["metadata"]["uid"]: pod["status"]["containerStatuses"][0]["restartCount"] for pod in client.get("pods", "--namespace=served-pods")["items"]}


def assert_snapshot_is_taken(cluster, directory, *words):
    cluster.run("snapshot", *words, cluster_snapshot_directory=directory)
    (archive,) = directory.glob("*.tar")
    with tarfile.open(archive) as tar:
        assert any(name.endswith("/ca.key") for name in tar.getnames())


def assert_certificates_are_renewed(cluster, control_planes, *words):
    before = [machine.checksum("/etc/kubernetes/pki/apiserver.crt") for machine in control_planes]
    cluster.run("renew_certificates", *words, renew_all="yes")
    assert {machine.checksum("/etc/kubernetes/pki/apiserver.crt") for machine in control_planes}.isdisjoint(before)


@pytest.mark.needs(by_hand=by_hand.SINGLE, reusable=True)
def test_single_is_described_without_drift(cluster):
    nodes = by_hand.NODES[by_hand.SINGLE]
    adopt(cluster, nodes).says("endpoint +none", "pod network +podnet", "container runtime +all nodes: containerd", "in /usr/local/bin")
    groups = {name: list(group["hosts"] or ()) for name, group in cluster.inventory.read("hosts.yml").items()}
    assert groups == {"control_planes": ["cp1"], "workers": ["w1", by_hand.RENAMED], "proxies": []}
    written = texts(cluster.inventory.path)
    by_hand.start_adopt(cluster, cluster.inventory.path).fails().says("is not empty")
    assert texts(cluster.inventory.path) == written
    checks.assert_healthy(cluster, nodes)


@pytest.mark.needs(by_hand=by_hand.SINGLE, reusable=True)
def test_single_gets_a_snapshot_and_new_certificates(cluster, vault, tmp_path):
    pods = workload()
    by_hand.adopt(cluster)
    assert_snapshot_is_taken(cluster, tmp_path / "snapshots", vault)
    assert_certificates_are_renewed(cluster, [CP1])
    assert workload() == pods


@pytest.mark.needs(by_hand=by_hand.GUIDED, reusable=True)
def test_guided_is_described_with_its_hand_edits(cluster, vault, tmp_path):
    by_hand.start_adopt(cluster, tmp_path / "refused").fails().says("this run has no vault password")
    assert not (tmp_path / "refused").exists()
    run = adopt(cluster, by_hand.NODES[by_hand.GUIDED], vault, "-vvv").says(r"keepalived \(service\) and HAProxy \(service\)")
    assert by_hand.ENCRYPTION_KEY not in run.output + json.dumps(texts(cluster.inventory.path))
    flags = cluster.inventory.read("group_vars/all/cluster.yml")["cluster_kubeadm_config"]["apiServer"]["extraArgs"]
    assert set(by_hand.OIDC_FLAGS) < {f"--{flag['name']}={flag['value']}" for flag in flags}
    assert cluster.inventory.read("host_vars/w1.yml")["cluster_kubelet_config"]["maxPods"] == by_hand.MAX_PODS
    verdict = cluster.run("verify", vault)
    assert verdict.lines("^✗") == []
    # The nodes are as described. Only the ConfigMap lacks the flags that were edited into the manifests.
    differences = verdict.lines(r"  (set|change|remove|add|update|create|restart) ")
    assert len(differences) == len(by_hand.OIDC_FLAGS)
    assert all("kubeadm-config apiServer.extraArgs.oidc-" in line for line in differences)


@pytest.mark.needs(by_hand=by_hand.GUIDED, reusable=True)
def test_guided_gets_a_snapshot_and_new_certificates(cluster, vault, tmp_path):
    by_hand.adopt(cluster, vault)
    assert_snapshot_is_taken(cluster, tmp_path / "snapshots", vault)
    assert_certificates_are_renewed(cluster, CONTROL_PLANES, vault)
    assert all(by_hand.OIDC_FLAGS[0] in "".join(machine.running("kube-apiserver")) for machine in CONTROL_PLANES)
    assert base64.b64decode(client.get("secret", "kept")["data"]["text"]).decode() == by_hand.SECRET


@pytest.mark.needs(reusable=True)
def test_site_changes_nothing_on_a_cluster_of_the_collection(cluster, vault):
    adopt(cluster, NODES, vault).says("of type vip")
    # What the nodes can tell comes from adopt alone.
    cluster.inventory.write("group_vars/all/lab.yml", {name: by_hand.LAB_INPUTS[name] for name in ("cluster_bundle_path", "cluster_ignore_preflight_errors")})
    checks.assert_changed_nothing(cluster.run("site", vault).says("matches the inventory"))
