# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The default inputs protect a new cluster, and clusters in use get there by `apply`, or by the playbooks that it runs."""

from __future__ import annotations

import base64
import contextlib
import re
import tarfile

import pytest
from harness import bundles, by_hand, checks, client, forwarded, in_use, machines, repair
from harness.cluster import Cluster
from harness.commands import ROOT, STATE, command, export
from harness.inventory import CONTAINERS, VERSION, Inventory, load
from harness.lab import BALANCER, REPORTER, add_balancer
from harness.machines import CONTROL_PLANES, CP1, W1

RELEASE = "81131ce6"
NODES = (*CONTROL_PLANES, W1)
MEASURE = "tests/long/files/measure.yml"
PLANTED = "planted-in-a-secret-6f1c"
LEFT_TO_DO, BY_CHOICE = "backup off the control planes", "pods use the endpoint"


def plant():
    # The Service's second pod needs another node than the one worker.
    client.run_served_pods(on_control_planes=len(client.nodes()) == len(NODES))
    in_use.furnish(W1)
    client.kubectl("create", "secret", "generic", "planted", f"--from-literal=word={PLANTED}")


def assert_secret_is_served():
    assert base64.b64decode(client.get("secret/planted")["data"]["word"]).decode() == PLANTED


def protections_off(cluster, *words):
    output = checks.assert_healthy(cluster, NODES, *words).output
    below = output.partition("Every protection is on:")[2].splitlines()[1:]
    end = next(number for number, line in enumerate(below) if not line.startswith("    "))
    return {line.strip().partition(":")[0] for line in below[:end]}


def assert_protected():
    assert_secret_is_served()
    for node in CONTROL_PLANES:
        assert node.shell('grep -rlF -- "$1" /var/lib/etcd || true', PLANTED) == "", node
        assert node.shell("grep -rlF /registry/secrets/default/planted /var/lib/etcd"), node
        assert "--kubelet-certificate-authority=" in "".join(node.running("kube-apiserver")), node
    assert client.kubectl("logs", "--namespace=kube-system", "daemonset/kube-proxy")
    assert client.get("daemonset/coredns-node", "--namespace=kube-system")["status"]["numberReady"] == len(client.nodes())
    assert all(node["status"]["allocatable"]["cpu"] != node["status"]["capacity"]["cpu"] for node in client.nodes().values())
    in_use.assert_intact(W1)


@contextlib.contextmanager
def no_pod_deleted():
    def owners_pods():
        return {pod["metadata"]["uid"] for pod in client.get("pods", "--all-namespaces")["items"] if pod["metadata"]["namespace"] != "kube-system"}

    pods, containers = owners_pods(), repair.application_containers(NODES)
    assert pods and containers
    yield
    assert pods <= owners_pods()
    assert containers <= repair.application_containers(NODES)


def assert_no_request_failed(run):
    checks.assert_no_request_lost(run)
    assert [one.line for one in checks.totals(run) if one.reads.failed or one.writes.failed or one.service.failed] == []


def take_the_single_steps(cluster, *words, encrypts=True, **endpoint):
    measured = {"measured_service_port": client.SERVED_PORT}
    by_role = {**measured, **endpoint, "measured_ca_certificate": CP1.read("/etc/kubernetes/pki/ca.crt")}
    with no_pod_deleted():
        before = {node: node.process_ids() for node in NODES}
        cluster.run(MEASURE, *words, step="start", **by_role)
        cluster.run("site", *words).says("^These protections are off:")
        assert_no_request_failed(cluster.run(MEASURE, *words, step="stop", **by_role))
        assert {node: node.process_ids() for node in NODES} == before
        for playbook in ("reconfigure", "rotate_encryption_key")[: 1 + encrypts]:
            assert_no_request_failed(cluster.run(playbook, *words, **measured))
    checks.assert_changed_nothing(cluster.run("site", *words))


def restore_onto_new_control_planes(cluster, archive, *words):
    machines.replace(*CONTROL_PLANES)
    cluster.run("restore", *words, restore=archive)
    assert_secret_is_served()
    client.wait_for_pods()
    assert client.kubectl("logs", "--namespace=kube-system", "daemonset/kube-proxy")
    in_use.assert_intact(W1)


def first_ten_minutes(cluster, home, example, address):
    """From an empty directory, with an example's one file and no ansible.cfg. A second file has what only the lab needs."""
    text = (ROOT / f"inventories/{example}/hosts.ini").read_text()
    assert len(text.splitlines()) <= 15
    directory = home / "cluster"
    directory.mkdir()
    text = re.sub(r"(?m)^(cluster_endpoint_address=).*", rf"\g<1>{address}", re.sub(r"(?<=ansible_host=)(\d+\.){3}", machines.NETWORK.addresses, text))
    (directory / "hosts.ini").write_text(text)
    ssh = {"ansible_ssh_private_key_file": f"{STATE}/ssh/id_ed25519", "ansible_ssh_common_args": f"-o UserKnownHostsFile={STATE}/ssh/known_hosts"}
    network = {"cluster_pod_network": "manifests", "cluster_pod_network_manifests": [f"{STATE}/bundles/{VERSION}/manifests/podnet.yaml"]}
    Inventory(directory).write("group_vars/all.yml", CONTAINERS | by_hand.LAB_INPUTS | ssh | network)
    del cluster.environment["ANSIBLE_COLLECTIONS_PATH"]
    cluster.environment["HOME"] = str(home)
    cluster.directory, cluster.playbooks, cluster.inventory = directory, "quorum.kubeadm.{}", Inventory(directory / "hosts.ini")

    cluster.start_command("install", "ansible-galaxy", "collection", "install", f"git+file://{ROOT}").succeeds()
    run = cluster.run("apply").says("^It is protected by:", "^One thing is left to do:", f"^  {LEFT_TO_DO} ")
    nodes = command(STATE / "bundle/bin/kubectl", f"--kubeconfig={home}/.kube/{example}", "get", "nodes", "--no-headers")
    assert [line.split()[:2] for line in nodes.splitlines()] == [[node.name, "Ready"] for node in machines.NODES]
    return run


@pytest.mark.needs(built=False)
def test_one_file_builds_a_cluster_that_survives_the_loss_of_one_control_plane_and_of_all(cluster, tmp_path):
    assert first_ten_minutes(cluster, tmp_path, "onprem", f"{machines.NETWORK.addresses}10").lines(r"^\[WARNING") == []
    assert ":1080 " not in CP1.run("ss", "-Hltn")
    plant()
    assert_protected()
    assert protections_off(cluster) == {LEFT_TO_DO}
    for node in CONTROL_PLANES:
        assert node.run("find", "/var/lib/quorum.kubeadm/snapshots", "-name", "timer-*.db", "-size", "+100k"), node
        node.run("systemctl", "start", "quorum-renewal.service")
    machines.replace(CP1)
    cluster.run("apply")
    assert client.kubectl_at(CP1, "get", "secret/planted")
    cluster.run("snapshot")
    restore_onto_new_control_planes(cluster, *tmp_path.glob(".local/share/quorum.kubeadm/snapshots/*/*.tar"))
    assert_protected()
    checks.assert_converged(cluster, machines.NODES)


@pytest.mark.needs(built=False)
def test_one_file_builds_a_cluster_behind_a_load_balancer_whose_check_is_observed(cluster, tmp_path):
    lab = Cluster(cluster.inventory, cluster.logs)
    lab.runs = cluster.runs
    add_balancer(lab, path="")
    first_ten_minutes(cluster, tmp_path, "cloud", BALANCER.address).says("notices only a closed port.* port 16445")
    assert protections_off(cluster) == {LEFT_TO_DO, "load balancer check"}
    add_balancer(lab, **REPORTER)
    # The default directory would not count where the tests run in a container.
    cluster.run("snapshot", cluster_snapshot_directory=tmp_path / "archives", snapshot_encrypt=False)
    # Only a worker measures behind a load balancer.
    run = checks.assert_no_request_lost(cluster.run("renew_certificates", "--limit=cp2,w1", renew_all="yes"))
    assert re.search(r"Fail the load balancer's health check.*\nchanged: \[cp2\]", run.output)
    assert protections_off(cluster) == set()


@pytest.mark.needs(nodes=NODES, built=False)
def test_a_cluster_of_the_required_inputs_gets_them(cluster, tmp_path):
    cluster.build_with(export(RELEASE, tmp_path / "release"), {}, NODES)
    plant()
    cluster.use(ROOT)
    with no_pod_deleted():
        assert_no_request_failed(cluster.run("apply", measured_service_port=client.SERVED_PORT))
    checks.assert_changed_nothing(cluster.run("apply"))
    assert_protected()
    assert protections_off(cluster) == {LEFT_TO_DO, BY_CHOICE}


@pytest.mark.needs(nodes=NODES, built=False)
def test_a_cluster_of_the_earlier_example_gets_them_and_its_archive_restores(cluster, vault, tmp_path):
    release = export(RELEASE, tmp_path / "release")
    forwarding = {"cluster_forwarded_ports": [{"port": 80, "target_port": client.SERVED_PORT}]}
    cluster.build_with(release, load(release / "inventories/onprem/group_vars/all/availability.yml") | forwarding, NODES)
    plant()
    cluster.run("snapshot", vault, cluster_snapshot_directory=tmp_path / "archives")
    cluster.use(ROOT)
    take_the_single_steps(cluster)
    forwarded.wait_for_backends([W1])
    assert forwarded.get().startswith("served-")
    assert_protected()
    assert protections_off(cluster) == {LEFT_TO_DO}
    restore_onto_new_control_planes(cluster, *tmp_path.glob("archives/*.tar"), vault)
    assert cluster.run("verify").lines("^✗") == []


@pytest.mark.needs(by_hand=by_hand.GUIDED)
def test_an_adopted_cluster_gets_them_and_keeps_its_own_encryption(cluster, vault):
    plant()
    by_hand.adopt(cluster, vault)
    endpoint = {"measured_clients": {"w1": by_hand.VIP}, "measured_endpoint_name": by_hand.VIP, "measured_endpoint_port": by_hand.PORT}
    take_the_single_steps(cluster, vault, encrypts=False, **endpoint)
    assert_protected()
    assert {value.split(b":")[4] for value in client.stored_secrets().values()} == {b"key1"}
    assert protections_off(cluster, vault) == {LEFT_TO_DO}


@repair.NEEDS
def test_the_drill_keeps_its_bounds(cluster):
    faults = ["haproxy_killed", "api_server_killed", "active_router_powered_off", "active_router_cut_off", "etcd_leader_frozen"]
    checks.assert_drill_holds(cluster, drill_faults=faults, drill_repeats=1)
    checks.assert_idle(NODES)


@repair.NEEDS
def test_the_playbooks_that_write_on_the_controller(cluster, vault, tmp_path):
    by_hand.start_adopt(cluster, tmp_path / "adopted", vault).succeeds().says("^Cannot be managed: nothing")
    assert list(load(tmp_path / "adopted/hosts.yml")["control_planes"]["hosts"]) == ["cp1", "cp2", "cp3"]

    with bundles.quick_mirror(tmp_path / "mirror") as inputs:
        cluster.run("bundle", **inputs, cluster_bundle_path=tmp_path / "bundle")
    bundles.assert_whole(*tmp_path.glob(f"bundle/{VERSION}/*"))

    cluster.run("support_archive", support_archive_output=tmp_path / "case.tar.gz", support_archive_log_mb=4)
    with tarfile.open(tmp_path / "case.tar.gz") as archive:
        assert {"case/hosts/cp1/etcd/members.json", "case/hosts/w1/logs/kubelet.log"} <= set(archive.getnames())

    cluster.run("user_kubeconfig", user_kubeconfig_name="alice", user_kubeconfig_file=tmp_path / "alice")
    CP1.write("/run/alice", (tmp_path / "alice").read_text())
    assert [CP1.status("kubectl", "--kubeconfig=/run/alice", "get", kind) for kind in ("pods", "secrets")] == [0, 1]


@repair.NEEDS
def test_monitoring_needs_one_input(cluster, tmp_path):
    cluster.fails("monitoring", monitoring_output=tmp_path).says("cluster_metrics_networks")
    cluster.inventory.update(cluster_metrics_networks=[f"{machines.NETWORK.addresses}1"])
    cluster.run("site")
    cluster.run("monitoring", monitoring_output=tmp_path)
    token = (tmp_path / "kubernetes/token").read_text()
    cluster.run("monitoring", monitoring_output=tmp_path)
    assert (tmp_path / "kubernetes/token").read_text() == token
    # The header {"kid":"old"}.
    stale = '--patch={"stringData": {"token": "eyJraWQiOiJvbGQifQ.e30.c2ln"}}'
    client.kubectl("patch", "secret/quorum-metrics", "--namespace=kube-system", stale)
    cluster.run("monitoring", monitoring_output=tmp_path)
    assert (tmp_path / "kubernetes/token").read_text().partition(".")[0] == token.partition(".")[0]
    jobs = load(tmp_path / "kubernetes/prometheus.yml")["scrape_configs"]
    targets = [target for job in jobs for group in job["static_configs"] for target in group["targets"]]
    assert {target.rpartition(":")[0] for target in targets} == {node.address for node in NODES}
    cluster.inventory.describe({})
    cluster.run("site")
