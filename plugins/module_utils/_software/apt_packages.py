# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Install, hold, remove and update packages with apt-get. Every command that takes a lock waits for it first."""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Sequence
from fnmatch import fnmatchcase
from pathlib import Path
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.package_locks import when_unlocked

# The roles write a daemon's configuration before its package comes, and dpkg would ask a person which of the two to take.
KEEPING = ("--force-confdef", "--force-confold")
APT_GET = ("apt-get", "--quiet", "--yes", *(f"--option=Dpkg::Options::={option}" for option in KEEPING))
INSTALL = ("--no-install-recommends", "--allow-change-held-packages", "--allow-downgrades", "install")
# With new packages, since a new kernel is one. Nothing is removed, and what is held stays.
UPGRADE = ("--with-new-pkgs", "upgrade")
# Seconds for one command.
LONGEST = 3600.0
# The packages of a bundle, until they are installed: an interrupted installation needs them again.
BUNDLED = "var/cache/quorum.kubeadm-packages"


class Package(NamedTuple):
    """A package as dpkg has recorded it."""

    version: str
    selection: str
    status: str


def errors(result: Result) -> str:
    """Return the end of what a command that failed has printed. APT explains unmet dependencies and failed scripts on standard output."""
    return " ".join(line.strip() for line in [*result.stdout.strip().splitlines()[-8:], *result.stderr.strip().splitlines()[-8:]])


def only_from(directory: Path) -> list[str]:
    """Return the options that make a directory with a file Packages the only source, without `apt-get update` and without writing APT's caches."""
    options = ("Dir::Etc::sourcelist=/dev/null", "Dir::Etc::sourceparts=/dev/null", "Dir::Cache::pkgcache=", "Dir::Cache::srcpkgcache=")
    # APT fails if no source has the default release.
    return [f"--with-source={directory / 'Packages'}", *(f"--option={option}" for option in (*options, "APT::Default-Release="))]


class Apt:
    """The package manager of a host. Methods raise Refused if a lock is held for longer than `patience` seconds, or a change fails."""

    def __init__(self, patience: float, run: Callable[..., Result], root: Path = Path("/")) -> None:
        self._patience, self._run, self._root = patience, run, root

    def _locking(self, argv: Sequence[str], needrestart: bool = False) -> Result:
        # Other commands run without the proxies of the environment.
        environment = {name: value for name, value in os.environ.items() if name.lower().endswith("_proxy")}
        environment |= {"DEBIAN_FRONTEND": "noninteractive", **({} if needrestart else {"NEEDRESTART_SUSPEND": "1"})}
        return when_unlocked(lambda: self._run(argv, extra_environment=environment, timeout=LONGEST), self._patience, self._root)

    def get(self, *words: str, needrestart: bool = False) -> Result:
        """Run apt-get. needrestart does not run after it unless that is asked for: it restarts whatever any earlier update has left outdated."""
        return self._locking([*APT_GET, *words], needrestart)

    def _must(self, *words: str, needrestart: bool = False) -> None:
        done = self.get(*words, needrestart=needrestart)
        if done.rc:
            raise Refused(f"`apt-get {' '.join(words)}` failed: {errors(done)}")

    def recorded(self, names: Sequence[str]) -> dict[str, Package]:
        """Return those of the packages that dpkg has a record of."""
        shown = self._run(["dpkg-query", "--show", "--showformat=${Package}\t${Version}\t${db:Status-Want}\t${db:Status-Status}\n", *names])
        # 1: one of them is unknown.
        if shown.rc > 1:
            raise Refused(f"dpkg-query failed: {errors(shown)}")
        rows = (line.split("\t") for line in shown.stdout.splitlines())
        return {name: Package(*fields) for name, *fields in rows if fields[-1] != "not-installed"}

    def missing(self, packages: Sequence[str]) -> list[str]:
        """Return the packages, each `name` or `name=pattern`, that are not installed in a matching version."""
        wanted = {package: package.partition("=")[::2] for package in packages}
        found = self.recorded([name for name, _pattern in wanted.values()])
        versions = {name: one.version for name, one in found.items() if one.status in ("installed", "triggers-awaited", "triggers-pending")}
        return [package for package, (name, pattern) in wanted.items() if name not in versions or not fnmatchcase(versions[name], pattern or "*")]

    def outdated(self, names: Sequence[str]) -> list[str]:
        """Return the packages that are not installed in the newest version of the present lists."""
        done = self._run([*APT_GET, "--simulate", *INSTALL, *names])
        return [name for name in names if done.rc or f"\nInst {name} " in done.stdout]

    def fetch_lists(self) -> str:
        """Fetch the package lists, and return what went wrong; empty if nothing did."""
        # By default apt-get only warns of a repository that is down, or whose key has expired.
        done = self.get("--error-on=any", "update")
        return (" ".join(done.stderr.split()) or errors(done)) if done.rc else ""

    def _versions(self, package: str) -> list[str]:
        """Return the versions of `name` or `name=pattern` in the present lists, the newest first."""
        name, _equals, pattern = package.partition("=")
        rows = (line.split("|") for line in self._run(["apt-cache", "madison", name]).stdout.splitlines())
        return [row[1].strip() for row in rows if row[-1].endswith("Packages") and fnmatchcase(row[1].strip(), pattern or "*")]

    def unavailable(self, packages: Sequence[str]) -> list[str]:
        """Return the packages that the present lists do not have."""
        return [package for package in packages if not self._versions(package)]

    def _exact(self, package: str) -> str:
        """Replace a version's pattern by the newest version in the lists that matches: apt-get takes one that ends in `*` for a plain prefix."""
        name, _equals, pattern = package.partition("=")
        versions = self._versions(package) if pattern else []
        return f"{name}={versions[0]}" if versions else package

    def install(self, packages: Sequence[str], download_only: bool) -> str:
        """Install or download packages, and return why the lists were not fetched. What is in APT's cache needs no network."""
        asked = self._run([*APT_GET, "--quiet=2", "--print-uris", *INSTALL, *map(self._exact, packages)])
        # A repository that is down, or anybody's source that is wrong, need not be the one that has these packages.
        problem = self.fetch_lists() if asked.rc or asked.stdout.strip() else ""
        try:
            self._must(*(["--download-only"] if download_only else []), *INSTALL, *map(self._exact, packages))
        except Refused as error:
            raise Refused(f"{error}{' Before that, `apt-get update` failed: ' if problem else ''}{problem}") from error
        return problem

    def unheld(self, names: Sequence[str]) -> list[str]:
        """Return the installed packages among these that are not held."""
        return [name for name, one in self.recorded(names).items() if one.selection != "hold"]

    def hold(self, names: Sequence[str]) -> None:
        """Keep packages at their versions."""
        done = self._locking(["apt-mark", "hold", *names])
        if done.rc:
            raise Refused(f"`apt-mark hold {' '.join(names)}` failed: {errors(done)}")

    def purge(self, names: Sequence[str]) -> None:
        """Remove packages with their configuration, held or not."""
        self._must("--allow-change-held-packages", "purge", *names)

    def updates(self) -> list[str]:
        """Return the packages that an update of the system installs, according to the present lists."""
        done = self._run([*APT_GET, "--simulate", *UPGRADE])
        if done.rc:
            raise Refused(f"APT cannot work out the updates: {errors(done)}")
        return re.findall(r"^Inst (\S+)", done.stdout, re.MULTILINE)

    def update(self, download_only: bool) -> None:
        """Install the updates of the system, or only download them. needrestart then treats the owner's services as the owner has configured it."""
        self._must(*(["--download-only"] if download_only else []), *UPGRADE, needrestart=True)
