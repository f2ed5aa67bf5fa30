# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""HAProxy's configuration by the role's inputs."""

from __future__ import annotations

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from builders.timings import ROLES, configured


@pytest.mark.parametrize(("certificate", "tls"), [("", ""), ("a secret", " ssl crt /etc/haproxy/kubernetes-statistics.pem ssl-min-ver TLSv1.2")])
def test_the_statistics_page_is_behind_tls_where_there_is_a_certificate(certificate: str, tls: str) -> None:
    text = configured("haproxy", "haproxy.cfg.j2", haproxy_statistics_address="192.0.2.11", haproxy_statistics_certificate=certificate)
    assert f"    bind 192.0.2.11:1080{tls}\n    http-request auth" in text and "a secret" not in text


WATCHER, HAPROXY = "quorum-proxy-state.service", "haproxy.service"


@pytest.mark.parametrize(
    ("missing", "idle"),
    [([HAPROXY, WATCHER], []), ([WATCHER], []), ([WATCHER], [HAPROXY]), ([], [WATCHER])],
    ids=["a new machine", "HAProxy runs", "HAProxy is there", "the watcher was stopped"],
)
def test_the_watcher_runs_whoever_has_installed_haproxy(missing: list[str], idle: list[str]) -> None:
    """HAProxy wants it when it starts; the reload of one that runs starts nothing."""
    loader = DataLoader()
    tasks = loader.load_from_file(str(ROLES / "haproxy" / "tasks" / "main.yml"), trusted_as_template=True)
    (started,) = [task["loop"] for task in tasks if task["name"] == "Start HAProxy"]
    variables = {"__haproxy_configured": {"missing_units": missing, "idle_units": idle}}
    assert list(Templar(loader=loader, variables=variables).template(started)) == [unit for unit in (HAPROXY, WATCHER) if unit in missing + idle]


def test_with_health_reporters_one_rare_check_reaches_the_api_servers() -> None:
    text = configured("haproxy", "haproxy.cfg.j2", haproxy_health_port=16445, haproxy_check_interval=1000)
    (over_tls,) = [section for section in text.split("\nbackend ") if "check-ssl" in section]
    assert over_tls.startswith("reachable_api_servers") and "inter 300000ms" in over_tls
    assert text.count("check port 16445") == 3 and "\n    default_backend unchecked_api_servers\n" in text


def test_without_them_haproxy_checks_the_api_servers_itself() -> None:
    text = configured("haproxy", "haproxy.cfg.j2")
    assert text.count("check-ssl") == 3 and "check port" not in text and "reachable_api_servers" not in text


def test_the_address_for_etcd_of_earlier_releases_means_a_health_reporter() -> None:
    older = {"haproxy_etcd_address": "192.0.2.11", "haproxy_etcd_port": 7000}
    assert configured("haproxy", "haproxy.cfg.j2", **older).count("check port 7000") == 3
