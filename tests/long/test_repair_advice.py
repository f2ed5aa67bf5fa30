# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the printed advice leads to: a kubelet that is ahead, kernel settings, a lost key, unreadable objects, and etcd's quota."""

from __future__ import annotations

import base64
import json

import pytest
from harness import client, repair
from harness.inventory import VERSION
from harness.machines import CONTROL_PLANES, CP1, W3
from harness.waiting import wait_for

pytestmark = pytest.mark.needs(reusable=True)

FORWARDING, HARDENING = "/proc/sys/net/ipv4/ip_forward", "/etc/sysctl.d/hardening.conf"
SA_KEY, MANIFEST = "/etc/kubernetes/pki/sa.key", "/etc/kubernetes/manifests/etcd.yaml"


def encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def corefile() -> str:
    return str(client.get("configmap", "coredns", "--namespace=kube-system")["data"]["Corefile"])


def set_corefile(text: str, manager: str) -> None:
    client.kubectl("patch", "configmap", "coredns", "--namespace=kube-system", f"--field-manager={manager}", "-p", json.dumps({"data": {"Corefile": text}}))


def test_a_hardened_node_with_a_kubelet_that_is_ahead(cluster):
    ahead = f"{VERSION[:-1]}9"
    W3.write(HARDENING, "net.ipv4.ip_forward = 0\n")
    # The bundles have no later release, so the program only says that it is one.
    W3.shell(f"sed --in-place 's/v{VERSION}/v{ahead}/g' /usr/bin/kubelet; systemctl restart kubelet")
    try:
        wait_for("the newer kubelet", lambda: client.kubelet_versions()["w3"] == ahead, seconds=60)
        run = cluster.run("site").says("w3: the kubelet is newer", f"{HARDENING} sets net.ipv4.ip_forward to 0")
        # As at boot, but only this parameter: most others belong to the lab's host.
        W3.run("/lib/systemd/systemd-sysctl", "--prefix=/net/ipv4/ip_forward")
        assert W3.read(FORWARDING).strip() == "1"
        W3.shell(f"echo 0 > {FORWARDING}; systemctl is-enabled quorum-kernel-settings; systemctl start quorum-kernel-settings")
        assert W3.read(FORWARDING).strip() == "1"
    finally:
        W3.run("rm", HARDENING)
    cluster.follow(run, "upgrade").succeeds().says("the kubelet or kubeadm of w3 has another version")
    assert set(client.kubelet_versions().values()) == {VERSION}


def test_one_repair_takes_back_what_hands_had_to(cluster, vault, tmp_path):
    directory, usual = tmp_path / "snapshots", corefile()
    cluster.run("snapshot", vault, cluster_snapshot_directory=directory)
    set_corefile(f"{usual}# the owner's\n", "kubectl-edit")
    mounted = "cat /var/lib/kubelet/pods/*/volumes/*/config-volume/Corefile || true"
    wait_for("the edit in a pod", lambda: any("the owner's" in node.shell(mounted) for node in (*CONTROL_PLANES, W3)), seconds=120)
    key, lost = CP1.checksum(SA_KEY), {"key": encoded("/registry/secrets/default/lost")}
    client.kubectl("delete", "configmap", "coredns", "--namespace=kube-system")
    client.etcd("kv/put", {**lost, "value": encoded("k8s:enc:secretbox:v1:key-2020:unreadable")}, CP1)
    stored = client.get("configmap", "kubeadm-config", "--namespace=kube-system")["data"]["ClusterConfiguration"]
    client.kubectl("patch", "configmap", "kubeadm-config", "--namespace=kube-system", "-p", json.dumps({"data": {"ClusterConfiguration": f"{stored}\tx: ["}}))
    W3.shell(f"echo 0 > {FORWARDING}")
    for machine in CONTROL_PLANES:
        machine.run("rm", SA_KEY)

    said = ("take sa.key from the archive", "net.ipv4.ip_forward is 0", "1 of secrets: secrets/default/lost", "kubeadm-config is not valid YAML")
    repair.diagnosed(cluster, *said, "-e repair_delete_encrypted_with=key-2020", cluster_snapshot_directory=directory)
    run = repair.start(cluster, vault, cluster_snapshot_directory=directory, repair_delete_encrypted_with="key-2020").succeeds()
    assert "PRIVATE KEY" not in run.says("objects deleted from etcd: 1").output
    assert ({machine.checksum(SA_KEY) for machine in CONTROL_PLANES}, W3.read(FORWARDING).strip()) == ({key}, "1")
    assert not client.etcd("kv/range", lost, CP1).get("kvs")
    assert "/registry/secrets/default/lost" in CP1.shell("cat /var/lib/quorum.kubeadm/backups/deleted-from-etcd.json.*")
    assert corefile().endswith("# the owner's\n")
    set_corefile(usual, "kubeadm")
    assert client.get("configmap", "kubeadm-config", "--namespace=kube-system")["data"]["ClusterConfiguration"] == stored


def test_the_quota_is_raised_during_the_alarm(cluster):
    manifests = {machine: machine.read(MANIFEST) for machine in CONTROL_PLANES}
    flags = {"etcd": {"local": {"extraArgs": [{"name": "quota-backend-bytes", "value": str(3 << 30)}]}}}
    client.etcd("maintenance/alarm", {"action": "ACTIVATE", "alarm": "NOSPACE", "memberID": repair.member_ids()["cp1"]}, CP1)
    repair.repaired(cluster, "^Repaired.* cp3: etcd is full, and has a lower quota", "^Repaired.* has reached its quota", cluster_kubeadm_config=flags)
    assert [int(client.etcd("maintenance/status", {}, machine)["dbSizeQuota"]) for machine in CONTROL_PLANES] == [3 << 30] * 3
    for machine, text in manifests.items():
        repair.run_etcd_with(machine, text)
