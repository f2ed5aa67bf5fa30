# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A build and a reset leave nothing on the machines that docs/reference/stored-files.md does not list.

Not on: swap and kernel modules, which containers lack. Of features that exclude each other, such as pod networks, one is on.
To compare saved listings with a changed table: python tests/long/test_stored_files.py LOG_DIRECTORY
"""

from __future__ import annotations

import base64
import json
import sys
from pathlib import Path

import pytest
from harness import addons, listings
from harness.authorities import Company
from harness.commands import FILES, CommandFailed, command, report
from harness.machines import CP1, W1

NODES = (CP1, W1)
PASSWORD, KEY = "seen-by-nobody", base64.b64encode(b"not a secret either: a lab's key").decode()
# Uploads need another file system than the root's and /var's.
DESTINATION, OWN_FILE = "/run/archives", "/etc/company/token"
# Nothing connects to it: the machines have their packages, and the bundle has the images.
UNUSED = f"{CP1.address}:3128"
INPUTS = {
    "cluster_bundle_path": str(addons.bundle("helm")),
    "cluster_charts": [{"name": "local", "namespace": "samples", "chart": str(FILES / "chart"), "secret_values": {"login": PASSWORD}}],
    "cluster_security_profile": "hardened",
    "cluster_encryption_keys": [{"name": "first", "secret": KEY}],
    "cluster_statistics_password": PASSWORD,
    "cluster_firewall": "nftables",
    "cluster_metrics_networks": ["nodes"],
    "cluster_renewal_schedule": "yearly",
    "cluster_snapshot_schedule": "yearly",
    "cluster_snapshot_destination": DESTINATION,
    "cluster_snapshot_recipients": ["age16eky935hp6ex329qcgr5tfuqx4arpcjc2zuympfj5azz6dnax58s7gf3gj"],
    "cluster_http_proxy": f"http://lab:{PASSWORD}@{UNUSED}",
    "cluster_registry_mirrors": [{"registry": "images.lab.test", "endpoints": [{"url": f"https://{UNUSED}", "username": "lab", "password": PASSWORD}]}],
    "cluster_files": [{"path": OWN_FILE, "content": PASSWORD, "secret": True}],
    "cluster_fetch_kubeconfig_to": "",
}
SECRETS = (PASSWORD, KEY, base64.b64encode(f"lab:{PASSWORD}".encode()).decode())
# The paths that the inputs and the lab's pod network choose.
CHOSEN = {DESTINATION[1:]: ("owner", False), OWN_FILE[1:]: ("node", True), "run/cni-podnet": ("pod network", False)}
# A feature that has written nothing would pass unseen.
EXPECTED = """
    etc/kubernetes/api-server/encryption-keys.json
    etc/kubernetes/api-server/encryption.json etc/kubernetes/quorum.kubeadm/patches/* etc/company/token var/log/kubernetes/audit/audit.log
    etc/haproxy/kubernetes-statistics.pem etc/keepalived/keepalived.conf etc/quorum-kubeadm.nft
    etc/containerd/proxy.env etc/containerd/certs.d/*/hosts.toml etc/apt/apt.conf.d/99quorum-kubeadm-proxy
    etc/systemd/system/quorum-metrics.service etc/systemd/system/quorum-kubelet-certificates.service
    var/lib/quorum-kubeadm/renewal/status.json var/lib/quorum.kubeadm/snapshots/timer-* run/archives/*
    etc/kubernetes/pki/ca-chain.crt etc/haproxy/kubernetes-check.pem usr/local/libexec/quorum-kubeadm/helm
"""


def made_inputs(directory, company):
    """Those that need a file or a key."""
    (directory / "kube-scheduler+merge.yaml").write_text("metadata: {annotations: {patched: here}}\n")
    pem = command("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=statistics", "-keyout", "-")
    return {
        "cluster_kubeadm_patches": str(directory),
        "cluster_statistics_certificate": pem,
        "cluster_certificate_authorities": company.authorities(),
        "cluster_proxy_check_certificate": company.administrator("cluster"),
    }


def compare(logs):
    table = {**listings.read_table(), **CHOSEN}
    fresh, built, reset = (json.loads((logs / f"{moment}.json").read_text()) for moment in ("fresh", "built", "reset"))
    found = [f"cp1: not written: /{one}" for one in EXPECTED.split() if not any(listings.closest([one], path) for path in built["cp1"])]
    for host, before in fresh.items():
        found += [f"{host}, built: {line}" for line in listings.findings(table, before, built[host], is_reset=False)]
        found += [f"{host}, reset: {line}" for line in listings.findings(table, before, reset[host], is_reset=True)]
    return found


@pytest.mark.needs(INPUTS, NODES, built=False)
def test_a_build_and_a_reset_leave_only_what_the_table_lists(cluster, tmp_path, tmp_path_factory):
    def save(moment):
        (cluster.logs / f"{moment}.json").write_text(json.dumps({node.name: listings.listing(node, SECRETS) for node in NODES}, indent=1))

    found = []
    addons.make_bundle("helm")
    cluster.inventory.update(**made_inputs(tmp_path, Company(tmp_path_factory.mktemp("company"))))
    # A container has no further disk, and the uploader refuses a tmpfs.
    layers = {name: f"/dev/shm/{name}" for name in ("lowerdir", "upperdir", "workdir")}
    CP1.run("mkdir", DESTINATION, *layers.values())
    CP1.run("mount", "--types=overlay", f"--options={','.join(map('='.join, layers.items()))}", "storage", DESTINATION)
    save("fresh")

    cluster.run("site")
    for unit in ("quorum-etcd-snapshots", "quorum-snapshot-uploads", "quorum-renewal"):
        try:
            CP1.run("systemctl", "start", f"{unit}.service")
        except CommandFailed:
            found.append(f"{unit} has failed: {CP1.run('journalctl', '--lines=10', f'--unit={unit}')}")
    save("built")

    cluster.run("reset", reset="kubernetes")
    save("reset")

    found += [f"{node}, reset: lines stay in /etc/hosts" for node in NODES if "quorum.kubeadm" in node.read("/etc/hosts")]
    found += compare(cluster.logs)
    report(*found)
    assert found == []


if __name__ == "__main__":
    sys.exit("\n".join(compare(Path(sys.argv[1]))) or 0)
