# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Test whether a host can get distribution packages for which its package manager has no download URL. Only a clear failure counts."""

from __future__ import annotations

import re
import urllib.request
from collections.abc import Sequence
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.package_proxy import Proxies, is_configured
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.repository_probe import APT_GET, routes, unreachable

DNF = "usr/bin/dnf"
DNF_SECONDS = 120


def apt_cannot_get(packages: Sequence[str], given: Proxies, exceptions: Sequence[str], timeout: float, runner: Runner, root: Path) -> dict[str, str]:
    """Return the packages that APT has in no list, each with the reason, if none of its sources answers either."""
    if not packages or not (root / APT_GET).exists():
        return {}
    said = runner(["apt-get", "install", "--print-uris", "--no-upgrade", "--quiet", "--yes", "--no-install-recommends", *packages]).stderr
    unknown = [name for name in packages if f"Unable to locate package {name}\n" in said or f"'{name}' has no installation candidate" in said]
    if not unknown:
        return {}
    listed = runner(["apt-get", "update", "--print-uris"])
    sources = {url.partition("/dists/")[0] for url in re.findall(r"^'(\S+)/InRelease'", listed.stdout, re.MULTILINE)}
    failed = unreachable({url: routes(url, given, exceptions, runner, root) for url in sorted(sources)}, timeout)
    if listed.rc or len(failed) < len(sources):
        return {}
    return dict.fromkeys(unknown, f"APT does not know it, and no source answers ({next(iter(failed.values()), 'there is none')})")


def dnf_cannot_get(packages: Sequence[str], given: Proxies, runner: Runner, root: Path) -> dict[str, str]:
    """Return the packages that are neither installed nor offered to DNF, each with the reason; none while this run may still change DNF's proxy."""
    if (root / APT_GET).exists() or not (root / DNF).exists() or given.https or is_configured(root):
        return {}
    # The task that installs them has the proxies of the environment, and the commands here do not.
    if {"http", "https", "all"} & set(urllib.request.getproxies()):
        return {}
    reasons = {}
    for name in packages:
        if runner(["rpm", "--query", name]).rc != 1:
            continue
        found = runner(["timeout", str(DNF_SECONDS), "dnf", "--quiet", "--assumeyes", "repoquery", name])
        if found.rc == 0 and not found.stdout.strip():
            reasons[name] = "no repository of DNF has it"
        elif found.rc == 1:
            # DNF's own message may contain the password of a repository.
            reasons[name] = "DNF cannot read its repositories (see `dnf makecache`)"
    return reasons
