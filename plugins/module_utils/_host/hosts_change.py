# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give names their lines in /etc/hosts, in the template that a machine makes the file from, and in the copies that pods on the host's network have."""

from __future__ import annotations

import os
import socket
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._host import hosts_file
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.host_pods import renew, stale_copies
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.hosts_file import Entry, HostsFileError
from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic


class Edit(NamedTuple):
    """A file that differs from what it should be."""

    path: str
    before: str
    after: str

    @property
    def diff(self) -> dict[str, str]:
        """What Ansible shows with --diff."""
        return {"before_header": self.path, "after_header": self.path, "before": self.before, "after": self.after}


class Change(NamedTuple):
    """What was done to the file, its template and the pods' copies, or would be."""

    edits: list[Edit]
    lines: list[str]
    """The owner's lines as they are now."""
    pods: list[str]
    """The pods whose copy was renewed."""

    @property
    def changed(self) -> bool:
        """Whether anything differed."""
        return bool(self.edits or self.pods)


def _read(path: Path | str) -> str:
    """Return a file's text, empty where there is none."""
    try:
        with open(path, encoding="utf-8", errors="surrogateescape") as file:
            return file.read()
    except FileNotFoundError:
        return ""


def template_edit(text: str, owner: str, root: Path) -> Edit | None:
    """Return how the template that the file is made from at every boot has to change to have the owner's lines of ``text``; None where it has them."""
    path = hosts_file.template(text)
    before = _read(root / path.lstrip("/")) if path else ""
    after = hosts_file.with_lines(before, owner, hosts_file.owned(text, owner))
    return Edit(str(root / path.lstrip("/")), before, after) if path and before and after != before else None


def set_entries(owner: str, entries: Sequence[Entry], absent: Iterable[str], path: str, root: str, check_mode: bool, refuse_own: bool = False) -> Change:
    """Write the file when a line of the owner differs. Raises HostsFileError for an entry that it cannot have, and OSError.

    refuse_own: whether a name that the machine has for itself is such an entry; otherwise it keeps the line that it has.
    """
    hosts_file.check(entries)
    path = os.path.realpath(path)
    before = _read(path)
    own = hosts_file.own_names(before, socket.gethostname())
    mistaken = [entry.name for entry in entries if entry.name.lower() in own] if refuse_own else []
    if mistaken:
        raise HostsFileError(f"`{mistaken[0]}` is this machine's own name: write a name that no host has")
    after = hosts_file.render(before, owner, entries, absent, own)
    template = template_edit(after, owner, Path(root))
    edits = [*([Edit(path, before, after)] if after != before else []), *([template] if template else [])]
    for edit in edits if not check_mode else ():
        _write(edit.path, edit.after)
    stale = list(stale_copies(after, owner, Path(root)))
    for copy in stale if not check_mode else ():
        renew(copy)
    return Change(edits, hosts_file.owned(after, owner), [copy.pod for copy in stale])


def _write(path: str, text: str) -> None:
    """Put the file in its place, whole where that is possible."""
    content = text.encode(errors="surrogateescape")
    if os.path.exists(path):
        atomic.rewrite_mounted(Path(path), content)
    else:
        atomic.write(Path(path), content, 0o644, atomic.ROOT)
