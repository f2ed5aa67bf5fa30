# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The exporter: what it makes of captured answers, and whom it serves."""

from __future__ import annotations

import ipaddress
import json
import socket
import subprocess
import threading
from datetime import datetime, timezone
from pathlib import Path

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.scheduled_snapshots import next_due
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import FAILURES, request
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd import EtcdError
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.procedure_lease import borrowed, lease
from ansible_collections.quorum.kubeadm.plugins.module_utils._metrics import collectors, exporter, exposition, listeners
from ansible_collections.quorum.kubeadm.plugins.module_utils._metrics.exposition import Sample

from builders.machines import lay_out

FIXTURES = Path(__file__).parents[2] / "fixtures"
ETCD = json.loads((FIXTURES / "cluster/etcd_upkeep.json").read_text())
LOOPBACK, OTHERS = [ipaddress.ip_network("127.0.0.0/8")], [ipaddress.ip_network("192.0.2.0/24"), ipaddress.ip_network("::/1")]


def values(samples):
    return {" ".join([one.name, *one.labels.values()]): one.value for one in samples}


@pytest.mark.needs("promtool")
def test_promtool_accepts_every_metric_and_any_label():
    text = exposition.text(Sample(name, 1798459200.2, {"member": label}) for label in ('a"\\\n', "b") for name in exposition.METRICS)
    assert 'quorum_vip_held{member="b"} 1798459200\n' in text
    subprocess.run(["promtool", "check", "metrics"], input=text, text=True, check=True)


def test_a_host_without_a_cluster_reports_only_that_its_collectors_work(tmp_path):
    assert {(one.name, one.value) for one in collectors.Collection(tmp_path).samples()} == {("collector_success", True)}


def test_each_virtual_ip_is_reported(tmp_path):
    configuration = "virtual_ipaddress {\n 198.18.66.10 dev eth0\n}\nvirtual_ipaddress_excluded {\n fd00::10 dev eth0\n}\n"
    lay_out(tmp_path, {"etc/systemd/system/keepalived.service.d/quorum-kubeadm.conf": "", "etc/keepalived/keepalived.conf": configuration})
    answers = {"ip": Result(0, (FIXTURES / "proxy/ip_address.json").read_text(), ""), "systemctl": Result(3, "inactive", "")}
    found = values(collectors.keepalived(tmp_path, lambda argv: answers[argv[0]]))
    assert found == {"proxy_up keepalived": 0, "vip_held 198.18.66.10": 1, "vip_held fd00::10": 0}


def test_a_haproxy_that_hangs_is_down(tmp_path):
    def hangs(_command):
        raise TimeoutError

    lay_out(tmp_path, {"etc/systemd/system/haproxy.service.d/quorum-kubeadm.conf": ""})
    assert values(collectors.haproxy(tmp_path, hangs)) == {"proxy_up haproxy": 0}
    found = values(collectors.haproxy(tmp_path, lambda _command: (FIXTURES / "proxy/show_stat_haproxy_2_6.csv").read_text()))
    assert found == {"proxy_up haproxy": 1, "proxy_server_up api": 1, "proxy_server_up closed": 0, "proxy_server_up nobody": 0}


def test_etcd_with_a_lost_member_and_an_alarm():
    def ask(url, _body):
        if ".13:" in url:
            raise EtcdError("timed out")
        return ETCD.get(f"{url} with NOSPACE") or ETCD.get(url) or ETCD["/v3/cluster/member/list"]

    endpoints = ["https://198.18.64.13:2379", "https://198.18.64.11:2379"]
    members = {"etcd_member_healthy cp1": 1, "etcd_member_healthy cp2": 1, "etcd_member_healthy cp3": 0}
    assert values(collectors.etcd_samples(ask, endpoints)) == {"etcd_has_leader": 1, **members, "etcd_alarm NOSPACE": 1, "etcd_alarm CORRUPT": 0}
    assert values(collectors.etcd_samples(ask, endpoints[:1]))["etcd_has_leader"] == 0


@pytest.mark.parametrize("failed", ["", "cp2: not ready"])
def test_the_lease_of_a_procedure(failed):
    found = values(collectors.lease_samples(lease("run", "upgrade", "", failed, None, datetime.fromtimestamp(1000, timezone.utc))))
    assert found == {"procedure_failed upgrade": bool(failed), "procedure_last_step_timestamp_seconds upgrade": 1000}


@pytest.mark.parametrize("name", ["site", "drill", "reset"])
def test_a_borrowed_lease_has_an_age_and_silences_no_alert(name):
    found = values(collectors.lease_samples(borrowed("run", name, None, datetime.fromtimestamp(1000, timezone.utc))))
    assert found == {f"procedure_last_step_timestamp_seconds {name}": 1000}


@pytest.mark.parametrize(
    ("shown", "due"),
    [
        ("    Next elapse: Tue 2026-12-29 00:00:00 UTC\n", "2026-12-29T00:00:00Z"),
        ("    Next elapse: Tue 2026-12-29 00:00:00 CET\n       (in UTC): Mon 2026-12-28 23:00:00 UTC\n", "2026-12-28T23:00:00Z"),
        ("    Next elapse: never\n", None),
    ],
)
def test_the_next_snapshot_is_due_by_the_schedule(tmp_path, shown, due):
    def runner(argv):
        assert argv[2:] == ["--base-time=@1798459200", "daily"]
        return Result(0, shown, "")

    assert next_due(lay_out(tmp_path, {"timer": "[Timer]\nOnCalendar=daily\n"}) / "timer", "2026-12-28T12:00:00Z", runner) == due


def test_a_collector_that_fails_or_hangs_costs_only_its_own_metrics(tmp_path, monkeypatch):
    released = threading.Event()

    def hangs(_root):
        yield Sample("endpoint_up", released.wait(600))

    def fails(root):
        yield Sample("vip_held", int((root / "absent").read_text()))

    def works(_root):
        yield Sample("proxy_up", 1)

    def wait(futures, seconds, real=collectors.wait):
        """The deadline begins when the two that end have had the processor."""
        real(list(futures)[1:], 60)
        real(futures, seconds)

    monkeypatch.setattr(collectors, "wait", wait)
    collection = collectors.Collection(tmp_path, [hangs, fails, works], deadline=0.01)
    *_earlier, last = (values(collection.samples()) for _scrape in range(3))
    released.set()
    assert last == {"collector_success hangs": 0, "collector_success fails": 0, "collector_success works": 1, "proxy_up": 1}


def test_only_ports_on_the_loopback_address_are_forwarded(tmp_path):
    lay_out(tmp_path, {f"proc/net/{table}": (FIXTURES / f"node/proc_net_{table}").read_text() for table in ("tcp", "tcp6")})
    assert listeners.on_loopback([22, 2380, 2381, 10249], tmp_path) == {("127.0.0.1", 2381), ("127.0.0.1", 10249)}


@pytest.fixture(name="port")
def serving():
    server = listeners.Listener("127.0.0.1", 0, LOOPBACK, exporter.handler(lambda: b"x" * 300_000))
    yield server.socket.getsockname()[1]
    server.stop()


@pytest.mark.needs("linux")
def test_a_port_is_forwarded_only_while_its_component_listens(port):
    forwarding = listeners.Forwarding("127.0.0.2", LOOPBACK)
    forwarding.follow({("127.0.0.1", port)})
    for _scrape in range(listeners.MAX_CONNECTIONS + 1):
        assert request("127.0.0.2", port, "/metrics", None, 120) == (200, "x" * 300_000)
    assert request("127.0.0.2", port, "/", None, 120).status == 404
    forwarding.follow(set())
    socket.create_server(("127.0.0.2", port)).close()


@pytest.mark.needs("linux")
def test_a_client_outside_the_networks_gets_nothing(port, caplog):
    forwarding = listeners.Forwarding("127.0.0.2", OTHERS)
    forwarding.follow({("127.0.0.1", port)})
    for _attempt in range(2):
        with pytest.raises(FAILURES):
            request("127.0.0.2", port, "/metrics", None, 120)
    forwarding.follow(set())
    assert caplog.text.count("refused 127.0.0.") == 1
