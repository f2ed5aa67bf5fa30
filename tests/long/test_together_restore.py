# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An adopted cluster is restored whose endpoint is the owner's static pod, and whose etcd is in another directory."""

from __future__ import annotations

import base64
import json
import time

import pytest
import yaml
from harness import by_hand, client, in_use, together
from harness.commands import report
from harness.machines import CONTROL_PLANES, CP1, CP2, W1
from harness.waiting import in_parallel, wait_for

VIP, MOVED = "198.18.64.10", "/var/lib/etcd-restored"
MANIFEST = "/etc/kubernetes/manifests/vip.yaml"
# A directory that a reset empties.
OWN = "/etc/kubernetes/pki/vip"
KEEPALIVED = f"""
vrrp_instance api {{
    state BACKUP
    interface eth0
    virtual_router_id 77
    priority %(priority)d
    advert_int 1
    unicast_src_ip %(address)s
    unicast_peer {{
        %(peers)s
    }}
    virtual_ipaddress {{
        {VIP}
    }}
}}
"""
HAPROXY = """
global
    maxconn 400
defaults
    mode tcp
    option redispatch
    timeout connect 1s
    timeout client 1h
    timeout server 1h
frontend api
    bind *:16443
    default_backend api_servers
backend api_servers
""" + "".join(f"    server {node.name} {node.address}:6443 check inter 1s\n" for node in CONTROL_PLANES)
WITHOUT_OURS = """
cd /etc/systemd/system
systemctl disable --now keepalived haproxy quorum-api-health.service quorum-proxy-state.service
rm -r quorum-api-health* quorum-proxy-state* haproxy.service.d keepalived.service.d /etc/haproxy/haproxy.cfg /etc/keepalived/keepalived.conf
systemctl daemon-reload
"""
MOVE_ETCD = f"""
m=/etc/kubernetes/manifests/etcd.yaml
mv $m /root/etcd.yaml
while grep -qsx etcd /proc/[0-9]*/comm; do sleep 1; done
cp -a /var/lib/etcd {MOVED}
sed 's|^      path: /var/lib/etcd$|      path: {MOVED}|' /root/etcd.yaml > /root/etcd-moved.yaml
mv /root/etcd-moved.yaml $m
"""
# What a repair does to a survivor's data, with nothing started afterwards.
STOP_AND_BUMP = f"""
cp /proc/$(pgrep -x etcd)/root/usr/local/bin/etcdutl /root/etcdutl
systemctl stop kubelet
crictl stop --timeout=1 $(crictl ps -q --name '^(etcd|kube-apiserver)$')
/root/etcdutl snapshot restore {MOVED}/member/snap/db --skip-hash-check --data-dir=/root/bumped --bump-revision=1000000000 --mark-compacted
rm -r {MOVED}/member
mv /root/bumped/member {MOVED}
"""
WAL_PATCH = [
    {"op": "add", "path": "/spec/containers/0/command/-", "value": "--wal-dir=/log/wal"},
    {"op": "add", "path": "/spec/containers/0/volumeMounts/-", "value": {"name": "log", "mountPath": "/log"}},
    {"op": "add", "path": "/spec/volumes/-", "value": {"name": "log", "hostPath": {"path": "/var/lib/etcd-log", "type": "DirectoryOrCreate"}}},
]


def static_pod(image):
    """The lab has no image with keepalived or HAProxy, so the pod runs the host's programs."""
    paths = {"usr": "/usr", "lib": "/lib", "own": OWN, **({"lib64": "/lib64"} if CP1.exists("/lib64") else {})}
    commands = {
        "keepalived": ["/usr/sbin/keepalived", "--dont-fork", "--log-console", "--vrrp", "--pid=/dev/shm/a", "--vrrp_pid=/dev/shm/b", "-f"],
        "haproxy": ["/usr/sbin/haproxy", "-db", "-f"],
    }
    containers = [
        {
            "name": name,
            "image": image,
            "imagePullPolicy": "Never",
            "command": [*command, f"{OWN}/{name}.conf"],
            "securityContext": {"runAsUser": 0, "capabilities": {"add": ["NET_ADMIN", "NET_RAW"]}},
            "volumeMounts": [{"name": volume, "mountPath": path, "readOnly": True} for volume, path in paths.items()],
        }
        for name, command in commands.items()
    ]
    volumes = [{"name": name, "hostPath": {"path": path}} for name, path in {**paths, "conf": f"{OWN}/keepalived.conf"}.items()]
    spec = {"hostNetwork": True, "terminationGracePeriodSeconds": 2, "containers": containers, "volumes": volumes}
    return yaml.safe_dump({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "vip", "namespace": "kube-system"}, "spec": spec})


def endpoint_answers():
    return W1.status("kubectl", "--kubeconfig=/etc/kubernetes/kubelet.conf", "--request-timeout=3s", "get", "--raw=/readyz") == 0


def hand_over(node, manifest):
    """The last control plane gets the address, so that it has to move to the one that is restored first."""
    peers = "\n".join(other.address for other in CONTROL_PLANES if other != node)
    node.write(f"{OWN}/keepalived.conf", KEEPALIVED % {"priority": 200 + CONTROL_PLANES.index(node), "address": node.address, "peers": peers})
    node.write(f"{OWN}/haproxy.conf", HAPROXY)
    node.shell(WITHOUT_OURS)
    node.write(MANIFEST, manifest)


@pytest.fixture(name="adopted")
def adopted_cluster(cluster, vault):
    in_use.furnish(W1)
    if not CP1.exists(MOVED):
        (image,) = (line for line in CP1.run("ctr", "--namespace=k8s.io", "images", "list", "--quiet").split() if "/pause:" in line)
        manifest = static_pod(image)
        for node in together.NODES:
            lines = [line for line in node.read("/etc/hosts").splitlines() if "api.lab.test" not in line]
            node.write("/etc/hosts", "\n".join([f"{VIP} api.lab.test", *lines, ""]))
        in_parallel(lambda node: hand_over(node, manifest), CONTROL_PLANES)
        wait_for("the static pods to serve the endpoint", endpoint_answers, seconds=60)
        in_parallel(lambda node: node.shell(MOVE_ETCD, seconds=120), CONTROL_PLANES)
    for node in CONTROL_PLANES:
        wait_for(f"the API server of {node}", lambda node=node: client.kubectl_at(node, "get", "--raw=/readyz"), seconds=180)
    by_hand.adopt(cluster, vault).says(r"endpoint +api.lab.test:16443, of type external")
    cluster.inventory.describe(together.INPUTS)
    return cluster


def control_plane_containers():
    return {node: node.run("crictl", "ps", "--quiet", "--name=^(etcd|kube-apiserver|keepalived|haproxy)$") for node in CONTROL_PLANES}


def owners_files():
    return {(node, path): node.checksum(path) for node in CONTROL_PLANES for path in (MANIFEST, f"{OWN}/keepalived.conf", f"{OWN}/haproxy.conf")}


def scheduled_snapshot():
    CP1.run("systemctl", "start", "quorum-etcd-snapshots.service", seconds=120)
    return "cp1:" + CP1.shell("ls /var/lib/quorum.kubeadm/snapshots/timer-*.db | tail -n 1").strip()


def restore(cluster, vault, source, **variables):
    before, began = owners_files(), time.time()
    run = cluster.run("restore", vault, restore=source, **variables)
    report(f"restored in {time.time() - began:.0f} s", *run.lines("static pods|WARNING|is served by"))
    run.says("keep the static pods in vip.yaml", "data is served by cp1, cp2, cp3")
    assert owners_files() == before and endpoint_answers()
    for node in CONTROL_PLANES:
        assert node.running("keepalived") and node.running("haproxy")
        assert node.exists(f"{MOVED}/member/snap/db") and not node.exists("/var/lib/etcd/member")
        assert not node.exists("/var/lib/quorum.kubeadm/unfinished-restore.json")
        node.shell("ls /var/lib/quorum.kubeadm/replaced/*/etcd/member/snap/db")
    return run


@together.NEEDS
def test_an_archive_after_a_repair(adopted, vault, tmp_path):
    client.kubectl("create", "configmap", "before")
    adopted.run("snapshot", vault, cluster_snapshot_directory=tmp_path / "archives")
    (archive,) = (tmp_path / "archives").glob("*.tar")
    client.kubectl("create", "configmap", "after")
    in_parallel(lambda node: node.shell(STOP_AND_BUMP, seconds=120), CONTROL_PLANES)
    restore(adopted, vault, archive).says(r"Newer data exists|comes from a repair or a restore after this snapshot")
    assert {"before", "after"}.intersection(client.names("configmaps")) == {"before"}
    in_use.assert_intact(W1)


@together.NEEDS
def test_what_is_refused_stops_nothing(adopted, vault):
    def in_etcd(action, **request):
        client.etcd(f"kv/{action}", {name: base64.b64encode(value).decode() for name, value in request.items()}, CP1)

    before, over = control_plane_containers(), {"restore_over": "kubernetes"}
    # An object as an API server stores it with a key that is gone by now, of a resource that nothing watches.
    key = b"/registry/example.org/ledgers/default/old"
    in_etcd("put", key=key, value=b"k8s:enc:aescbc:v1:retired:" + bytes(32))
    encrypted = scheduled_snapshot()
    in_etcd("deleterange", key=key)
    report(*adopted.refuses("restore", vault, restore=encrypted, **over).says("lacks the key retired").lines("lacks the key"))

    # The lab's machines fail this check, and only a control plane that joins later is not told to ignore it.
    ignored = [name for name in by_hand.LAB_INPUTS["cluster_ignore_preflight_errors"] if name != "SystemVerification"]
    adopted.inventory.write("group_vars/all/lab.yml", {**by_hand.LAB_INPUTS, "cluster_ignore_preflight_errors": ignored})
    own = {"cluster_kubeadm_node_config": {"nodeRegistration": {"ignorePreflightErrors": ["SystemVerification"]}}}
    with adopted.inventory.editing("hosts.yml") as groups:
        for node in (CP1, CP2):
            groups["control_planes"]["hosts"][node.name].update(own)
    run = adopted.fails("restore", vault, restore=scheduled_snapshot(), **over).says("nothing was stopped", "ERROR SystemVerification")
    report(*run.lines("nothing was stopped|ERROR"))
    assert control_plane_containers() == before

    for node in (CP1, CP2):
        node.run("mv", MANIFEST, "/root/vip.yaml")
    try:
        report(*adopted.refuses("remove_node", vault, remove="cp3").says("cp3: no other host can serve the endpoint").lines("no other host"))
    finally:
        for node in (CP1, CP2):
            node.run("mv", "/root/vip.yaml", MANIFEST)


@together.NEEDS
def test_a_scheduled_snapshot_with_the_log_in_another_directory(adopted, vault):
    (adopted.inventory.path / ".patches/etcd-log+json.json").write_text(json.dumps(WAL_PATCH))
    client.kubectl("create", "configmap", "scheduled")
    snapshot = scheduled_snapshot()
    client.kubectl("delete", "configmap", "scheduled")
    restore(adopted, vault, snapshot, restore_over="kubernetes")
    assert "scheduled" in client.names("configmaps")
    for node in CONTROL_PLANES:
        node.shell(f"ls /var/lib/etcd-log/wal/*.wal && ! ls {MOVED}/member/wal/*.wal")
