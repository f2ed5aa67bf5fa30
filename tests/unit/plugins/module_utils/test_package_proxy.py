# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The HTTP proxy of package managers, and what is asked without it."""

from __future__ import annotations

from collections.abc import Sequence

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.package_proxy import Proxies, apt_text, dnf_text, is_excepted, proxy_of_apt

# Of EL 9.
DNF_CONF = "[main]\ngpgcheck=1\ninstallonly_limit=3\nclean_requirements_on_remove=True\nbest=True\nskip_if_unavailable=False\n"
PROXY = "http://ops:p%40ss@proxy.example.org:3128/"


@pytest.mark.parametrize(
    ("host", "exceptions", "excepted"),
    # As in the tests of golang.org/x/net/http/httpproxy (proxy_test.go, UseProxyTests).
    [
        ("localhost", [], True),
        ("127.0.0.1", [], True),
        ("127.0.0.2", [], True),
        ("::1", [], True),
        ("barbaz.net", ["barbaz.net"], True),
        ("www.barbaz.net", ["barbaz.net"], True),
        ("foobar.com", [".foobar.com"], False),
        ("www.foobar.com", [".foobar.com"], True),
        ("foofoobar.com", ["foobar.com"], False),
        ("baz.com", ["barbaz.net"], False),
        ("LOCALHOST.NET", ["localhost.net"], True),
        ("foo.baz.quux", ["*.baz.quux"], True),
        ("192.168.1.3", ["192.168.1.0/24"], True),
        ("192.168.1.3", ["192.168.1.4", "example.org", "fd00::/8"], False),
        ("2001:db8::52:0:2", ["2001:db8::52:0:0/104"], True),
    ],
)
def test_what_is_asked_directly(host: str, exceptions: list[str], excepted: bool) -> None:
    assert is_excepted(host, exceptions) == excepted


def test_apt_knows_the_proxy_and_the_hosts_that_need_none() -> None:
    text = apt_text(Proxies("http://proxy.example.org:3128", ""), ["mirror.example.org"])
    assert text.splitlines()[1:] == ['Acquire::http::Proxy "http://proxy.example.org:3128";', 'Acquire::http::Proxy::mirror.example.org "DIRECT";']


@pytest.mark.parametrize(
    ("url", "proxy"),
    [
        ("http://deb.debian.org/debian", "http://192.0.2.1:3128"),
        ("https://pkgs.k8s.io/core:/stable:/v1.37/deb/Release.key", "http://192.0.2.1:3128"),
        ("https://mirror.example.org/Release.key", "DIRECT"),
    ],
)
def test_the_proxy_that_apt_asks(url: str, proxy: str) -> None:
    def apt_config(argv: Sequence[str], stdin: str | None = None) -> Result:
        """Of apt 2.6.1."""
        return Result(0, "Acquire::http::Proxy http://192.0.2.1:3128\nAcquire::http::Proxy::mirror.example.org DIRECT\n", "")

    assert proxy_of_apt(url, apt_config) == proxy
    assert proxy_of_apt(url, lambda argv, stdin=None: Result(0, "", "")) == ""


def test_dnf_gets_a_proxy_and_loses_it_again() -> None:
    proxied = dnf_text(DNF_CONF, PROXY)
    assert proxied.splitlines()[1:6] == [
        "# quorum.kubeadm: HTTP proxy",
        "proxy=http://proxy.example.org:3128",
        "proxy_username=ops",
        "proxy_password=p@ss",
        "# quorum.kubeadm: end",
    ]
    assert dnf_text(proxied, PROXY) == proxied
    assert dnf_text(proxied, "") == DNF_CONF
    # One that somebody has written before.
    assert dnf_text(f"{DNF_CONF}proxy = http://old.example.org\n", PROXY) == proxied
    assert dnf_text("", "http://p:1") == "[main]\n# quorum.kubeadm: HTTP proxy\nproxy=http://p:1\n# quorum.kubeadm: end\n"
