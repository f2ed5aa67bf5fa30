# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""lab/vm, as far as it needs no guest."""

from __future__ import annotations

import hashlib
import json
import os
import threading
import time
import urllib.request
from functools import partial
from http.server import HTTPServer

import pytest
import yaml
from ansible_collections.quorum.kubeadm.lab.bundle import oci
from ansible_collections.quorum.kubeadm.lab.vm import inventory, places, server, sources
from ansible_collections.quorum.kubeadm.lab.vm.guests import GUESTS
from ansible_collections.quorum.kubeadm.lab.vm.processes import Daemon, run


@pytest.mark.needs("linux")
def test_a_daemon_is_ended_by_its_pid_file(tmp_path):
    Daemon(tmp_path / "sleep.pid").start("sleep", "60")
    pid = Daemon(tmp_path / "sleep.pid").pid
    Daemon(tmp_path / "sleep.pid").stop()
    assert os.WIFSIGNALED(os.waitpid(pid, 0)[1])


@pytest.mark.needs("linux")
def test_another_process_with_the_id_of_a_daemon_is_not_taken_for_it(tmp_path):
    daemon = Daemon(tmp_path / "sleep.pid")
    daemon.start("sleep", "60")
    recorded = daemon.pid_file.read_text()
    daemon.stop()
    daemon.pid_file.write_text(f"{os.getpid()}\n{recorded.splitlines()[1]}\n")
    assert daemon.pid is None


def test_the_inventory_for_upstream_keeps_every_source_of_the_example(tmp_path):
    inventory.write(tmp_path / "inventory", GUESTS.values(), "upstream", tmp_path)
    names = yaml.safe_load((tmp_path / "inventory/group_vars/all/lab.yml").read_text())
    assert [name for name in names if name.startswith("cluster_")] == ["cluster_endpoint_address", "cluster_http_proxy"]


@pytest.mark.parametrize("source", ["packages", "bundle"])
def test_the_inventory_sets_only_addresses_and_sources(tmp_path, source):
    inventory.write(tmp_path / "inventory", GUESTS.values(), source, tmp_path)
    variables = tmp_path / "inventory/group_vars/all"
    assert [file.name for file in variables.iterdir()] == ["lab.yml"]
    names = [name for name in yaml.safe_load((variables / "lab.yml").read_text()) if name.startswith("cluster_")]
    assert [name for name in names if not name.endswith(("_name", "_address", "_source", "_path", "_url", "_mirrors", "_manifest"))] == []


def test_the_images_have_the_address_of_the_server():
    assert f"{places.SERVER}/debian " in (places.ROOT / "lab/vm/image").read_text()


def test_an_image_can_be_pulled_from_the_registry(tmp_path):
    oci.write_image(tmp_path / "image.tar", "registry.k8s.io/coredns/coredns:v1", {"program": oci.File(b"text")}, ["/program"], "amd64")
    sources.add_image(tmp_path / "image.tar", tmp_path / "v2")
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with HTTPServer(("127.0.0.1", 0), partial(server.Handler, directory=tmp_path)) as registry:

        def get(path):
            threading.Thread(target=registry.handle_request, daemon=True).start()
            with opener.open(f"http://127.0.0.1:{registry.server_port}/v2/coredns/coredns/{path}?ns=registry.k8s.io", timeout=60) as answer:
                return answer.headers["Content-Type"], answer.read()

        kind, manifest = get("manifests/v1")
        assert kind == "application/vnd.oci.image.manifest.v1+json"
        assert get(f"manifests/sha256:{hashlib.sha256(manifest).hexdigest()}") == (kind, manifest)
        for blob in (json.loads(manifest)["config"], *json.loads(manifest)["layers"]):
            assert f"sha256:{hashlib.sha256(get('blobs/' + blob['digest'])[1]).hexdigest()}" == blob["digest"]


@pytest.mark.needs("gpg")
def test_one_key_is_exported_with_any_expiry(tmp_path_factory):
    # The path of gpg's socket must be short.
    home = tmp_path_factory.mktemp("gpg") / "key"
    sources.create_key(home)
    identities = set()
    for days, extended in ((-1, False), (365, False), (730, True)):
        (home.parent / "key.asc").write_text(sources.exported_key(home, days, extended))
        public = run("gpg", "--homedir", home, "--with-colons", "--show-keys", home.parent / "key.asc").split(":")
        assert int(public[6]) == pytest.approx(time.time() + days * 86400, abs=600)
        identities.add(public[4])
        signed = run("gpg", "--homedir", home, "--list-packets", home.parent / "key.asc").partition(":signature packet:")[2]
        assert (int(signed.partition("created ")[2].partition(",")[0]) > time.time() - sources.LAG) == extended
    assert len(identities) == 1
