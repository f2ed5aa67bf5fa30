# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A run that can be refused without a download makes none. Every URL leads to a local server, which counts the requests and has nothing."""

from __future__ import annotations

import http.server
import threading
from dataclasses import replace

import pytest

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle import cluster_bundle
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan import cluster_plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import ControllerFiles

from builders.cluster_plan import at, request
from builders.upgrade_paths import LISTED, old

IDENTITY = f"AGE-SECRET-KEY-1{'Q' * 58}"
RESTORE = {"procedure": "restore", "words": {"restore": "s3://backups/a", "restore_identity": "key"}}
MANIFESTS = {"cluster_pod_network": "manifests"}
NEEDS_RCLONE = pytest.mark.needs("rclone", "age")


@pytest.fixture
def server(monkeypatch):
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            made.paths.append(self.path)
            self.send_error(404)

        do_HEAD = do_GET

    for name in ("no_proxy", "NO_PROXY"):
        monkeypatch.setenv(name, "127.0.0.1")
    with http.server.HTTPServer(("127.0.0.1", 0), Handler) as made:
        made.paths, made.url = [], f"http://127.0.0.1:{made.server_port}"
        threading.Thread(target=made.serve_forever, args=(0.01,), daemon=True).start()
        yield made
        made.shutdown()


def refused(server, *runs):
    """The subjects of the problems. `runs` are arguments of `request`, to be merged."""
    inputs = {
        "cluster_repository_url": f"{server.url}/v{{minor}}",
        "cluster_containerd_repository_url": f"{server.url}/docker",
        "cluster_calico_manifest": f"{server.url}/calico.yaml",
        "cluster_pod_network_manifests": [f"{server.url}/network.yaml"],
        "cluster_snapshot_s3": {"endpoint": server.url, "access_key_id": "id", "secret_access_key": "secret"},
        "cluster_helm_url": f"{server.url}/helm",
    }
    arguments = {}
    for run in runs:
        inputs |= run.get("inputs", {})
        arguments |= {**run, "inputs": inputs}
    with pytest.raises(cluster_plan.RefusedPlan) as refusal:
        cluster_plan.make_plan(cluster_plan.prepared(replace(request(**arguments), online=True), ControllerFiles(str, lambda _path: IDENTITY, bytes)))
    return [problem.subject for problem in refusal.value.problems]


DOWNLOADS = [
    pytest.param({}, "/calico.yaml", id="Calico"),
    pytest.param({"inputs": MANIFESTS}, "/network.yaml", id="manifests"),
    pytest.param({"inputs": {"cluster_pod_network": "none"}}, "/docker/", id="repositories"),
    pytest.param({"procedure": "upgrade", **at("1.36.5")}, "/v1.37/", id="next version"),
    pytest.param({"procedure": "upgrade", **old(), "inputs": LISTED}, "/v1.34/", id="listed path"),
    pytest.param({"procedure": "upgrade", **old()}, "/v1.34/", id="path from the repository"),
    pytest.param(RESTORE, "/backups", id="archive", marks=NEEDS_RCLONE),
    pytest.param({**RESTORE, **at("1.37.2")}, "/backups", id="archive over a cluster", marks=NEEDS_RCLONE),
]


@pytest.mark.parametrize(("run", "path"), DOWNLOADS)
def test_only_a_run_without_mistakes_downloads(server, run, path):
    mistakes = {
        "cluster_drain_timeout": {"inputs": {"cluster_drain_timeout": "soon"}},
        "cluster_failover_budget": {"inputs": {"cluster_failover_budget": 0.2}},
        "-e reboot_timeout": {"said": ["reboot_timeout"]},
    }
    for subject, mistake in mistakes.items():
        # Nothing else is reported for lack of the download.
        assert (refused(server, run, mistake), server.paths) == ([subject], [])
    refused(server, run)
    assert any(asked.startswith(path) for asked in server.paths)


def test_a_local_manifest_is_read_before_a_remote_one(server, tmp_path):
    (tmp_path / "empty.yaml").touch()
    inputs = {**MANIFESTS, "cluster_pod_network_manifests": [f"{server.url}/network.yaml", str(tmp_path / "empty.yaml")]}
    assert (refused(server, {"inputs": inputs}), server.paths) == (["cluster_pod_network_manifests"], [])


def test_kubeadm_validates_its_configuration_first(server, monkeypatch, tmp_path):
    monkeypatch.setattr(cluster_bundle, "faults", lambda *_arguments, **_options: [])
    monkeypatch.setattr(cluster_bundle, "kubeadm_refusal", lambda _bundle, _documents: "invalid")
    inputs = {"cluster_install_source": "bundle", "cluster_bundle_path": str(tmp_path)}
    assert (refused(server, {"inputs": inputs}), server.paths) == ([f"the kubeadm of {tmp_path}"], [])


@NEEDS_RCLONE
def test_no_bucket_is_read_without_a_key_for_its_archives(server):
    assert (refused(server, RESTORE, {"words": {"restore": "s3://backups/a"}}), server.paths) == (["-e restore_identity"], [])
