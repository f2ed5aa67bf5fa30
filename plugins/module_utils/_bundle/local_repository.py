# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Install packages from a directory with an index, and from nothing else. The host's sources and package lists are neither read nor changed."""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.apt_packages import APT_GET, Apt, errors, only_from
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.package_locks import when_unlocked

# Seconds to wait for another package manager.
PATIENCE = 600
REPOSITORY = "quorum-bundle"


class Unresolvable(Refused):
    """The packages do not fit what the host has installed."""


class LocalApt:
    """Holds and pins apply, and nothing is removed or downgraded."""

    INSTALL = ("--no-install-recommends", "--no-remove", "install")

    def __init__(self, run: Callable[..., Result], root: Path) -> None:
        self._run, self._apt = run, Apt(PATIENCE, run, root)

    def missing(self, packages: Sequence[str]) -> list[str]:
        """Return the packages that are not installed."""
        return self._apt.missing(packages)

    def resolve(self, directory: Path, packages: Sequence[str]) -> list[str]:
        """Return the files that the installation needs, by the index alone."""
        done = self._run([*APT_GET, *only_from(directory), "--simulate", *self.INSTALL, *packages])
        if done.rc:
            details = re.findall(r"^ .*(?:Depends|Breaks|Conflicts): .*|^The following .*(?:REMOVED|DOWNGRADED|changed):(?:\n .*)+", done.stdout, re.MULTILINE)
            raise Unresolvable(" ".join((" ".join(details) or errors(done)).split()))
        return [f"{'_'.join(parts)}.deb" for parts in re.findall(r"^Inst ([^\s:]+)\S* (?:\[\S+\] )?\((?:\d+:)?(\S+) .*?\[(\w+)\]\)", done.stdout, re.MULTILINE)]

    def install(self, directory: Path, packages: Sequence[str]) -> Result:
        """Install from a directory that has those files."""
        return self._apt.get(*only_from(directory), *self.INSTALL, *packages)


class LocalDnf:
    """Excludes and version locks apply, and nothing is removed or downgraded."""

    def __init__(self, run: Callable[..., Result], root: Path) -> None:
        self._run, self._root = run, root

    def _dnf(self, directory: Path, *words: str) -> Result:
        # The signatures were verified when the bundle was made. A host that has never been online has imported no key.
        settings = (f"cachedir={directory}/cache", "reposdir=/dev/null", "install_weak_deps=0", f"{REPOSITORY}.gpgcheck=0", f"{REPOSITORY}.repo_gpgcheck=0")
        source = (f"--repofrompath={REPOSITORY},{directory}", f"--repo={REPOSITORY}", "--refresh", "--disableplugin=subscription-manager")
        return self._run(["dnf", *source, *(f"--setopt={setting}" for setting in settings), *words])

    def missing(self, packages: Sequence[str]) -> list[str]:
        """Return the packages that are not installed."""
        return [name for name in packages if self._run(["rpm", "--query", name]).rc]

    def resolve(self, directory: Path, packages: Sequence[str]) -> list[str]:
        """Return the files that the installation needs, by the index alone."""
        done = self._dnf(directory, f"--setopt=logdir={directory}", f"--setopt=persistdir={directory}", "--assumeno", "install", *packages)
        # A row of its table may continue on the next line after a long column.
        rows = re.findall(rf"^ (\S+)\s+(\w+)\s+(?:\d+:)?(\S+-\S+)\s+{REPOSITORY}\s", done.stdout, re.MULTILINE)
        if harm := re.search(r"^(Downgrading|Removing).*:\n (\S+)", done.stdout, re.MULTILINE):
            raise Unresolvable(f"they require {harm[1].lower()} {harm[2]}")
        if done.rc and not rows:
            raise Unresolvable(" ".join(done.stderr.rpartition("Error:")[2].split()))
        return [f"{name}-{version}.{architecture}.rpm" for name, architecture, version in rows]

    def install(self, directory: Path, packages: Sequence[str]) -> Result:
        """Install from a directory that has those files."""
        return when_unlocked(lambda: self._dnf(directory, "--assumeyes", "install", *packages), PATIENCE, self._root)
