# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every alert rule and the dashboard's verdict, evaluated by promtool. Each case differs in a few series from a healthy cluster of three control planes."""

from __future__ import annotations

import re
import subprocess
from pathlib import Path

import pytest
import yaml
from ansible_collections.quorum.kubeadm.plugins.module_utils._metrics.exposition import METRICS, PREFIX
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill import drill_alerts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.monitoring import dashboard
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.monitoring.files import RULES_SOURCE

from builders.needs import need

DOCS = Path(__file__).parents[3] / "docs/operations"
ALERTS = [rule for rule in yaml.safe_load(RULES_SOURCE.read_text())["groups"][0]["rules"] if "alert" in rule]
HOSTS = ("cp1", "cp2", "cp3")
DAY = 86400
FSYNC = "etcd_disk_wal_fsync_duration_seconds_bucket"
# By name, node and further labels. A value is a constant, or a start and a step for each minute.
HEALTHY = {
    f"{name} {host} {labels}".strip(): value
    for host in HOSTS
    for name, labels, value in (
        ("up", "", 1),
        ("quorum_vip_held", "address=192.0.2.10", int(host == "cp1")),
        *(("quorum_proxy_up", f"daemon={daemon}", 1) for daemon in ("haproxy", "keepalived")),
        *(("quorum_proxy_server_up", f"server={other}", 1) for other in HOSTS),
        *(("quorum_etcd_member_healthy", f"member={other}", 1) for other in HOSTS),
        *((f"quorum_{name}", "", 1) for name in ("api_server_ready", "endpoint_up", "etcd_has_leader")),
        ("quorum_etcd_alarm", "alarm=NOSPACE", 0),
        ("quorum_certificate_not_before_timestamp_seconds", "certificate=apiserver", -365 * DAY),
        ("quorum_certificate_not_after_timestamp_seconds", "certificate=apiserver", 31 * DAY),
        ("quorum_snapshot_due_timestamp_seconds", "kind=uploaded", 0),
        ("quorum_renewal_failed", "", 0),
        ("quorum_snapshot_failed", "kind=uploaded", 0),
        ("quorum_collector_success", "collector=procedure", 1),
        ("etcd_mvcc_db_total_size_in_bytes", "job=kube-etcd", 79),
        ("etcd_server_quota_backend_bytes", "job=kube-etcd", 100),
        *((FSYNC, f"job=kube-etcd le={bound}", "0+100") for bound in ("0.008", "0.256", "+Inf")),
    )
}
# A pattern selects series, and None removes them. A key that selects none is a new series.
UNSCRAPED = {r"\w+ cp1": None, "up cp1": 0}
LOST = {".*=cp1": 0, **UNSCRAPED, "quorum_vip_held cp2": 1}
OF_LOSS = "HostDown ProxyBackendDown EtcdMemberDown"
BORROWED = "quorum_procedure_last_step_timestamp_seconds cp2 procedure=drill"
FIVE = {f"quorum_etcd_member_healthy cp2 member={member}": 1 for member in ("cp4", "cp5")}


def procedure(failed, last_step):
    return {"quorum_procedure_failed cp2 procedure=upgrade": failed, "quorum_procedure_last_step_timestamp_seconds cp2 procedure=upgrade": last_step}


# The changes, the alerts (! is critical), and whether the cluster can lose a machine.
CASES = {
    "healthy": ({}, "", True),
    "no VIP": ({"quorum_vip_held|quorum_endpoint_up|.*keepalived": 0}, "VirtualIPMissing! ProxyDown", False),
    "no VIP after its host was lost": ({**LOST, "quorum_vip_held|quorum_endpoint_up": 0}, f"VirtualIPMissing! EtcdQuorumAtRisk! {OF_LOSS}", False),
    "only the exporter of the VIP's host is down": (UNSCRAPED, "HostDown", True),
    "separate proxies are down": ({"quorum_(vip|proxy)": None, "up lb1 role=proxy": 0, "quorum_endpoint_up": 0}, "EndpointDown! HostDown", False),
    "two VIPs": ({"quorum_vip_held cp2": 1}, "VirtualIPDuplicated!", True),
    "an endpoint without proxies": ({"quorum_(vip|proxy)": None}, "", True),
    "that endpoint is down": ({"quorum_(vip|proxy)": None, "quorum_endpoint_up": 0}, "EndpointDown!", False),
    "a standby's keepalived": ({".* cp2 daemon=keepalived": 0}, "ProxyDown", True),
    "one daemon on each standby": ({".* cp2 daemon=keepalived|.* cp3 daemon=haproxy": 0}, "ProxyDown", False),
    "a proxy has one API server": ({".* cp1 server=cp[23]": 0}, "ProxyBackendDown", False),
    "a forwarded port with one node": ({"quorum_forwarded_servers_up cp1 port=80": 1}, "", True),
    "a forwarded port at the VIP": ({"quorum_forwarded_servers_up cp1 port=80": 0}, "ForwardedPortDown!", True),
    "a forwarded port on a standby": ({"quorum_forwarded_servers_up cp2 port=80": 0}, "ForwardedPortDown", True),
    "an API server": ({"quorum_api_server_ready cp2": 0}, "APIServerNotReady", True),
    "no quorum": ({"quorum_(api_server|etcd)": 0}, "APIDown! EtcdNoLeader! APIServerNotReady", False),
    "all control planes": ({"quorum_": None, "up": 0}, "APIDown! HostDown", False),
    "one of three machines": (LOST, f"EtcdQuorumAtRisk! {OF_LOSS}", False),
    "one of five members": ({**LOST, **FIVE}, OF_LOSS, True),
    "two of five members": ({**LOST, **FIVE, ".*=cp5": 0}, f"EtcdQuorumAtRisk! {OF_LOSS}", False),
    "a single control plane": ({".*cp[23]": None}, "", False),
    "a procedure at work": ({**LOST, **procedure(0, 0)}, OF_LOSS, False),
    "a failed procedure": ({**LOST, **procedure(1, 0)}, f"EtcdQuorumAtRisk! ProcedureFailed {OF_LOSS}", False),
    "a killed procedure": ({**LOST, **procedure(0, -3600)}, f"EtcdQuorumAtRisk! ProcedureFailed {OF_LOSS}", False),
    "a drill at work": ({**LOST, BORROWED: 0}, f"EtcdQuorumAtRisk! {OF_LOSS}", False),
    "a killed drill": ({BORROWED: -3600}, "ProcedureFailed", True),
    "a slow disk": ({".* cp2 .*le=0.008": "0+90"}, "EtcdSlowDisk", True),
    "81% of the quota": ({"etcd_mvcc": 81}, "EtcdNearQuota", True),
    "96% of the quota": ({"etcd_mvcc": 96}, "EtcdNearQuota EtcdNearQuota!", True),
    "an alarm": ({"quorum_etcd_alarm cp2": 1}, "EtcdAlarm!", False),
    "29 days left": ({".*not_after": 29 * DAY}, "CertificateExpiring", True),
    "6 days left": ({".*not_after": 6 * DAY}, "CertificateExpiring CertificateExpiring!", True),
    "a certificate for one day": ({".*not_before": 0, ".*not_after": DAY}, "", True),
    "a failed renewal": ({"quorum_renewal_failed cp2": 1}, "RenewalFailed", True),
    "a failed upload": ({"quorum_snapshot_failed cp2": 1}, "SnapshotFailed", True),
    "one host has missed an upload": ({".*_due_.* cp2": -DAY}, "", True),
    "all have missed it": ({".*_due_": -3600}, "SnapshotTooOld", True),
    "a collector": ({"quorum_collector_success cp2": 0}, "MetricsMissing", True),
    "a worker": ({"up w1 role=worker": 0}, "MetricsMissing", True),
    "nothing is scraped": ({"": None}, "MetricsMissing", None),
}


def series(changes):
    values = dict(HEALTHY)
    for pattern, value in changes.items():
        values |= dict.fromkeys([key for key in values if re.match(pattern, key)] or [pattern], value)
        values = {key: value for key, value in values.items() if value is not None}
    for key, value in values.items():
        name, node, *more = key.split()
        labels = {"job": "quorum", "cluster": "a", "role": "control-plane", "node": node, "instance": node, **dict(pair.split("=") for pair in more)}
        selector = ",".join(f'{label}="{text}"' for label, text in labels.items())
        yield {"series": f"{name}{{{selector}}}", "values": f"{value}{'' if isinstance(value, str) else '+0'}x16"}


def named(alerts):
    return {(f"Quorum{word.rstrip('!')}", "critical" if word.endswith("!") else "warning") for word in alerts.split()}


@pytest.mark.parametrize("case", CASES)
def test_exactly_these_alerts_fire_and_none_at_once(case, tmp_path):
    changes, alerts, can_lose = CASES[case]
    firing = 'group by (alertname, severity) (ALERTS{alertstate="firing"})'
    expected = [{"labels": f'{{alertname="{name}", severity="{severity}"}}', "value": 1} for name, severity in named(alerts)]
    verdict = [] if can_lose is None else [{"labels": "{}", "value": int(can_lose)}]
    queries = [
        {"expr": firing, "eval_time": "20s", "exp_samples": []},
        {"expr": firing, "eval_time": "16m", "exp_samples": expected},
        {"expr": dashboard.VERDICT[0].query.replace("$cluster", "a"), "eval_time": "16m", "exp_samples": verdict},
    ]
    test = {"interval": "1m", "input_series": list(series(changes)), "promql_expr_test": queries}
    (tmp_path / "test.yml").write_text(yaml.safe_dump({"rule_files": [str(RULES_SOURCE)], "evaluation_interval": "20s", "tests": [test]}))
    need("promtool")
    done = subprocess.run(["promtool", "test", "rules", tmp_path / "test.yml"], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


def test_every_rule_has_a_case_and_a_section_in_the_manual():
    assert {(rule["alert"], rule["labels"]["severity"]) for rule in ALERTS} == named(" ".join(alerts for _changes, alerts, _can_lose in CASES.values()))
    sections = set(re.findall(r"(?m)^### (\w+)$", (DOCS / "alerts.md").read_text()))
    assert {rule["alert"] for rule in ALERTS} == sections >= {*drill_alerts.OF_FAULTS, drill_alerts.SLOW_DISK}
    assert [rule["alert"] for rule in ALERTS if not rule["annotations"]["runbook_url"].endswith(f"/alerts.md#{rule['alert'].lower()}")] == []


def test_every_metric_is_used_and_documented():
    used = set(re.findall(rf"(?<!:){PREFIX}(\w+)", RULES_SOURCE.read_text() + str(dashboard.dashboard())))
    assert used == set(METRICS) == set(re.findall(rf"`{PREFIX}(\w+)", (DOCS / "monitoring.md").read_text()))
