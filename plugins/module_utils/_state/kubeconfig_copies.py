# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies of the administrator's kubeconfig in the home directories of a control plane."""

from __future__ import annotations

import os
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.node_state import ADMIN_KUBECONFIG, CERTIFICATE_DATA, KEY_DATA
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import replace

# Where kubeadm's own words tell an administrator to put it.
PLACES = ("root/.kube/config", "home/*/.kube/config")


def _without_credentials(kubeconfig: str) -> str:
    found = [entry.node for entry in yaml_reader.scalars(kubeconfig) if entry.name in (CERTIFICATE_DATA, KEY_DATA)]
    return yaml_reader.replace(kubeconfig, [(node.start, yaml_reader.with_comment(kubeconfig, node.end), "") for node in found])


def update_copies(root: Path, check_mode: bool = False, renewed: bool = False) -> list[Path]:
    """Write the administrator's kubeconfig over older copies of it, and return these: they differ from it in the certificate and its key alone.

    Where it is `renewed`, which check mode only foresees, these are all copies.
    """
    copies = find_copies(root, renewed)
    for copy in [] if check_mode else copies:
        _update(copy, root)
    return copies


def find_copies(root: Path, every: bool) -> list[Path]:
    """Return the copies of the administrator's kubeconfig that are older than it, or every one."""
    source = root / ADMIN_KUBECONFIG
    if not source.exists():
        return []
    text = source.read_text(encoding="utf-8", errors="replace")
    copies = []
    for path in (path for place in PLACES for path in sorted(root.glob(place))):
        # A link to the real one is always the newest.
        there = path.read_text(encoding="utf-8", errors="replace") if path.is_file() and not path.is_symlink() else ""
        if (there != text or every) and _without_credentials(there) == _without_credentials(text):
            copies.append(path)
    return copies


def _update(path: Path, root: Path) -> None:
    """Write the file in one step; owner and mode stay."""
    status = path.stat()
    beside = path.with_name(f".{path.name}.quorum")
    descriptor = os.open(beside, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600)
    with os.fdopen(descriptor, "wb") as file:
        os.fchown(file.fileno(), status.st_uid, status.st_gid)
        os.fchmod(file.fileno(), status.st_mode & 0o777)
        file.write((root / ADMIN_KUBECONFIG).read_bytes())
    replace(beside, path)
