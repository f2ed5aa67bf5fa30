# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which versions a repository of packages has, asked from the controller before a node needs one.

Nodes may have a way to it that the controller lacks, and the other way round: only a clear answer counts.
"""

from __future__ import annotations

import gzip
import io
import re
from urllib.error import HTTPError

from ansible.module_utils.urls import ConnectionError as UrlConnectionError, SSLValidationError, open_url

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import DOWNLOAD_FAILURES
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.files import read_stream
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls.redirects import opened
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.machine import System
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import release

# Seconds.
PATIENCE = 5
# What `uname -m` says, as Debian says it.
DEBIAN_ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64", "ppc64le": "ppc64el"}


class NoAnswer(Exception):
    """Nobody says what there is."""


def read(url: str) -> bytes | None:
    """What is behind a URL; None where its server says that there is nothing. Raises NoAnswer."""
    try:
        with opened(open_url, url, timeout=PATIENCE, http_agent="quorum.kubeadm") as answer:
            return read_stream(answer)
    except HTTPError as error:
        # The store behind upstream's repository says so of everything that it does not have.
        if error.code in (404, 410) or (error.code == 403 and re.match("https?://pkgs[.]k8s[.]io/", url)):
            return None
        raise NoAnswer from error
    except (*DOWNLOAD_FAILURES, SSLValidationError, UrlConnectionError, ValueError) as error:
        raise NoAnswer from error


def _decompressed(index: bytes) -> bytes:
    return read_stream(gzip.open(io.BytesIO(index)))


def _index_of_deb(url: str) -> str | None:
    for name in ("Packages", "Packages.gz"):
        found = read(f"{url}/{name}")
        if found is not None:
            return (_decompressed(found) if name.endswith(".gz") else found).decode("utf-8", "replace")
    return None


def _index_of_rpm(url: str) -> str | None:
    listed = read(f"{url}/repodata/repomd.xml")
    if listed is None:
        return None
    primary = re.search(r'href="(repodata/[^"]*primary\.xml\.gz)"', listed.decode("utf-8", "replace"))
    found = read(f"{url}/{primary[1]}") if primary else None
    if found is None:
        raise NoAnswer
    return _decompressed(found).decode("utf-8", "replace")


FORMS = {
    "deb": (_index_of_deb, r"^Package: {}\n(?:[^\n]+\n)*?Version: (?:[0-9]+:)?([0-9]+\.[0-9]+\.[0-9]+)"),
    "rpm": (_index_of_rpm, r"<name>{}</name>.*?<version [^>]*ver=\"([0-9]+\.[0-9]+\.[0-9]+)\""),
}


def place_of_docker(system: System) -> str:
    """Where Docker's repository has the packages for a system, whose kin of CentOS all find theirs under that name."""
    if system["packages"] == "deb":
        architecture = DEBIAN_ARCHITECTURES.get(system["architecture"], system["architecture"])
        return f"{system['id']}/dists/{system['codename']}/stable/binary-{architecture}"
    return f"centos/{system['version_id'].partition('.')[0]}/{system['architecture']}/stable"


def versions(url: str, form: str, package: str) -> list[str] | None:
    """The versions of a package in the repository at a URL, the newest last; none of them where there is no repository, and None where nobody says."""
    look, expression = FORMS[form]
    try:
        index = look(url)
    except (NoAnswer, *DOWNLOAD_FAILURES):
        return None
    found = re.findall(expression.format(re.escape(package)), index or "", re.MULTILINE | re.DOTALL)
    return sorted(set(found), key=lambda text: release(text) or ())
