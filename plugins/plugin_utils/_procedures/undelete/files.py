# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write the objects of a backup into files on the controller."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.snapshot_index import Name
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.undelete.selection import contains
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.undelete.steps.decode import Decoded, name_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.undelete import objects


def manifests(decoded: Decoded, wanted: Sequence[Name]) -> dict[Path, str]:
    """By their relative paths. Names have no slash, and are not `..`."""
    files = {}
    for pair in decoded["pairs"]:
        name = name_of(pair)
        if any(contains(one, name) for one in wanted) and (name in wanted or not objects.is_recreated(name.resource, pair["backup"])):
            # `kubectl apply -f` would run a finished Job again.
            suffix = ".not-undeleted" if objects.why_not(name.resource, pair["backup"]) else ""
            path = Path(name.namespace, name.resource, f"{name.name[:230]}.yaml{suffix}")
            files[path] = yaml.safe_dump(objects.manifest(name.resource, pair["backup"]), allow_unicode=True)
    return files


def write(directory: Path, files: dict[Path, str], check_mode: bool) -> int:
    """Return how many are new. No file is replaced."""
    new = {directory / path: text for path, text in files.items() if not (directory / path).exists()}
    if other := next((path for path, text in files.items() if directory / path not in new and (directory / path).read_bytes() != text.encode()), None):
        raise Refused(f"{directory / other} exists with other content: name an empty directory")
    for path, text in () if check_mode else new.items():
        directory.mkdir(mode=0o700, parents=True, exist_ok=True)
        path.parent.mkdir(parents=True, exist_ok=True)
        atomic.write(path, text, atomic.PRIVATE)
    return len(new)
