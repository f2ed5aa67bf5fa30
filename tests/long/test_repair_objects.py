# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Deleted objects of kubeadm come back as kubeadm made them. Disks, clocks and ports are named, and nothing is rebuilt."""

from __future__ import annotations

import contextlib
import json

import yaml
from harness import client, in_use, repair
from harness.checks import assert_changed_nothing
from harness.machines import CONTROL_PLANES, CP1, CP2, CP3, W1

pytestmark = repair.NEEDS

KINDS = "configmaps,serviceaccounts,services,daemonsets,deployments,roles,rolebindings,clusterroles,clusterrolebindings"
NAMES = ("kubeadm-config", "kubelet-config", "cluster-info", "kube-proxy", "coredns", "kube-dns", "system:coredns")
SYSTEM = "--namespace=kube-system"
ADMINISTRATORS = ("ClusterRoleBinding", "", "kubeadm:cluster-admins")
SUPER_ADMIN = "/etc/kubernetes/super-admin.conf"
# It denies what the repair creates.
WEBHOOK = """
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: system}
webhooks:
  - name: system.example.org
    admissionReviewVersions: [v1]
    sideEffects: None
    clientConfig: {service: {name: guard, namespace: guard, path: /always-deny}}
    matchConditions: [{name: own, expression: "object.metadata.name in ['kube-proxy', 'kubeadm-config', 'kubeadm:cluster-admins']"}]
    rules: [{apiGroups: ["*"], apiVersions: [v1], operations: [CREATE], resources: [configmaps, daemonsets, clusterrolebindings]}]
"""


def kubeadms_objects():
    found = {}
    for one in client.get(KINDS, "--all-namespaces")["items"]:
        name, spec = one["metadata"]["name"], one.get("spec", {})
        if name in NAMES or (name.startswith("kubeadm:") and name != "kubeadm:kubeadm-certs"):
            data = {key: text if key == "Corefile" else yaml.safe_load(text) for key, text in one.get("data", {}).items()}
            content = [data, spec.get("template", {}).get("spec", spec), *map(one.get, ("rules", "roleRef", "subjects"))]
            found[one["kind"], one["metadata"].get("namespace", ""), name] = content
    return found


def delete(*objects):
    items = [
        {
            "apiVersion": "rbac.authorization.k8s.io/v1" if "Role" in kind else "apps/v1" if kind in ("DaemonSet", "Deployment") else "v1",
            "kind": kind,
            "metadata": {"name": name, "namespace": namespace},
        }
        for kind, namespace, name in objects
    ]
    client.kubectl("delete", "--filename=-", "--wait=false", stdin=json.dumps({"apiVersion": "v1", "kind": "List", "items": items}))


def addon_pods():
    pods = client.not_terminating("pods", SYSTEM, "--selector=k8s-app in (kube-proxy,kube-dns)")
    return {pod["metadata"]["name"] for pod in pods}


def test_all_objects_come_back_past_a_webhook_and_without_super_admin_conf(cluster):
    repair.furnish()
    before = kubeadms_objects()
    with repair.nothing_lost(), in_use.applied(WEBHOOK), contextlib.ExitStack() as undo:
        for machine in (one for one in CONTROL_PLANES if one.exists(SUPER_ADMIN)):
            machine.run("mv", SUPER_ADMIN, "/root/super-admin.conf")
            undo.callback(machine.run, "mv", "/root/super-admin.conf", SUPER_ADMIN)
        delete(*(before.keys() - {ADMINISTRATORS}))
        cluster.refuses("site").says("objects that kubeadm created were deleted", "quorum.kubeadm.repair")
        delete(ADMINISTRATORS)
        cluster.fails("verify").says("^Cause: .*admin.conf has lost its permissions")
        repair.repaired(cluster, "^Repaired.*admin.conf has lost its permissions", "^Repaired.*objects that kubeadm created were deleted")
    assert kubeadms_objects() == before
    assert client.names("secrets", SYSTEM, "--field-selector=type=bootstrap.kubernetes.io/token") == []
    in_use.assert_intact(W1)


def test_pods_with_dead_tokens_are_replaced_and_edits_stay(cluster):
    repair.furnish()
    client.kubectl("patch", "configmap/coredns", SYSTEM, '--patch={"data": {"owner": "edited"}}')
    before, pods = kubeadms_objects(), addon_pods()
    with repair.nothing_lost():
        delete(*(key for key in before if key[0] == "ServiceAccount"))
        repair.repaired(cluster, "kube-proxy restarts; CoreDNS restarts")
    assert kubeadms_objects() == before
    assert len(addon_pods() - pods) == len(pods)
    client.kubectl("patch", "configmap/coredns", SYSTEM, '--patch={"data": {"owner": null}}')


def test_disks_a_clock_and_a_port_are_named_and_nothing_is_rebuilt(cluster):
    """The machines share one disk and one clock. Small mounts cover directories whose daemons keep their open files, and only Python's clock is wrong."""
    repair.furnish()
    members = client.etcd("cluster/member/list", {})["members"]
    rule, clock = "INPUT --protocol tcp --syn --dport 10250 --jump REJECT", "/usr/lib/python3/dist-packages/clock.pth"
    faults = (
        (CP1, "mount --bind -o ro /etc/kubernetes /etc/kubernetes", "umount --lazy /etc/kubernetes"),
        # It also hides the member's data.
        (CP2, "mount -t tmpfs -o size=1m full /var/lib/etcd; fallocate -l 1MiB /var/lib/etcd/filler", "umount --lazy /var/lib/etcd"),
        (CP3, "mount -t tmpfs -o size=100m,nr_inodes=1 full /var/log", "umount --lazy /var/log"),
        (CP3, f"mkdir -p $(dirname {clock}); echo 'import time; time.time = lambda ns=time.time_ns: ns() / 1e9 + 10800' > {clock}", f"rm {clock}"),
        (CP3, f"iptables --insert {rule}", f"iptables --delete {rule}"),
        (W1, "mount -t tmpfs -o size=16k full /tmp", "umount --lazy /tmp"),
    )
    with repair.nothing_lost(), contextlib.ExitStack() as undo:
        for machine, fault, end in faults:
            machine.shell(fault)
            undo.callback(machine.shell, end)
        run = repair.start(cluster, repair_wait=0).fails()
    run.says("^Cause: cp1: a disk is read-only", *(f"^Cause: {host}: a disk is full" for host in (CP2, CP3, W1)))
    run.says("/var/lib/etcd: 0 of 1 MiB free", "/var/log: 0 of 1 inodes free", "Ansible cannot run a module there")
    run.says("^Cause: cp3: the clock is wrong", "3 hours ahead of cp1", "^Cause: cp3: a port is blocked", "cp3 port 10250 .*refused by a firewall")
    assert_changed_nothing(run)
    assert client.etcd("cluster/member/list", {})["members"] == members
