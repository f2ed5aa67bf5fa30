"""The life of a cluster whose machines reach no repository, with nothing but a bundle that an ordinary user has made.

The tests are steps, in this order. With --keep, and then --running, a run continues at any of them. The first one needs no machines.
"""

from __future__ import annotations

import shutil
import tempfile
from pathlib import Path

import pytest
from harness import bundles, checks, client, machines
from harness.commands import FILES, STATE, command
from harness.inventory import PREVIOUS_VERSION, VERSION
from harness.machines import CP1, NETWORK, W1
from harness.waiting import in_parallel, wait_for

from lab.bundle import oci
from lab.mirror.content import FOREIGN, NATIVE
from lab.mirror.server import serving

NODES = (CP1, W1)
HOME = Path("/var/tmp/quorum-offline")
LOGS = STATE / "long/offline"
INPUTS = {
    "cluster_bundle_architectures": ["amd64", "arm64"],
    "cluster_charts": [bundles.METRICS],
    "cluster_kubelet_serving_certificates": True,
    # Saves a second worker.
    "cluster_kubeadm_node_config": {"nodeRegistration": {"taints": []}},
}
CONTROL = "quorum.test/not-from-the-bundle:1"


@pytest.fixture(scope="module")
def home(pytestconfig):
    """With the collection as it is now, and a bundle. The mirror has stopped when a test begins."""
    bundles.install(HOME)
    user = bundles.User(HOME, LOGS / "bundle")
    with serving(bundles.served()) as mirror:
        user.describe(mirror, NODES, **INPUTS, cluster_bundle_systems=user.debian(mirror))
        user.run("bundle", cluster_upgrade_path=[PREVIOUS_VERSION, VERSION])
    command("install", "-D", "--mode=0600", f"--target-directory={HOME}/ssh", STATE / "ssh/id_ed25519", STATE / "ssh/known_hosts")
    bundles.give(HOME / "ssh")
    yield HOME
    if not (pytestconfig.option.keep or pytestconfig.option.running):
        shutil.rmtree(HOME)


@pytest.fixture
def user(request, home):
    user = bundles.User(home, LOGS / request.node.name)
    request.node.runs = user.runs
    yield user
    for run in user.runs:
        run.kill()


def create_bare(*nodes):
    # Connections to the machines that had these addresses.
    shutil.rmtree(HOME / ".ansible/cp", ignore_errors=True)
    machines.create(*nodes)
    for node in nodes:
        # Services need a default route. No machine has this address.
        node.run("ip", "route", "replace", "default", "via", f"{NETWORK.addresses}254")
        node.shell("echo nameserver 127.0.0.1 > /etc/resolv.conf; apt-get clean; rm -r /var/lib/apt/lists/*")
        assert node.shell("find /var/cache/apt -name '*.deb'; type -P haproxy keepalived iptables containerd kubelet || true") == ""


def assert_works(version):
    checks.assert_idle(NODES)
    checks.assert_version(version, NODES)
    wait_for("metrics", lambda: client.kubectl("top", "nodes", "--no-headers"), accept=lambda table: table.count("Mi") == len(NODES), seconds=180)
    assert f"{NETWORK.addresses}10/" in CP1.run("ip", "-brief", "address")
    for node in NODES:
        assert node.checksum("/usr/bin/kubelet") == bundles.sha256(STATE / "bundles" / version / "bin/kubelet")
        assert node.run("ip", "route", "show", "default").split()[2::5] == [f"{NETWORK.addresses}254"]


def test_bundle_has_two_minors_and_two_architectures(user):
    assert user.finished() == [f"{version}/{arch}" for version in (PREVIOUS_VERSION, VERSION) for arch in ("amd64", "arm64")]
    assert {file.stat().st_uid for file in user.bundle.rglob("*")} == {bundles.USER.pw_uid}


def test_wrong_architecture_is_refused(lab, user):
    if not lab.running:
        lab.clear()
        shutil.rmtree(HOME / "snapshots", ignore_errors=True)
        create_bare(*NODES)
    foreign = HOME / "foreign" / PREVIOUS_VERSION
    shutil.rmtree(foreign, ignore_errors=True)
    foreign.mkdir(parents=True)
    (foreign / FOREIGN).symlink_to(user.bundle / PREVIOUS_VERSION / FOREIGN)
    run = user.refuses("site", cluster_kubernetes_version=PREVIOUS_VERSION, cluster_bundle_path=foreign.parent)
    checks.assert_changed_nothing(run.says(*(rf"^(?=.*\b{node}\b).*architecture {NATIVE}, .* only for {FOREIGN}" for node in NODES)))


def test_site_builds_it_and_verify_passes(lab, user):
    user.inventory.update(cluster_kubernetes_version=PREVIOUS_VERSION)
    user.run("site")
    assert_works(PREVIOUS_VERSION)
    checks.assert_healthy(user, NODES).says("^✓ The Helm releases are deployed and ready: metrics-server")


def test_upgrade_takes_it_to_the_next_minor(lab, user):
    user.inventory.update(cluster_kubernetes_version=VERSION)
    user.run("upgrade")
    assert_works(VERSION)


def collect_images(node):
    with tempfile.TemporaryDirectory() as directory:
        archive = Path(directory, "control.tar")
        oci.write_image(archive, CONTROL, {"control": oci.File(b"unused")}, ["/control"], NATIVE)
        machines.docker("cp", archive, f"{node.container}:/var/tmp/")
    node.run("ctr", "--namespace=k8s.io", "images", "import", "/var/tmp/control.tar")
    wait_for("the control image", lambda: node.run("crictl", "inspecti", CONTROL), seconds=30)
    try:
        node.shell((FILES / "collect_images.sh").read_text(), CONTROL, seconds=300)
        assert node.run("crictl", "ps", "--all", "--quiet") == ""
        return set(node.run("ctr", "--namespace=k8s.io", "images", "list", "--quiet").split())
    finally:
        node.run("systemctl", "start", "kubelet")


def system_pods():
    return client.get("pods", "--namespace=kube-system")["items"]


def running_containers():
    statuses = [one for pod in system_pods() for one in pod["status"].get("containerStatuses", [])]
    return {one["containerID"] for one in statuses if one["ready"]}


def test_garbage_collection_leaves_what_every_pod_needs(lab, user):
    client.wait_for_pods()
    before = running_containers()
    # These pods may move to any node.
    movable = {one["image"] for pod in system_pods() if pod["metadata"]["ownerReferences"][0]["kind"] != "Node" for one in pod["spec"]["containers"]}
    for left in in_parallel(collect_images, NODES):
        assert left & {CONTROL, f"registry.k8s.io/kube-apiserver:v{PREVIOUS_VERSION}"} == set()
        assert movable - left == set()
    wait_for("new containers", running_containers, accept=lambda now: len(now - before) == len(before), seconds=240, pause=3)
    assert_works(VERSION)


def test_restore_replaces_the_control_plane_with_a_bare_machine(lab, user):
    snapshots, vault = HOME / "snapshots", f"--vault-password-file={HOME}/password"
    (HOME / "password").write_text("not a secret: the lab is only here\n")
    # A run that continues may have lost the control plane already.
    if not (lab.running and list(snapshots.glob("*.tar"))):
        if "before" not in client.names("configmaps"):
            client.kubectl("create", "configmap", "before")
        user.run("snapshot", vault, cluster_snapshot_directory=snapshots)
        machines.destroy(CP1)
        create_bare(CP1)
    user.run("restore", vault, restore=max(snapshots.glob("*.tar")))
    assert "before" in client.names("configmaps")
    assert_works(VERSION)
    shutil.rmtree(snapshots)
