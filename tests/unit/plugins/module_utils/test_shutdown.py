# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of an orderly shutdown, and the label for load balancers, with captured Nodes and pods."""

from __future__ import annotations

import json
import signal
import subprocess
import sys
import time
from pathlib import Path
from unittest.mock import MagicMock

import pytest
from ansible_collections.quorum.kubeadm.plugins.lookup._host_program import program_files
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import Answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain import balancers
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.drain import Drain
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.balancer_label import EXCLUDED_FOR, INCLUSION, LABEL
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.shutdown import program
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.shutdown.own_node import OwnNode, is_ready

FIXTURES = Path(__file__).parents[2] / "fixtures/drain"


def captured(name):
    return json.loads((FIXTURES / f"{name}.json").read_text())["items"]


def node(name="w1", excluded=None):
    """`excluded`: for what; empty if by the owner."""
    metadata = {"name": name, "labels": {} if excluded is None else {LABEL: ""}, "annotations": {EXCLUDED_FOR: excluded} if excluded else {}}
    return {**captured("nodes")[0], "metadata": metadata, "spec": {}}


def service(policy="Cluster"):
    return {"metadata": {"namespace": "a", "name": "door"}, "spec": {"externalTrafficPolicy": policy}}


class Host:
    """A machine and its API server. `did` has what they were told."""

    def __init__(self, root):
        self.root, self.did, self.now, self.state, self.refused = root, [], 0.0, "stopping", "nothing"
        self.node, self.services = node(), [service()]
        self.pod = next(pod for pod in captured("pods") if is_ready(pod) and pod["metadata"].get("ownerReferences", [{}])[0].get("kind") == "DaemonSet")
        self.pod["spec"].update(priority=0, terminationGracePeriodSeconds=3600)
        for pid, parent, name in ((20, 2, "pause"), (21, 2, "nginx"), (22, 21, "nginx")):
            for file, text in {"comm": name, "stat": f"{pid} ({name}) S {parent}", "cgroup": f"0::/kubepods/pod{self.pod['metadata']['uid']}/c"}.items():
                self.write(f"proc/{pid}/{file}", text)
        self.write(program.SERVED_UNTIL, "")

    def write(self, path, text):
        (self.root / path).parent.mkdir(parents=True, exist_ok=True)
        (self.root / path).write_text(text)

    def sleep(self, seconds):
        self.now += seconds

    def note(self, what):
        self.did.append((int(self.now), what))

    def ask(self, deadline, method, path, body=None, _headers=None):
        if self.refused in path:
            self.sleep(deadline.left)
            return Answer(0, "timed out"), "away"
        if method == "PATCH":
            patch = json.loads(body)
            self.note(f"Ready={patch['status']['conditions'][0]['status']}" if "status" in patch else f"label={patch['metadata']['labels'][LABEL]}")
        return Answer(200, json.dumps(self.node if "/nodes/" in path else {"items": self.services if "/services" in path else [self.pod]})), None

    def run(self, command):
        program.main(command, self.root)
        return self.did


@pytest.fixture
def host(tmp_path, monkeypatch):
    host = Host(tmp_path)
    monkeypatch.setattr(time, "sleep", host.sleep)
    monkeypatch.setattr(time, "monotonic", lambda: host.now)
    monkeypatch.setattr("os.kill", lambda pid, number: host.note(f"{signal.Signals(number).name} {pid}"))
    monkeypatch.setattr(program, "_run", lambda words: Result(0, host.state if "is-system-running" in words else "7\n", ""))
    monkeypatch.setattr(program, "own_node", lambda _root: OwnNode("w1", host))
    return host


def test_traffic_leaves_before_a_pod_stops_and_one_that_stays_is_given_up(host):
    assert host.run("stop") == [(0, "label=true"), (15, "SIGSTOP 7"), (15, "Ready=False"), (20, "SIGTERM 21"), (50, "SIGKILL 7")]
    assert float((host.root / program.SERVED_UNTIL).read_text())


@pytest.mark.parametrize(("check_mode", "did"), [(False, [(0, "SIGSTOP 7"), (0, "Ready=False"), (5, "SIGKILL 7")]), (True, [])])
def test_the_pods_of_a_node_that_is_removed_leave_their_services_first(host, check_mode, did):
    assert (program.withdraw(host.root, check_mode), host.did) == ((1, []), did)


def test_a_removal_goes_on_without_an_api(host):
    host.refused = "/api"
    assert "timed out" in program.withdraw(host.root, False)[1][0] and not host.did


def test_to_stop_only_the_unit_does_nothing(host):
    host.state = "degraded"
    assert host.run("stop") == []


@pytest.mark.parametrize(("address", "leaves"), [("192.0.2.21", True), ("192.0.2.23", False)])
def test_a_clone_does_not_take_its_original_out_of_service(host, monkeypatch, address, leaves):
    host.write("var/lib/kubelet/kubeadm-flags.env", 'KUBELET_KUBEADM_ARGS="--node-ip=192.0.2.21"\n')
    monkeypatch.setattr(program.handover, "addresses", lambda _run: {address})
    assert ((15, "Ready=False") in host.run("stop")) is leaves


def test_without_an_api_the_shutdown_goes_on(host):
    host.refused = "/api"
    assert host.run("stop") == [(5, "SIGSTOP 7"), (15, "SIGKILL 7")]


def test_a_refused_label_does_not_keep_pods_in_their_services(host):
    host.refused = "/nodes"
    assert (5, "Ready=False") in host.run("stop")


@pytest.mark.parametrize(("excluded", "services"), [("", [service()]), ("visit", [service()]), (None, [])])
def test_no_load_balancer_is_waited_for_in_vain_and_the_pod_network_stays(host, excluded, services):
    host.node, host.services, host.pod["spec"]["priority"] = node(excluded=excluded), services, program.NODE_CRITICAL
    assert host.run("stop") == [(0, "SIGSTOP 7"), (0, "Ready=False"), (5, "SIGKILL 7")]


def test_etcd_outlives_the_api_server_and_the_address_moves_last(host, monkeypatch):
    host.write(program.API_SERVER_MANIFEST, "command:\n- --shutdown-delay-duration=0m20s\n")
    host.write(f"{program.MANIFESTS}/etcd.yaml", "")
    template = (Path(__file__).parents[4] / "roles/haproxy/templates/haproxy.service.conf.j2").read_text()
    for name, value in {"__haproxy_programs": Path(program.handover.LEAVES).parent, "haproxy_state_file": "/f", "haproxy_virtual_address": "fd00::A"}.items():
        template = template.replace(f"{{{{ {name} }}}}", str(value))
    host.write(program.PROXY_UNIT, template)
    monkeypatch.setattr(program.static_pods, "end", lambda component, seconds, _root: host.note(f"{component} {seconds:g}"))
    monkeypatch.setattr(program.handover, "addresses", lambda _run: {"fd00::a"})
    monkeypatch.setattr(program.handover, "hand_over", lambda address, *_: host.note(address))
    assert [what for _when, what in host.run("stop")[-5:]] == ["kube-apiserver 23", "kube-apiserver 1", "etcd 10", "SIGKILL 7", "fd00::A"]


@pytest.mark.parametrize(
    ("excluded", "ready", "did"), [("shutdown", True, [(0, "label=None")]), ("shutdown", False, [(60, "label=None")]), ("visit", True, []), ("", True, [])]
)
def test_a_boot_removes_only_the_label_of_a_shutdown(host, excluded, ready, did):
    host.state, host.node = "starting", node(excluded=excluded)
    host.pod["status"] = host.pod["status"] if ready else {}
    assert host.run("start") == did


def test_the_installed_files_are_all_that_the_program_imports(tmp_path):
    for file in program_files("_node_loss.shutdown.program", str(tmp_path / "program")):
        Path(file["path"]).parent.mkdir(parents=True, exist_ok=True)
        Path(file["path"]).write_text(file["content"])
    subprocess.run([sys.executable, "-BSE", "-c", f"import {program.__name__}"], cwd=tmp_path, check=True)


@pytest.mark.parametrize(
    ("policy", "pods_on", "wave", "leaves"),
    [("Cluster", ["w1"], [], True), ("Cluster", [], ["w2"], False), ("Local", ["w1", "cp1"], [], False), ("Local", ["w1", "w2"], [], True)],
)
def test_a_visit_does_not_take_the_last_node_from_a_load_balancer(policy, pods_on, wave, leaves):
    endpoints = {"metadata": {"namespace": "a", "labels": {"kubernetes.io/service-name": "door"}}, "endpoints": [{"nodeName": name} for name in pods_on]}
    objects = {"services": [service(policy)], "nodes": [node(), node("w2"), node("cp1", "")], "endpointslices": [endpoints]}
    kubectl, sleep = MagicMock(pages=lambda path, *_: objects[Path(path).name]), MagicMock()
    warning = balancers.exclude(node(), wave, kubectl, sleep)
    assert ("a/door" not in warning, kubectl.within().called, sleep.called) == (leaves,) * 3


@pytest.mark.parametrize("excluded", ["visit", ""])
def test_a_visit_touches_only_its_own_label(excluded):
    kubectl = MagicMock(deadline=Deadline(60))
    kubectl.at_least().objects.return_value = [node(excluded=excluded)]
    balancers.exclude(node(excluded=excluded), [], kubectl)
    Drain("w1", "run", kubectl).leave(check_mode=False)
    assert kubectl.within().called == bool(excluded)
    assert [json.loads(call.args[-1]) for call in kubectl.at_least().call_args_list] == [INCLUSION] * bool(excluded)


@pytest.mark.parametrize(("substitute", "marked", "waits"), [("cp2", False, True), (None, False, False), ("cp2", True, False)])
def test_a_control_plane_first_leaves_its_load_balancer_unless_it_is_the_last_or_has_left(host, monkeypatch, substitute, marked, waits):
    host.write(program.API_SERVER_MANIFEST, "    - --advertise-address=192.0.2.11\n    - --secure-port=6443\n")
    if marked:
        host.write(program.balancer.OUT_OF_SERVICE, "maintenance")
    monkeypatch.setenv("QUORUM_BALANCER", "lb 443 180")
    monkeypatch.setattr(program, "local_kubectl", MagicMock())
    monkeypatch.setattr(program.kubelet_server, "another_ready", lambda *_: substitute)
    monkeypatch.setattr(program.balancer, "leave", lambda _root, balancer, *_: host.note(balancer[:3]))
    assert host.run("stop")[0] == (0, ("lb", 443, 180) if waits else "label=true")


@pytest.mark.parametrize("asked", [False, True])
def test_a_load_balancer_that_is_not_seen_to_ask_is_not_waited_for(host, monkeypatch, asked):
    host.write(program.API_SERVER_MANIFEST, "    - --advertise-address=192.0.2.11\n    - --secure-port=6443\n")
    host.write("run/quorum-api-health.asked", "999999999999\n" if asked else "0\n")
    monkeypatch.setenv("QUORUM_BALANCER", "lb 443 180 observed")
    monkeypatch.setattr(program, "local_kubectl", MagicMock())
    monkeypatch.setattr(program.kubelet_server, "another_ready", lambda *_: "cp2")
    monkeypatch.setattr(program.balancer, "leave", lambda *_: host.note("left"))
    assert host.run("stop")[0] == (0, "left" if asked else "label=true")
