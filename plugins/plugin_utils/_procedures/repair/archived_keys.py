# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets an archive stand in for a peer that has a shared key."""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import PKI
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.files.remedy import Offer
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.snapshot_archive import Archive
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import RefusedValue
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.files import ARCHIVE, IDENTITY


def offer(path: str, opened: Callable[[], Archive], names: Sequence[str], cas: Collection[str]) -> Offer:
    """Only the named files leave the archive. An error is a part of the result, since the task's own output is hidden."""
    made = Offer(host=path, address="", copies={}, edited={}, kubeconfig="", problem="", archived=True)
    other = f"name another archive with -e {ARCHIVE}=PATH"
    try:
        archive = opened()
    except (RefusedValue, OSError) as error:
        return {**made, "problem": f"{error}. An uploaded archive needs -e {IDENTITY}=KEY_FILE. Otherwise, {other}"}
    files, paths = archive.contents["files"], {name: name if name.startswith("/") else f"/{PKI}/{name}" for name in names}
    if archive.description["ca_hash"] not in cas:
        why = "it is of another cluster" if cas else "no host has a CA left that shows which cluster this is"
        return {**made, "problem": f"{why}: {other}, or run `ansible-playbook quorum.kubeadm.restore`"}
    if lacking := [one for one in paths.values() if one not in files]:
        return {**made, "problem": f"it has no {', '.join(lacking)}: {other}, or copy the file to one control plane from another backup"}
    return {**made, "copies": {name: files[one] for name, one in paths.items()}}
