# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which inventories use a directory of a bundle, so that one does not delete or replace what another one needs."""

from __future__ import annotations

import json
import os
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle.bundle_layout import Item

RECORD = "inventories.json"


class User(NamedTuple):
    """An inventory, and the files that its last run has needed."""

    sources: Sequence[str]
    cluster: str
    files: Sequence[str] = ()

    def is_same(self, earlier: User) -> bool:
        """An inventory that is no longer at its place has moved."""
        is_gone = not any(map(os.path.exists, earlier.sources))
        return self.cluster == earlier.cluster and (is_gone or list(self.sources) == list(earlier.sources))


def _others(directory: Path, own: User) -> list[User]:
    try:
        users = [User(**one) for one in json.loads((directory / RECORD).read_bytes())]
    except FileNotFoundError:
        return []
    except (ValueError, TypeError):
        raise Refused(f"{directory / RECORD} is damaged; delete it, and make the bundle again with each inventory that uses this path") from None
    return [user for user in users if not own.is_same(user)]


def _is_same_thing(old: Item, new: Item) -> bool:
    return old.sha256 == new.sha256 or (old.name, old.version.removeprefix("v")) == (new.name, new.version.removeprefix("v"))


def of_others(directory: Path, own: User, before: Mapping[str, Item], wanted: Mapping[str, Item]) -> dict[str, Item]:
    """The files that stay for other inventories. Raises Refused if this one needs something else in the place of one."""
    kept: dict[str, Item] = {}
    ours = {(os.path.dirname(path), item.name) for path, item in wanted.items()}
    for user in _others(directory, own):
        theirs = {path: before[path] for path in user.files if path in before}
        clashes = [path for path, item in theirs.items() if path in wanted and not _is_same_thing(item, wanted[path])]
        # A system's packages have one index, which would list only ours.
        systems = {Path(path).parts[:2] for path in wanted if path.startswith("packages/")}
        packages = {path: item for path, item in theirs.items() if Path(path).parts[:2] in systems}
        clashes += [path for path, item in packages.items() if item.version and (os.path.dirname(path), item.name) not in ours]
        if clashes:
            raise Refused(
                f"{directory} also serves the inventory {', '.join(user.sources)} ({user.cluster}), which would lose {', '.join(clashes[:3])}; "
                f"write another cluster_bundle_path, or delete {directory / RECORD} if that inventory no longer uses this one"
            )
        kept |= {path: item for path, item in theirs.items() if path not in packages and (directory / path).exists()}
    return kept


def record(directory: Path, own: User) -> None:
    text = json.dumps([user._asdict() for user in sorted([*_others(directory, own), own], key=json.dumps)], indent=2) + "\n"
    if not (directory / RECORD).is_file() or (directory / RECORD).read_text(encoding="utf-8") != text:
        atomic.write(directory / RECORD, text, mode=None)
