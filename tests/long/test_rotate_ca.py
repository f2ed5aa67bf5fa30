# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""All four authorities of a cluster in use are rotated. The tests are steps, in this order; continue after a failure with --running -k."""

from __future__ import annotations

import base64
import json
import re
import shutil
import urllib.request

import pytest
from harness import addons, authorities, client, in_use, machines, rotation, shop
from harness.checks import assert_changed_nothing, assert_healthy, assert_no_request_lost
from harness.commands import report
from harness.lab import Needs
from harness.machines import CONTROL_PLANES, CP1, W1, W2, W3
from harness.waiting import wait_for

NODES = (*CONTROL_PLANES, W1, W2)
SLOW = {"timeoutSeconds": 5}
VALUES = {"replicas": 2, "args": ["--kubelet-insecure-tls"], "livenessProbe": SLOW, "readinessProbe": SLOW}
METRICS = {"name": "metrics-server", "namespace": "kube-system", "chart": "metrics-server", "values": VALUES}
INPUTS = {"cluster_bundle_path": str(addons.bundle("metrics-server")), "cluster_charts": [METRICS]}
SECRET = "pipeline-token"


def archives(cluster):
    return cluster.logs.parent / "archives"


@pytest.fixture
def cluster(lab, bare_cluster):
    if lab.must_build(__name__):
        if not addons.bundle("metrics-server").is_dir():
            addons.make_bundle("metrics-server")
        lab.build(bare_cluster, Needs(INPUTS, NODES))
    lab.inventory.reset(INPUTS, (*NODES, W3) if W3.container in machines.existing() else NODES)
    return bare_cluster


def token():
    return base64.b64decode(wait_for("the token", lambda: client.get("secret", SECRET).get("data", {}).get("token"), seconds=60)).decode()


def create_token_secret():
    metadata = {"name": SECRET, "annotations": {"kubernetes.io/service-account.name": "default"}}
    secret = {"apiVersion": "v1", "kind": "Secret", "type": "kubernetes.io/service-account-token", "metadata": metadata}
    client.kubectl("delete", "secret", SECRET, "--ignore-not-found")
    client.kubectl("create", "--filename=-", stdin=json.dumps(secret))


def assert_applications_work(nodes=NODES):
    for machine in CONTROL_PLANES:
        wait_for(f"metrics through {machine}", lambda at=machine: client.kubectl_at(at, "top", "nodes").count("Mi") == len(nodes), seconds=240, pause=3)
    client.wait_for_pods()
    wait_for("the shop", shop.request, seconds=60)
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://{W1.address}:{client.SERVED_PORT}/hostname", timeout=10) as answer:
        assert answer.read().startswith(b"served-")


def keys():
    of_kubelets = [rotation.blocks(node.read("/var/lib/kubelet/pki/kubelet-client-current.pem")) for node in (W1, W2)]
    return [*authorities.keys_of(CP1), *(block for found in of_kubelets for block in found if "PRIVATE KEY" in block)]


def run_showing_no_key(cluster, playbook, *words, **variables):
    before = rotation.original("keys") + keys()
    # One host of each kind: the recorder needs much CPU time.
    with authorities.recorded((CP1, W1)) as texts:
        run = cluster.run(playbook, "-vvv", "--diff", *words, **variables)
    journals = {f"journal of {node}": node.run("journalctl", "--all", "--output=cat") for node in NODES if node not in (CP1, W1)}
    authorities.assert_no_key(before + keys(), {**texts, **journals, "output": run.output})
    return run


def assert_undisturbed(run):
    assert_no_request_lost(run).says(r"^No Service was without a ready endpoint\.")
    assert not run.lines("^Service .* was down|^Services were not observed")


def test_applications_and_an_archive(cluster, vault):
    client.kubectl("apply", "--filename=-", stdin=in_use.case("shop.yaml"))
    client.run_served_pods()
    create_token_secret()
    assert_applications_work()
    shutil.rmtree(archives(cluster), ignore_errors=True)
    cluster.run("snapshot", vault, cluster_snapshot_directory=archives(cluster))
    rotation.remember(credentials=rotation.credentials(token()), keys=keys())
    CP1.run("cp", "/etc/kubernetes/admin.conf", "/root/original.conf")
    for machine in CONTROL_PLANES:
        rotation.watch_starts(machine)


def test_check_mode_changes_nothing(cluster):
    def files():
        return [node.shell("find /etc/kubernetes /var/lib/kubelet/pki -type f -exec sha256sum {} + | sort") for node in NODES]

    before = files()
    cluster.run("rotate_ca", "--check", rotate="all").says("Stage 1 of 3")
    assert files() == before
    rotation.assert_trusts_only(rotation.original(), NODES)


def test_two_stages_disturb_nobody(cluster):
    assert_undisturbed(run_showing_no_key(cluster, "rotate_ca", rotate="all").says("rotate_finish=yes"))


def test_old_and_new_credentials_work(cluster):
    rotation.assert_all_replaced()
    rotation.assert_accepted(rotation.original("credentials"))
    rotation.assert_accepted(rotation.credentials(client.kubectl("create", "token", "default").strip()))
    # It trusts only the old CA.
    assert "cp1" in CP1.run("kubectl", "--kubeconfig=/root/original.conf", "get", "nodes")
    assert_applications_work()


def test_a_second_run_changes_nothing(cluster):
    assert_changed_nothing(cluster.run("rotate_ca", rotate="all"))


def test_other_playbooks_know_of_it(cluster):
    cluster.run("verify").says("^! No rotation of CAs is unfinished", "is waiting for stage 3 of 3")
    cluster.refuses("upgrade").says("is waiting for stage 3 of 3.*rotate_finish=yes")


def test_dependents_hold_the_last_stage_back(cluster):
    cluster.fails("rotate_ca", rotate_finish="yes").says("were not removed", "default/shop", "kube-system/metrics-server", f"default/{SECRET}")
    rotation.assert_accepted(rotation.original("credentials"))


def test_the_finish_disturbs_nobody(cluster):
    create_token_secret()
    assert_undisturbed(run_showing_no_key(cluster, "rotate_ca", rotate_finish="yes", restart_pods="yes"))


def test_only_the_new_authorities_count(cluster):
    rotation.assert_all_replaced()
    rotation.assert_trusts_only(rotation.signing(), NODES)
    rotation.assert_accepted(rotation.credentials(token()))
    rotation.assert_accepted(rotation.original("credentials"), False)
    assert_applications_work()


def test_each_component_started_at_most_three_times(cluster):
    starts = {machine: rotation.starts(machine) for machine in CONTROL_PLANES}
    report(f"starts: {starts}")
    assert {count for counts in starts.values() for count in counts.values()} <= {1, 2, 3}


def test_a_new_node_joins(cluster):
    if W3.container not in machines.existing():
        machines.create(W3)
    cluster.inventory.reset(INPUTS, (*NODES, W3))
    cluster.run("site")
    assert client.readiness()["w3"] == "True"
    assert_healthy(cluster, (*NODES, W3))


def test_the_old_archive_is_restored(cluster, vault):
    (archive,) = archives(cluster).glob("*.tar")
    run = run_showing_no_key(cluster, "restore", vault, restore=archive, restore_over="kubernetes")
    # Ansible wraps warnings.
    output = " ".join(run.output.split())
    assert "Restoring this archive undoes the rotation" in output
    assert re.search("rotate_ca [^`]*-e rotate=cluster,etcd,front_proxy,service_account`", output)


def test_the_old_authorities_are_back(cluster):
    assert_applications_work((*NODES, W3))
    rotation.assert_trusts_only(rotation.original(), (*NODES, W3))
    rotation.assert_accepted(rotation.original("credentials"))
    for node in (*NODES, W3):
        retired = set(rotation.blocks(node.read(f"{authorities.PKI}/retired-cas.crt")))
        assert len(retired) == 3 and retired.isdisjoint(rotation.original().values()), node
    assert_healthy(cluster, (*NODES, W3))
