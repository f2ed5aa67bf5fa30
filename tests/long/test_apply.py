# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One command applies a new worker, name, security profile, key and minor version, although it is killed in three of its steps."""

from __future__ import annotations

import pytest
from harness import apply, checks, client, in_use
from harness.kills import kill_everything
from harness.machines import NODES


def kill_at(cluster, procedure, step):
    """Once the Lease says that the procedure has begun this step."""

    def has_begun():
        lease = client.get("leases", "--namespace=kube-system", "--field-selector=metadata.name=quorum.kubeadm")["items"]
        return any(procedure in notes.values() and any(step in text for text in notes.values()) for notes in (one["metadata"]["annotations"] for one in lease))

    run = cluster.start("apply", **apply.MEASURED)
    run.wait_for(f"{procedure} {step}", has_begun, pause=2)
    kill_everything(run)


@pytest.mark.needs(*apply.BEFORE)
def test_it_ends_well_after_three_kills(cluster):
    apply.furnish()
    apply.edit(cluster, {**apply.EDITED, "cluster_encryption_keys": [in_use.KEY]})
    cluster.run("apply", "--check").says(r"^1\. Upgrade to", r"^2\. Change settings", r"^ +cluster_security_profile ", r"^3\. Rewrite", r"^4\. Join w3")
    kill_at(cluster, "upgrade", "enters w1")
    kill_at(cluster, "reconfigure", "enters cp3")
    kill_at(cluster, "rotate_encryption_key", "lets API servers write")
    checks.assert_no_request_lost(cluster.run("apply", **apply.MEASURED))
    apply.assert_applied()
    assert {value.split(b":")[4] for value in client.stored_secrets().values()} == {in_use.KEY["name"].encode()}
    checks.assert_changed_nothing(cluster.run("apply"))
    checks.assert_healthy(cluster, NODES)
