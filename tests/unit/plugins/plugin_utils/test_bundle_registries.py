# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The images of a bundle: which ones objects name, and skopeo against a registry on loopback that behaves like Quay or Docker Hub."""

from __future__ import annotations

import base64
import json
import re
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.manifest_source import images_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle.bundle_layout import Item
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import Groups
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read_inputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Request
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import look
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle import checks, images, jobs, making, pushing, registries
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.procedure import BUNDLE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.store import Held, Store

HELPER, DIGEST = "registry.example.org/helper:1", f"r.test:5000/a/b:1@sha256:{'0' * 64}"
LOGIN = base64.b64encode(b"me:secret").decode()


@pytest.mark.parametrize(
    ("fields", "expected"),
    [
        ({"args": [f"--helper-image={HELPER}"]}, [HELPER]),
        ({"args": ["--helper-image", "busybox:1.37", "--listen", "web:8080"]}, ["busybox:1.37"]),
        ({"command": [f"--reloader={DIGEST}"]}, [DIGEST]),
        ({"env": [{"name": "RELATED_IMAGE_DB", "value": "postgres:17"}, {"name": "DB", "value": "postgres:5432"}]}, ["postgres:17"]),
        ({"env": [{"name": "KAFKA", "value": "3.9=q.test/k:1-3.9\n4.0=q.test/k:1-4.0\n"}]}, ["q.test/k:1-3.9", "q.test/k:1-4.0"]),
        ({"args": ["--helper-image=q.test/a", "--image-repository=q.test/b"]}, ["q.test/a:latest"]),
        ({"env": [{"name": "RELATED_IMAGE_A", "value": "q.test/a/b"}]}, ["q.test/a/b:latest"]),
        ({"image": HELPER}, [HELPER]),
        ({"imageName": "team/db:stable"}, ["team/db:stable"]),
        ({"image": "q.test/a"}, ["q.test/a:latest"]),
        ({"image": {"registry": "q.test", "repository": "a/b", "tag": "v1"}}, ["q.test/a/b:v1"]),
        ({"driver": {"repository": "q.test/a", "image": "b", "version": "5.1"}}, ["q.test/a/b:5.1"]),
        ({"volumes": [{"image": {"reference": "team/model:v2"}}]}, ["team/model:v2"]),
        ({"data": {"helper.yaml": 'containers:\n- image: "busybox:1.37"\n'}}, ["busybox:1.37"]),
        ({"args": ["--image-service=r.test:5000", "--url=https://me:pw1@a.test/b:1", "--taint=node.kubernetes.io/a:1", "--taint=a.test/b:NoSchedule"]}, []),
        ({"image": "*:latest", "imagePullPolicy": "Always", "images": ["q.test/*:1", "q.test/a:{{ tag }}", "q.test/a:v$(TAG)"]}, []),
        ({"chart": {"repository": "https://c.test/a", "version": "1.0"}, "metadata": {"annotations": {"example": HELPER}}}, []),
    ],
)
def test_images_outside_of_containers(fields, expected):
    assert images_of([{"kind": "Store", "spec": fields}]) == expected
    assert images_of([{"kind": kind, "spec": fields} for kind in ("Secret", "CustomResourceDefinition")]) == []


def test_the_warning_names_what_is_neither_fetched_nor_left_out():
    contents = {("1.37.2", "amd64"): [Held(Item("images/a.tar", "docker.io/library/a:1", "", "", ""), Path())]}
    (said,) = making.warn_of_images(["a:1", HELPER, "q.test/b:1"], contents, {"q.test/b": "none"})
    assert f"lacks: {HELPER}. Add" in said
    assert not list(making.warn_of_images(["a:1"], contents, {}))


def test_the_images_of_containers_are_fetched_and_the_others_are_noted(tmp_path):
    pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "a"}, "spec": {"containers": [{"image": "q.test/a:1", "args": [f"--image={HELPER}"]}]}}
    (manifest := tmp_path / "network.yaml").write_text(json.dumps(pod))
    variables = {"cp1": {"cluster_pod_network": "manifests", "cluster_pod_network_manifests": [str(manifest)], "cluster_bundle_path": str(tmp_path)}}
    maker = making.Maker(look(Request(Groups(["cp1"], [], []), frozenset(), variables, {}, procedure=BUNDLE), read_inputs(variables)), tmp_path, print, True)
    assert (maker._addons("1.37.2")[1], maker.mentioned) == ({"q.test/a:1"}, {"q.test/a:1", HELPER})


@pytest.mark.parametrize("program", [None, "skopeo"])
def test_the_advice_names_systems_with_a_usable_skopeo(monkeypatch, tmp_path, program):
    monkeypatch.setattr("shutil.which", lambda _name: program)
    monkeypatch.setattr(checks, "run", lambda *_argv, timeout: SimpleNamespace(stdout="skopeo version 1.4.1"))
    situation = SimpleNamespace(inputs=ClusterInputs(bundle_path=str(tmp_path)), said=lambda _word: False)
    assert ["Ubuntu 24.04" in one.write for one in checks.check_controller(situation) if one.subject == "skopeo"] == [True]


class Handler(BaseHTTPRequestHandler):
    """The server's `refusal` takes the method, the repository and whether there is a login."""

    def answer(self, status, body=b"", **headers):
        self.send_response(status)
        for name, value in {"Content-Length": len(body), "WWW-Authenticate": 'Basic realm="test"', **headers}.items():
            self.send_header(name.replace("_", "-"), str(value))
        self.end_headers()
        self.wfile.write(b"" if self.command == "HEAD" else body)

    def error(self, status, code, message):
        self.answer(status, json.dumps({"errors": [{"code": code, "message": message}]}).encode(), Content_Type="application/json", Retry_After=0)

    def serve(self):
        found, server = re.fullmatch(r"/v2/(.+?)/(manifests|blobs)/([^?]*).*", self.path), self.server
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if not found:
            return self.error(401, "UNAUTHORIZED", "authentication required")
        repository, kind, name = found.groups()
        server.requests.append((self.command, kind, name))
        if refusal := server.refusal(self.command, kind, repository, self.headers.get("Authorization") == f"Basic {LOGIN}"):
            return self.error(*refusal)
        if self.command == "PUT":
            server.manifests[repository, name] = body
            return self.answer(201)
        content = server.blobs.get(name) if kind == "blobs" else server.manifests.get((repository, name))
        if content is None:
            return self.error(404, "MANIFEST_UNKNOWN", "manifest unknown")
        return self.answer(200, content, Content_Type=json.loads(content).get("mediaType", "") if kind == "manifests" else "application/octet-stream")

    do_GET = do_HEAD = do_PUT = serve

    def log_message(self, *_arguments):
        pass


@pytest.fixture(name="site")
def serving(tmp_path, monkeypatch):
    """A registry with the image a/b:1 for amd64. It has all blobs in every repository."""
    for name, directory in {"HOME": "", "XDG_RUNTIME_DIR": "run", "XDG_CONFIG_HOME": ".config"}.items():
        monkeypatch.setenv(name, str(tmp_path / directory))
    for name in ("REGISTRY_AUTH_FILE", "DOCKER_CONFIG"):
        monkeypatch.delenv(name, raising=False)
    monkeypatch.setattr(jobs, "PAUSES", (0,))

    def described(content, kind):
        return {"mediaType": f"application/vnd.oci.image.{kind}", "digest": images.digest_of(content), "size": len(content)}

    config, layer = b'{"architecture": "amd64", "os": "linux"}', b"a layer of some length"
    parts = {"config": described(config, "config.v1+json"), "layers": [described(layer, "layer.v1.tar")]}
    manifest = json.dumps({"schemaVersion": 2, "mediaType": images.OCI_MANIFEST, **parts}).encode()
    entry = {**described(manifest, "manifest.v1+json"), "platform": {"os": "linux", "architecture": "amd64"}}
    index = json.dumps({"schemaVersion": 2, "mediaType": pushing.OCI_INDEX, "manifests": [entry]}).encode()
    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as site:
        site.blobs, site.requests = {images.digest_of(one): one for one in (config, layer)}, []
        site.manifests, site.refusal = {("a/b", "1"): index, ("a/b", entry["digest"]): manifest}, lambda *_request: None
        site.host, site.jobs = f"127.0.0.1:{site.server_port}", jobs.Jobs(print)
        site.store, site.skopeo = Store(str(tmp_path / "bundle"), site.jobs), registries.Skopeo(tmp_path, {"NO_PROXY": "*"}, site.jobs)
        site.images = images.Images(ClusterInputs(bundle_mirrors={"r.test": f"http://{site.host}"}), site.skopeo, site.store, site.jobs, False)
        threading.Thread(target=site.serve_forever, args=(0.01,), daemon=True).start()
        with site.store.locked():
            yield site
        site.shutdown()


def log_in(file, host):
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(json.dumps({"auths": {host: {"auth": LOGIN}}}))


DENIED = (401, "UNAUTHORIZED", "access to the requested resource is not authorized")
LIMITED = (429, "TOOMANYREQUESTS", "You have reached your unauthenticated pull rate limit.")


@pytest.mark.needs("skopeo")
@pytest.mark.parametrize("refusal", [DENIED, LIMITED])
@pytest.mark.parametrize("file", [".docker/config.json", "run/containers/auth.json"])
def test_a_login_of_this_machine_is_used_once_the_registry_refuses(site, tmp_path, refusal, file):
    site.refusal = lambda _method, _kind, _repository, logged_in: None if logged_in else refusal
    with pytest.raises(Refused, match="login") as refused:
        site.images.resolve("r.test/a/b:1")
    assert "attempts" not in str(refused.value)
    log_in(tmp_path / file, site.host)
    assert site.images.fetch("r.test/a/b:1", "amd64").file.exists()


@pytest.mark.needs("skopeo")
def test_an_expired_login_does_not_stop_a_public_image(site, tmp_path):
    log_in(tmp_path / "run/containers/auth.json", site.host)
    site.refusal = lambda _method, _kind, _repository, logged_in: DENIED if logged_in else None
    assert site.images.fetch("r.test/a/b:1", "amd64").file.exists()


@pytest.mark.needs("skopeo")
def test_a_registry_that_counts_is_asked_for_each_manifest_once(site, monkeypatch):
    monkeypatch.setattr(images, "METERED", (site.host,))
    held = site.images.fetch("r.test/a/b:1", "amd64")
    assert [name for _method, kind, name in site.requests if kind == "manifests"] == ["1", held.item.digest]
    assert b"a layer of some length" in held.file.read_bytes()


@pytest.mark.needs("skopeo")
def test_coredns_behind_a_proxy_has_advice(site):
    with pytest.raises(Refused, match=r"write `dns: {imageRepository: r.test/k8s-proxy/coredns}` into cluster_kubeadm_config"):
        site.images.resolve("r.test/k8s-proxy/coredns:v1.14.2")


@pytest.mark.needs("skopeo")
@pytest.mark.parametrize("may_read", [True, False])
def test_a_push_creates_a_repository_that_cannot_be_read_before_and_tags_only_what_it_can_check(site, may_read):
    held = site.images.fetch("r.test/a/b:1", "amd64")

    def quay(method, kind, repository, _logged_in):
        exists = any(name == repository for name, _reference in site.manifests)
        return DENIED if (method, kind) == ("GET", "manifests") and not (exists and may_read) else None

    site.refusal, pusher = quay, pushing.Pusher(site.skopeo, site.images, site.store, site.jobs, overwrites=False)
    remote = registries.Remote(f"{site.host}/new/b", {"url": f"http://{site.host}", "username": "me", "password": "secret"})
    if may_read:
        assert [pusher.push({"amd64": held}, remote) for _run in range(2)] == [True, False]
    else:
        with pytest.raises(Refused, match="login"):
            pusher.push({"amd64": held}, remote)
    assert (("new/b", "1") in site.manifests) == may_read
