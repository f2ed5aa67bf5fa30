# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One command applies a new worker, name, security profile, key and minor version, although it is killed in three of its steps."""

from __future__ import annotations

import pytest
from harness import apply, checks, client, in_use, machines, steps
from harness.kills import kill_everything
from harness.machines import CP1, W1, W2

NODES = (CP1, W1, W2)


def kill_at(cluster, procedure, step):
    """Once the Lease says that the procedure has begun this step."""

    def has_begun():
        notes = client.get("lease/quorum.kubeadm", "--namespace=kube-system")["metadata"]["annotations"].values()
        return procedure in notes and any(step in text for text in notes)

    run = cluster.start("apply")
    run.wait_for(f"{procedure} {step}", has_begun, pause=1)
    kill_everything(run, NODES)


@pytest.mark.needs(steps.INPUTS, (CP1, W1))
def test_it_ends_well_after_three_kills(cluster):
    steps.run_applications()
    machines.create(W2)
    cluster.inventory.reset({**steps.INPUTS, **apply.EDITED, "cluster_kubeadm_config": {}, "cluster_encryption_keys": [in_use.KEY]}, NODES)
    kill_at(cluster, "upgrade", "enters w1")
    cluster.runs[-1].says(r"^\d\. Join w2", r"^\d\. Upgrade to", r"^ +cluster_security_profile ", r"^\d\. Rewrite")
    kill_at(cluster, "reconfigure", "enters w2")
    kill_at(cluster, "rotate_encryption_key", "enters cp1")
    cluster.run("apply")
    apply.assert_applied(NODES, volume=W1)
    assert {value.split(b":")[4] for value in client.stored_secrets().values()} == {in_use.KEY["name"].encode()}
    checks.assert_changed_nothing(cluster.run("apply"))
