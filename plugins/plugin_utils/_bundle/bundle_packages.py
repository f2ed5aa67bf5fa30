# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The distribution's packages in a bundle: packages/SYSTEM is a flat repository of APT or DNF."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_files import BundleError, read_sums

DIRECTORY = "packages"


def system_name(system: Mapping[str, Any]) -> str:
    """Such as debian-12, ubuntu-24.04 or rocky-9, by /etc/os-release."""
    return f"{system['id']}-{'.'.join(system['version_id'].split('.')[: 2 if system['id'] == 'ubuntu' else 1])}"


def parse_file_name(file: str) -> tuple[str, str]:
    """The name and version of a package; empty for a file of the index."""
    match = re.fullmatch(r"([^_]+)_(.+)_\w+\.deb", file) or re.fullmatch(r"(.+)-([^-]+-[^-]+)\.\w+\.rpm", file)
    return (match[1], match[2]) if match else ("", "")


def has_packages(bundle: str) -> bool:
    return bool(bundle) and os.path.isdir(os.path.join(bundle, DIRECTORY))


def place(system: Mapping[str, Any]) -> str:
    return f"{DIRECTORY}/{system_name(system)}/"


def files_of(bundle: str, system: Mapping[str, Any]) -> dict[str, str]:
    """The checksums of a system's repository, by the paths within it. Raises BundleError."""
    prefix = place(system)
    return {path.removeprefix(prefix): digest for path, digest in read_sums(bundle).items() if path.startswith(prefix)}


def lacking(files: Iterable[str], packages: Iterable[str]) -> list[str]:
    """A kernel's modules are asked for with their version and architecture."""
    there = {name for file in files for name in (parse_file_name(file)[0], file.removesuffix(".rpm"))}
    return [package for package in packages if package not in there]


def version_of(bundle: str, system: Mapping[str, Any], package: str) -> str | None:
    """The upstream version of a package, if a bundle has it. Another check reports a bundle that cannot be read."""
    try:
        version = dict(map(parse_file_name, files_of(bundle, system))).get(package) if has_packages(bundle) else None
    except BundleError:
        return None
    return version and re.split("[-~+]", version)[0]
