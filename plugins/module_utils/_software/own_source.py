# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files by which the collection adds an APT repository."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import TextFile
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls.logins import login_of, without_login
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.apt_sources import DIRECTORY, LOGINS, Source, missing, read_sources, render, render_login
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.repository_keys import KEYRINGS


class OwnSource(NamedTuple):
    """A repository that the collection adds, beside the host's other sources."""

    path: Path
    key: Path
    wanted: Source | None
    """None if another file has the repository already."""
    uses_own_key: bool
    login: TextFile
    """Empty if there is none."""

    @classmethod
    def of(cls, params: Mapping[str, Any], root: Path) -> OwnSource:
        """Compare the parameters of the module apt_source with the host's sources."""
        key, path = root / KEYRINGS / f"{params['name']}.asc", root / DIRECTORY / f"{params['name']}.sources"
        login = TextFile(str(root / LOGINS.format(name=params["name"])), render_login(params["uri"]), 0o600)
        uri = without_login(params["uri"]) if login.content else params["uri"]
        own = Source(str(path), uri, params["suite"], tuple(params["components"]), f"/{KEYRINGS}/{key.name}")
        wanted = missing(own, [source for source in read_sources(root) if source.file != str(path)])
        return cls(path, key, wanted, wanted == own, login)

    @property
    def is_superfluous(self) -> bool:
        """Whether the file exists although another one has the repository."""
        return self.wanted is None and self.path.exists()

    @property
    def unwanted(self) -> list[Path]:
        """The files to delete."""
        return [*([self.path] if self.is_superfluous else []), *(path for path in [Path(self.login.path)] if not self.login.content and path.exists())]

    def files(self, has_key: bool) -> list[TextFile]:
        """Return the login's file and the source's. The latter needs its key, or APT would complain at every update."""
        files = [self.login] if self.login.content else []
        if self.wanted and (has_key or not self.uses_own_key):
            files.append(TextFile(str(self.path), render(self.wanted), 0o600 if login_of(self.wanted.uri) else 0o644))
        return files
