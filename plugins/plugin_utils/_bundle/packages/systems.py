# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read cluster_bundle_systems: the repositories of each system, and the packages to fetch from them. No message shows a login."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple
from urllib.parse import unquote, urlsplit

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls.logins import without_login
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import Fault
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle.bundle_packages import system_name
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.host_checks import DEBIAN_LIKE, EL, EL_MAJORS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.host_needs import all_packages
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs

NAMES = [f"{name}-{version}" for name, versions in {**DEBIAN_LIKE, **dict.fromkeys(EL, EL_MAJORS)}.items() for version in versions]
CODENAMES = {"debian-12": "bookworm", "debian-13": "trixie", "ubuntu-22.04": "jammy", "ubuntu-24.04": "noble", "ubuntu-26.04": "resolute"}
# The public repositories of EL, and the end of their key's name.
EL_SITES = {
    "rocky": ("https://dl.rockylinux.org/pub/rocky/$releasever", "Rocky-{}"),
    "almalinux": ("https://repo.almalinux.org/almalinux/$releasever", "AlmaLinux-{}"),
    "centos": ("https://mirror.stream.centos.org/$releasever-stream", "centosofficial-SHA256"),
}
RPM_KEY = "/etc/pki/rpm-gpg/RPM-GPG-KEY-"
EPEL, OF_EPEL = "https://dl.fedoraproject.org/pub/epel/{}/Everything/$basearch", {"age", "rclone", "containerd"}
_LINE, _WORD = r"[^\n\r]+", r"[\w./][\w.+~:=/^-]*"
SYSTEM_KEYS = {"name": _LINE, "key": _LINE, "packages": r"\w[\w.+~:=^-]*", "repositories": ""}
REPOSITORY_KEYS = {
    "url": r"https?://([^/?#\[\]\s]*@)?([\w.-]+|\[[0-9a-fA-F:]+\])(:\d+)?(/[^\s@]*)?",
    **dict.fromkeys(("key", "username", "password"), _LINE),
    **dict.fromkeys(("suites", "components"), _WORD),
    "architectures": "amd64|arm64",
}
LISTS = ("packages", "suites", "components", "architectures")


class Repository(NamedTuple):
    """Its URL has no login. Only APT has suites and components."""

    url: str
    key: str
    suites: Sequence[str]
    components: Sequence[str]
    username: str
    password: str


class Selection(NamedTuple):
    """What to fetch for one system and architecture."""

    system: str
    architecture: str
    packages: Sequence[str]
    repositories: Sequence[Repository]


def name_of(item: Mapping[str, Any]) -> str:
    """Also takes `Debian 12`, `bookworm` and `rocky-9.4`."""
    written = str(item.get("name", "")).strip().lower()
    parts = re.fullmatch(r"([a-z]+)[ :_-]?([\d.]+)", written)
    return system_name({"id": parts[1], "version_id": parts[2]}) if parts else next((name for name, code in CODENAMES.items() if code == written), written)


def package_format(system: str) -> str:
    return "deb" if system.partition("-")[0] in DEBIAN_LIKE else "rpm"


def _list(value: Any) -> list[Any]:
    return value.replace(",", " ").split() if isinstance(value, str) else value if isinstance(value, list) else [value] if value else []


def _key_faults(where: str, given: Mapping[str, Any], patterns: Mapping[str, str]) -> Iterator[Fault]:
    for key, value in given.items():
        if key not in patterns:
            # Without a space after the colon, YAML makes a value a part of its key.
            yield f"{where} has the unknown key {re.split('[:=]', str(key))[0]}", f"the keys are {', '.join(patterns)}"
        elif patterns[key] and value not in (None, ""):
            if not all(isinstance(text, str) and re.fullmatch(patterns[key], text) for text in (_list(value) if key in LISTS else [value])):
                special = {"url": "begin it with https:// or http://, and write a login as username and password", "architectures": "write amd64 or arm64"}
                yield f"{where} has an invalid value of {key}", special.get(key, "write a list of names" if key in LISTS else "write one line, in quotes")


def faults(items: Sequence[Mapping[str, Any]]) -> Iterator[Fault]:
    names = [name_of(item) for item in items]
    for number, (name, item) in enumerate(zip(names, items)):
        if name not in NAMES:
            yield f"its entry {number + 1} has no name of a supported system", f"write one of {', '.join(NAMES)}"
            continue
        if name in names[:number]:
            yield f"has {name} twice", "write one entry for each system"
        yield from _key_faults(name, item, SYSTEM_KEYS)
        for repository in _list(item.get("repositories")):
            if isinstance(repository, Mapping) and repository.get("url"):
                yield from _key_faults(f"a repository of {name}", repository, REPOSITORY_KEYS)
            else:
                yield f"a repository of {name} has no url", "write repositories: [{url: https://mirror.example.org/path}]"


def _public_repositories(system: str, architecture: str, packages: Sequence[str]) -> list[dict[str, Any]]:
    (distribution, version), code = system.split("-"), CODENAMES.get(system)
    if distribution == "debian":
        site = "https://deb.debian.org/debian"
        return [{"url": site, "suites": [code, f"{code}-updates"]}, {"url": f"{site}-security", "suites": [f"{code}-security"]}]
    if distribution == "ubuntu":
        site = "http://archive.ubuntu.com/ubuntu" if architecture == "amd64" else "http://ports.ubuntu.com/ubuntu-ports"
        return [{"url": site, "suites": [code, f"{code}-updates", f"{code}-security"]}]
    if distribution not in EL_SITES:
        return []
    # From 10 on, EPEL's plain number is built for CentOS Stream, which is ahead of the others.
    branch = version if version == "9" or distribution == "centos" else f"{version}z"
    epel = [{"url": EPEL.format(branch), "key": f"{RPM_KEY}EPEL-{version}"}] if OF_EPEL & set(packages) else []
    return [*({"url": f"{EL_SITES[distribution][0]}/{part}/$basearch/os"} for part in ("BaseOS", "AppStream")), *epel]


def _usual_key(system: str) -> str:
    distribution, version = system.split("-")
    if distribution in DEBIAN_LIKE:
        return f"/usr/share/keyrings/{distribution}-archive-keyring.gpg"
    if system == "centos-9":
        return f"{RPM_KEY}centosofficial"
    return RPM_KEY + EL_SITES[distribution][1].format(version) if distribution in EL_SITES else ""


def select(inputs: ClusterInputs, system: str, architecture: str) -> Selection:
    """For an input without faults."""
    item = next(item for item in inputs.bundle_systems if name_of(item) == system)
    packages = sorted({*all_packages(inputs, package_format(system)), *_list(item.get("packages"))})
    repositories = [
        Repository(
            url=without_login(given["url"]).rstrip("/"),
            key=os.path.expanduser(given.get("key") or item.get("key") or _usual_key(system)),
            suites=_list(given.get("suites") or CODENAMES.get(system)),
            components=_list(given.get("components") or ("main universe" if system.startswith("ubuntu") else "main")),
            username=given.get("username") or unquote(urlsplit(given["url"]).username or ""),
            password=given.get("password") or unquote(urlsplit(given["url"]).password or ""),
        )
        for given in _list(item.get("repositories")) or _public_repositories(system, architecture, packages)
        if architecture in _list(given.get("architectures") or architecture)
    ]
    return Selection(system, architecture, packages, repositories)
