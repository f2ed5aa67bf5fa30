# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster in use: it has a healthy webhook, a policy, a budget and a local volume. files/in_use has faults to add to it."""

from __future__ import annotations

import base64
import contextlib

import pytest

from . import client
from .commands import FILES, ROOT, CommandFailed
from .inventory import PREVIOUS
from .machines import CONTROL_PLANES, W1, W2

OBJECTS = ROOT / "molecule/in_use/files"
LEDGER = "/var/lib/ledger/rows"
NODES = (*CONTROL_PLANES, W1, W2)
KEY = {"name": "first", "secret": base64.b64encode(b"not a secret: only the lab's key").decode()}
INPUTS = {**PREVIOUS, "cluster_encryption_keys": [KEY]}
NEEDS = pytest.mark.needs(INPUTS, nodes=NODES, reusable=True)


def furnish(node=W2):
    """Create the objects, with the volume on this node, unless an earlier test has."""
    if "guard" not in client.names("namespaces"):
        node.write(LEDGER, "the only copy\n")
        objects = (OBJECTS / "objects.yaml").read_text()
        if W2.name not in client.names("nodes"):
            # The webhook's second pod needs another node.
            objects = objects.replace("      affinity:\n", "      tolerations: [{key: node-role.kubernetes.io/control-plane}]\n      affinity:\n", 1)
        client.serving().shell((OBJECTS / "apply.sh").read_text(), node.name, stdin=objects, seconds=400)


def assert_intact(node=W2):
    """The pods run, the volume has its data, and the webhook and the policy deny what they should."""
    client.wait_for_pods()
    assert client.pods_ready()["default/ledger-0"]
    assert node.read(LEDGER) == "the only copy\n"
    with pytest.raises(CommandFailed, match="pods.guard.example.org.* denied the request"):
        client.kubectl("run", "denied", "--image=none", "--labels=webhook-e2e-test=webhook-disallow", "--dry-run=server")
    with pytest.raises(CommandFailed, match="a namespace needs the label team"):
        client.kubectl("create", "namespace", "denied", "--dry-run=server")


def case(name):
    return (FILES / "in_use" / name).read_text()


@contextlib.contextmanager
def applied(manifests):
    client.kubectl("apply", "--filename=-", stdin=manifests)
    try:
        yield
    finally:
        client.kubectl("delete", "--filename=-", "--ignore-not-found", "--request-timeout=0", "--timeout=120s", stdin=manifests)
