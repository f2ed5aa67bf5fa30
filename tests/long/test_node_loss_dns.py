# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""DNS on every node and the API through the endpoint: switching them loses no request, and they survive the other procedures."""

from __future__ import annotations

import contextlib
import json

from harness import checks, client, node_loss, repair
from harness.commands import AS_ROOT, FILES, report
from harness.machines import CONTROL_PLANES, CP1, NETWORK, W1
from harness.node_loss import SYSTEM, VIP, api_targets, assert_dns_and_api, nodes_with_own_dns

OFF = {"cluster_dns_on_every_node": False, "cluster_pods_use_endpoint": False}
# In the network of the pod, and in the directory of its token.
IN_POD = """
pid=$(crictl inspect --output=go-template --template='{{.info.pid}}' "$(crictl ps --quiet --name='^asking$')")
cd "/proc/$pid/root/var/run/secrets/kubernetes.io/serviceaccount"
exec nsenter --net --target="$pid" python3 "$@" /run/asked
"""
CLIENTS = {"ask_api.py": ("10.96.0.1", "443", "."), "ask_dns.py": ("10.96.0.10",)}


@contextlib.contextmanager
def a_pod_loses_no_request(cluster):
    image = next(name for name in W1.run("ctr", "--namespace=k8s.io", "images", "list", "--quiet").split() if "/pause:" in name)
    client.kubectl("run", "asking", f"--image={image}", '--overrides={"spec": {"nodeName": "w1"}}')
    running = []
    try:
        client.kubectl("wait", "pod/asking", "--for=condition=Ready", "--timeout=90s", "--request-timeout=0")
        W1.run("rm", "-f", "/run/asked")
        for name, words in CLIENTS.items():
            W1.write(f"/run/{name}", (FILES / name).read_text())
            running.append(cluster.start_command(name, AS_ROOT, "docker", "exec", W1.container, "sh", "-ec", IN_POD, "sh", f"/run/{name}", *words))
        yield
    finally:
        W1.write("/run/asked", "")
        try:
            results = [json.loads(one.succeeds(60).output) for one in running]
        finally:
            client.kubectl("delete", "pod/asking", "--wait=false")
        report(f"the pod's answers: {results}")
    assert [list(one) for one in results] == [["201"], ["rcode 0"]]


@node_loss.needs
def test_site_builds_both_and_adopt_finds_them(cluster, tmp_path):
    assert_dns_and_api()
    checks.assert_converged(cluster, node_loss.NODES)
    (tmp_path / "password").write_text("lab")
    cluster.run("adopt", f"--vault-password-file={tmp_path / 'password'}", adopt_to=tmp_path / "adopted")
    written = "".join(path.read_text() for path in (tmp_path / "adopted").rglob("*.yml"))
    assert [name for name in OFF if name in written] == []
    assert "endpoint-reconciler-type" not in written


@node_loss.needs
def test_switching_off_and_on_loses_no_request(cluster):
    with a_pod_loses_no_request(cluster):
        try:
            cluster.run("reconfigure", **OFF)
            assert api_targets() == {"kubernetes": [(node.address, 6443) for node in CONTROL_PLANES]}
            assert "coredns-node" not in client.names("daemonsets", SYSTEM)
            assert nodes_with_own_dns() == set()
        finally:
            cluster.run("reconfigure")
        assert_dns_and_api()


@node_loss.needs
def test_a_switch_that_turns_back_after_one_control_plane_loses_no_request(cluster):
    """cp1 is the first API server to list itself again, and then the last one to leave."""
    with a_pod_loses_no_request(cluster):
        try:
            cluster.run("reconfigure", "--limit=cp1", **OFF).says("The endpoint stays")
            assert api_targets() == {"kubernetes": [(CP1.address, 6443)], "kubernetes-endpoint": [(VIP, 16443)]}
            assert nodes_with_own_dns() == set()
            # As if cp1 were the only one.
            module = ("--module-name=quorum.kubeadm._dns_and_api", f"--args=api=servers addresses={CP1.address} port=6443")
            cluster.start_command("release", "ansible", "cp1", "--become", "-i", cluster.inventory.path, *module).succeeds()
            assert list(api_targets()) == ["kubernetes"]
        finally:
            cluster.run("reconfigure", "--limit=cp1")
        assert_dns_and_api()


@node_loss.needs
def test_a_network_policy_that_would_cut_pods_off_is_refused(cluster):
    spec = {"podSelector": {"matchLabels": {"app": "operator"}}, "egress": [{"to": [{"ipBlock": {"cidr": f"{VIP}/32"}}]}]}
    policy = {"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": {"name": "only-api"}, "spec": spec}
    client.kubectl("apply", "--filename=-", stdin=json.dumps(policy))
    try:
        checks.assert_changed_nothing(cluster.fails("reconfigure", **OFF).says("default/only-api"))
    finally:
        client.kubectl("delete", "networkpolicy/only-api")


@node_loss.needs
def test_repair_brings_deleted_objects_back(cluster):
    client.kubectl("delete", "endpoints/kubernetes", "endpointslice/kubernetes", "endpointslice/kubernetes-endpoint")
    client.kubectl("delete", "daemonset/coredns-node", SYSTEM)
    repair.repaired(cluster, "pods cannot reach the API", "no longer stay on their node")
    assert_dns_and_api()


@node_loss.needs
def test_the_service_follows_another_endpoint(cluster):
    other = f"{NETWORK.addresses}40"
    with a_pod_loses_no_request(cluster):
        try:
            cluster.run("change_endpoint", cluster_endpoint_address=other)
            assert_dns_and_api(other)
        finally:
            cluster.run("change_endpoint")
    assert_dns_and_api()


@node_loss.needs
def test_both_survive_a_restore(cluster):
    cluster.run("restore", restore="cp1:/var/lib/etcd/member/snap/db", restore_over="kubernetes")
    assert_dns_and_api()
    checks.assert_healthy(cluster, node_loss.NODES)


@node_loss.needs
def test_both_survive_a_rotation(cluster):
    cluster.run("rotate_ca", rotate="all")
    cluster.run("rotate_ca", rotate_finish="yes", restart_pods="yes")
    assert_dns_and_api()
    checks.assert_healthy(cluster, node_loss.NODES)
