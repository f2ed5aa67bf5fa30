# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clusters whose etcd does not run on the control planes: on dedicated hosts, and operated by someone else."""

from __future__ import annotations

import json

import pytest
from harness import by_hand, client, machines
from harness.checks import assert_converged, assert_healthy, assert_no_request_lost
from harness.commands import report
from harness.inventory import VERSION
from harness.kills import kill_everything
from harness.machines import CP1, CP2, ETCD1, ETCD2, ETCD3, ETCD_HOSTS, W1, Machine

NODES = (CP1, CP2, W1)
DEDICATED = {"cluster_etcd_topology": "dedicated"}
PROXIES = tuple(Machine(f"lb{number}", f"{machines.NETWORK.addresses}3{number}") for number in (1, 2))
CLIENT = "/etc/kubernetes/pki/apiserver-etcd-client.crt"


def members(machine=ETCD1):
    """The ID of each voter, by name."""
    listed = client.etcd("cluster/member/list", {}, machine)["members"]
    assert not any(member.get("isLearner") for member in listed)
    return {member["name"]: member["ID"] for member in listed}


def certificates():
    return {machine.checksum(CLIENT) for machine in (CP1, CP2)} | {machine.checksum("/etc/kubernetes/pki/etcd/server.crt") for machine in ETCD_HOSTS}


def etcd_servers(machine):
    (command,) = machine.running("kube-apiserver")
    return next(word for word in command.split() if word.startswith("--etcd-servers=")).partition("=")[2].split(",")


@pytest.mark.needs(DEDICATED, nodes=(*NODES, *ETCD_HOSTS), built=False, reusable=True)
def test_a_killed_build_is_completed_and_a_destroyed_member_replaced(cluster):
    run = cluster.start("site")
    run.wait_for("the second member has its manifest", lambda: ETCD2.exists("/etc/kubernetes/manifests/etcd.yaml"))
    kill_everything(run, (*NODES, *ETCD_HOSTS))
    cluster.run("site")
    assert_converged(cluster, NODES)
    assert [node for node in NODES if node.running("etcd")] == []
    assert etcd_servers(CP2) == [f"https://{machine.address}:2379" for machine in ETCD_HOSTS]
    before = members()
    assert sorted(before) == ["etcd1", "etcd2", "etcd3"]

    machines.replace(ETCD2)
    client.kubectl("create", "configmap", "without-etcd2")
    cluster.run("site").says("^  etcd2 +joined etcd$")
    assert {name for name, number in members(ETCD2).items() if before[name] != number} == {"etcd2"}
    assert_healthy(cluster, NODES)


@pytest.mark.needs(DEDICATED, nodes=(*NODES, *ETCD_HOSTS), reusable=True)
def test_it_is_restored_from_the_last_member(cluster):
    client.kubectl("create", "configmap", "written-last")
    machines.replace(ETCD1, ETCD3)
    cluster.refuses("site").says("lost its quorum.*restore")
    cluster.run("restore", restore="etcd2:/var/lib/etcd/member/snap/db")
    assert "written-last" in client.names("configmaps")
    assert_healthy(cluster, NODES)


@pytest.mark.needs(DEDICATED, nodes=(*NODES, *ETCD_HOSTS))
def test_a_dead_member_is_replaced_under_another_name_and_certificates_are_renewed(cluster):
    etcd4 = Machine("etcd4", "198.18.64.54")
    before = certificates()
    assert_no_request_lost(cluster.run("renew_certificates", renew_all="yes"))
    assert certificates().isdisjoint(before)

    machines.destroy(ETCD3)
    machines.create(etcd4)
    cluster.inventory.replace_host("etcd3", "etcd4", ansible_host=etcd4.address)
    cluster.refuses("site").says("etcd member etcd3: .*remove_node [^`]*-e remove=etcd3")
    cluster.run("remove_node", remove="etcd3")
    cluster.run("site").says("do not use etcd4 until")
    cluster.inventory.update(cluster_etcd_election_timeout=600)
    assert_no_request_lost(cluster.run("reconfigure"))
    assert etcd_servers(CP2)[-1] == f"https://{etcd4.address}:2379"
    assert all("--election-timeout=600" in "".join(machine.running("etcd")) for machine in (ETCD1, ETCD2, etcd4))
    assert_healthy(cluster, NODES)

    cluster.run("reset", reset="kubernetes")
    assert [machine for machine in (ETCD1, ETCD2, etcd4) if machine.running("etcd") or machine.exists("/var/lib/etcd/member")] == []


@pytest.mark.needs(nodes=NODES, built=False)
def test_someone_elses_etcd_is_used_and_left_alone(cluster, vault, tmp_path):
    """Also the only cluster with separate proxies."""
    machines.create(ETCD1, *PROXIES)
    with cluster.inventory.editing("hosts.yml") as groups:
        groups["proxies"] = {"hosts": {proxy.name: {"ansible_host": proxy.address} for proxy in PROXIES}}
    directory = "/etc/kubernetes/etcd-client"
    files = {f"{directory}/{name}": text for name, text in by_hand.serve_etcd(ETCD1, VERSION).items()}
    external = dict(zip(("caFile", "certFile", "keyFile"), files, strict=True), endpoints=[f"https://{ETCD1.address}:2379"])
    inputs = {"cluster_etcd_topology": "external", "cluster_etcd_election_timeout": None, "cluster_kubeadm_config": {"etcd": {"external": external}}}
    cluster.inventory.describe(inputs)
    cluster.refuses("site").says(f"there is no {directory}/ca.crt on cp1; write it into cluster_files")

    cluster.inventory.update(cluster_files=[{"path": path, "content": text, "secret": True} for path, text in files.items()])
    hosts, process = cluster.inventory.read("hosts.yml"), ETCD1.run("pgrep", "-x", "etcd")
    with cluster.inventory.editing("hosts.yml") as groups:
        del groups["control_planes"]["hosts"]["cp2"]
    cluster.run("site")
    cluster.inventory.write("hosts.yml", hosts)
    cluster.run("site").says("^  cp2 +joined as a control plane$")
    boots = {proxy: proxy.booted_at() for proxy in PROXIES}
    assert_no_request_lost(cluster.run("reboot", "--limit=proxies", reboot_all="yes"))
    assert [proxy for proxy in PROXIES if proxy.booted_at() == boots[proxy]] == []
    assert_converged(cluster, NODES)
    report(*cluster.run("verify").says("^✓ The external etcd is healthy").lines("etcd"))

    cluster.refuses("etcd_defragment").says("someone else maintains etcd")
    cluster.run("snapshot", vault, cluster_snapshot_directory=tmp_path).says("taken .*; revision [1-9]")
    cluster.refuses("restore", vault, restore=next(tmp_path.glob("*.tar")), restore_over="kubernetes").says("cannot restore an external etcd")
    arguments = f"archive={next(tmp_path.glob('*.tar'))} dest={tmp_path}/etcd.db"
    cluster.start_command("extract", "ansible", "localhost", vault, "-m", "quorum.kubeadm.snapshot_extract", "-a", arguments).succeeds()
    assert b"/registry/minions/cp2" in (tmp_path / "etcd.db").read_bytes()

    by_hand.adopt(cluster, vault, "-i", ",".join(proxy.address for proxy in PROXIES))
    described = cluster.inventory.read("group_vars/all/cluster.yml")
    assert (described["cluster_etcd_topology"], described["cluster_kubeadm_config"]["etcd"]) == ("external", {"external": external})
    cluster.run("verify", vault).says("no drift")

    again = json.dumps({"cluster_configuration": {"kubernetesVersion": VERSION, "controlPlaneEndpoint": W1.address, "etcd": {"external": external}}})
    cluster.run("remove_node", vault, remove="w1")
    for path, text in files.items():
        W1.write(path, text)
    cluster.start_command("again", "ansible", "w1", "-i", cluster.inventory.path, vault, "-m", "quorum.kubeadm.kubeadm_init", "-a", again).fails().says(
        "etcd has the data of another Kubernetes cluster"
    )
    assert ETCD1.run("pgrep", "-x", "etcd") == process
