# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clusters under a company's intermediate CAs."""

from __future__ import annotations

import pytest
from harness import authorities, by_hand, checks, client, machines, repair
from harness.authorities import FILES, PKI
from harness.commands import command
from harness.inventory import VERSION
from harness.machines import CONTROL_PLANES, CP1, CP2, W1
from harness.own_ca import COMPANY, INPUT, OWN, assert_only_own_cas_are_trusted, assert_pod_reaches_the_api

NODES = (*CONTROL_PLANES, W1)
BUILT = {INPUT: OWN}

built = pytest.mark.needs(BUILT, nodes=NODES, reusable=True)


@pytest.fixture(scope="module", autouse=True)
def company():
    assert COMPANY.authorities() == OWN


@pytest.mark.needs(BUILT, nodes=NODES, built=False, reusable=True)
def test_site_shows_no_key(cluster, vault, tmp_path):
    cluster.inventory.describe({**BUILT, INPUT: {"cluster": {**OWN["cluster"], "key": OWN["etcd"]["key"]}}})
    cluster.refuses("site", "-vvv").says("its key does not belong to")
    command("ansible-vault", "encrypt", vault, f"--output={tmp_path}/key", OWN["cluster"]["key"])
    encrypted, text = {**OWN["cluster"], "key": f"{tmp_path}/key"}, {**OWN["etcd"], "key": COMPANY.intermediate("etcd").key.read_text()}
    cluster.inventory.describe({**BUILT, INPUT: {**OWN, "cluster": encrypted, "etcd": text}})
    with authorities.recorded([CP1, CP2]) as texts:
        cluster.run("site", "-vvv", "--diff", vault)
    cluster.inventory.describe(BUILT)
    authorities.assert_no_key(COMPANY.keys() + authorities.keys_of(CP1), {**texts, **{str(run.log): run.output for run in cluster.runs}})


@built
def test_verify_passes_and_a_sibling_has_no_access(cluster):
    assert not checks.assert_healthy(cluster, NODES).lines(INPUT)
    assert_only_own_cas_are_trusted(CONTROL_PLANES, CONTROL_PLANES)


@built
def test_a_pod_reaches_the_api(cluster, tmp_path):
    assert_pod_reaches_the_api(tmp_path)


@built
def test_another_ca_in_the_input_changes_nothing(cluster):
    run = cluster.run("site", **{INPUT: {"etcd": COMPANY.intermediate("sibling").entry}})
    checks.assert_changed_nothing(run.says("rotate=etcd", "matches the inventory"))


@built
def test_repair_copies_a_lost_chain(cluster):
    CP2.run("rm", f"{PKI}/ca-chain.crt")
    repair.repaired(cluster, "copy ca-chain.crt from cp", "^Repaired .*cp2")
    assert CP2.read(f"{PKI}/ca-chain.crt") == COMPANY.intermediate("cluster").chain.read_text()


@built
def test_drill(cluster):
    # `make drill` has the real limits.
    budgets = {"cluster_failover_budget": 60, "drill_write_budget": 60}
    checks.assert_drill_holds(cluster, drill_faults=["haproxy_killed", "api_server_hung", "etcd_leader_frozen"], drill_repeats=1, **budgets)


def test_a_cluster_built_by_hand_is_adopted(cluster):
    """The cluster's CA stands alone, with the chain in a file of the owner's. The file of etcd's CA has the whole chain."""
    machines.create(CP1)
    by_hand.install(CP1, VERSION)
    for name, file in FILES.items():
        made = COMPANY.intermediate(name)
        CP1.write(f"{PKI}/{file}.crt", (made.chain if name == "etcd" else made.certificate).read_text())
        CP1.write(f"{PKI}/{file}.key", made.key.read_text())
    CP1.write(f"{PKI}/company.pem", COMPANY.intermediate("cluster").chain.read_text())
    by_hand.initialise(VERSION, controllerManager={"extraArgs": [{"name": "root-ca-file", "value": f"{PKI}/company.pem"}]})
    client.kubectl("rollout", "status", "deployment/coredns", "--namespace=kube-system", "--timeout=240s", "--request-timeout=0", seconds=300)
    warning = "etcd's CA also contains its issuer"
    by_hand.adopt(cluster).says("^Cannot be managed: nothing", warning)
    assert not checks.assert_healthy(cluster, [CP1]).says(warning).lines("cluster CA also contains")
    assert authorities.status(CP1, COMPANY.administrator("sibling")) == 401
    assert authorities.status(CP1, COMPANY.administrator("sibling"), 2379, "/version") == 200
