# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a change of the endpoint reads and does on a host."""

from __future__ import annotations

import json
import os

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change import api_server, clients, facts, proxy_daemons, references
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.steps import endpoint_config_maps, endpoint_kubeconfigs, old_endpoint, old_proxy

from builders.machines import CAPTURED, lay_out

NEW = "https://new.lab.test:16443"
MANIFEST = CAPTURED["kube-apiserver.yaml"]
KEEPALIVED = """
vrrp_instance VI_1 {
    virtual_ipaddress {
        192.0.2.10/24 dev eth0 label eth0:1
        ! 192.0.2.11
    }
    virtual_ipaddress_excluded { 2001:DB8::10 }
}
"""
HAPROXY = """
frontend apiserver
    bind *:8443,[::]:8444
backend apiserverbackend
    default-server inter 1s
    server cp1 192.0.2.11:6443 check  # server old 192.0.2.9:80
"""
POD = """
spec:
  containers:
  - image: {0}:2.8
  volumes:
  - hostPath:
      path: /srv/{1}
"""


class Host:
    """Records commands, and answers for systemd and `ip`."""

    def __init__(self, active=(), addresses=()):
        self.active, self.addresses, self.calls = active, addresses, []

    def __call__(self, argv, stdin=None):
        if argv[:2] == ["systemctl", "show"]:
            return Result(0, f"Id={argv[-1]}\nActiveState={'active' if argv[-1] in self.active else 'inactive'}\n", "")
        if argv[:2] == ["ip", "-json"]:
            return Result(0, json.dumps([{"ifname": "eth0", "addr_info": [{"local": one, "prefixlen": 24} for one in self.addresses]}]), "")
        self.calls.append(" ".join(argv))
        return Result(0, "192.0.2.50 STREAM api.lab.test\n192.0.2.50 DGRAM\n" if argv[0] == "getent" else "", "")


@pytest.fixture(autouse=True)
def kept(tmp_path, monkeypatch):
    """What is among the backups."""
    monkeypatch.setattr(backups, "DIRECTORY", tmp_path / "var/lib/quorum.kubeadm")
    monkeypatch.setattr(os, "fchown", lambda *_: None)
    return lambda: {path.name.rpartition(".")[0]: path.read_text() for path in (backups.DIRECTORY / "backups").rglob("*") if path.is_file()}


def test_the_configurations_of_guides_are_read():
    assert proxy_daemons.virtual_addresses(KEEPALIVED) == ["192.0.2.10", "2001:db8::10"]
    assert proxy_daemons.haproxy_places(HAPROXY) == ([8443, 8444], ["192.0.2.11:6443"])
    assert [proxy_daemons.further_keywords(KEEPALIVED + more) for more in ("# include x", "include conf.d/*")] == [[], ["include"]]


def test_a_static_pod_is_found_with_the_file_that_it_mounts_and_an_unused_package_is_not(tmp_path):
    files = {"etc/kubernetes/manifests/lb.yaml": POD.format("haproxy", "lb.cfg"), "srv/lb.cfg": HAPROXY, "etc/haproxy/haproxy.cfg": "bind :80"}
    (found,) = proxy_daemons.read_daemons("haproxy", Host(), lay_out(tmp_path, files))
    assert (found["manifest"], found["ports"], found["own"]) == ("/etc/kubernetes/manifests/lb.yaml", [8443, 8444], False)


def test_flags_are_added_where_kubeadm_sorts_them_and_removed_without_a_trace():
    name = "shutdown-watch-termination-grace-period"
    added = api_server.with_flags(MANIFEST, {"shutdown-delay-duration": "5s", name: "10s"})
    assert [line for line in added.splitlines() if line not in MANIFEST.splitlines()] == [f"    - --{name}=10s"]
    assert api_server.with_flags(added, {name: ""}) == MANIFEST
    assert api_server.with_flags(MANIFEST, {"shutdown-delay-duration": "9s"}) == MANIFEST.replace("duration=5s", "duration=9s")


def test_a_manifest_with_its_flags_in_one_line_is_refused():
    with pytest.raises(Refused, match="one flag a line"):
        api_server.with_flags("spec:\n  containers:\n  - command: [kube-apiserver, --v=2]\n", {"shutdown-delay-duration": "5s"})


def test_an_api_server_that_does_not_start_gets_its_manifest_back(node, monkeypatch):
    root = node("control_plane")
    path = root / "etc/kubernetes/manifests/kube-apiserver.yaml"

    def wait_up(*_arguments):
        if path.read_text() != MANIFEST:
            raise static_pods.NotUp("it keeps exiting")

    monkeypatch.setattr(static_pods, "processes", lambda *_: [])
    monkeypatch.setattr(static_pods, "wait_up", wait_up)
    with pytest.raises(api_server.Failed, match="it keeps exiting") as failed:
        api_server.restart_with(api_server.with_flags(MANIFEST, {"v": "2"}), root)
    assert failed.value.restored and path.read_text() == MANIFEST


def test_new_flags_do_not_count_as_an_edit(node, monkeypatch):
    root = node("control_plane")
    path = root / "etc/kubernetes/manifests/kube-apiserver.yaml"
    path.unlink()
    with backups.recording([path]):
        path.write_text(MANIFEST)
    monkeypatch.setattr(static_pods, "processes", lambda *_: [])
    monkeypatch.setattr(static_pods, "wait_up", lambda *_: None)
    api_server.restart_with(api_server.with_flags(MANIFEST, {"v": "2"}), root)
    assert backups.is_unedited(str(path), path.read_bytes())


@pytest.mark.parametrize(("newer", "shown", "outdated"), [("apiserver.crt", True, False), ("apiserver.crt", False, True), ("ca.crt", True, True)])
def test_an_api_server_that_has_loaded_its_new_certificate_is_not_outdated(node, monkeypatch, newer, shown, outdated):
    root = node("control_plane")
    command = ["kube-apiserver", "--tls-cert-file=/etc/kubernetes/pki/apiserver.crt", "--client-ca-file=/etc/kubernetes/pki/ca.crt"]
    os.utime(root / "etc/kubernetes/pki" / newer, (5e9, 5e9))
    monkeypatch.setattr(static_pods, "why_not_served", lambda *_: None if shown else "it shows another")
    assert static_pods.is_outdated(static_pods.Process(1, 4e9, command), root) is outdated


def test_kubeconfigs_get_the_endpoint_or_keep_the_local_api_server(node, kept, monkeypatch):
    root, host = node("control_plane"), Host()
    admin, another = CAPTURED["admin.conf"], CAPTURED["admin.conf"].replace("api.lab.test", "elsewhere")
    lay_out(root, {"root/.kube/config": admin, "home/ann/.kube/config": another, "etc/kubernetes/scheduler.conf": admin})
    monkeypatch.setattr(endpoint_kubeconfigs.kubelet, "wait_up", lambda *_: None)
    for changed in (True, False):
        assert endpoint_kubeconfigs.work({"server": NEW, "old_peers": []}, False, host, root)["changed"] is changed
    expected = {
        "etc/kubernetes/admin.conf": admin.replace("https://api.lab.test:6443", NEW),
        "root/.kube/config": admin.replace("https://api.lab.test:6443", NEW),
        "etc/kubernetes/scheduler.conf": admin.replace("api.lab.test", "198.18.79.11"),
        "etc/kubernetes/kubelet.conf": CAPTURED["kubelet.conf"],
        "home/ann/.kube/config": another,
    }
    assert {path: (root / path).read_text() for path in expected} == expected
    assert kept() == dict.fromkeys(["admin.conf", "config", "scheduler.conf"], admin) and host.calls == []


def test_a_kubelet_that_would_start_kube_proxy_with_the_old_server_is_restarted(tmp_path):
    lay_out(tmp_path, {"var/lib/kubelet/pods/1/volumes/kubernetes.io~configmap/kube-proxy/kubeconfig.conf": "admin.conf"})
    assert endpoint_kubeconfigs.kubelet_is_behind(NEW, [], Host(), tmp_path)
    assert not endpoint_kubeconfigs.kubelet_is_behind("https://api.lab.test:6443", [], Host(), tmp_path)


@pytest.mark.parametrize(("name", "cgroup", "counts"), [("kubelet", "/system.slice", True), ("cilium", "/kubepods/x", True), ("kubectl", "/user.slice", False)])
def test_connections_of_the_cluster_keep_the_old_endpoint(tmp_path, name, cgroup, counts):
    lay_out(tmp_path, {"proc/net/tcp": "proc_net_tcp", "proc/7/comm": name, "proc/7/cgroup": cgroup, "proc/7/fd/0": ""})
    (tmp_path / "proc/7/fd/0").unlink()
    (tmp_path / "proc/7/fd/3").symlink_to("socket:[384394]")
    assert clients.connected(["198.18.79.11:6443"], tmp_path) == ([f"{name} (process 7)"] if counts else [])
    assert clients.connected(["198.18.79.11:8443"], tmp_path) == []
    if counts:
        with pytest.raises(Refused, match=name):
            old_endpoint.work({"state": "unused", "peers": ["198.18.79.11:6443"], "timeout": 0}, False, Host(), tmp_path)


def test_the_record_is_read_back_and_goes_with_the_old_virtual_ip(node, kept):
    hosts = "192.0.2.10 api.lab.test # quorum.kubeadm endpoint\n"
    root, host = lay_out(node("control_plane"), {"etc/hosts": hosts}), Host(addresses=["192.0.2.10"])
    record = {"since": "then", "servers": ["api.lab.test:6443"], "addresses": ["192.0.2.10"], "virtual": ["192.0.2.10"]}
    assert [old_endpoint.work({"state": "recorded", "record": record}, False, host, root) for _run in (1, 2)] == [True, False]
    told = facts.read_endpoint_use("api.lab.test", False, host, lambda _name: [], root)
    assert (told["record"], told["addresses"], told["resolved_by_others"], told["cannot_sign"]) == (record, ["192.0.2.10"], ["192.0.2.50"], "")
    assert told["flags"] == {"shutdown-delay-duration": "5s"} and kept() == {"hosts": hosts}
    assert [old_endpoint.work({"state": "absent"}, False, host, root) for _run in (1, 2)] == [True, False]
    assert host.calls[-1] == "ip address del 192.0.2.10/24 dev eth0"


def test_the_owners_keepalived_is_stopped_while_its_address_and_its_file_stay(tmp_path):
    root, host = lay_out(tmp_path, {"etc/keepalived/keepalived.conf": KEEPALIVED}), Host(["keepalived.service"], ["192.0.2.10"])
    assert old_proxy.work({"name": "keepalived", "manifest": "", "keep_addresses": ["192.0.2.10"]}, False, host, root)["changed"]
    assert host.calls == [
        "ip address replace 192.0.2.10/32 dev lo scope host",
        "systemctl disable --now keepalived.service",
        "systemctl daemon-reload",
        "ip address replace 192.0.2.10/24 dev eth0",
        "ip address del 192.0.2.10/32 dev lo",
    ]
    assert (root / "etc/keepalived/keepalived.conf").read_text() == KEEPALIVED


def test_a_static_pods_manifest_is_moved_to_the_backups(tmp_path, kept):
    manifest, pod = "etc/kubernetes/manifests/lb.yaml", POD.format("haproxy", "lb.cfg")
    root = lay_out(tmp_path, {manifest: pod, "srv/lb.cfg": HAPROXY})
    runs = [old_proxy.work({"name": "haproxy", "manifest": f"/{manifest}", "keep_addresses": []}, False, Host(), root) for _run in (1, 2)]
    assert [run["changed"] for run in runs] == [True, False] and kept() == {"lb.yaml": pod} and not (root / manifest).exists()


def test_a_config_map_is_patched_once_and_only_in_its_server():
    found = {"metadata": {}, "data": {"kubeconfig": CAPTURED["admin.conf"]}}
    patch = endpoint_config_maps.patch_for(found, "kubeconfig", NEW, "first")
    assert patch["data"] == {"kubeconfig": CAPTURED["admin.conf"].replace("https://api.lab.test:6443", NEW)}
    assert endpoint_config_maps.patch_for(patch, "kubeconfig", NEW, "first") == {}
    assert list(endpoint_config_maps.patch_for(patch, "kubeconfig", NEW, "second")) == ["metadata"]


def test_pods_that_are_told_where_the_api_server_is_are_found():
    maps = {"kubernetes-services-endpoint": {references.HOST: "calico", references.PORT: "8443"}, "own": {"host": "referred"}}
    containers = {
        "a": {"env": [{"name": references.HOST, "value": "literal"}, {"name": references.PORT, "value": "6443"}]},
        "b": {"envFrom": [{"configMapRef": {"name": "kubernetes-services-endpoint"}}]},
        "c": {"env": [{"name": references.HOST, "valueFrom": {"configMapKeyRef": {"name": "own", "key": "host"}}}]},
        "d": {"env": [{"name": "OTHER", "value": "x"}]},
    }
    pods = [{"metadata": {"namespace": "n", "name": name}, "spec": {"containers": [one]}} for name, one in containers.items()]
    found = references.direct_clients(pods, lambda _namespace, name: maps[name])
    assert dict(found) == {"literal:6443": "n/a", "calico:8443": "n/b", "referred:443": "n/c"}


@pytest.mark.parametrize(("owner", "mounted", "found"), [("podnet", "kube-proxy", "podnet"), ("podnet", "own", None), ("kube-proxy", "kube-proxy", None)])
def test_a_daemon_set_that_reads_kube_proxys_kubeconfig_is_found(owner, mounted, found):
    metadata = {"namespace": "kube-system", "ownerReferences": [{"kind": "DaemonSet", "name": owner}]}
    assert references.sharing_daemon_set({"metadata": metadata, "spec": {"volumes": [{"configMap": {"name": mounted}}]}}) == found
