# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Applications on the VIP, behind Traefik. The tests share one cluster. With `--running`, all but the upgrade take any that has these five nodes.

Traefik's image is made from conda-forge's package. If LAB_TRAEFIK_CHART is the absolute path of a copy of Traefik's chart, one test installs it with the
manual's values, and the later tests use that release.
"""

from __future__ import annotations

import os
import re

import pytest
import yaml
from harness import addons, checks, client, forwarded, port_load
from harness.commands import ROOT, CommandFailed
from harness.forwarded import NODES, PORTS, VIP, WORKERS
from harness.inventory import PREVIOUS_VERSION, VERSION, image_tag
from harness.machines import CONTROL_PLANES, NETWORK, W1, W2

OWN = f"{NETWORK.addresses}9"
CHART = os.environ.get("LAB_TRAEFIK_CHART")


@pytest.fixture
def cluster(lab, bare_cluster):
    if lab.must_build(__name__):
        lab.build(bare_cluster, forwarded.NEEDS)
    lab.inventory.reset(lab.inventory.inputs, NODES)
    if W2.name not in client.names("nodes"):
        bare_cluster.run("site")
    forwarded.provide(bare_cluster)
    yield bare_cluster
    lab.release(forwarded.NEEDS, passed=False)


def assert_sees_the_client(address=VIP):
    assert [forwarded.get("/header?key=X-Forwarded-For", address, port) for port in (80, 443)] == [forwarded.CLIENT] * 2


def assert_traefik_answers_the_health_check():
    """The application would answer /ping too, from any node."""
    with forwarded.connect() as connection:
        assert forwarded.ask(connection, "/ping", Host="localhost").read() == b"OK"


def assert_closed(address, *ports):
    for port in ports:
        with pytest.raises(CommandFailed, match="ConnectionRefusedError"):
            forwarded.get("/", address, port)


def test_the_application_sees_the_clients_address(cluster):
    assert_sees_the_client()
    assert_traefik_answers_the_health_check()


def test_verify_passes_and_a_second_run_changes_nothing(cluster):
    checks.assert_converged(cluster, NODES)
    cluster.runs[-2].says("^✓ .*[Ff]orwarded")


def test_a_change_of_ports_ends_no_connection(cluster):
    checked = {**PORTS[0], "health_check": {"path": forwarded.SMALL}}
    added = {"port": 8080, "target_port": client.SERVED_PORT, "nodes": ["w1", "cp3"], "health_check": {"path": "/hostname"}}
    with forwarded.api_undisturbed(), forwarded.downloading(W1), forwarded.losing_no_request():
        cluster.inventory.update(cluster_forwarded_ports=[checked, PORTS[1], added])
        cluster.run("site")
        forwarded.wait_for_backends(WORKERS)
        forwarded.wait_for_backends([W1, CONTROL_PLANES[2]], port=8080)
        assert forwarded.get(port=8080).startswith("served-")
        cluster.inventory.update(cluster_forwarded_ports=PORTS)
        cluster.run("site")
    assert_closed(VIP, 8080)


def test_an_address_of_their_own_and_switching_off_and_on(cluster):
    with forwarded.api_undisturbed():
        cluster.run("site", cluster_forwarded_addresses=[OWN])
        assert forwarded.holders(OWN) == forwarded.holders()
        assert_sees_the_client(OWN)
        assert_closed(OWN, forwarded.API_PORT, 6443, 10250)
        assert_closed(VIP, 80, 443)
        assert all(map(forwarded.remains, CONTROL_PLANES))
        for node in CONTROL_PLANES:
            node.shell("nft delete table inet quorum_forwarded; sleep 3; nft list table inet quorum_forwarded")
        assert_closed(OWN, forwarded.API_PORT, 6443, 10250)
        CONTROL_PLANES[0].run("systemctl", "stop", "quorum-forwarder-rules")
        run = cluster.start("verify", "--check")
        assert run.wait() != 0
        run.says(f"API is open at {OWN}")

        cluster.inventory.update(cluster_forwarded_ports=[])
        cluster.run("site")
        assert forwarded.holders(OWN) == []
        for node in CONTROL_PLANES:
            assert forwarded.remains(node) == []
            assert "quorum_forward" not in node.run("nft", "list", "tables")

        forwarded.provide(cluster)
        assert_sees_the_client()


@pytest.mark.skipif(not CHART, reason="LAB_TRAEFIK_CHART names no copy of Traefik's chart")
def test_the_manuals_values_for_upstreams_chart(cluster):
    """The release stays for the later tests."""
    page = (ROOT / "docs/configuration/forwarded-ports.md").read_text().replace("192.0.2.", NETWORK.addresses)
    inputs = yaml.safe_load(re.search("```yaml\n(.*?)```", page, re.DOTALL)[1])
    assert inputs["cluster_forwarded_ports"] == PORTS
    (release,) = inputs["cluster_charts"]
    del release["repository"]
    registry, repository = forwarded.REPOSITORY.split("/")
    release["values"] |= {
        "image": {"registry": registry, "repository": repository, "tag": image_tag(forwarded.image()), "pullPolicy": "Never"},
        "global": {"checkNewVersion": False, "sendAnonymousUsage": False},
    }
    version = cluster.inventory.inputs.get("cluster_kubernetes_version", VERSION)
    addons.make_bundle("helm", version=version)
    client.kubectl("delete", "--filename=-", "--ignore-not-found", "--request-timeout=0", stdin=forwarded.manifest("traefik"))
    cluster.run("site", cluster_charts=[{**release, "chart": CHART}], cluster_bundle_path=addons.bundle("helm", version=version))
    assert client.names("ingressclasses") == ["traefik"]
    forwarded.provide(cluster)
    assert_sees_the_client()
    assert_traefik_answers_the_health_check()


def test_a_removal_and_a_join_lose_no_request(cluster):
    with forwarded.api_undisturbed(), forwarded.downloading(W1), forwarded.losing_no_request():
        cluster.run("remove_node", remove="w2")
        forwarded.wait_for_backends([W1])
        cluster.run("site", "--limit=w2")
        forwarded.provide(cluster)


def test_reboot_loses_no_request(cluster):
    before = {node: node.booted_at() for node in (*forwarded.holders(), *WORKERS)}
    with forwarded.losing_no_request():
        checks.assert_no_request_lost(cluster.run("reboot", f"--limit={','.join(map(str, before))}", reboot_all="yes"))
        forwarded.wait_for_backends(WORKERS)
    assert [node for node in before if node.booted_at() == before[node]] == []


@pytest.mark.parametrize("fault", ["worker_powered_off", "active_router_powered_off"])
def test_new_connections_succeed_within_a_second(cluster, pytestconfig, fault):
    port_load.assert_ports_recover(cluster, fault, pytestconfig.option.rounds or 3)
    forwarded.provide(cluster)
    assert_sees_the_client()


def test_a_saturated_port_does_not_hurt_the_api(cluster):
    port_load.assert_api_is_unharmed(cluster, f"http://{VIP}{forwarded.SMALL}")


def test_upgrade_loses_no_request(cluster):
    assert PREVIOUS_VERSION in client.kubelet_versions().values()
    cluster.inventory.update(cluster_kubernetes_version=VERSION, cluster_kubeadm_config={})
    with forwarded.losing_no_request():
        checks.assert_no_request_lost(cluster.run("upgrade"), drained=True)
        forwarded.wait_for_backends(WORKERS)
    checks.assert_version(VERSION, NODES)
    checks.assert_healthy(cluster, NODES)
