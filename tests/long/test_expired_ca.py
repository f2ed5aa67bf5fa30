# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster is built with CAs that are valid for minutes, and revived after they have expired. The tests are steps; continue with --running -k."""

from __future__ import annotations

import time
from datetime import datetime, timedelta, timezone

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from harness import authorities, client, rotation
from harness.checks import assert_healthy
from harness.commands import CommandFailed, report
from harness.lab import Needs
from harness.machines import CP1, W1

NODES = (CP1, W1)
# The build must end within it.
LIFE = timedelta(minutes=5)


def short_lived(company, name, end):
    """Signed again, since `openssl req` counts in days."""
    root = company.issue(name, None)
    long_lived, key = x509.load_pem_x509_certificate(root.chain.read_bytes()), serialization.load_pem_private_key(root.key.read_bytes(), None)
    subject = long_lived.subject
    builder = x509.CertificateBuilder(subject, subject, key.public_key(), 1, end - timedelta(hours=1), end, list(long_lived.extensions))
    root.chain.write_bytes(builder.sign(key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM))
    return root.entry


@pytest.fixture
def cluster(lab, bare_cluster, tmp_path):
    if lab.must_build(__name__):
        lab.build(bare_cluster, Needs({}, NODES, built=False))
        company, end = authorities.Company(tmp_path), datetime.now(timezone.utc) + LIFE
        lab.inventory.update(cluster_certificate_authorities={name: short_lived(company, name, end) for name in authorities.FILES})
        # The timer would record a failure, which is not the subject here.
        lab.inventory.update(cluster_renewal_schedule="off")
        bare_cluster.run("site")
        client.wait_for_pods()
        rotation.remember(end=end.timestamp())
    # Without that input, kubeadm generates the new CAs.
    lab.inventory.reset({}, NODES)
    seconds = rotation.original("end") + 5 - time.time()
    if seconds > 0:
        report(f"waiting for {seconds:.0f} s, until the CAs have expired")
        time.sleep(seconds)
    return bare_cluster


def test_other_playbooks_name_the_remedy(cluster):
    with pytest.raises(CommandFailed, match="certificate has expired"):
        client.kubectl_at(CP1, "get", "nodes")
    cluster.fails("verify").says("quorum.kubeadm.rotate_ca")
    for playbook in ("site", "renew_certificates"):
        cluster.refuses(playbook).says("quorum.kubeadm.rotate_ca .*-e rotate=")


def test_one_run_revives_the_cluster(cluster):
    cluster.run("rotate_ca", rotate="all", restart_pods="yes").says("a CA has expired")
    rotation.assert_all_replaced()
    rotation.assert_trusts_only(rotation.signing(), NODES)


def test_it_is_healthy(cluster):
    assert_healthy(cluster, NODES)
