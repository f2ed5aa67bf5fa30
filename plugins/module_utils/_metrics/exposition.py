# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The exporter's metrics, and Prometheus' text format."""

from __future__ import annotations

from typing import Iterable, Mapping, NamedTuple

PREFIX = "quorum_"
# All are gauges.
METRICS = {
    "vip_held": "Whether this host has the virtual IP.",
    "proxy_up": "Whether HAProxy answers, and whether keepalived runs.",
    "proxy_server_up": "Whether this host's HAProxy can use the API server.",
    "forwarded_servers_up": "How many nodes pass this host's check of the forwarded port; 0 if its forwarder does not answer.",
    "api_server_ready": "Whether this host's API server is ready.",
    "endpoint_up": "Whether this control plane can connect to the cluster's endpoint.",
    "etcd_has_leader": "Whether this control plane reaches an etcd member that has a leader.",
    "etcd_member_healthy": "Whether the voting member answers this control plane and has a leader.",
    "etcd_alarm": "Whether etcd has raised the alarm.",
    "certificate_not_before_timestamp_seconds": "When the certificate became valid.",
    "certificate_not_after_timestamp_seconds": "When the certificate expires; 0 if it cannot be read.",
    "renewal_failed": "Whether this host's renewal timer does not run, or its last attempt failed.",
    "snapshot_last_success_timestamp_seconds": "When the last scheduled snapshot was taken.",
    "snapshot_due_timestamp_seconds": "When the snapshot after that one is due.",
    "snapshot_proven_timestamp_seconds": "When the last snapshot was taken of which this host has read every object.",
    "snapshot_failed": "Whether this host's last attempt failed.",
    "procedure_failed": "Whether the procedure that has the Lease has failed.",
    "procedure_last_step_timestamp_seconds": "When that procedure last recorded a step.",
    "collector_success": "Whether the exporter could read this group of metrics.",
}


class Sample(NamedTuple):
    name: str
    value: float
    labels: Mapping[str, str] = {}


def _line(sample: Sample) -> str:
    escapes = str.maketrans({"\\": "\\\\", '"': '\\"', "\n": "\\n"})
    labels = ",".join(f'{name}="{value.translate(escapes)}"' for name, value in sample.labels.items())
    return f"{PREFIX}{sample.name}{'{' + labels + '}' if labels else ''} {sample.value:.0f}\n"


def text(samples: Iterable[Sample]) -> str:
    families: dict[str, list[str]] = {}
    for sample in samples:
        families.setdefault(sample.name, []).append(_line(sample))
    return "".join(f"# HELP {PREFIX}{name} {METRICS[name]}\n# TYPE {PREFIX}{name} gauge\n{''.join(lines)}" for name, lines in families.items())
