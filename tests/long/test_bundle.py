"""The playbook bundle against the lab's mirror with its small content. These tests need no machines, and leave the lab's alone."""

from __future__ import annotations

import json
import re
import shutil
import tempfile
import time
from collections import Counter
from pathlib import Path

import pytest
from harness import bundles
from harness.checks import assert_changed_nothing
from harness.commands import AS_ROOT, STATE, command, report
from harness.inventory import PREVIOUS_VERSION, VERSION
from harness.machines import CP1, W1

from lab.mirror import files, images, packages
from lab.mirror.content import FOREIGN, NATIVE, small_layers
from lab.mirror.server import Fault, serving

HOSTS = (CP1, W1)
BOTH = ["amd64", "arm64"]
OWN = f"{VERSION}/{NATIVE}"
# With characters that a URL must quote.
LOGIN = {"username": "reader", "password": "seen/by@nobody"}
PLAIN, QUOTED, SECRET = "reader:seen/by@nobody", "reader:seen%2Fby%40nobody", "seen(/|%2F)by|cmVhZGVyOnNlZW4v"
# A request of each kind, and what a message calls it.
KINDS = {"/kubelet$": "kubelet", r"/metrics-server-[\d.]+tgz$": "metrics-server", "/kube-proxy/blobs/": "kube-proxy", "/haproxy_": "haproxy"}


@pytest.fixture(scope="module")
def served():
    return bundles.served(small=True)


@pytest.fixture(scope="module")
def home():
    with tempfile.TemporaryDirectory(prefix="quorum-bundle-", dir="/var/tmp") as directory:
        bundles.install(Path(directory))
        yield Path(directory)


@pytest.fixture
def mirror(served):
    with serving(served) as running:
        yield running


@pytest.fixture
def user(request, home, mirror):
    user = bundles.User(home, STATE / "long/bundle" / request.node.name)
    user.describe(mirror, HOSTS, cluster_bundle_architectures=[NATIVE], cluster_charts=[bundles.METRICS], cluster_bundle_systems=user.debian(mirror))
    request.node.runs = user.runs
    yield user
    for run in user.runs:
        run.kill()
    shutil.rmtree(user.bundle, ignore_errors=True)
    assert [line for run in user.runs for line in run.lines(f"Traceback|{SECRET}")] == []


def fetched(requests):
    """The bytes sent of each file and layer. Not of indexes and checksum files, which are small."""
    sizes = Counter()
    for request in requests:
        if request.status in (200, 206) and request.sent and not re.search(r"^/v2/$|/manifests/|/dists/|/index.yaml$|sha256(sum)?$", request.path):
            sizes[request.path.rpartition("/blobs/")[2]] += request.sent
    return sizes


def fetched_twice(mirror):
    def size(name):
        digest = name.removeprefix("sha256:")
        blob = mirror.files.with_name("registry") / f"docker/registry/v2/blobs/sha256/{digest[:2]}/{digest}/data"
        return (mirror.files / name[1:] if name.startswith("/") else blob).stat().st_size

    return [name for name, sent in fetched(mirror.requests).items() if sent > size(name)]


def assert_completes(user, mirror, *words):
    user.run("bundle", *words)
    assert user.finished() == [OWN]
    found = bundles.assert_whole(user.bundle / OWN)
    published = {file.name: file for file in mirror.files.glob(f"dl.k8s.io/release/v{VERSION}/bin/linux/{NATIVE}/*")}
    for name in ("kubeadm", "kubelet", "kubectl"):
        assert found[f"bin/{name}"] == published[f"{name}.sha256"].read_text()
    for pattern in ("github.com/kubernetes-sigs/metrics-server/releases/*/*/*.tgz", f"deb.debian.org/debian/pool/main/h/haproxy/*_{NATIVE}.deb"):
        assert bundles.sha256(next(mirror.files.glob(pattern))) in found.values()
    return found


def assert_fails(user, *words):
    """One line of the message has all these."""
    pattern = "(?i)^" + "".join(f"(?=.*({word}))" for word in words)
    report(user.fails("bundle").says(pattern).lines(pattern)[-1][:600])
    assert user.finished() == []


def test_each_architecture_has_its_own_and_nothing_is_fetched_twice(user, mirror):
    user.inventory.update(cluster_bundle_architectures=BOTH, cluster_upgrade_path=[PREVIOUS_VERSION, VERSION], cluster_bundle_images=["tini"])
    user.run("bundle", "--check")
    assert not user.bundle.exists()
    user.run("bundle")
    assert user.finished() == [f"{version}/{arch}" for version in (PREVIOUS_VERSION, VERSION) for arch in BOTH]
    for directory in map(user.bundle.joinpath, user.finished()):
        paths, listed, version = bundles.assert_whole(directory), bundles.items(directory), directory.parent.name
        assert {bundles.architecture(directory / path) for path in paths if re.search(r"^bin/|^images/|/(haproxy|libc6)_", path)} == {directory.name}
        named = command(STATE / "bundles" / version / "bin/kubeadm", "config", "images", "list", f"--kubernetes-version={version}").split()
        further = ["registry.k8s.io/metrics-server/metrics-server:v0.8.1", "quorum.test/podnet:1.0.0", "docker.io/library/tini:latest"]
        assert {*named, *further, "haproxy", "keepalived", "libc6", "helm"} - {item["name"] for item in listed} == set()
        assert [item for item in listed if not (item["source"] and item["version"]) and re.search(r"^(bin|images|charts)/|\.deb$", item["path"])] == []
    first = list(mirror.requests)
    assert_changed_nothing(user.run("bundle"))
    assert mirror.requests == first
    assert fetched_twice(mirror) == []


def test_a_damaged_or_missing_file_is_replaced(user, mirror):
    before = assert_completes(user, mirror)
    directory = user.bundle / OWN
    for pattern in ("bin/kubelet", "bin/ctr", "images/etcd.tar", "charts/*", "packages/*/haproxy*"):
        with next(directory.glob(pattern)).open("r+b") as file:
            file.seek(9000)
            file.write(b"damage")
    (directory / "images/pause.tar").unlink()
    user.run("bundle").says("kubelet was damaged")
    for aside in directory.rglob("*~"):
        aside.unlink()
    assert bundles.assert_whole(directory) == before


def test_a_killed_run_resumes(user, mirror):
    stalls = ["/kubeadm$", "/kube-proxy/blobs/"]
    mirror.faults = [Fault(pattern, "stall") for pattern in stalls]
    for pattern in stalls:
        run = user.start("bundle")
        run.wait_for(pattern, lambda pattern=pattern: is_only_transfer(mirror, pattern))
        run.kill()
        assert user.finished() == []
        del mirror.faults[0]
    assert_completes(user, mirror)
    kubeadm = [request for request in mirror.requests if request.path.endswith("/kubeadm") and request.sent]
    assert [request.status for request in kubeadm] == [200, 206]
    assert kubeadm[1].sent < 1.1 * kubeadm[0].sent
    stalled = fetched(request for request in mirror.requests if re.search("|".join(stalls), request.path))
    assert set(fetched_twice(mirror)) - set(stalled) == set()


def is_only_transfer(mirror, pattern):
    recent = [request for request in mirror.requests if request.ended > time.monotonic() - 5]
    return recent and all(re.search(pattern, request.path) and request.began < time.monotonic() - 5 for request in recent)


@pytest.mark.parametrize(("kind", "cause"), [("damage", "checksum|SHA-?256|digest|hash sum"), ("404", "404|not found")], ids=["damage", "404"])
def test_a_lasting_fault_is_named_and_leaves_no_bundle(user, mirror, kind, cause):
    mirror.faults = [Fault(pattern, kind) for pattern in KINDS]
    for name in KINDS.values():
        assert_fails(user, name, cause)
        del mirror.faults[0]
    assert_completes(user, mirror)


@pytest.mark.parametrize(
    ("fault", "words"),
    [
        pytest.param(Fault("/kubeadm.sha256$", "damage"), ("kubeadm", "checksum|SHA-?256"), id="wrong_checksum"),
        pytest.param(Fault("/kubeadm.sha256$", "404"), ("kubeadm.sha256", "404"), id="no_checksum"),
        pytest.param(Fault("/InRelease$", "damage"), ("debian", "sign"), id="wrong_signature"),
        pytest.param(Fault("/kubeadm$", "429"), ("kubeadm", "429"), id="always_429"),
    ],
)
def test_it_gives_up_and_a_later_run_completes(user, mirror, fault, words):
    mirror.faults = [fault]
    assert_fails(user, *words)
    mirror.faults = []
    assert_completes(user, mirror)


@pytest.mark.parametrize("kind", ["429", "503", "cut"])
def test_a_passing_fault_is_retried(user, mirror, kind):
    mirror.faults = [Fault(pattern, kind, times=2) for pattern in (*KINDS, "/etcd/manifests/", "/kubectl.sha256$", "/podnet.yaml$")]
    assert_completes(user, mirror)
    assert [fault for fault in mirror.faults if fault.times] == []


def test_a_full_disk_is_named_and_leaves_no_bundle(user, mirror):
    assert_completes(user, mirror)
    needed = int(command("du", "--summarize", "--block-size=1", user.bundle).split()[0])
    command(AS_ROOT, "mount", "--types=tmpfs", f"--options=uid={bundles.USER.pw_uid}", "tmpfs", user.bundle)
    try:
        # Among the first downloads, and among the last images.
        for size in (needed // 10, needed - 5_000_000):
            command(AS_ROOT, "mount", f"--options=remount,size={size}", user.bundle)
            assert_fails(user, "space|is full")
            assert user.runs[-1].lines("^- (?!.*(space|is full))") == []
        command(AS_ROOT, "mount", f"--options=remount,size={2 * needed}", user.bundle)
        assert_completes(user, mirror)
    finally:
        command(AS_ROOT, "umount", "--lazy", user.bundle)


def test_an_image_without_the_architecture_is_named(user):
    user.inventory.update(cluster_bundle_architectures=[FOREIGN], cluster_bundle_images=["native-only:1"], cluster_bundle_systems=[], cluster_charts=[])
    assert_fails(user, "native-only", FOREIGN)


def test_a_missing_program_is_named_before_any_request(user, mirror):
    programs = user.directory / "programs"
    programs.mkdir()
    for program in Path("/usr/bin").iterdir():
        if program.name != "skopeo":
            (programs / program.name).symlink_to(program)
    user.environment["PATH"] = f"{user.directory}/venv/bin:{programs}"
    assert_fails(user, "skopeo: is not installed")
    assert mirror.requests == []


def test_logins_and_a_private_ca_apply(user, served):
    certificate = user.directory / "ca.crt"
    with serving(served, login=PLAIN, certificate=certificate) as private, serving(served, login=PLAIN) as plain:
        access = {**LOGIN, "ca": certificate.read_text()}
        registry = {"url": f"{private.url}/v2/registry.k8s.io", "override_path": True, **access}
        sites = bundles.mirrors(f"http://{QUOTED}@{plain.address}")
        del sites["registry.k8s.io"]
        user.inventory.update(
            cluster_bundle_mirrors=sites,
            cluster_registry_mirrors=[{"registry": "registry.k8s.io", "server": private.url, "endpoints": [{**registry, "password": "wrong-password"}]}],
            cluster_bundle_systems=user.debian(plain, **LOGIN),
            cluster_charts=[
                {**bundles.METRICS, **access, "repository": f"{private.url}/{files.CHARTS}"},
                {**bundles.METRICS, **access, "repository": f"oci://{private.address}/charts", "name": "second"},
            ],
        )
        assert_fails(user, "registry.k8s.io", "401|unauthorized|authentication|login")
        user.inventory.update(cluster_registry_mirrors=[{"registry": "registry.k8s.io", "server": private.url, "endpoints": [registry]}])
        assert_completes(user, private, "-vvv")
    assert [file for file in user.bundle.rglob("*") if file.is_file() and re.search(SECRET.encode(), file.read_bytes())] == []


def test_the_http_proxy_applies(user, mirror):
    # Only the proxy knows this name.
    url = "http://upstream.test"
    user.inventory.update(
        cluster_http_proxy=f"http://{QUOTED}@{mirror.address}",
        cluster_no_proxy=["127.0.0.1"],
        cluster_bundle_mirrors={**bundles.mirrors(url), "get.helm.sh": f"{mirror.url}/get.helm.sh"},
        cluster_bundle_systems=user.debian(mirror, url=f"{url}/deb.debian.org/debian"),
    )
    assert_completes(user, mirror, "-vvv")
    assert {request.path.split("/")[1] for request in mirror.requests if not request.proxied} == {"get.helm.sh"}


def test_images_are_pushed_with_both_architectures(user, tmp_path):
    certificate = user.directory / "ca.crt"
    with serving(tmp_path, login=PLAIN, writable=True, certificate=certificate) as site:
        user.inventory.update(
            cluster_bundle_architectures=BOTH,
            cluster_bundle_systems=[],
            cluster_charts=[],
            cluster_pod_network="calico",
            cluster_pod_network_manifests=[],
            cluster_registry_mirrors=[{"registry": site.address, "endpoints": [{"url": site.url, "ca": certificate.read_text(), **LOGIN}]}],
        )
        user.run("bundle", bundle_push=f"{site.address}/site")
        names = [item["name"] for item in bundles.items(user.bundle / OWN) if item["path"].startswith("images/")]
        assert {name.partition("/")[0] for name in names} == {"registry.k8s.io", "quay.io"}
        for name in names:
            pushed = f"docker://{site.address}/site/{name.partition('/')[2]}"
            index = json.loads(command("skopeo", "inspect", "--raw", "--tls-verify=false", f"--creds={PLAIN}", pushed))
            assert sorted(one["platform"]["architecture"] for one in index["manifests"]) == BOTH
        for arch in BOTH:
            command("skopeo", f"--override-arch={arch}", "copy", "--src-tls-verify=false", f"--src-creds={PLAIN}", pushed, f"oci-archive:{tmp_path}/{arch}.tar")
            assert bundles.architecture(tmp_path / f"{arch}.tar") == arch
        site.requests.clear()
        assert_changed_nothing(user.run("bundle", bundle_push=f"{site.address}/site"))
        assert {request.method for request in site.requests} <= {"GET", "HEAD"}


def test_runs_take_turns_and_a_push_replaces_a_tag_only_on_request(user, mirror, tmp_path):
    user.inventory.update(cluster_bundle_systems=[], cluster_charts=[])
    mirror.faults = [Fault("/kubeadm$", "stall")]
    first = user.start("bundle")
    first.wait_for("a request", lambda: mirror.requests)
    second = user.start("bundle", bundle_overwrite="yes")
    second.wait_for("its wait", lambda: second.lines("Waiting for another run"))
    mirror.faults.clear()
    first.succeeds()
    assert_changed_nothing(second.succeeds().says("bundle_overwrite has no effect"))
    # The mirror is read-only, and has no TLS.
    user.fails("bundle", bundle_push=f"{mirror.url}/site").says("^- .*/site/pause:.*; correct bundle_push")
    assert len(user.fails("bundle", bundle_push=mirror.address).lines("^- .*with http://")) == 1
    pause = next(item for item in bundles.items(user.bundle / OWN) if item["path"] == "images/pause.tar")
    name = pause["name"].partition("/")[2]
    with serving(tmp_path, writable=True) as site:
        tag = f"docker://{site.address}/{name}"
        command("skopeo", "copy", "--src-tls-verify=false", "--dest-tls-verify=false", f"docker://{mirror.address}/docker.io/library/tini:1", tag)
        user.fails("bundle", bundle_push=site.url).says(f"{name} exists with other content")
        assert pause["digest"] not in command("skopeo", "inspect", "--raw", "--tls-verify=false", tag)
        user.run("bundle", bundle_push=site.url, bundle_overwrite="yes").says("; 1 pushed")
        assert pause["digest"] in command("skopeo", "inspect", "--raw", "--tls-verify=false", tag)


def test_an_oci_index_and_an_image_without_an_index_are_fetched_and_pushed(user, mirror, tmp_path):
    programs = {platform: packages.small_program(platform[:5], mirror.files) for platform in ("amd64", "arm64/v8")}
    copy = ("skopeo", "--override-arch=arm64", "copy", "--src-tls-verify=false", "--dest-tls-verify=false")
    with serving(tmp_path / "source", writable=True) as source, serving(tmp_path / "site", writable=True) as site:
        # buildx lists its attestations as the platform unknown/unknown.
        images.push(source.registry, "index:1", {}, {"unknown": [bytes(1024)], **small_layers("index", programs)}, images.OCI)
        command(*copy, f"docker://{source.address}/index:1", f"docker://{source.address}/single:1")
        user.describe(
            mirror,
            HOSTS,
            cluster_bundle_architectures=["arm64"],
            cluster_bundle_images=["own.test/index:1", "own.test/single:1"],
            cluster_bundle_mirrors={**bundles.mirrors(mirror.url), "own.test": source.url},
        )
        user.run("bundle", bundle_push=site.url)
        directory = user.bundle / VERSION / "arm64"
        archives = {item["name"]: directory / item["path"] for item in bundles.items(directory)}
        for name in ("index", "single"):
            command(*copy, f"docker://{site.address}/{name}:1", f"oci-archive:{tmp_path}/{name}.tar")
            assert bundles.architecture(archives[f"own.test/{name}:1"]) == bundles.architecture(tmp_path / f"{name}.tar") == "arm64"
