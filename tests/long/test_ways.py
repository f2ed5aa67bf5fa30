# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Machines whose only way out is an HTTP proxy.

Packages and images are at names that only the proxy knows, the images in a registry with a login and a CA of its own. The environment of every machine names
another proxy, which leads nowhere.
"""

from __future__ import annotations

import base64
import re

import pytest
from harness import client, listings, machines
from harness.checks import assert_converged, assert_corrects, assert_finds_no_file, assert_no_request_lost
from harness.commands import AS_ROOT, FILES, ROOT, STATE, command
from harness.machines import CONTROL_PLANES, CP1, CP3, NODES, W1, W3, Machine
from harness.waiting import in_parallel

OUTSIDE = Machine("outside", "198.18.64.90")
REGISTRY = "registry.outside.test:5000"
PASSWORD = "not-for-print"
LOGIN = base64.b64encode(f"lab:{PASSWORD}".encode()).decode()
PROXIED = {
    "cluster_install_source": "packages",
    "cluster_repository_url": "http://packages.outside.test/core:/stable:/v{minor}",
    "cluster_containerd_source": "repository",
    "cluster_containerd_repository_url": "http://packages.outside.test/docker",
    "cluster_http_proxy": f"http://{OUTSIDE.address}:3128",
}
RUNTIME = """version = 3
[plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.gpu]
  runtime_type = 'io.containerd.runc.v2'
"""


def serve_packages(cluster, work):
    cluster.inventory.write("outside.yml", {"elsewhere": {"hosts": {"outside": {"ansible_host": OUTSIDE.address}}}})
    serve = ("ansible-playbook", "molecule/package_repository/serve.yml", "-i", cluster.inventory.path, "--extra-vars=repository_server=outside")
    for part in ("kubernetes", "containerd"):
        (work / part).mkdir()
        directories = {"MOLECULE_PROJECT_DIRECTORY": str(ROOT), "MOLECULE_EPHEMERAL_DIRECTORY": str(work / part)}
        cluster.start_command(f"packages_{part}", *serve, f"--extra-vars=repository_of={part}", **directories).succeeds()
        command(AS_ROOT, "rm", "-r", work / part)


def serve_images():
    OUTSIDE.install("apache2-utils", "containerd", "docker-registry", "openssl", "tinyproxy")
    machines.docker("cp", "--follow-link", STATE / "bundle/images", f"{OUTSIDE.container}:/var/tmp/images", seconds=600)
    OUTSIDE.write("/var/tmp/outside.sh", (FILES / "outside.sh").read_text())
    OUTSIDE.run("bash", "/var/tmp/outside.sh", PASSWORD, seconds=900)


def mislead(node):
    node.install("iptables")
    # The proxy need not know a way to the distribution's archive, without which apt updates nothing.
    node.run("truncate", "--size=0", "/etc/apt/sources.list")
    node.run(
        "tee", "-a", "/etc/environment", stdin="".join(f"{name}=http://192.0.2.1:9\n" for name in ("http_proxy", "https_proxy", "HTTP_PROXY", "HTTPS_PROXY"))
    )
    # As on Ubuntu: on Debian, what sudo starts does not learn of it.
    node.run("tee", "-a", "/etc/pam.d/sudo", stdin="session required pam_env.so\n")
    assert node.run("runuser", "--user", "deploy", "--", "sudo", "printenv", "http_proxy") == "http://192.0.2.1:9\n"


@pytest.fixture(autouse=True)
def outside(cluster, tmp_path):
    machines.create(OUTSIDE)
    with cluster.inventory.editing("group_vars/all/cluster.yml") as inputs:
        del inputs["cluster_install_source"], inputs["cluster_bundle_path"], inputs["cluster_containerd_source"]
    serve_packages(cluster, tmp_path)
    serve_images()
    in_parallel(lambda node: node.install("haproxy", "keepalived"), CONTROL_PLANES)
    in_parallel(mislead, NODES)


def describe_registry(cluster, password=PASSWORD, ca="ca"):
    endpoint = {"url": f"https://{REGISTRY}", "username": "lab", "password": password, "ca": OUTSIDE.read(f"/etc/docker/registry/{ca}.pem")}
    cluster.inventory.update(**PROXIED, cluster_registry_mirrors=[{"registry": "_default", "endpoints": [endpoint]}])


def tunnels():
    return re.findall(r"\): CONNECT (\S*) ", OUTSIDE.read("/var/log/tinyproxy/tinyproxy.log"))


def assert_login_is_hidden(cluster):
    login = f"{PASSWORD}|{re.escape(LOGIN)}"
    assert {run: run.lines(login) for run in cluster.runs} == {run: [] for run in cluster.runs}
    readable = ["find", "/etc", "/run", "/var/log", "-xdev", "-type", "f", "-perm", "-o+r"]
    assert_finds_no_file(W3, [*readable, "-exec", "grep", "-lF", "-e", PASSWORD, "-e", LOGIN, "{}", "+"], sample=LOGIN)
    journal = W3.run("journalctl", "--quiet", "--output=cat").splitlines()
    assert journal
    assert [line for line in journal if re.search(login, line)] == []


def software(node):
    """The packages that `remove_packages` uninstalls, and the paths that the manual lists for it, as far as the node has them."""
    packages = {"kubelet", "kubeadm", "kubectl", "containerd.io", "haproxy", "keepalived"}
    known = dict(line.split() for line in node.run("dpkg-query", "--show", "--showformat=${Package} ${db:Status-Status}\\n").splitlines())
    paths = [f"/{path}" for path, (remover, _) in listings.read_table().items() if remover == "software"]
    return {name for name in packages if known.get(name, "not-installed") != "not-installed"} | set(filter(node.exists, paths))


def marks():
    """The labels and taints of w1 that the test has given it, and all other taints."""
    node = client.nodes()["w1"]
    labels = {name: value for name, value in node["metadata"]["labels"].items() if name in ("rack", "room", "theirs")}
    return labels, sorted(f"{taint['key']}={taint.get('value')}" for taint in node["spec"].get("taints", []))


def mark(cluster, labels, *taints):
    cluster.inventory.write("host_vars/w1.yml", {"cluster_node_labels": labels, "cluster_node_taints": [f"{taint}:PreferNoSchedule" for taint in taints]})
    assert_no_request_lost(cluster.run("reconfigure"))


@pytest.mark.needs(built=False)
def test_a_cluster_is_built_through_the_proxy_and_a_node_joins_late(cluster):
    hosts = cluster.inventory.read("hosts.yml")
    with cluster.inventory.editing("hosts.yml") as groups:
        del groups["workers"]["hosts"]["w3"]
    subject = rf"cluster_registry_mirrors: https://{REGISTRY} .*registry\.k8s\.io"
    describe_registry(cluster, password="wrong")
    cluster.fails("site").says(f"{subject}.* does not accept the login")
    describe_registry(cluster, ca="stranger")
    cluster.fails("site").says(f"{subject}.* unknown CA")

    describe_registry(cluster)
    earlier = len(tunnels())
    cluster.run("site", "-vvvv", "--diff")
    cluster.inventory.write("hosts.yml", hosts)
    cluster.run("site", "--limit=w3", "-vvvv", "--diff")
    assert set(tunnels()[earlier:]) == {REGISTRY}
    assert "_proxy" not in CP1.shell("cat /etc/kubernetes/manifests/*").lower()
    assert_login_is_hidden(cluster)

    assert software(CP3) >= {"kubelet", "containerd.io", "haproxy", "/etc/containerd/certs.d", "/var/lib/containerd"}
    cluster.run("remove_node", remove="cp3,w3", remove_packages="yes")
    assert [software(CP3), software(W3)] == [set(), set()]
    with cluster.inventory.editing("hosts.yml") as groups:
        del groups["control_planes"]["hosts"]["cp3"]
    cluster.run("site")
    client.wait_for_readiness(W3, "True")


@pytest.mark.needs(built=False)
def test_without_the_packages_a_node_joins_again_and_keeps_what_others_have_set(cluster):
    describe_registry(cluster)
    cluster.run("site")
    OUTSIDE.run("rm", "-r", "/srv/repository")
    CP3.run("kubeadm", "reset", "--force")
    cluster.run("site", "-vvvv", "--diff")
    assert_converged(cluster)
    assert_corrects(cluster, W3, "apt-mark unhold kubelet", "apt-mark showhold", "hold kubelet")
    assert_corrects(cluster, W3, "systemctl stop kubelet", "systemctl is-active kubelet", "start and enable kubelet.service")
    client.wait_for_pods()
    assert_login_is_hidden(cluster)

    client.kubectl("label", "node", "w1", "theirs=stays")
    client.kubectl("taint", "node", "w1", "theirs=stays:PreferNoSchedule")
    mark(cluster, {"rack": "5", "room": "a"}, "ours=a", "gone=a")
    assert marks() == ({"rack": "5", "room": "a", "theirs": "stays"}, ["gone=a", "ours=a", "theirs=stays"])
    mark(cluster, {"rack": "6"}, "ours=b")
    assert marks() == ({"rack": "6", "theirs": "stays"}, ["ours=b", "theirs=stays"])

    W1.shell("mkdir -p /etc/containerd/conf.d; cat > /etc/containerd/conf.d/99-gpu.toml; systemctl restart containerd", stdin=RUNTIME)
    assert_converged(cluster)
    assert "runtimes.gpu]" in W1.run("containerd", "config", "dump")
