"""Helm releases on a hardened cluster with Flannel, without any network beyond the lab."""

import shutil

import pytest
from harness import addons, client, machines
from harness.checks import assert_changed_nothing, assert_converged
from harness.commands import FILES
from harness.machines import CP1, W1
from harness.waiting import wait_for

NODES, ADDONS = (CP1, W1), ("flannel", "metrics-server")
METRICS = {"name": "metrics-server", "namespace": "kube-system", "chart": "metrics-server"}
INPUTS = {
    **addons.FLANNEL,
    "cluster_bundle_path": str(addons.bundle(*ADDONS)),
    "cluster_security_profile": "hardened",
    "cluster_encryption_keys": [{"name": "first", "secret": "bGFiLW9ubHktbGFiLW9ubHktbGFiLW9ubHktMTIzNDU="}],
    "cluster_charts": [METRICS],
}
REPOSITORY, REGISTRY, PASSWORD = f"http://{CP1.address}:8879", f"{CP1.address}:5000", "seen-by-nobody"
SAMPLE = {"namespace": "samples", "chart": "sample", "version": "1.0.0", "repository": REPOSITORY}
IN_REGISTRY = {**SAMPLE, "repository": f"oci://{REGISTRY}/charts", "plain_http": True, "username": "reader", "password": PASSWORD}
pytestmark = pytest.mark.needs(INPUTS, NODES, reusable=True)


@pytest.fixture(scope="module", autouse=True)
def bundle():
    addons.make_bundle(*ADDONS)


@pytest.fixture
def describe(cluster):
    yield lambda *charts: cluster.inventory.update(cluster_charts=list(charts))
    cluster.inventory.describe(INPUTS)


@pytest.fixture
def served(cluster):
    """The sample chart in a repository, and in a registry that wants a login."""
    if CP1.exists("/srv/charts/index.yaml"):
        return
    machines.docker("cp", FILES / "chart", f"{CP1.container}:/srv/")
    addons.helm("package", "/srv/chart", "--destination=/srv/charts")
    CP1.install("docker-registry", "apache2-utils")
    CP1.shell(
        'htpasswd -iBc /etc/docker/registry/logins reader; sed -i "s|path: /etc/docker/registry$|&/logins|" /etc/docker/registry/config.yml', stdin=PASSWORD
    )
    CP1.shell("systemctl restart docker-registry; systemd-run python3 -m http.server --directory /srv/charts 8879")
    push = ("push", "/srv/charts/sample-1.0.0.tgz", f"oci://{REGISTRY}/charts", "--plain-http", "--username=reader", f"--password={PASSWORD}")
    wait_for("the registry", lambda: addons.helm(*push) or True, seconds=20)
    addons.helm("repo", "index", "/srv/charts")


def test_metrics_server_answers_and_flannel_carries_pod_traffic(cluster):
    def tunnelled():
        return int(W1.read("/sys/class/net/flannel.1/statistics/rx_packets"))

    before = tunnelled()
    assert_converged(cluster, NODES)
    cluster.runs[-2].says("^✓ The Helm releases are deployed and ready: flannel v0.28.11, metrics-server 3.13.1")
    assert tunnelled() > before
    assert "vxlan id 1 " in W1.run("ip", "-details", "link", "show", "flannel.1")
    wait_for("metrics", lambda: client.kubectl("top", "nodes", "--no-headers"), accept=lambda table: table.count("Mi") == 2, seconds=120)
    assert addons.history("metrics-server") == ["deployed"]


def test_a_bad_value_is_rolled_back(cluster, describe):
    describe({**METRICS, "values": {"args": ["--no-such-flag"]}, "timeout": 30})
    cluster.fails("site").says("metrics-server: the upgrade failed, and was rolled back to revision", "unknown flag: --no-such-flag")
    assert addons.history("metrics-server")[-2:] == ["failed", "deployed"]
    assert "cp1" in client.kubectl("top", "nodes")
    describe(METRICS)
    assert_changed_nothing(cluster.run("site"))


def test_what_is_wrong_is_refused_by_its_name(cluster, describe, served):
    addons.helm("upgrade", "--install", "theirs", "/srv/chart", "--namespace=default")
    describe(
        {**SAMPLE, "name": "right"},
        {**SAMPLE, "name": "misspelt", "chart": "simple"},
        {**SAMPLE, "name": "too-new", "version": "9.0.0"},
        {**SAMPLE, "name": "away", "repository": f"http://{CP1.address}:8880"},
        {**IN_REGISTRY, "name": "locked-out", "password": "wrong-password"},
        {"name": "theirs", "namespace": "default", "state": "absent"},
    )
    run = cluster.refuses("site").says(
        "/misspelt: .*has no chart simple",
        "/too-new: .*no version 9.0.0 .*such as 1.0.0",
        "/away: .*connection refused",
        "/locked-out: .*401",
        "/theirs: was not installed by this collection",
    )
    assert_changed_nothing(run)
    assert addons.helm("list", "--short", "--namespace=samples", "--filter=right") == ""
    describe({**SAMPLE, "name": "listed", "values": ["a=b"]})
    cluster.refuses("site", cluster_pod_network="calico").says("listed has values that are not a mapping", "the cluster runs Flannel")


def test_from_a_repository_a_registry_and_a_directory(cluster, describe, served, tmp_path):
    chart = shutil.copytree(FILES / "chart", tmp_path / "chart")
    local = {"name": "local", "namespace": "samples", "chart": str(chart), "values": {"greeting": "hello"}, "secret_values": {"login": f"old-{PASSWORD}"}}
    remote = [{**SAMPLE, "name": "repository"}, {**IN_REGISTRY, "name": "registry", "before_pod_network": True}]
    describe(local, *remote)
    cluster.run("site")
    assert_changed_nothing(cluster.run("site"))

    crd = chart / "crds/widgets.yaml"
    crd.write_text(crd.read_text().replace("first", "second"))
    greeting = "{{ $(id) ü"
    changed = {**local, "values": {"greeting": "{{ '{{' }} $(id) ü"}, "secret_values": {"login": f"new-{PASSWORD}"}}
    # One is absent, the other one is no longer mentioned.
    describe(changed, {**remote[0], "state": "absent"})
    checked = cluster.run("site", "--check", "--diff", "-vvv").says("^-  greeting: hello", r"^\+  tls.key: \(hidden, changed\)")
    # The second is the beginning of a kubeconfig in base64.
    assert [line[:80] for line in checked.lines(f"{PASSWORD}|YXBpVmVyc2lvbjogdjEKY2x1c3Rl")] == []
    assert addons.history("local", "samples") == ["deployed"]
    cluster.run("site")
    assert client.get("configmap", "local", "--namespace=samples")["data"] == {"greeting": greeting, "database": f"user:new-{PASSWORD}@db"}
    assert client.get("crd", "widgets.lab.test")["spec"]["names"]["shortNames"] == ["second"]
    assert addons.helm("list", "--short", "--namespace=samples").split() == ["local", "registry"]
    assert PASSWORD not in CP1.run("journalctl", "--no-pager")


def test_flannel_restarts_with_a_changed_value(cluster):
    values = {"flannel": {**INPUTS["cluster_pod_network_values"]["flannel"], "mtu": 1400}}
    cluster.run("site", cluster_pod_network_values=values)
    assert "FLANNEL_MTU=1350" in W1.read("/run/flannel/subnet.env")
    cluster.run("site")


def test_a_killed_upgrade_is_completed(cluster, describe):
    describe({**METRICS, "values": {"podLabels": {"round": "killed"}}})
    run = cluster.start("site")
    run.wait_for("the upgrade", lambda: addons.history("metrics-server")[-1] == "pending-upgrade", pause=2)
    run.kill()
    CP1.run("kill", "-KILL", *(process.pid for process in CP1.processes() if process.program == "helm" or process.command == "/usr/bin/python3"))
    assert addons.history("metrics-server")[-1] == "pending-upgrade"
    describe({**METRICS, "timeout": 60})
    cluster.run("site").says("which is pending-upgrade")
    assert addons.history("metrics-server")[-1] == "deployed"


def test_a_failed_installation_is_repeated_with_its_hooks(cluster, describe, tmp_path):
    chart = shutil.copytree(FILES / "chart", tmp_path / "chart")
    (chart / "templates/hook.yaml").write_text(
        "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: {{ .Values.hook }}, annotations: {helm.sh/hook: post-install}}"
    )
    release = {"name": "hooked", "namespace": "hooked", "chart": str(chart)}
    describe({**release, "values": {"hook": "Not_A_Name"}})
    cluster.fails("site").says("hooked: the installation failed")
    describe({**release, "values": {"hook": "after-install"}})
    cluster.run("site")
    assert "after-install" in client.names("configmaps", "--namespace=hooked")
