# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Packages of the distribution that a host cannot get."""

from __future__ import annotations

import os

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._software import distribution_probe
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.package_proxy import Proxies

DIRECT = Proxies("", "")
UNKNOWN = "E: Unable to locate package iptables\n"
SOURCES = (
    "'http://a.example/debian/dists/trixie/InRelease' a.example_debian_dists_trixie_InRelease 0 \n"
    "'http://b.example/debian/dists/trixie/InRelease' b.example_debian_dists_trixie_InRelease 0 \n"
)


@pytest.fixture(autouse=True)
def without_proxies(monkeypatch):
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        monkeypatch.delenv(name)


def having(root, program):
    (root / "usr/bin").mkdir(parents=True)
    (root / "usr/bin" / program).touch()
    return root


@pytest.mark.parametrize(
    ("said", "sources", "down", "lacking"),
    [(UNKNOWN, SOURCES, "ab", ["iptables"]), (UNKNOWN, "", "", ["iptables"]), (UNKNOWN, SOURCES, "a", []), ("", SOURCES, "ab", [])],
)
def test_apt_without_lists_needs_one_source_that_answers(tmp_path, monkeypatch, said, sources, down, lacking):
    def apt(argv):
        return {"install": Result(100 if said else 0, "", said), "update": Result(0, sources, "")}.get(argv[1], Result(0, "", ""))

    failing = [f"http://{name}.example/debian" for name in down]
    monkeypatch.setattr(distribution_probe, "unreachable", lambda urls, _timeout: {url: "Connection refused" for url in urls if url in failing})
    assert list(distribution_probe.apt_cannot_get(["iptables", "haproxy"], DIRECT, [], 1, apt, having(tmp_path, "apt-get"))) == lacking


@pytest.mark.parametrize(
    ("installed", "answer", "proxies", "lacking"),
    [
        (False, Result(0, "", ""), DIRECT, True),
        (False, Result(1, "", "Error: Failed to download metadata for repo 'baseos'"), DIRECT, True),
        (False, Result(0, "iptables-nft-0:1.8.11-9.el10.x86_64\n", ""), DIRECT, False),
        (False, Result(124, "", ""), DIRECT, False),
        (False, Result(1, "", ""), Proxies("", "http://proxy.example:3128"), False),
        (True, Result(1, "", ""), DIRECT, False),
    ],
)
def test_dnf_is_asked_for_what_is_not_installed(tmp_path, installed, answer, proxies, lacking):
    def runner(argv):
        return Result(int(not installed), "", "") if argv[0] == "rpm" else answer

    assert bool(distribution_probe.dnf_cannot_get(["iptables-nft"], proxies, runner, having(tmp_path, "dnf"))) is lacking


@pytest.mark.parametrize(("variable", "lacking"), [("https_proxy", False), ("http_proxy", False), ("ALL_PROXY", False), ("no_proxy", True)])
def test_dnf_may_reach_its_repositories_through_the_proxy_of_the_environment(tmp_path, monkeypatch, variable, lacking):
    monkeypatch.setenv(variable, "http://proxy.example:3128")
    found = distribution_probe.dnf_cannot_get(["haproxy"], DIRECT, lambda _argv: Result(1, "", ""), having(tmp_path, "dnf"))
    assert bool(found) is lacking
