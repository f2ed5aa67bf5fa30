# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Grafana dashboard."""

from __future__ import annotations

from typing import Any, NamedTuple

SOURCE = {"type": "prometheus", "uid": "${datasource}"}
OWN = 'cluster="$cluster"'
# kube-prometheus-stack gives its own targets no label cluster.
ETCD = 'job=~".*etcd.*", cluster=~"$cluster|"'
COLUMNS, DAY = 24, 86400


class Panel(NamedTuple):
    kind: str
    title: str
    query: str
    legend: str
    field: dict[str, Any]
    """Grafana's fieldConfig.defaults."""
    description: str = ""


def _colours(base: str, **steps: float) -> dict[str, Any]:
    """Each further colour applies from its value on."""
    listed = [{"color": colour, "value": value} for colour, value in {base: None, **steps}.items()]
    return {"color": {"mode": "thresholds"}, "thresholds": {"mode": "absolute", "steps": listed}}


def _states(zero: str, one: str, colour_of_zero: str = "red") -> dict[str, Any]:
    texts = {"0": {"text": zero, "color": colour_of_zero}, "1": {"text": one, "color": "green"}}
    # With thresholds, a state timeline would show their ranges in place of these texts.
    return {"color": {"mode": "fixed", "fixedColor": "gray"}, "mappings": [{"type": "value", "options": texts}]}


VERDICT = (
    Panel(
        "stat",
        "Can this cluster lose a machine now?",
        f"min(cluster:quorum_tolerated_failures{{{OWN}}}) > bool 0",
        "",
        {**_states("No", "Yes"), "noValue": "Unknown"},
        "Whether the API would keep working after the loss of any one machine. It says nothing about room for workloads, or about a load balancer.",
    ),
    Panel("stat", "Further failures tolerated", f"cluster:quorum_tolerated_failures{{{OWN}}}", "{{component}}", _colours("red", orange=0, green=1)),
)
SUMMARY = (
    Panel(
        "stat",
        "Firing alerts",
        'count by (alertname) (ALERTS{alertname=~"Quorum.*", alertstate="firing", cluster=~"$cluster|"}) '
        'or on () label_replace(vector(0), "alertname", "none", "", "")',
        "{{alertname}}",
        _colours("green", red=1),
    ),
    Panel(
        "stat",
        "First certificate expires in",
        f"min(quorum_certificate_not_after_timestamp_seconds{{{OWN}}}) - time()",
        "",
        {**_colours("red", orange=7 * DAY, green=30 * DAY), "unit": "s"},
    ),
    Panel(
        "stat",
        "Age of the newest snapshot",
        f"time() - max by (kind) (quorum_snapshot_last_success_timestamp_seconds{{{OWN}}}"
        f' or label_replace(quorum_snapshot_proven_timestamp_seconds{{{OWN}}}, "kind", "proven", "", ""))',
        "{{kind}}",
        {**_colours("blue"), "unit": "s", "noValue": "None"},
    ),
)
CONTROL_PLANE = (
    Panel("state-timeline", "Hosts", f'up{{{OWN}, job="quorum", role!="worker"}}', "{{node}}", _states("down", "up")),
    Panel("state-timeline", "API servers", f"quorum_api_server_ready{{{OWN}}}", "{{node}}", _states("not ready", "ready")),
    Panel("state-timeline", "etcd members", f"cluster_member:quorum_etcd_member_healthy:max{{{OWN}}}", "{{member}}", _states("down", "healthy")),
)
ENDPOINT = (
    Panel("state-timeline", "Virtual IP", f"max by (node) (quorum_vip_held{{{OWN}}})", "{{node}}", _states("standby", "active", "transparent")),
    Panel("state-timeline", "Proxies", f'min by (node) (quorum_proxy_up{{{OWN}, role!="worker"}})', "{{node}}", _states("down", "up")),
    Panel("timeseries", "Proxies that use each API server", f"sum by (server) (quorum_proxy_server_up{{{OWN}}})", "{{server}}", {"min": 0, "decimals": 0}),
)
STORAGE = (
    Panel(
        "timeseries",
        "etcd WAL fsync, 99th percentile",
        f"histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{{{ETCD}}}[5m]))",
        "{{instance}}",
        {"unit": "s", "min": 0},
    ),
    Panel(
        "timeseries",
        "etcd quota used",
        f"etcd_mvcc_db_total_size_in_bytes{{{ETCD}}} / etcd_server_quota_backend_bytes",
        "{{instance}}",
        {"unit": "percentunit", "min": 0, "max": 1},
    ),
    Panel("timeseries", "etcd leader changes per hour", f"increase(etcd_server_leader_changes_seen_total{{{ETCD}}}[1h])", "{{instance}}", {"min": 0}),
)
# With their heights.
ROWS = ((5, VERDICT), (4, SUMMARY), (6, CONTROL_PLANE), (6, ENDPOINT), (7, STORAGE))


def _panel(panel: Panel) -> dict[str, Any]:
    options = {
        "stat": {"colorMode": "background", "graphMode": "none", "textMode": "value_and_name" if panel.legend else "value"},
        "state-timeline": {"mergeValues": True, "legend": {"showLegend": False}},
    }
    # An instant query: the last value of a range would go on showing "Yes" when the data has ended.
    instant = panel.kind == "stat"
    return {
        "type": panel.kind,
        "title": panel.title,
        "description": panel.description,
        "datasource": SOURCE,
        "targets": [{"refId": "A", "datasource": SOURCE, "expr": panel.query, "legendFormat": panel.legend, "instant": instant, "range": not instant}],
        "fieldConfig": {"defaults": panel.field, "overrides": []},
        "options": options.get(panel.kind, {}),
    }


def dashboard() -> dict[str, Any]:
    panels: list[dict[str, Any]] = []
    top = 0
    for height, row in ROWS:
        width = COLUMNS // len(row)
        for column, panel in enumerate(row):
            panels.append({"id": len(panels) + 1, **_panel(panel), "gridPos": {"x": column * width, "y": top, "w": width, "h": height}})
        top += height
    variables = [
        {"name": "datasource", "label": "Data source", "type": "datasource", "query": "prometheus"},
        {"name": "cluster", "label": "Cluster", "type": "query", "datasource": SOURCE, "query": 'label_values(up{job="quorum"}, cluster)', "refresh": 2},
    ]
    return {
        "uid": "quorum-kubeadm",
        "title": "Kubernetes / High availability",
        "tags": ["kubernetes", "quorum.kubeadm"],
        "schemaVersion": 39,
        "refresh": "30s",
        "time": {"from": "now-6h", "to": "now"},
        "templating": {"list": variables},
        "panels": panels,
    }
