# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The daemons that must not restart on all hosts at once: their exemption from automatic updates and restarts, their pending updates, and replaced files."""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Iterable
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result, Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import TextFile, look, text_if_readable
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.unit_files import REPLACED, unit_properties
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.node_settings import MANAGED
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.dnf_automatic import AUTOMATIC, with_excluded

NEEDRESTART = "etc/needrestart/conf.d/quorum-kubeadm.conf"
UNATTENDED_UPGRADES = "etc/apt/apt.conf.d/99quorum-kubeadm-daemons"
# Each with a pattern of the packages whose maintainer scripts restart or reload it.
DAEMONS = {"containerd": "containerd([.]io)?", "kubelet": "kubelet", "haproxy": "haproxy", "keepalived": "keepalived"}
# Where packages and bundles put programs and libraries. Mappings elsewhere, such as memfd, are deleted by design.
_INSTALLED = ("/usr/", "/lib", "/bin/", "/sbin/", "/opt/")
# The packages that a distribution or Docker updates. The kubelet's version is the cluster's.
_UPDATED = {"containerd": ("containerd", "containerd.io"), "haproxy": ("haproxy",), "keepalived": ("keepalived",)}
# Seconds for reading the package lists. DNF would wait for its lock without a timeout.
_LISTS_TIMEOUT = 10


def _override(unit: str) -> str:
    return f"$nrconf{{override_rc}}{{qr(^{unit})}} = 0;"


def _override_of(daemon: str) -> str:
    return _override(rf"{daemon}(\.service)?$")


def exemptions(daemons: Iterable[str], root: Path) -> list[TextFile]:
    """Return the files that exempt these daemons and the collection's own. Drop-ins are written whether or not the tools that read them are installed yet."""
    names = sorted(set(daemons))
    texts = {NEEDRESTART: [f"# {MANAGED}", _override("quorum-"), *map(_override_of, names)]}
    if (root / UNATTENDED_UPGRADES).parent.is_dir():
        texts[UNATTENDED_UPGRADES] = [f"// {MANAGED}", *(f'Unattended-Upgrade::Package-Blacklist:: "{DAEMONS[name]}$";' for name in names)]
    files = [TextFile(str(root / path), "".join(f"{line}\n" for line in lines), 0o644) for path, lines in texts.items()]
    # Never created: RPM would then set the package's own file aside.
    automatic = os.path.realpath(root / AUTOMATIC)
    if (found := look(automatic)).content is not None:
        files.append(TextFile(automatic, with_excluded(found.content, [one for name in names for one in _UPDATED.get(name, (name,))]), found.mode))
    return files


def exempt(root: Path) -> list[str]:
    """Return the daemons that are exempt; none if a file is missing or was edited."""
    lines = (look(str(root / NEEDRESTART)).content or "").splitlines()
    names = sorted(name for name in DAEMONS if _override_of(name) in lines)
    return names if all(look(file.path).content == file.content for file in exemptions(names, root)) else []


def pending_updates(names: Iterable[str], runner: Callable[..., Result], root: Path) -> dict[str, str]:
    """Return the newer version that the package lists on the host have, by the name of a daemon's installed package. Uses no network."""
    packages = [package for name in names for package in _UPDATED.get(name, ())]
    if not packages:
        return {}
    if (root / "usr/bin/apt-cache").exists():
        # The candidate ignores holds, and is the installed version unless there is a better one.
        shown = runner(["apt-cache", "policy", *packages], timeout=_LISTS_TIMEOUT).stdout
        rows = re.findall(r"^(\S+):\n +Installed: (\S+)\n +Candidate: (\S+)", shown, re.MULTILINE)
        found = {package: newest for package, installed, newest in rows if "(none)" not in (installed, newest) and installed != newest}
    else:
        shown = runner(["dnf", "--quiet", "--cacheonly", "--disableexcludes=all", "check-update", *packages], timeout=_LISTS_TIMEOUT).stdout
        found = dict(re.findall(r"^(\S+)\.\w+\s+(\d\S*)\s", shown, re.MULTILINE))
    return {package: version for package, version in found.items() if package in packages}


def replaced_files(maps: str) -> list[str]:
    """Return the names of the programs and libraries in /proc/PID/maps that were replaced or removed since the process loaded them."""
    rows = (line.split(maxsplit=5) for line in maps.splitlines() if line.endswith(REPLACED))
    return sorted({os.path.basename(row[5].removesuffix(REPLACED)) for row in rows if "x" in row[1] and row[5].startswith(_INSTALLED)})


def outdated_daemons(proxies: Iterable[str], runner: Runner, root: Path) -> dict[str, list[str]]:
    """Return the units whose main process runs with replaced files, with their names. proxies: the units of HAProxy and keepalived, where they are ours."""
    own = sorted(path.name for path in (root / "etc/systemd/system").glob("quorum-*.service"))
    shown = runner(["systemctl", "show", "--property=Id,MainPID", "containerd.service", "kubelet.service", *proxies, *own])
    # A unit that does not run has no such file.
    found = {unit["Id"]: replaced_files(text_if_readable(root / "proc" / unit.get("MainPID", "0") / "maps")) for unit in unit_properties(shown.stdout)}
    return {unit: files for unit, files in found.items() if files}
