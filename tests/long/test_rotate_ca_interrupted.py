# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rotations that are killed and taken back, with a dedicated etcd and a worker that is off. The tests are steps; continue with --running -k."""

from __future__ import annotations

import re

import pytest
from harness import authorities, client, machines, rotation
from harness.checks import assert_healthy
from harness.kills import kill_everything
from harness.lab import Needs
from harness.machines import CP1, CP2, ETCD1, W1, W2

NODES, UP = (CP1, CP2, W1, W2), (CP1, CP2, W1, ETCD1)
INPUTS = {"cluster_etcd_topology": "dedicated", "cluster_kubelet_serving_certificates": True}
LIMIT = "--limit=all:!w2"
FINISH = {"rotate_finish": "yes", "restart_pods": "yes"}
ADVICE = "/root/advice"


@pytest.fixture
def cluster(lab, bare_cluster):
    if lab.must_build(__name__):
        lab.build(bare_cluster, Needs(INPUTS, (*NODES, ETCD1)))
    lab.inventory.reset(INPUTS, (*NODES, ETCD1))
    if not CP1.exists(rotation.ORIGINAL):
        rotation.remember()
        machines.disconnect()
        machines.power_off(W2)
        client.wait_for_readiness(W2, "Unknown")
        # Each restart of the controller manager postpones their eviction, and the last ready replica is not restarted.
        client.kubectl("delete", "pods", "--namespace=kube-system", "--selector=k8s-app=kube-dns", "--field-selector=spec.nodeName=w2", "--wait=false")
    return bare_cluster


@pytest.fixture
def company(cluster):
    company = authorities.Company(cluster.logs.parent / "company")
    cluster.inventory.update(cluster_certificate_authorities=company.authorities())
    return company


def kill_between_the_control_planes(run, has_reached):
    """`has_reached` is asked about the CAs in a control plane's ca.crt."""

    def count():
        return sum(has_reached(rotation.trusted(machine)) for machine in (CP1, CP2))

    assert count() == 0
    run.wait_for("a control plane has the stage's ca.crt", count, pause=1)
    kill_everything(run, UP)
    assert count() == 1


def assert_trusts_the_company(company, hosts):
    chains = {name: rotation.blocks(company.intermediate(name).chain.read_text()) for name in authorities.FILES}
    rotation.assert_trusts_only({**rotation.signing(), **{name: chain[0] for name, chain in chains.items()}}, hosts, chains["cluster"][1:])


def test_killed_in_stage_1(cluster):
    kill_between_the_control_planes(cluster.start("rotate_ca", LIMIT, rotate="all"), lambda cas: len(cas) == 2)


def test_killed_in_stage_2(cluster):
    original = rotation.original()["cluster"]
    kill_between_the_control_planes(cluster.start("rotate_ca", LIMIT, rotate="all"), lambda cas: cas[0] != original)


def test_taken_back(cluster):
    cluster.run("rotate_ca", LIMIT, rotate_revert="yes")
    assert rotation.signing() == rotation.original()


def test_only_the_original_authorities_are_left(cluster):
    cluster.run("rotate_ca", LIMIT, **FINISH).says("was reverted")
    rotation.assert_trusts_only(rotation.original(), UP)


def test_to_the_companys_intermediates(cluster, company):
    run = cluster.run("rotate_ca", LIMIT, "-vvv", "--diff", rotate="all")
    rotation.assert_all_replaced()
    authorities.assert_no_key(company.keys(), {"output": run.output, **{host.name: host.run("journalctl", "--all", "--output=cat") for host in UP}})


def test_killed_in_stage_3(cluster, company):
    kill_between_the_control_planes(cluster.start("rotate_ca", LIMIT, **FINISH), lambda cas: len(cas) == 1)


def test_the_finish_is_repeated(cluster, company):
    run = cluster.run("rotate_ca", LIMIT, **FINISH)
    (advice,) = set(re.findall("When it is back, run `([^`]+)`", " ".join(run.output.split())))
    CP1.write(ADVICE, advice)
    assert_trusts_the_company(company, UP)
    # Each stage has restarted it, which the kubelet counts as a crash.
    assert "restarting failed container=etcd" not in ETCD1.run("journalctl", "--unit=kubelet", "--output=cat")


def test_the_worker_comes_back(cluster, company):
    machines.power_on(W2)
    cluster.paste(CP1.read(ADVICE).strip()).succeeds()
    assert client.readiness()["w2"] == "True"
    # The API server and the kubelet accept each other's certificates.
    assert client.kubectl("get", "--raw=/api/v1/nodes/w2/proxy/healthz") == "ok"
    assert_trusts_the_company(company, (*UP, W2))


def test_nothing_has_drifted(cluster, company):
    assert_healthy(cluster, NODES)
