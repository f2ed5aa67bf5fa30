# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of damaged archives."""

from __future__ import annotations

import hashlib
import io
import tarfile
from collections.abc import Mapping
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import archive
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.shared_keys import SHARED

from builders.cluster_plan import CLUSTER, OURS
from builders.restore_across_rotation import OLD
from builders.snapshot_archive import described, parts

NODE = {"unschedulable": False, "runtime": "containerd://2.3.7", "pod_cidrs": [], "labels": {}}
WHOLE = archive.Contents(
    files={f"/{path}": OLD.get(path.partition("pki/")[2], "a key") for path in SHARED},
    cluster={**CLUSTER, "nodes": [{**node, **NODE} for node in CLUSTER["nodes"]]},
    key="",
)


def members() -> dict[str, bytes]:
    file = io.BytesIO()
    archive.write_tar(file, {**described(False), "ca_hash": OURS}, WHOLE, parts())
    with tarfile.open(fileobj=io.BytesIO(file.getvalue())) as tar:
        return {member.name: content.read() for member in tar if (content := tar.extractfile(member))}


MEMBERS = members()


def packed(path: Path, changes: Mapping[str, bytes]) -> Path:
    """With sums that match, so that the damage is not found by them."""
    files = {name: content for name, content in {**MEMBERS, **changes}.items() if name != archive.SUMS}
    files[archive.SUMS] = "".join(f"{hashlib.sha256(content).hexdigest()}  {name}\n" for name, content in files.items()).encode()
    with tarfile.open(path, "w") as tar:
        for name, content in files.items():
            member = tarfile.TarInfo(name)
            member.size = len(content)
            tar.addfile(member, io.BytesIO(content))
    return path
