# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes are taken out of a cluster, alive and dead, and join again or are replaced; a whole cluster is taken off its machines."""

from __future__ import annotations

import json
import secrets
import time

import pytest
from harness import client, machines, wording
from harness.checks import assert_no_request_lost, assert_service_answered, totals
from harness.commands import report
from harness.lab import BALANCED, add_balancer
from harness.machines import CP1, CP2, CP3, NODES, W1, W2, W3, Machine

NODE_LOCAL = {"cluster_endpoint_type": "node_local", "cluster_endpoint_address": ""}


def traces_of_pods(node):
    files = node.shell('for directory in /etc/cni/net.d /var/lib/kubelet; do if [ -e "$directory" ]; then find "$directory" -type f; fi; done')
    return (node.run("ip", "-brief", "route", "show", "proto", "112") + files).splitlines()


def files_with(machine, value):
    """Not among the images' packed layers, which never change."""
    skipped = "--exclude-dir=io.containerd.content.v1.content"
    return machine.shell(f'grep -rlsF -D skip {skipped} -e "$1" /etc /home /root /run /tmp /var || true', value, seconds=240).splitlines()


def state_of(node):
    """A cordon would leave an event, and a drain other pods."""
    events = client.get("events", f"--field-selector=involvedObject.name={node.name},reason=NodeNotSchedulable")["items"]
    pods = client.get("pods", "--all-namespaces", f"--field-selector=spec.nodeName={node.name},status.phase=Running")["items"]
    return client.get("node", node.name)["spec"], [event.get("count") for event in events], {pod["metadata"]["uid"] for pod in pods}


def proxies_that_know(control_plane):
    return [node for node in NODES if node != control_plane and control_plane.address in node.read("/etc/haproxy/haproxy.cfg")]


@pytest.mark.needs(reusable=True)
def test_what_must_stay_is_refused(cluster):
    cluster.refuses("remove_node", remove="w9").says("w3, w2 and w1")
    cluster.refuses("remove_node", remove="cp1,cp2,cp3").says("cp1, cp2 and cp3: are .*control planes")
    cluster.refuses("reset").says("-e reset=kubernetes")
    # SSH alone is broken, so the machine is not dead.
    cluster.inventory.replace_host("w3", "w3", ansible_host=W3.address, ansible_port=1)
    cluster.fails("remove_node", remove="w3").says(f"w3 is not dead: .*{W3.address}")
    cluster.inventory.replace_host("w3", "w3", ansible_host=W3.address)
    assert client.readiness() == {node.name: "True" for node in NODES}


@pytest.mark.needs(reusable=True)
def test_the_first_control_plane_and_a_worker_leave_and_join_again(cluster):
    boots = {node: node.booted_at() for node in (CP1, W1)}
    client.run_served_pods()
    assert traces_of_pods(W1)

    left = assert_no_request_lost(cluster.run("remove_node", remove="cp1,w1", measured_service_port=client.SERVED_PORT))
    left.says("^Plan. without cp1, etcd has 2 healthy of 2 voters, and tolerates no failure", "^Done. cp1, w1 left the cluster")
    (measured,) = totals(assert_service_answered(left, at_least=100))
    assert measured.reads.sent >= 100 and measured.reads.failed <= 8 and measured.writes.sent - measured.writes.failed - measured.writes.late >= 10
    assert client.names("nodes") == ["cp2", "cp3", "w2", "w3"]
    assert traces_of_pods(W1) == []
    cluster.run("remove_node", remove="w1").says("nothing of the cluster is on it any more")

    cluster.run("site").says("^  cp1  +joined as a control plane$")
    assert {node: node.booted_at() for node in boots} == boots
    cluster.run("verify")


@pytest.mark.needs(reusable=True)
def test_a_clone_is_wiped_alone_and_a_control_plane_keeps_no_secret(cluster):
    value = secrets.token_hex(16)
    client.kubectl("create", "secret", "generic", "planted", f"--from-literal=VALUE={value}")
    image = client.get("--namespace=kube-system", "daemonset", "kube-proxy")["spec"]["template"]["spec"]["containers"][0]["image"]
    container = {"name": "planted", "image": image, "command": ["kube-proxy", "--version"], "envFrom": [{"secretRef": {"name": "planted"}}]}
    spec = {"nodeName": CP3.name, "restartPolicy": "Never", "containers": [container]}
    client.kubectl("create", "--filename=-", stdin=json.dumps({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "planted"}, "spec": spec}))
    client.kubectl("wait", "--for=jsonpath={.status.phase}=Succeeded", "--timeout=90s", "pod/planted")
    CP3.shell("mkdir -p /var/lib/quorum.kubeadm/snapshots && cp /var/lib/etcd/member/snap/db /var/lib/quorum.kubeadm/snapshots/etcd-20270101T000000Z.db")
    CP3.shell("mkdir -p /home/deploy/.kube && cp /etc/kubernetes/admin.conf /home/deploy/.kube/lab")
    key = CP3.shell("awk '/client-key-data/ {print $2}' /etc/kubernetes/admin.conf").strip()
    had = files_with(CP3, value)
    report(*had)
    assert {"etcd-20270101T000000Z.db", "meta.db"} <= {path.rpartition("/")[2] for path in had}

    cluster.run("remove_node", remove="cp3,w3", cluster_measure="false")
    assert files_with(CP3, value) == files_with(CP3, key) == []
    assert CP1.shell('tar xzOf /var/lib/quorum.kubeadm/removed-nodes/cp3-*.tar.gz | grep -acF "$1"', value).strip() != "0"
    client.kubectl("delete", "--ignore-not-found", "secret/planted", "pod/planted")

    files = W2.shell("cd / && tar c etc/kubernetes var/lib/kubelet/pki var/lib/kubelet/*.yaml var/lib/kubelet/kubeadm-flags.env | base64")
    W3.shell("base64 --decode | tar x -C /", stdin=files)
    before = state_of(W2)
    cluster.refuses("site").says("w3: is a copy of w2.*remove_node.* -e remove=w3")
    cluster.run("remove_node", remove="w3", cluster_measure="false").says("is a copy of w2, which is left alone")
    assert state_of(W2) == before and not W3.exists("/etc/kubernetes/kubelet.conf")

    cluster.run("site").says("^  cp3  +joined as a control plane$")
    assert client.readiness() == {node.name: "True" for node in NODES}
    CP1.shell("rm -r /var/lib/quorum.kubeadm/removed-nodes")


@pytest.mark.needs()
def test_a_dead_control_plane_is_replaced_under_another_name(cluster):
    machines.destroy(CP3)
    cluster.refuses("remove_node", remove="cp1").says("cp1: .*1 healthy of 2 voters.*quorum")
    cluster.run("remove_node", remove="cp3")

    cp4 = Machine("cp4", "198.18.64.14")
    machines.create(cp4)
    cluster.inventory.replace_host("cp3", "cp4", ansible_host=cp4.address)
    cluster.run("site")
    cluster.run("verify")
    assert sorted(member["name"] for member in client.etcd("cluster/member/list", {})["members"]) == ["cp1", "cp2", "cp4"]

    machines.destroy(CP1, CP2)
    # As long as it takes the last API server to notice that its etcd has no leader.
    time.sleep(5)
    cluster.refuses("remove_node", remove="cp1,cp2").says("lost its quorum.*kubeadm.repair .*kubeadm.restore .*restore=ARCHIVE")


@pytest.mark.needs()
def test_after_a_reset_a_proxy_on_every_node_forgets_a_control_plane(cluster):
    cluster.run("reset", reset="kubernetes")
    cluster.inventory.describe(NODE_LOCAL)
    cluster.run("site")
    cluster.run("verify")

    W3.run("mount", "--bind", "--read-only", "/etc/haproxy", "/etc/haproxy")
    report(*cluster.fails("remove_node", remove="cp3").says("w3: dropped out of the run").lines(wording.TOTALS))
    assert W3 in proxies_that_know(CP3)
    W3.run("umount", "/etc/haproxy")
    cluster.run("remove_node", remove="cp3")
    assert proxies_that_know(CP3) == []
    cluster.run("reset", reset="kubernetes")


@pytest.mark.needs(NODE_LOCAL)
def test_after_a_reset_a_control_plane_leaves_a_load_balancer(cluster):
    cluster.run("reset", reset="kubernetes")
    cluster.inventory.describe(BALANCED)
    add_balancer(cluster)
    cluster.run("site")
    assert_no_request_lost(cluster.run("remove_node", remove="cp3")).says(r"load balancer +198\.18\.64\.13:6443$")
