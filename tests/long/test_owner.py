# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an owner has set by hand survives: containerd's root on one worker, encryption at rest and OIDC in the manifests of the API servers."""

from __future__ import annotations

import base64
import os
import re

import pytest
import yaml
from harness import client, machines, wording
from harness.checks import assert_converged, assert_no_request_lost, assert_version
from harness.commands import report
from harness.inventory import PREVIOUS, VERSION
from harness.machines import CONTROL_PLANES, CP1, CP3, NODES, W1, W2
from harness.waiting import wait_for

MANIFEST = "/etc/kubernetes/manifests/kube-apiserver.yaml"
CONFIG = "/etc/containerd/config.toml"
BACKUP = f"/var/lib/quorum.kubeadm/backups{CONFIG}"
# Nobody answers at the issuer's address, which keeps no API server from being ready.
UNENCRYPTED = {"cluster_encryption_provider": "identity"}
FLAGS = ["--encryption-provider-config=/etc/kubernetes/enc/enc.yaml", "--oidc-issuer-url=https://localhost:9/issuer", "--oidc-client-id=kubernetes"]


def move_root(node):
    """While no container runs."""
    node.run("systemctl", "--quiet", "disable", "kubelet", "containerd")
    machines.reboot(node)
    node.run("mv", "/var/lib/containerd", "/var/lib/cdata")
    node.run("sed", "-i", '/^version = /a root = "/var/lib/cdata"', CONFIG)
    node.run("systemctl", "--quiet", "enable", "--now", "containerd", "kubelet")


def edit_manifest(node, key):
    """As on Kubernetes' page "Encrypting Confidential Data at Rest"."""
    providers = [{"aescbc": {"keys": [{"name": "owner", "secret": key}]}}, {"identity": {}}]
    resources = [{"resources": ["secrets"], "providers": providers}]
    node.write(
        "/etc/kubernetes/enc/enc.yaml", yaml.safe_dump({"apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration", "resources": resources})
    )
    text = node.read(MANIFEST)
    for line, added in (
        ("    - kube-apiserver\n", "".join(f"    - {flag}\n" for flag in FLAGS)),
        ("    volumeMounts:\n", "    - {name: enc, mountPath: /etc/kubernetes/enc, readOnly: true}\n"),
        ("  volumes:\n", "  - {name: enc, hostPath: {path: /etc/kubernetes/enc, type: DirectoryOrCreate}}\n"),
    ):
        assert text.count(line) == 1
        text = text.replace(line, line + added)
    node.write("/etc/kubernetes/edited.yaml", text)
    node.run("mv", "/etc/kubernetes/edited.yaml", MANIFEST)


def wait_for_flags(node, seconds):
    def lacking():
        words = " ".join(node.running("kube-apiserver")).split()
        client.kubectl_at(node, "get", "--raw=/readyz")
        return [flag for flag in FLAGS if flag not in words]

    wait_for(f"the API server of {node} to serve, and lack no flag", lacking, accept=lambda flags: not flags, seconds=seconds)


def assert_settings_in_force():
    open_files = W2.shell('ls -l "/proc/$(systemctl show --property=MainPID --value containerd)/fd" || test $? = 1')
    assert re.search(r" /var/lib/cdata/.*/meta\.db$", open_files, re.MULTILINE)
    wait_for("one kube-proxy on w2", lambda: W2.running("kube-proxy"), accept=lambda found: len(found) == 1, seconds=60)
    for node in CONTROL_PLANES:
        wait_for_flags(node, 30)
        assert base64.b64decode(client.kubectl_at(node, "get", "secret", "by-hand", "--output=jsonpath={.data.word}")) == b"swordfish", node
    stored = client.stored_secrets(CP1)["default/by-hand"]
    assert stored.startswith(b"k8s:enc:aescbc:v1:owner:")
    assert b"swordfish" not in stored


def containerd_starts():
    """The machines share the kernel's clock."""
    return {node: int(node.run("systemctl", "show", "--property=ActiveEnterTimestampMonotonic", "--value", "containerd")) for node in NODES}


def untouched_by_a_refusal():
    files = [(node, MANIFEST) for node in CONTROL_PLANES] + [(node, path) for node in NODES for path in (CONFIG, "/usr/bin/kubeadm")]
    return {**{(node, path): node.checksum(path) for node, path in files}, **containerd_starts()}


def printed_lines(run):
    """The lines that a refusal offers, by the directory of the inventory that they belong in."""
    parts = re.split(r"^# --- (.*)\n", run.output, flags=re.MULTILINE)
    blocks = dict(zip(parts[1::2], parts[2::2]))
    del blocks["end"]
    return blocks


@pytest.mark.needs({**PREVIOUS, **UNENCRYPTED})
def test_settings_made_by_hand_survive_an_upgrade(cluster):
    move_root(W2)
    key = base64.b64encode(os.urandom(32)).decode()
    for node in CONTROL_PLANES:
        edit_manifest(node, key)
        wait_for_flags(node, 120)
    client.kubectl_at(CP1, "create", "secret", "generic", "by-hand", "--from-literal=word=swordfish")
    client.wait_for_pods()
    assert_settings_in_force()

    before = untouched_by_a_refusal()
    cluster.refuses("site").says("would lose settings", "^  root: /var/lib/cdata$")
    cluster.refuses("reconfigure").says("would lose settings", "name: encryption-provider-config$")
    cluster.inventory.describe(UNENCRYPTED)
    refusal = cluster.refuses("upgrade").says("would lose settings")
    assert refusal.lines(re.escape(key)) == []
    assert untouched_by_a_refusal() == before

    for directory, lines in printed_lines(refusal).items():
        report(f"{directory}:", *lines.splitlines())
        (cluster.inventory.path / directory).mkdir(parents=True, exist_ok=True)
        (cluster.inventory.path / directory / "kept.yml").write_text(lines)
    upgrade = assert_no_request_lost(cluster.run("upgrade"))
    assert_version(VERSION)
    assert_settings_in_force()
    upgrade.says(BACKUP)
    assert 'root = "/var/lib/cdata"' in W2.shell(f"cat {BACKUP}.*").splitlines()
    assert_converged(cluster)


@pytest.mark.needs()
def test_containerd_is_restarted_on_one_node_at_a_time(cluster):
    for node in (W1, CP3):
        cluster.inventory.write(f"host_vars/{node}/containerd.yml", {"cluster_containerd_config": {"debug": {"level": "warn"}}})
    before = containerd_starts()
    run = cluster.run("site")
    after = containerd_starts()
    # A play with `serial` has a heading for each batch.
    assert len(run.lines(re.escape(f"PLAY [{wording.containerd_restart_play()}]"))) == 2
    assert before[W1] < after[W1] < after[CP3]
    assert [node for node in NODES if after[node] != before[node]] == [CP3, W1]
    assert len(W1.running("kube-proxy")) == 1
