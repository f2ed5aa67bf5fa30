# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is done to one cluster after its first day, while clients use it."""

from __future__ import annotations

import time

import pytest
from harness import client, machines
from harness.checks import assert_converged, assert_no_request_lost
from harness.commands import report
from harness.inventory import CONTAINERS
from harness.machines import CONTROL_PLANES, CP3, W1
from harness.waiting import wait_for

NODES = (*CONTROL_PLANES, W1)
POLICY = "/etc/kubernetes/audit/policy.yaml"

# The inputs at each stage.
PROXY = {"cluster_kube_proxy_config": {**CONTAINERS["cluster_kube_proxy_config"], "configSyncPeriod": "10m0s"}}
NAMED = {**PROXY, "cluster_extra_sans": ["k8s.example.org"]}
KUBELET = {**NAMED, "cluster_kubelet_config": {**CONTAINERS["cluster_kubelet_config"], "maxPods": 77}}
AUDITED = {
    **KUBELET,
    "cluster_kubeadm_config": {
        "apiServer": {
            "extraArgs": [{"name": "audit-policy-file", "value": POLICY}, {"name": "audit-log-path", "value": "/var/log/kubernetes/audit.log"}],
            "extraVolumes": [
                {"name": "audit", "hostPath": "/etc/kubernetes/audit", "mountPath": "/etc/kubernetes/audit", "readOnly": True},
                {"name": "audit-log", "hostPath": "/var/log/kubernetes", "mountPath": "/var/log/kubernetes", "pathType": "DirectoryOrCreate"},
            ],
        }
    },
    "cluster_files": [{"path": POLICY, "content": "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: Metadata}]\n"}],
}


def proxies():
    return set(client.names("pods", "--namespace=kube-system", "--selector=k8s-app=kube-proxy"))


def manifests():
    return {node: node.checksum("/etc/kubernetes/manifests/kube-apiserver.yaml") for node in CONTROL_PLANES}


def cut_power(cluster, back, accept):
    """All machines lose their power at once, and these get it back. Returns the run of verify that is accepted."""
    began = time.monotonic()
    machines.disconnect()
    machines.power_off(*NODES)
    machines.power_on(*back)
    # Until then, a Node may be Ready by what its kubelet said before.
    time.sleep(max(0, began + 60 - time.monotonic()))
    ready = {node.name for node in back}
    wait_for(f"Ready on {back} alone", client.readiness, accept=lambda seen: {name for name in seen if seen[name] == "True"} == ready, seconds=540)

    def verify():
        run = cluster.start("verify")
        run.wait()
        return run

    verdict = wait_for("the verdict of verify", verify, accept=accept, seconds=round(began + 900 - time.monotonic()))
    report(f"{len(back)} machines are back {time.monotonic() - began:.0f} s after the power was cut")
    return verdict


@pytest.mark.needs(nodes=NODES, reusable=True)
def test_a_setting_of_kube_proxy_is_rolled_back_and_another_applied(cluster):
    before = proxies()
    unbound = {**CONTAINERS["cluster_kube_proxy_config"], "bindAddressHardFail": True, "metricsBindAddress": "127.0.0.1:22"}
    failed = cluster.fails("reconfigure", cluster_pod_network_timeout=60, cluster_kube_proxy_config=unbound)
    failed.says("address already in use", "The old settings of kube-proxy are back, and it runs with them")
    assert len(proxies() & before) == len(NODES) - 1

    cluster.inventory.describe(PROXY)
    assert_no_request_lost(cluster.run("reconfigure"))
    assert len(proxies() - before) == len(NODES)


@pytest.mark.needs(PROXY, nodes=NODES, reusable=True)
def test_a_setting_of_the_api_server_is_rolled_back_and_a_name_added(cluster):
    before = manifests()
    # A file that is there, so that the plan accepts it, and that only the API server finds to be of another kind.
    cluster.inventory.update(
        cluster_kubeadm_config={"apiServer": {"extraArgs": [{"name": "egress-selector-config-file", "value": "/etc/kubernetes/pki/ca.crt"}]}}
    )
    failed = cluster.fails("reconfigure").says("couldn't get version/kind", "The old settings are back on this node, and it serves with them")
    assert manifests() == before
    assert_no_request_lost(failed)

    cluster.inventory.describe(NAMED)
    assert_no_request_lost(cluster.run("reconfigure"))
    for node in CONTROL_PLANES:
        assert "Verification: OK" in node.shell(
            "openssl s_client -brief -connect 127.0.0.1:6443 -verify_hostname k8s.example.org -CAfile /etc/kubernetes/pki/ca.crt 2>&1"
        )


@pytest.mark.needs(NAMED, nodes=NODES, reusable=True)
def test_a_setting_of_the_kubelets_and_an_audit_log_are_applied(cluster):
    cluster.inventory.describe(KUBELET)
    assert_no_request_lost(cluster.run("reconfigure"))
    assert {name: node["status"]["capacity"]["pods"] for name, node in client.nodes().items()} == {node.name: "77" for node in NODES}

    cluster.inventory.describe(AUDITED)
    # The file itself, not the flag that names it.
    cluster.run("site").says(rf"cp1, cp2, cp3 +(\w+ )?{POLICY}")
    assert [node for node in CONTROL_PLANES if node.exists(POLICY)] == []
    assert_no_request_lost(cluster.run("reconfigure"))
    for node in CONTROL_PLANES:
        node.run("test", "-s", "/var/log/kubernetes/audit.log")
    assert_converged(cluster, NODES)


@pytest.mark.needs(AUDITED, nodes=NODES, reusable=True)
def test_all_certificates_are_renewed(cluster):
    assert_no_request_lost(cluster.run("renew_certificates", renew_all="yes"))


@pytest.mark.needs(AUDITED, nodes=NODES, reusable=True)
def test_it_comes_back_after_a_power_cut_also_without_a_control_plane(cluster):
    assert cut_power(cluster, NODES, accept=lambda run: run.process.returncode == 0).lines("^✗") == []
    cut_power(cluster, [node for node in NODES if node != CP3], accept=lambda run: run.lines("✓ The endpoint answers")).says("✗ .*cp3")
    machines.power_on(CP3)
    client.wait_for_readiness(CP3, "True")
    client.wait_for_pods()
