# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An upgrade on trial: how it is begun and taken back, and what the nodes then run.

What one test leaves for the next is kept on the machines, so that each can be repeated with --running.
"""

from __future__ import annotations

import contextlib
import json

import yaml

from . import checks, client, in_use
from .inventory import PREVIOUS, PREVIOUS_ETCD, PREVIOUS_VERSION, VERSION
from .machines import CONTROL_PLANES
from .repair import application_containers
from .waiting import wait_for

COMPONENTS = ("kube-apiserver", "kube-controller-manager", "kube-scheduler")
MANIFESTS = "/etc/kubernetes/manifests"
LABEL = "quorum.kubeadm/trial-from"
WORKING_TASK = "Replace the control plane's components"
# In a message, not in the name of a task.
NAMED = "^(?!TASK|PLAY).*on trial"
BEGIN = ("upgrade", "--extra-vars=upgrade_trial=yes")
CHECKSUMS = "/root/manifests-before-the-trial"
# Something for reconfigure to change on control planes alone.
FLAG = {"apiServer": {"extraArgs": [{"name": "event-ttl", "value": "2h"}]}}


def control_planes(nodes):
    return [node for node in nodes if node.name in {one.name for one in CONTROL_PLANES}]


def inputs(flag):
    return {**PREVIOUS, "cluster_kubeadm_config": {**PREVIOUS["cluster_kubeadm_config"], **(FLAG if flag else {})}}


def has_flag(nodes):
    return any(node.status("grep", "event-ttl", f"{MANIFESTS}/kube-apiserver.yaml") == 0 for node in control_planes(nodes))


def ask_for(cluster, version):
    cluster.inventory.update(cluster_kubernetes_version=version)


def labelled(nodes):
    """The number of manifests on trial, for each control plane."""
    return [len(node.shell(f"grep -ls {LABEL} {MANIFESTS}/*.yaml || true").split()) for node in control_planes(nodes)]


def prepare(cluster, nodes):
    """For a run that begins or continues a trial."""
    if not any(labelled(nodes)):
        for node in control_planes(nodes):
            node.shell(f"sha256sum {MANIFESTS}/* > {CHECKSUMS}")
    ask_for(cluster, VERSION)


def provide(cluster, nodes):
    """Put the cluster on trial unless it is, and the new version into the inventory."""
    prepare(cluster, nodes)
    if not all(labelled(nodes)):
        cluster.run(*BEGIN)


def furnish():
    if "served-pods" not in client.names("namespaces"):
        client.run_served_pods()
    in_use.furnish()


def start_measured(cluster, *words):
    return cluster.start(*words, measured_service_port=client.SERVED_PORT)


def assert_nothing_failed(run):
    checks.assert_service_answered(checks.assert_no_request_lost(run.succeeds(), drained=True))


def configured_version():
    return yaml.safe_load(client.get("configmap/kubeadm-config", "--namespace=kube-system")["data"]["ClusterConfiguration"])["kubernetesVersion"]


def image_tag(pod):
    return pod["spec"]["containers"][0]["image"].rpartition(":")[2]


def _emulation(words):
    return [word for word in words if word.startswith("--emulated-version")]


def _marks(pod):
    return image_tag(pod), _emulation(pod["spec"]["containers"][0]["command"]), pod["metadata"]["labels"].get(LABEL)


def _facts(nodes, version, tried):
    """Yields a subject, what it is, and what it should be."""
    tag, minor = f"v{version}", version.split(".")[1]
    binary, flags, label = (f"v{tried}", [f"--emulated-version=1.{minor}"], tag) if tried else (tag, [], None)
    pods = {pod["metadata"]["name"]: pod for pod in client.get("pods", "--namespace=kube-system")["items"]}
    yield "kubeadm-config", configured_version(), tag
    yield "kubelets", client.kubelet_versions(), {node.name: version for node in nodes}
    yield "kube-proxy", [image_tag(pod) for name, pod in pods.items() if name.startswith("kube-proxy-")], [tag] * len(nodes)
    for node in nodes:
        yield f"kubeadm of {node}", node.run("kubeadm", "version", "--output=short").strip(), tag
    for node in control_planes(nodes):
        served = json.loads(client.kubectl_at(node, "get", "--raw=/version"))
        yield f"/version of {node}", (served["gitVersion"], served.get("emulationMinor") or served["minor"]), (binary, minor)
        if version != VERSION:
            yield f"etcd of {node}", image_tag(yaml.safe_load(node.read(f"{MANIFESTS}/etcd.yaml"))), PREVIOUS_ETCD["imageTag"]
        processes = node.processes()
        for name in COMPONENTS:
            pod = pods.get(f"{name}-{node}")
            yield f"manifest of {name} on {node}", _marks(yaml.safe_load(node.read(f"{MANIFESTS}/{name}.yaml"))), (binary, flags, label)
            yield f"pod of {name} on {node}", pod and _marks(pod), (binary, flags, label)
            yield f"process of {name} on {node}", [_emulation(one.command.split()) for one in processes if one.program == name], [flags]


def assert_runs(nodes, version, tried=""):
    def differences():
        return [f"{subject}: {found}, expected {wanted}" for subject, found, wanted in _facts(nodes, version, tried) if found != wanted]

    # Mirror pods and a DaemonSet's rollout lag behind.
    wait_for("the versions", differences, accept=lambda found: not found, seconds=90, pause=3)
    checks.assert_idle(nodes)


def assert_on_trial(nodes, version=PREVIOUS_VERSION):
    assert_runs(nodes, version, tried=VERSION)


def assert_rolled_back(nodes, version=PREVIOUS_VERSION):
    """A control plane that has joined or was reconfigured since the trial began has no checksums."""
    assert_runs(nodes, version)
    for node in control_planes(nodes):
        if node.exists(CHECKSUMS):
            assert node.shell(f"sha256sum {MANIFESTS}/*") == node.read(CHECKSUMS), node


def forget_manifests(nodes):
    for node in control_planes(nodes):
        node.run("rm", "--force", CHECKSUMS)


@contextlib.contextmanager
def no_container_restarted(nodes):
    before = application_containers(nodes)
    assert before
    yield
    assert before - application_containers(nodes) == set()
