# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files by which the collection adds an APT repository."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import TextFile
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.apt_sources import DIRECTORY, Source, missing, read_sources, render
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.repository_keys import KEYRINGS


class OwnSource(NamedTuple):
    """A repository that the collection adds, beside the host's other sources."""

    path: Path
    key: Path
    wanted: Source | None
    """None if another file has the repository already."""
    uses_own_key: bool

    @classmethod
    def of(cls, params: Mapping[str, Any], root: Path) -> OwnSource:
        """Compare the parameters of the module apt_source with the host's sources."""
        key, path = root / KEYRINGS / f"{params['name']}.asc", root / DIRECTORY / f"{params['name']}.sources"
        own = Source(str(path), params["uri"], params["suite"], tuple(params["components"]), f"/{KEYRINGS}/{key.name}")
        wanted = missing(own, [source for source in read_sources(root) if source.file != str(path)])
        return cls(path, key, wanted, wanted == own)

    @property
    def is_superfluous(self) -> bool:
        """Whether the file exists although another one has the repository."""
        return self.wanted is None and self.path.exists()

    def files(self, has_key: bool) -> list[TextFile]:
        """Return the source's file. There is none without its key, or APT would complain at every update."""
        return [TextFile(str(self.path), render(self.wanted), 0o644)] if self.wanted and (has_key or not self.uses_own_key) else []
