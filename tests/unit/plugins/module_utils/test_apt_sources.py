# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What apt takes packages from."""

from __future__ import annotations

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._software.apt_sources import Source, missing, parse_deb822, parse_list, render

DOCKER = "https://download.docker.com/linux/debian"
OWN = Source("containerd.sources", DOCKER, "bookworm", ("stable",), "/etc/apt/keyrings/containerd.asc")
# As Docker's and upstream's guides write them.
BY_GUIDES = """\
deb [arch=amd64 signed-by=/etc/apt/keyrings/docker.asc] https://download.docker.com/linux/debian bookworm stable
# deb https://download.docker.com/linux/debian bookworm test
deb-src https://deb.debian.org/debian bookworm main
  deb https://deb.debian.org/debian bookworm main contrib # the archive
deb [signed-by=/etc/apt/keyrings/kubernetes-apt-keyring.gpg] https://pkgs.k8s.io/core:/stable:/v1.37/deb/ /
"""
DEB822 = """\
# Docker's guide since 2025
Types: deb deb-src
URIs: https://download.docker.com/linux/debian/
Suites: bookworm
Components: stable
Signed-By:
 -----BEGIN PGP PUBLIC KEY BLOCK-----
 .
 mQINBFit
 -----END PGP PUBLIC KEY BLOCK-----

Types: deb
Enabled: no
URIs: https://off.example.org
Suites: x

Types: deb-src
URIs: https://source.example.org
Suites: x
"""


def test_the_one_line_format() -> None:
    assert list(parse_list(BY_GUIDES, "a.list")) == [
        Source("a.list", DOCKER, "bookworm", ("stable",), "/etc/apt/keyrings/docker.asc"),
        Source("a.list", "https://deb.debian.org/debian", "bookworm", ("main", "contrib"), ""),
        Source("a.list", "https://pkgs.k8s.io/core:/stable:/v1.37/deb/", "/", (), "/etc/apt/keyrings/kubernetes-apt-keyring.gpg"),
    ]


def test_the_format_of_paragraphs() -> None:
    (source,) = parse_deb822(DEB822, "a.sources")
    assert (source.uri, source.suite, source.components) == (f"{DOCKER}/", "bookworm", ("stable",))
    assert source.signed_by.startswith("-----BEGIN") and source.signed_by.endswith("BLOCK-----")
    # What is written with that key is read again with it.
    assert list(parse_deb822(render(source), "a.sources")) == [source]


@pytest.mark.parametrize(
    ("others", "left"),
    [
        pytest.param([], OWN, id="nobody has it"),
        pytest.param(list(parse_list(BY_GUIDES, "docker.list")), None, id="somebody has it"),
        pytest.param(list(parse_deb822(DEB822, "docker.sources")), None, id="in the other format, with a slash"),
        pytest.param([OWN._replace(suite="trixie", signed_by="x")], OWN, id="another release is another repository"),
        pytest.param(
            [OWN._replace(components=("test",), signed_by="x.gpg")], OWN._replace(signed_by="x.gpg"), id="another part of it, whose key is the only one"
        ),
        pytest.param([OWN._replace(components=("test",), signed_by="")], OWN._replace(signed_by=""), id="which may be one of apt's own"),
    ],
)
def test_one_repository_has_one_key(others: list[Source], left: Source | None) -> None:
    assert missing(OWN, others) == left
