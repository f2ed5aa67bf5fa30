# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One edit of a cluster in use that needs three playbooks, for test_apply.py and bench/apply."""

from __future__ import annotations

from . import checks, client, in_use, machines
from .inventory import VERSION
from .machines import CP1, NODES, W2

NAME = "k8s.lab.test"
EDITED = {"cluster_kubernetes_version": VERSION, "cluster_extra_sans": [NAME], "cluster_security_profile": "hardened"}
MEASURED = {"measured_service_port": client.SERVED_PORT}


def furnish(volume=W2):
    client.run_served_pods()
    in_use.furnish(volume)


def edit(cluster, inputs, nodes):
    """The last node is new."""
    machines.create(nodes[-1])
    cluster.inventory.reset(inputs, nodes)


def assert_no_request_failed(run):
    checks.assert_no_request_lost(run, drained=True)
    assert [one.line for one in checks.totals(run) if one.reads.failed or one.writes.failed or one.service.failed] == []
    return run


def assert_applied(nodes=NODES, volume=W2):
    checks.assert_version(VERSION, nodes)
    assert f"DNS:{NAME}" in CP1.run("openssl", "x509", "-noout", "-text", "-in", "/etc/kubernetes/pki/apiserver.crt")
    assert "--profiling=false" in "".join(CP1.running("kube-apiserver"))
    assert "seccompDefault: true" in nodes[-1].read("/var/lib/kubelet/config.yaml")
    checks.assert_idle(nodes)
    in_use.assert_intact(volume)
