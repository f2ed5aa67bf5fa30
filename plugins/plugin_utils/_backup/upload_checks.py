# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the inputs of uploaded snapshots are complete."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.uploads.destination import S3
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def check_uploads(situation: Situation) -> Iterator[Problem]:
    """The other inputs may stay without a destination: a restore needs cluster_snapshot_s3 alone."""
    inputs = situation.inputs
    needed = {
        "snapshot_schedule": "leave it out, or write when to upload, such as hourly",
        "snapshot_recipients": "run `age-keygen -o backup.key`, keep that file outside the cluster, and write the public key that it prints",
        **({"snapshot_s3": "write access_key_id, secret_access_key, and the endpoint or the region"} if inputs.snapshot_destination.startswith(S3) else {}),
    }
    for name, write in needed.items() if inputs.snapshot_destination and situation.etcd.ours else ():
        if not getattr(inputs, name) and f"cluster_{name}" not in situation.refused_inputs:
            yield Problem(f"cluster_{name}", "is not set, and cluster_snapshot_destination needs it", write)
