# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files for a Prometheus of its own, and the manifests for the Prometheus Operator."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import API_SERVER, EXPORTER
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import url_host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._metrics.metrics import metrics_ports
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.monitoring.dashboard import dashboard

RULES_SOURCE = Path(__file__).resolve().parents[4] / "roles/metrics/files/rules.yml"
HEADER = "# Written by quorum.kubeadm.monitoring: changes made here are overwritten.\n"
CONFIGURATION, RULES, DASHBOARD, TOKEN, MANIFESTS = "prometheus.yml", "rules.yml", "dashboard.json", "token", "manifests.yml"
API_SERVERS, PROVIDER = "api-servers.yml", "quorum"
PURPOSES = {
    CONFIGURATION: "start Prometheus with it, or copy its entries into yours",
    RULES: "the alert rules",
    TOKEN: "lets Prometheus read /metrics; must be readable for its user",
    DASHBOARD: "import it into Grafana",
}
# By process. The names are those of kube-prometheus-stack, whose rules and dashboards select them.
JOBS = {EXPORTER: "quorum", "etcd": "kube-etcd", **{name: name for name in ("kube-controller-manager", "kube-scheduler", "kube-proxy")}}
# Their certificates are self-signed, and new at every start.
WITH_TOKEN = ("kube-controller-manager", "kube-scheduler")
INTERVAL, TIMEOUT = "10s", "9s"


def _role(host: Host) -> str:
    return "control-plane" if host.control_plane else "etcd" if host.etcd_only else "worker" if host.node else "proxy"


def _targets(situation: Situation) -> dict[str, list[dict[str, Any]]]:
    """Static configurations by process."""
    targets: dict[str, list[dict[str, Any]]] = {process: [] for process in JOBS}
    for host in situation.hosts.values():
        labels = {"cluster": situation.inputs.name, "node": host.name, "role": _role(host)}
        for port in metrics_ports(host, situation):
            targets[port.process].append({"targets": [f"{url_host(str(host.address))}:{port.number}"], "labels": {"job": JOBS[port.process], **labels}})
    return {process: own for process, own in targets.items() if own and not (process == "kube-proxy" and situation.lacks_kube_proxy)}


def _yaml(*documents: dict[str, Any]) -> str:
    # Through JSON, which makes plain strings of Ansible's.
    return HEADER + yaml.safe_dump_all(json.loads(json.dumps(documents)), sort_keys=False, default_flow_style=None, width=160)


def for_prometheus(situation: Situation) -> dict[str, str]:
    jobs = [
        {
            # Unique in a Prometheus that scrapes several clusters. Rules select by the label job.
            "job_name": f"{situation.inputs.name}/{JOBS[process]}",
            "scrape_interval": INTERVAL if process == EXPORTER else "30s",
            "scrape_timeout": TIMEOUT,
            **(
                {"scheme": "https", "authorization": {"credentials_file": TOKEN}, "tls_config": {"insecure_skip_verify": True}} if process in WITH_TOKEN else {}
            ),
            "static_configs": targets,
        }
        for process, targets in _targets(situation).items()
    ]
    return {
        CONFIGURATION: _yaml({"rule_files": [RULES], "scrape_configs": jobs}),
        RULES: HEADER + RULES_SOURCE.read_text(encoding="utf-8"),
        DASHBOARD: json.dumps(dashboard(), indent=2) + "\n",
    }


def _api_servers(situation: Situation) -> str:
    """A Service for the chart to scrape in the place of `kubernetes`, through which each scrape would reach another server. It looks only in `default`."""
    metadata = {"name": "quorum-api-servers", "namespace": "default", "labels": {"component": "apiserver", "provider": PROVIDER}}
    ports, addresses = [{"name": "https", "port": API_SERVER}], [{"ip": str(host.address)} for host in situation.control_planes]
    return _yaml(
        {"apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": {"clusterIP": "None", "ports": ports}},
        # Kubernetes mirrors it into an EndpointSlice, so both kinds of discovery work.
        {"apiVersion": "v1", "kind": "Endpoints", "metadata": metadata, "subsets": [{"addresses": addresses, "ports": ports}]},
    )


def for_operator(situation: Situation, release: str) -> dict[str, str]:
    """kube-prometheus-stack scrapes the four components by itself, and selects objects by the name of its release."""
    metadata = {"name": "quorum-kubeadm", "labels": {"release": release}}
    scraping = {"scrapeInterval": INTERVAL, "scrapeTimeout": TIMEOUT, "staticConfigs": _targets(situation)[EXPORTER]}
    manifests = _yaml(
        {"apiVersion": "monitoring.coreos.com/v1alpha1", "kind": "ScrapeConfig", "metadata": metadata, "spec": scraping},
        {"apiVersion": "monitoring.coreos.com/v1", "kind": "PrometheusRule", "metadata": metadata, "spec": yaml.safe_load(RULES_SOURCE.read_bytes())},
        {
            "apiVersion": "v1",
            "kind": "ConfigMap",
            "metadata": {"name": "quorum-kubeadm-dashboard", "labels": {"grafana_dashboard": "1"}},
            "data": {"quorum-kubeadm.json": json.dumps(dashboard())},
        },
    )
    return {MANIFESTS: manifests, **({API_SERVERS: _api_servers(situation)} if situation.inputs.pods_use_endpoint else {})}
