# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A change on one node: what works stays, and what does not come up gets its old settings back."""

from __future__ import annotations

import os
from collections.abc import Mapping, Sequence
from pathlib import Path
from unittest.mock import Mock

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import kubelet_serving
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render import Difference
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import kept_files, kubelet, reconfiguration, static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.reconfiguration import Change, Failed, Trial, component_of, kept_by
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import NotUp

MANIFESTS = "etc/kubernetes/manifests"
API_SERVER, SCHEDULER = f"{MANIFESTS}/kube-apiserver.yaml", f"{MANIFESTS}/kube-scheduler.yaml"
CONFIGURATION = "var/lib/kubelet/config.yaml"
CHECKPOINT, STATIC = "var/lib/kubelet/cpu_manager_state", "cpuManagerPolicy: static\n"
POLICY = "etc/kubernetes/audit/policy.yaml"
DOCUMENTS = [{"apiVersion": "kubeadm.k8s.io/v1beta4", "kind": "ClusterConfiguration"}]


class Node:
    """A control plane whose components do not come up with what contains `bad`."""

    def __init__(self, root: Path, monkeypatch: pytest.MonkeyPatch) -> None:
        self.root, self.done = root, []  # type: Path, list[str]
        self.old: list[str] = []
        self.served: list[str] = []
        for component in ("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"):
            self.write(f"{MANIFESTS}/{component}.yaml", f"old {component}", 0o600)
        self.write(CONFIGURATION, "old kubelet", 0o644)
        self.write(CHECKPOINT, "none")
        for path in reconfiguration.API_SERVER_CERTIFICATE:
            self.write(path, "old certificate", 0o600)
        monkeypatch.setattr(static_pods, "processes", lambda component, root: [static_pods.Process(7, 0.0, [component])])
        monkeypatch.setattr(static_pods, "outdated", lambda root, components, patience=0.0: [one for one in self.old if one in components])
        monkeypatch.setattr(static_pods, "why_not_served", lambda component, root: None)
        monkeypatch.setattr(static_pods, "wait_up", self.wait_up)
        monkeypatch.setattr(static_pods, "wait_steady", self.wait_steady)
        monkeypatch.setattr(static_pods, "start_anew", self.start_anew)
        monkeypatch.setattr(kubelet, "wait_up", self.wait_kubelet)
        monkeypatch.setattr(reconfiguration.issuing, "issue", self.issue)

    def write(self, path: str, text: str, mode: int = 0o600) -> None:
        target = self.root / path
        target.parent.mkdir(parents=True, exist_ok=True)
        target.write_text(text)
        target.chmod(mode)

    def text(self, path: str) -> str:
        return (self.root / path).read_text()

    def judge(self, component: str, path: str) -> None:
        if "bad" in self.text(path) or (self.root / POLICY).exists() and "bad" in self.text(POLICY) and component == "kube-apiserver":
            raise NotUp(f"{component} is not up after 5 seconds: it does not run. Last log lines: Error: unknown flag: --bad")

    def wait_up(self, component: str, gone: Sequence[int], timeout: float, root: Path) -> None:
        self.done.append(f"{component} {'begins' if gone else 'is well'}")
        self.judge(component, f"{MANIFESTS}/{component}.yaml")

    def start_anew(self, component: str, timeout: float, root: Path) -> None:
        self.old.remove(component)
        self.done.append(f"{component} starts anew")
        self.judge(component, f"{MANIFESTS}/{component}.yaml")

    def wait_steady(self, timeout: float, root: Path) -> None:
        if self.text(SCHEDULER) == "fails late":
            raise NotUp("kube-scheduler starts, but does not stay up")

    def wait_kubelet(self, timeout: float, runner: object, root: Path, steady: float = 0) -> None:
        """Like the real one, it refuses a checkpoint of another policy, and writes one if there is none."""
        self.done.append(f"kubelet is well for {steady:g} s" if steady else "kubelet is well")
        policy = "static" if "static" in self.text(CONFIGURATION) else "none"
        if (self.root / CHECKPOINT).exists() and self.text(CHECKPOINT) != policy:
            raise NotUp("the kubelet keeps exiting")
        self.write(CHECKPOINT, policy)
        self.judge("kubelet", CONFIGURATION)

    def __call__(self, argv: Sequence[str], stdin: str | None = None) -> Result:
        self.done.append(" ".join(argv[:5]))
        if argv[:2] == ["systemctl", "restart"]:
            until_signed = self.root / kubelet_serving.UNTIL_SIGNED
            self.served.append(until_signed.read_text() if "serverTLSBootstrap" in self.text(CONFIGURATION) and until_signed.exists() else "")
        return Result(0, "", "")

    def issue(self, names, *_rest):
        self.done.append(f"kubeadm init phase certs {names[0]}")
        return {self.root / path: "new certificate" for path in reconfiguration.API_SERVER_CERTIFICATE}

    def change(self, files: Mapping[str, str], certificate: bool = False, others: Sequence[str] = (), timeout: float = 5, is_final: bool = True) -> list[str]:
        change = Change(
            [Difference(path=f"/{path}", there=self.text(path), wanted=text) for path, text in files.items()], DOCUMENTS if certificate else []
        )
        kept_files.keep(kept_by(change, others), self.root)
        return Trial(self, timeout, self.root).run(change, is_final)


@pytest.fixture(name="node")
def control_plane(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Node:
    return Node(tmp_path, monkeypatch)


def test_components_of_files() -> None:
    paths = (API_SERVER, "/etc/kubernetes/manifests/etcd.yaml", CONFIGURATION, "var/lib/kubelet/kubeadm-flags.env", "/var/lib/kubelet/instance-config.yaml")
    assert [component_of(path) for path in paths] == ["kube-apiserver", "etcd", "kubelet", "kubelet", "kubelet"]


def test_each_component_comes_up_before_the_next_is_touched(node: Node) -> None:
    assert node.change({SCHEDULER: "new", API_SERVER: "new", CONFIGURATION: "new"}) == ["kube-apiserver", "kube-scheduler", "kubelet"]
    assert node.done == [
        *("etcd is well", "kube-apiserver begins", "kube-controller-manager is well", "kube-scheduler begins"),
        *("systemctl restart kubelet.service", "kubelet is well"),
    ]
    assert (node.text(API_SERVER), node.text(CONFIGURATION)) == ("new", "new")
    assert (node.root / API_SERVER).stat().st_mode & 0o777 == 0o600 and (node.root / CONFIGURATION).stat().st_mode & 0o777 == 0o600
    assert {path.name for path in (node.root / MANIFESTS).iterdir()} == {f"{name}.yaml" for name in static_pods.COMPONENTS}
    assert not kept_files.is_keeping(node.root)


def test_a_kubelet_that_starts_but_does_harm_gets_its_old_settings_back(node: Node) -> None:
    def compare():
        if node.text(CONFIGURATION) == "new":
            raise static_pods.NotUp("401")

    old = node.text(CONFIGURATION)
    change = Change([Difference(path=f"/{CONFIGURATION}", there=old, wanted="new")], [])
    kept_files.keep(kept_by(change, ()), node.root)
    with pytest.raises(Failed, match="401\nThe old settings are back"):
        Trial(node, 5, node.root, after=compare).run(change)
    assert node.text(CONFIGURATION) == old


def test_the_kubelet_passes_over_what_lies_beside_the_manifests_meanwhile(node: Node, monkeypatch: pytest.MonkeyPatch) -> None:
    names: list[str] = []
    really = os.replace

    def replace(source: Path, target: Path, **options) -> None:
        names.append(source.name)
        really(source, target, **options)

    monkeypatch.setattr(os, "replace", replace)
    node.change({API_SERVER: "new"})
    assert names and all(name.startswith(".") for name in names)


def test_an_api_server_that_does_not_come_up_gets_its_old_manifest_back(node: Node) -> None:
    with pytest.raises(Failed) as failed:
        node.change({API_SERVER: "bad", SCHEDULER: "new"})
    assert str(failed.value) == (
        "kube-apiserver is not up after 5 seconds: it does not run. Last log lines: Error: unknown flag: --bad\n"
        "The old settings are back on this node, and it serves with them."
    )
    assert failed.value.restored
    assert (node.text(API_SERVER), node.text(SCHEDULER)) == ("old kube-apiserver", "old kube-scheduler")
    assert node.done == ["etcd is well", "kube-apiserver begins", "kube-apiserver begins"]
    assert not kept_files.is_keeping(node.root)


def test_all_of_the_node_goes_back(node: Node) -> None:
    with pytest.raises(Failed):
        node.change({API_SERVER: "new", SCHEDULER: "bad"}, certificate=True)
    assert (node.text(API_SERVER), node.text(reconfiguration.API_SERVER_CERTIFICATE[0])) == ("old kube-apiserver", "old certificate")


def test_a_kubelet_that_does_not_come_up(node: Node) -> None:
    with pytest.raises(Failed, match="The old settings are back on this node"):
        node.change({CONFIGURATION: "bad"})
    assert node.text(CONFIGURATION) == "old kubelet"
    assert node.done[-3:] == ["kubelet is well", "systemctl restart kubelet.service", "kubelet is well"]


def test_a_cpu_policy_gets_a_new_checkpoint_both_ways(node: Node) -> None:
    node.change({CONFIGURATION: STATIC})
    assert node.text(CHECKPOINT) == "static"
    assert node.done[-3:] == ["systemctl stop kubelet.service", "systemctl restart kubelet.service", "kubelet is well"]
    node.change({CONFIGURATION: "maxPods: 50\n"})
    assert node.text(CHECKPOINT) == "none"


def test_other_settings_leave_the_checkpoint(node: Node) -> None:
    node.change({CONFIGURATION: STATIC})
    node.done.clear()
    node.change({CONFIGURATION: f"{STATIC}maxPods: 50\n"})
    assert "systemctl stop kubelet.service" not in node.done


def test_a_run_that_was_killed_before_it_restarted_the_kubelet(node: Node) -> None:
    kept_files.keep([CONFIGURATION], node.root)
    node.write(CONFIGURATION, STATIC)
    assert node.change({}) == ["kubelet"]
    assert node.text(CHECKPOINT) == "static"


def test_the_old_files_stay_until_the_cluster_has_shown_no_harm(node: Node) -> None:
    node.change({CONFIGURATION: STATIC}, is_final=False)
    with pytest.raises(Failed, match="^cp1 starts no pods\nThe old settings are back on this node"):
        Trial(node, 5, node.root).conclude("cp1 starts no pods")
    assert (node.text(CONFIGURATION), node.text(CHECKPOINT)) == ("old kubelet", "none")
    node.change({CONFIGURATION: STATIC}, is_final=False)
    Trial(node, 5, node.root).conclude("")
    assert node.text(CONFIGURATION) == STATIC and not kept_files.is_keeping(node.root)


def test_a_component_that_does_not_stay_up_gets_its_manifest_back(node: Node) -> None:
    with pytest.raises(Failed, match="does not stay up\nThe old settings are back on this node"):
        node.change({SCHEDULER: "fails late"})
    assert node.text(SCHEDULER) == "old kube-scheduler"


def test_new_thresholds_get_time_to_cause_pressure(node: Node) -> None:
    node.change({CONFIGURATION: "evictionHard:\n  memory.available: 99%\n"})
    assert node.done[-1] == "kubelet is well for 15 s"


def test_a_kubelet_that_gets_no_certificate_of_the_cluster(node: Node) -> None:
    node.write("var/lib/kubelet/pki/kubelet.crt", "its own")
    with pytest.raises(Failed, match="the cluster has issued it no serving certificate within 0 seconds(.|\\n)*The old settings are back on this node"):
        node.change({CONFIGURATION: "serverTLSBootstrap: true\n"}, timeout=0)
    # It has served all the time.
    assert node.served == ["its own", ""]


def test_a_node_that_comes_up_with_neither(node: Node, monkeypatch: pytest.MonkeyPatch) -> None:
    def never(component: str, gone: Sequence[int], timeout: float, root: Path) -> None:
        raise NotUp(f"{component} is not up")

    monkeypatch.setattr(static_pods, "wait_up", never)
    with pytest.raises(Failed, match="but it does not come up with them either: etcd is not up") as failed:
        node.change({f"{MANIFESTS}/etcd.yaml": "new"})
    assert not failed.value.restored
    # The next run judges it again.
    assert kept_files.is_keeping(node.root)


def test_a_run_that_was_killed_before_it_had_judged(node: Node) -> None:
    kept_files.keep([API_SERVER], node.root)
    node.write(API_SERVER, "bad")
    with pytest.raises(Failed):
        node.change({})
    assert node.text(API_SERVER) == "old kube-apiserver"
    # What is known to have worked is older than that run.
    kept_files.keep([API_SERVER], node.root)
    node.write(API_SERVER, "worse")
    kept_files.keep([API_SERVER], node.root)
    assert kept_files.put_back(node.root) == [API_SERVER] and node.text(API_SERVER) == "old kube-apiserver"


def test_a_certificate_with_other_names(node: Node) -> None:
    # What kubeadm wrote is newer than the process.
    node.old = ["kube-apiserver"]
    assert node.change({}, certificate=True) == ["kube-apiserver"]
    assert node.done[:4] == ["kubeadm init phase certs apiserver", "etcd is well", "kubelet is well", "kube-apiserver starts anew"]
    assert node.text(reconfiguration.API_SERVER_CERTIFICATE[0]) == "new certificate"


def test_a_certificate_that_clients_would_reject_is_not_installed(node: Node, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(reconfiguration.issuing, "issue", Mock(side_effect=reconfiguration.Refused("clients would reject it")))
    with pytest.raises(Failed, match="clients would reject it\nThe old settings are back"):
        node.change({API_SERVER: "new"}, certificate=True)
    assert (node.text(API_SERVER), node.text(reconfiguration.API_SERVER_CERTIFICATE[0])) == ("old kube-apiserver", "old certificate")


def test_other_files_go_back_too(node: Node) -> None:
    node.write(POLICY, "old")
    kept_files.keep([POLICY, "etc/kubernetes/new.yaml"], node.root)
    node.write(POLICY, "bad")
    node.write("etc/kubernetes/new.yaml", "new")
    node.old = ["kube-apiserver"]
    with pytest.raises(Failed):
        node.change({}, others=[f"/{POLICY}", "/etc/kubernetes/new.yaml"])
    assert node.text(POLICY) == "old" and not (node.root / "etc/kubernetes/new.yaml").exists()


def test_what_is_kept_is_roots_alone(node: Node) -> None:
    kept_files.keep(["etc/kubernetes/pki/apiserver.key"], node.root)
    before = node.root / kept_files.BEFORE
    assert all(path.stat().st_mode & 0o077 == 0 for path in (before, *before.rglob("*")))


def test_systemd_reads_the_drop_in_when_it_goes_and_when_it_is_put_back(node: Node) -> None:
    node.write(reconfiguration.DROP_IN, "short timeouts")
    with pytest.raises(Failed):
        node.change({reconfiguration.DROP_IN: "", CONFIGURATION: "bad"})
    assert node.text(reconfiguration.DROP_IN) == "short timeouts"
    assert [one for one in node.done if one.startswith("systemctl")] == ["systemctl daemon-reload", "systemctl restart kubelet.service"] * 2
    assert node.change({reconfiguration.DROP_IN: ""}) == ["kubelet"]
    assert not (node.root / reconfiguration.DROP_IN).exists()


def test_the_rollback_waits_for_an_api_server_that_has_crashed_on_a_file(node: Node, monkeypatch: pytest.MonkeyPatch) -> None:
    node.write(POLICY, "good")
    kept_files.keep(kept_by(Change([], []), [f"/{POLICY}"]), node.root)
    node.write(POLICY, "bad")
    monkeypatch.setattr(static_pods, "processes", lambda component, root: [] if component == "kube-apiserver" else [static_pods.Process(7, 0.0, [component])])
    monkeypatch.setattr(reconfiguration.back_off, "applies", lambda component, root: component == "kube-apiserver")
    monkeypatch.setattr(reconfiguration.back_off, "read_api_server", lambda root: None)
    with pytest.raises(Failed, match="The old settings are back"):
        Trial(node, 5, node.root).run(Change([], []))
    assert node.done == ["etcd is well", "kube-apiserver is well", "systemctl restart kubelet.service", "kubelet is well", "kube-apiserver is well"]
