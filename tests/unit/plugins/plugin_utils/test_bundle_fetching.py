# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of quorum.kubeadm.bundle that need neither skopeo nor Helm; files come from the lab's mirror on loopback."""

from __future__ import annotations

import hashlib
import json
import tarfile
import threading
from pathlib import Path
from types import SimpleNamespace

import pytest

from ansible_collections.quorum.kubeadm.lab.mirror.server import Fault, Mirror
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_files import read_sums
from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_images import read_archive
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle import bundle_layout
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle.bundle_layout import Item
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import Groups
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read_inputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Request
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import look
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle import charts, checks, images, jobs, programs, pushing, registries
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.downloads import Downloads, is_excluded, mirrored
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.procedure import BUNDLE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.sharing import User
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.store import Held, Store

KUBELET = programs.kubernetes("kubelet", "1.37.2", "arm64")
CONTENT = b"0123456789"
SHA256 = hashlib.sha256(CONTENT).hexdigest()


@pytest.fixture(name="mirror")
def serving(tmp_path, monkeypatch):
    monkeypatch.setattr(jobs, "PAUSES", (0, 0))
    # Reading the system's CAs takes longer than a test.
    monkeypatch.setattr("ssl.SSLContext.load_default_certs", lambda *_arguments: None)
    with Mirror(tmp_path, "", 0, "me:p@ss", None) as mirror:
        publish(mirror, KUBELET.url, CONTENT)
        publish(mirror, KUBELET.checksum, SHA256.encode())
        threading.Thread(target=mirror.serve_forever, args=(0.002,), daemon=True).start()
        yield mirror
        mirror.shutdown()


def publish(mirror, url, content):
    file = mirror.files / url.removeprefix("https://")
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_bytes(content)
    return file


def downloads(mirror, running):
    return Downloads(
        ClusterInputs(bundle_mirrors={site: f"http://me:p%40ss@{mirror.address}/{site}" for site in ("dl.k8s.io", "github.com", "c.test")}), running
    )


def make(mirror, wanted=(KUBELET,), version="1.37.2"):
    """Returns the directories that changed."""
    running = jobs.Jobs(print)
    store = Store(str(mirror.files.parent / "bundle"), running)
    mirror.requests.clear()
    with store.locked():
        store.scan([version])
        files = [held for one in wanted for held in programs.fetch(one, downloads(mirror, running), store, running)]
        changed = store.assemble({(version, "arm64"): files})
        store.tidy(files)
    return [Path(directory) for directory in changed]


def test_a_program_is_listed_without_the_login_and_fetched_once(mirror):
    [first] = make(mirror)
    assert bundle_layout.read(str(first)) == [Item("bin/kubelet", "kubelet", "1.37.2", KUBELET.url.replace("https:/", mirror.url), SHA256, "", [])]
    assert (make(mirror), mirror.requests) == ([], [])
    [second] = make(mirror, version="1.38.0")
    status = (second / "bin/kubelet").stat()
    assert (mirror.requests, status.st_nlink, status.st_mode & 0o777) == ([], 2, 0o755)


@pytest.mark.parametrize(("fault", "statuses"), [("cut", [200, 206]), ("503", [503, 200])])
def test_a_download_continues(mirror, fault, statuses):
    mirror.faults.append(Fault("kubelet$", fault, 1))
    assert (make(mirror)[0] / "bin/kubelet").read_bytes() == CONTENT
    assert [one.status for one in mirror.requests if one.path.endswith("kubelet") and one.status != 302] == statuses


@pytest.mark.parametrize(
    ("fault", "text"), [("damage", f"but {SHA256} is published"), ("404", "404 Not Found; correct"), ("500", "3 attempts"), ("429", "wait 1 s")]
)
def test_a_failure_leaves_no_bundle_and_does_not_last(mirror, tmp_path, monkeypatch, fault, text):
    monkeypatch.setattr(jobs, "LONGEST_PAUSE", 0)
    mirror.faults.append(Fault("kubelet$", fault))
    with pytest.raises(Refused, match=text) as refused:
        make(mirror)
    assert "me:" not in str(refused.value) and not list(tmp_path.rglob("SHA256SUMS"))
    mirror.faults.clear()
    assert make(mirror)


def test_an_archive_must_have_its_programs(mirror):
    plugins = programs.of_nodes(ClusterInputs(), "1.37.2", "arm64")[5]
    with tarfile.open(file := publish(mirror, plugins.url, b""), "w:gz") as archive:
        for name in ("./bridge", "./ptp", "./vlan"):
            archive.addfile(tarfile.TarInfo(name))
    publish(mirror, plugins.checksum, f"{SHA256}  other\n{hashlib.sha256(file.read_bytes()).hexdigest()} *{file.name}\n".encode())
    with pytest.raises(Refused, match="lacks host-local, loopback, portmap;"):
        make(mirror, [plugins])


def test_the_owners_files_stay_also_after_a_run_that_died(mirror, monkeypatch):
    [directory] = make(mirror)
    (directory / "bin/mine").write_bytes(CONTENT)
    (directory / "bin/kubelet").write_bytes(b"patched")
    (directory / "SHA256SUMS").write_text(f"{SHA256}  bin/kubelet\n{SHA256}  bin/mine\n")
    with monkeypatch.context() as patch, pytest.raises(ZeroDivisionError):
        patch.setattr("shutil.move", lambda *_paths: 1 / 0)
        make(mirror)
    assert not (directory / "SHA256SUMS").exists()
    assert (make(mirror), mirror.requests, (directory / "bin/kubelet").read_bytes()) == ([directory], [], CONTENT)
    make(mirror, [])
    assert {file.name: file.read_bytes() for file in directory.glob("bin/*")} == {"mine": CONTENT, "kubelet.1~": b"patched"}
    assert read_sums(str(directory)) == {"bin/mine": SHA256}


@pytest.mark.parametrize(("written", "url"), [("web.tgz", "https://c.test/web.tgz"), ("https://github.com/web.tgz", "https://github.com/web.tgz")])
def test_a_chart_comes_from_the_mirrors_and_matches_its_index(mirror, written, url):
    entries = "".join(f"  - version: v1.0.0\n    digest: {digest}\n    urls:\n    - {written}\n" for digest in ("stale", SHA256, "stale"))
    index = f"entries:\n  web:\n{entries}  other: [not parsed\n"
    publish(mirror, "https://c.test/index.yaml", index.encode())
    file, arguments = (
        publish(mirror, url, CONTENT),
        ({"repository": "https://c.test/", "chart": "web", "version": "1.0.0"}, downloads(mirror, jobs.Jobs(print))),
    )
    assert charts.from_repository(*arguments) == (url.replace("https:/", mirror.url), CONTENT)
    file.write_bytes(b"other")
    with pytest.raises(Refused, match="is published.*helm pull"):
        charts.from_repository(*arguments)


@pytest.mark.parametrize("network", ["cilium", "flannel"])
def test_releases_are_known_without_facts_of_hosts(network):
    extras = {"late": {}, "gone": {"state": "absent"}, "early": {"before_pod_network": "yes"}}
    items = [{"name": name, "namespace": "a", "chart": "/chart", **more} for name, more in extras.items()]
    variables = {"cp1": {"cluster_pod_network": network, "cluster_pod_network_values": {"image": {"tag": "mine"}}, "cluster_charts": items}}
    found = charts.releases(look(Request(Groups(["cp1"], [], []), frozenset(), variables, {}, procedure=BUNDLE), read_inputs(variables)))
    assert [one["name"] for one in found] == ["early", network, "late"]
    assert network in found[1]["repository"] and found[1]["version"]
    assert found[1]["values"]["image"] == {"tag": "mine", **({"useDigest": False} if network == "cilium" else {})}


def test_the_longest_whole_key_names_the_mirror():
    mirrors = {"https://a.test/": "http://one/", "a.test/b": "http://two"}
    assert [mirrored(one, mirrors) for one in ("https://a.test/bc", "a.test/b/c", "a.test.org/b")] == ["http://one/bc", "http://two/c", "a.test.org/b"]


def test_only_images_can_be_left_out():
    mirrors = read_inputs({"cp1": {"cluster_bundle_mirrors": {"a.test": "none", "a.test/b": "http://two"}}}).cluster.bundle_mirrors
    assert [is_excluded(one, mirrors) for one in ("a.test/x", "a.test/b/x", "b.test/x")] == [True, False, False]
    with pytest.raises(Refused, match="only images"):
        mirrored("https://a.test/x.yaml", mirrors)


def test_a_push_takes_no_platform_away(tmp_path):
    index, running = json.dumps({"manifests": [{"digest": "theirs", "platform": {"os": "linux", "architecture": "amd64"}}]}).encode(), jobs.Jobs(print)
    pusher = pushing.Pusher(SimpleNamespace(manifest=lambda *_where: index), None, Store(str(tmp_path), running), running, overwrites=True)
    with pytest.raises(Refused, match="would lose its image for linux/amd64"):
        pusher.push({"arm64": Held(Item("", "r.test/x:1", "", "", "", "ours"), tmp_path)}, registries.Remote("m.test/x", {}))


def test_what_only_an_earlier_bundle_has_is_named(tmp_path):
    (tmp_path / "images").mkdir()
    for name in "ab":
        (tmp_path / f"images/{name}.tar").write_bytes(b"".join(images.archive(f"r.test/{name}:1", b"{}", "amd64", [])))
    (tmp_path / "SHA256SUMS").write_text(f"{SHA256}  images/a.tar\n{SHA256}  images/b.tar\n")
    store = Store(str(tmp_path), jobs.Jobs(print))
    store.warn_of_earlier_layout({("1.37.2", "amd64"): [Held(Item("images/x.tar", "r.test/a:1", "", "", ""), tmp_path)]})
    assert f"{tmp_path}: r.test/b:1. Add" in store.warnings[0]


def test_registries_are_asked_in_containerds_order_with_their_own_logins():
    endpoints = [{"url": f"https://m.test/v2/{name}", "username": name} for name in ("a", "b")]
    inputs = ClusterInputs(registry_mirrors=[{"registry": "_default", "endpoints": endpoints}], bundle_mirrors={"q.test": "https://m.test/b"})
    found = [*registries.remotes("r.test/x", inputs), *registries.remotes("q.test/y", inputs)]
    found += [pushing.destination(name, "m.test/b", inputs) for name in ("r.test/c/d:1", "m.test/b/e:1")]
    logins = [("m.test/a/x", "a"), ("m.test/b/x", "b"), ("r.test/x", None), ("m.test/b/y", "b"), ("m.test/b/c/d", "b"), ("m.test/b/e", "b")]
    assert [(one.repository, one.endpoint.get("username")) for one in found] == logins


@pytest.mark.parametrize(("path", "login"), [("hub/x", "hub"), ("hub-old/x", "hub-old"), ("hubs/x", "host"), ("other/x", "host")])
def test_a_login_goes_to_its_own_path_and_not_to_a_similar_one(path, login):
    endpoints = [{"url": f"https://m.test/v2/{name}", "username": name} for name in ("hub-old", "hub")] + [{"url": "https://m.test", "username": "host"}]
    inputs = ClusterInputs(registry_mirrors=[{"registry": "_default", "endpoints": endpoints}])
    assert registries.at_url(f"m.test/{path}", inputs).endpoint["username"] == login


@pytest.mark.parametrize(
    ("url", "login"),
    [("https://m.test/team-a/x", "a"), ("m.test/team-a/x", "a"), ("https://m.test/team-b/x", None), ("m.test/x", None), ("http://m.test/team-a/x", None)],
)
def test_a_login_goes_to_no_other_path_and_not_over_plain_http(url, login):
    endpoint = {"url": "https://m.test/v2/team-a", "username": "a", "password": "a", "client_certificate": "a", "ca": "ca"}
    inputs = ClusterInputs(registry_mirrors=[{"registry": "_default", "endpoints": [endpoint]}])
    found = registries.at_url(url, inputs).endpoint
    assert [found.get(key) for key in ("username", "password", "client_certificate", "ca")] == [login, login, login, "ca"]
    assert "username" not in pushing.destination("m.test/team-b/x:1", "m.test/team-a", inputs).endpoint


def as_inventory(tmp_path, name, *items, cluster="kubernetes"):
    """Make a bundle of items, each (path, name, version). Returns its files."""
    (tmp_path / name).mkdir(exist_ok=True)
    store = Store(str(tmp_path / "bundle"), jobs.Jobs(print), User([str(tmp_path / name)], cluster))
    with store.locked():
        store.assemble({("1.37.2", "amd64"): [store.write("amd64", Item(*item, "https://a.test", ""), [repr(item).encode()]) for item in items]})
    directory = tmp_path / "bundle/1.37.2/amd64"
    assert all((directory / path).exists() for path in read_sums(str(directory)))
    return sorted(read_sums(str(directory)))


A, B = ("images/a.tar", "a", "1"), ("images/b.tar", "b", "1")


def test_a_download_stays_while_any_inventory_needs_it(tmp_path):
    as_inventory(tmp_path, "one", A)
    assert as_inventory(tmp_path, "two", B) == as_inventory(tmp_path, "one", A) == [A[0], B[0]]
    assert as_inventory(tmp_path, "one", cluster="another with the same hosts file") == [A[0], B[0]]
    assert as_inventory(tmp_path, "one") == [B[0]]
    (tmp_path / "two").rmdir()
    assert as_inventory(tmp_path, "two, moved", A) == [A[0]]


@pytest.mark.parametrize(
    ("theirs", "ours"),
    [
        (("bin/containerd", "containerd", "2.3.7"), ("bin/containerd", "containerd", "2.2.0")),
        (("packages/debian-12/age_1.deb", "age", "1"), ("packages/debian-12/haproxy_1.deb", "haproxy", "1")),
    ],
)
def test_what_another_inventory_needs_is_not_replaced(tmp_path, theirs, ours):
    as_inventory(tmp_path, "one", theirs)
    with pytest.raises(Refused, match=f"inventory {tmp_path}/one .*would lose {theirs[0]}; write another cluster_bundle_path, or delete") as refusal:
        as_inventory(tmp_path, "two", ours)
    assert [item[:3] for item in bundle_layout.read(str(tmp_path / "bundle/1.37.2/amd64"))] == [theirs]
    Path(str(refusal.value).partition("delete ")[2].split()[0]).unlink()
    assert as_inventory(tmp_path, "two", ours) == [ours[0]]


def test_an_archive_names_its_image_as_the_pod_does(tmp_path):
    (tmp_path / SHA256).write_bytes(CONTENT)
    name, manifest, file = f"r.test/x@sha256:{SHA256}", json.dumps({"schemaVersion": 2}).encode(), tmp_path / "x.tar"
    file.write_bytes(b"".join(images.archive(name, manifest, "arm64", [tmp_path / SHA256])))
    assert read_archive(str(file)) == [(name, images.digest_of(manifest))]
    with tarfile.open(file) as archive:
        assert archive.extractfile(f"blobs/sha256/{SHA256}").read() == CONTENT


class Registry:
    """In the place of skopeo. Each letter of an image's name is a layer."""

    def __init__(self, blobs):
        self.blobs, self.sent, self.meanwhile = blobs, [], []

    def parts(self, repository):
        return [b'{"architecture": "amd64"}', *(letter.encode() for letter in repository.partition("/")[2])]

    def options(self, *_where):
        return []

    def manifest(self, remote, _suffix):
        config, *layers = ({"digest": images.digest_of(part)} for part in self.parts(remote.repository))
        return json.dumps({"config": {**config, "mediaType": "application/vnd.oci.image.config.v1+json"}, "layers": layers}).encode()

    def copy(self, repository, *_arguments, cwd):
        for part in self.parts(repository):
            if not (file := self.blobs / hashlib.sha256(part).hexdigest()).exists():
                file.write_bytes(part)
                self.sent.append(part)
        if self.meanwhile:
            self.meanwhile.pop()()


def test_a_layer_is_fetched_once_and_kept_only_until_the_archives_have_it(tmp_path):
    store = Store(str(tmp_path), running := jobs.Jobs(print))
    registry = Registry(store.partial / images.BLOBS)
    fetch = images.Images(ClusterInputs(), registry, store, running, False).fetch
    with store.locked():
        assert images.is_omitted(fetch("r.test/ad:1", "arm64"))
        # This one is archived while another still needs their common layer.
        registry.meanwhile.append(lambda: fetch("r.test/ae:1", "amd64"))
        for name in ("r.test/abb", "r.test/ad"):
            with tarfile.open(fetch(f"{name}:1", "amd64").file) as archive:
                assert {archive.extractfile(member).read() for member in archive} >= set(registry.parts(name))
    assert registry.sent == registry.parts("r.test/adbe")
    assert not list(registry.blobs.iterdir())


def test_local_work_gives_its_place_to_exactly_one_transfer(monkeypatch):
    monkeypatch.setattr(jobs, "AT_ONCE", 1)
    running = jobs.Jobs(print)
    with running.transfer("first") as downloaded:
        assert not running._slots.acquire(blocking=False)
        downloaded()
        assert running._slots.acquire(blocking=False)
    assert not running._slots.acquire(blocking=False)


def test_check_mode_names_what_would_be_removed(mirror, tmp_path):
    [directory], said = make(mirror), []
    assert Store(str(tmp_path / "bundle"), jobs.Jobs(said.append, check=True)).assemble({("1.37.2", "arm64"): []}) == [str(directory)]
    assert said == [f"  would remove {directory}/bin/kubelet, which the inventory no longer needs"]
    assert (directory / "bin/kubelet").exists() and read_sums(str(directory)) == {"bin/kubelet": SHA256}


def test_a_new_bundle_needs_a_directory_that_can_be_written(tmp_path, monkeypatch):
    def wrong(path):
        return [one.wrong for one in checks.check_path(SimpleNamespace(inputs=ClusterInputs(bundle_path=str(tmp_path / path))))]

    (tmp_path / "file").touch()
    (tmp_path / "made/1.37.2/amd64").mkdir(parents=True)
    assert (wrong("new/{version}"), wrong("file")) == ([], [f"{tmp_path}/file is not a directory"])
    monkeypatch.setattr("os.access", lambda *_arguments: False)
    assert (wrong("made"), wrong("new")) == ([], [f"you cannot write to {tmp_path}"])


def test_the_platform_is_linux_in_its_lowest_variant():
    platforms = [{"os": "windows"}, {"os": "linux", "variant": "v3"}, {"os": "linux"}]
    index = {"manifests": [{"digest": str(number), "platform": {"architecture": "amd64", **one}} for number, one in enumerate(platforms)]}
    assert [images.for_platform(index, one) for one in ("amd64", "arm64")] == ["2", ""]


def test_only_inputs_that_decide_something_are_refused_and_no_login_is_shown():
    given = {
        "bundle_architectures": "x86_64,AArch64",
        "bundle_images": ["me:hush@r.test/x"],
        "bundle_mirrors": {"a.test": "https://me:1/hush@m.test"},
        "files": 1,
    }
    read = read_inputs({"cp1": {f"cluster_{name}": value for name, value in given.items()}})
    assert read.cluster.bundle_architectures == ["amd64", "arm64"] and "hush" not in str(read.problems)
    assert {one.subject: checks.matters(one) for one in read.problems} == {
        "cluster_bundle_images": True,
        "cluster_bundle_mirrors": True,
        "cluster_files": False,
    }
