# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Provide Helm on a control plane."""

from __future__ import annotations

import hashlib
import http.client
import io
import os
import tarfile
import urllib.request
from collections.abc import Mapping
from pathlib import Path
from typing import NamedTuple
from urllib.parse import urlsplit

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.files import read_stream
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls.logins import basic, login_of, without_login
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls.redirects import Redirects
from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_files import sha256_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.package_proxy import is_excepted

# Not in PATH, where the owner may have another one.
INSTALLED = Path("/usr/local/libexec/quorum-kubeadm/helm")
VERSION = "4.3.2"
URL = "https://get.helm.sh"
ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}
SECONDS = 30


class Source(NamedTuple):
    """Where Helm comes from: a bundle if there is a checksum, otherwise a URL."""

    version: str = VERSION
    url: str = URL
    sha256: str = ""
    staged: str = ""
    """The bundle's file, once it is on this host."""


def _version(program: Path) -> str:
    return run([str(program), "version", "--template={{.Version}}"], timeout=SECONDS).stdout


def is_installed(source: Source) -> bool:
    if not os.access(INSTALLED, os.X_OK):
        return False
    if source.sha256:
        return sha256_of(str(INSTALLED)) == source.sha256
    return _version(INSTALLED) == f"v{source.version}"


def _get(url: str, login: Mapping[str, str], proxy: Mapping[str, str]) -> bytes:
    schemes = () if is_excepted(urlsplit(url).hostname or "", proxy.get("no_proxy", "").split(",")) else ("http", "https")
    handler = urllib.request.ProxyHandler({scheme: proxy[f"{scheme}_proxy"] for scheme in schemes if proxy.get(f"{scheme}_proxy")})
    request = urllib.request.Request(url, headers={"Authorization": f"Basic {basic(login)}"} if login else {})
    try:
        with urllib.request.build_opener(handler, Redirects).open(request, timeout=SECONDS) as answer:
            return read_stream(answer)
    except (OSError, http.client.HTTPException) as error:
        raise Refused(f"Helm cannot be downloaded from {url}: {error}; correct cluster_helm_version, or write a mirror into cluster_helm_url") from None


def download(source: Source, proxy: Mapping[str, str]) -> bytes:
    """The program out of upstream's archive, which must match the checksum beside it."""
    machine = os.uname().machine
    platform = f"linux-{ARCHITECTURES.get(machine, machine)}"
    url = f"{without_login(source.url).rstrip('/')}/helm-v{source.version}-{platform}.tar.gz"
    checksum, archive = (_get(one, login_of(source.url), proxy) for one in (f"{url}.sha256sum", url))
    if checksum.split()[:1] != [hashlib.sha256(archive).hexdigest().encode()]:
        raise Refused(f"{url} does not match its checksum; run again, or correct the mirror")
    try:
        with tarfile.open(fileobj=io.BytesIO(archive)) as files:
            return (files.extractfile(f"{platform}/helm") or io.BytesIO()).read()
    except (tarfile.TarError, KeyError):
        raise Refused(f"{url} does not contain {platform}/helm; correct the mirror") from None


def _require_helm_4(path: Path) -> None:
    version = _version(path)
    if not version.startswith("v4."):
        raise Refused(f"Helm has the version {version or 'unknown'}; provide Helm 4, such as {VERSION}")


def provide(source: Source, proxy: Mapping[str, str], path: Path) -> None:
    """Write the program to a path, whole or not at all."""
    if source.sha256 and sha256_of(source.staged) != source.sha256:
        raise Refused("bin/helm of the bundle does not match SHA256SUMS; make or copy the bundle again")
    content = Path(source.staged).read_bytes() if source.sha256 else download(source, proxy)
    path.parent.mkdir(mode=0o755, parents=True, exist_ok=True)
    with atomic.writing(path, 0o755, check=_require_helm_4) as file:
        file.write(content)
