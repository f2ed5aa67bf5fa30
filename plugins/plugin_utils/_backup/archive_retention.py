# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a new archive on the controller is known to be usable, and which older ones it replaces."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from pathlib import Path
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.shared_keys import history, missing
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.snapshot_archive import Archive, Cipher, description_of, matches_sums, surplus
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import RefusedValue


class Retention(NamedTuple):
    """What a new archive means for the earlier ones of its cluster."""

    confirmed: bool
    """Whether it needs no password, or has that of an earlier archive. Ansible asks for a password once, so nothing else shows a mistyped one."""
    lacking: Collection[str]
    """The keys without which `restore` refuses it."""
    closed: list[Path]
    """Those that its password does not open. They stay, and do not count."""
    surplus: list[Path]

    def doubts(self) -> Iterator[str]:
        if not self.confirmed:
            why = "it opens none of the earlier archives" if self.closed else "no earlier archive has it"
            yield f"the password is not confirmed, since {why}. If you typed it at a prompt, run the playbook again: a typo would lock the archive"
        if self.lacking:
            yield f"restore cannot use this archive, since the control plane has no {', '.join(self.lacking)}"


def _lacks(path: Path, decrypt: Cipher) -> set[str] | None:
    """The keys that an archive lacks; None if it does not open."""
    try:
        return set(missing(Archive(path, decrypt).contents["files"]))
    except RefusedValue:
        return None


def retention(new: Archive, keep: int, decrypt: Cipher) -> Retention:
    """An archive replaces only those that open with its password, and have no key that it lacks.

    decrypt: has the new archive's password and no other, or for an archive without one those of the run.
    """
    files, is_plain = new.contents["files"], not new.description["encrypted"]
    candidates = surplus(new.path.parent, new.description["cluster"], 1, new.path, history(files)["certificates"])
    described = {path: one for path in candidates if path.suffix == ".tar" and (one := description_of(path))}
    lacks = {path: _lacks(path, decrypt) for path in described}
    closed = [path for path, one in described.items() if one["encrypted"] and lacks[path] is None and not is_plain]
    if not is_plain and all(path in closed or not one["encrypted"] for path, one in described.items()):
        return Retention(False, missing(files), closed, [])
    earlier = [path for path in described if path not in closed and set(missing(files)) <= (lacks[path] or set())]
    # A damaged archive takes the place of no whole one.
    wanted = max(keep - 1, 0)
    while len(earlier) > wanted > 0:
        wanted -= matches_sums(earlier.pop(0))
    return Retention(True, missing(files), closed, [*([] if wanted else earlier), *(path for path in candidates if path.suffix != ".tar")])
