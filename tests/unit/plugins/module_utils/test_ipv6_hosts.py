# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What IPv6 needs on a host."""

import runpy
from pathlib import Path

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.node_settings import keeping_advertisements, sysctl_file
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import loopback

from builders.machines import lay_out

FORWARDING, ACCEPT = {"net.ipv6.conf.all.forwarding": "1"}, "net/ipv6/conf/eth0/accept_ra"


@pytest.fixture
def root(tmp_path):
    return lay_out(tmp_path, {"proc/net/ipv6_route": "ipv6_route_advertised.txt", f"proc/sys/{ACCEPT}": "1", "proc/sys/net/ipv6/conf/lo/accept_ra": "1"})


def test_advertisements_are_accepted_before_forwarding_and_while_the_router_is_away(root):
    settings = keeping_advertisements(FORWARDING, "", root)
    assert list(settings.items()) == [(ACCEPT, "2"), *FORWARDING.items()]
    (root / "proc/net/ipv6_route").write_text("")
    assert (keeping_advertisements(FORWARDING, sysctl_file(settings), root), keeping_advertisements(FORWARDING, "", root)) == (settings, FORWARDING)


@pytest.mark.parametrize("settings", [{"net.ipv4.ip_forward": "1"}, {**FORWARDING, "net.ipv6.conf.eth0.accept_ra": "0"}])
def test_nothing_is_added_without_forwarding_or_against_the_user(root, settings):
    assert keeping_advertisements(settings, "", root) == settings


def test_the_health_reporter_which_cannot_import_it_has_the_same_loopback():
    own = runpy.run_path(str(Path(__file__).parents[4] / "roles/health_reporter/files/api_health.py"))["loopback"]
    assert [(loopback(address), own(address)) for address in ("192.0.2.1", "fd00::1")] == [("127.0.0.1",) * 2, ("::1",) * 2]
