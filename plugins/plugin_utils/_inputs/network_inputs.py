# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The inputs that describe host firewalls, the pod network and Helm releases."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm import program
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.pod_networks import POD_NETWORKS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.calico_manifest import BACKENDS, ENCAPSULATIONS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.chart_checks import helm_version_faults, release_faults, source_faults, version_faults
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_conversion import without_v
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.document_checks import _workloads
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import RECONFIGURED_NODE, _expanded, option
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.value_checks import (
    _calico_registry,
    _calico_version,
    _controller_path_or_url,
    _controller_paths_or_urls,
    _image_repository,
    _mtu,
    _positive,
    _url,
    _word,
)


@dataclass(frozen=True)
class NetworkInputs:
    """Firewalls, the tests of ports, and the pod network."""

    firewall: str = option(
        "none",
        "Host firewall in which to open the cluster's ports. The API's port is open to everybody. With `none`, you open the ports yourself.",
        choices=("none", "firewalld", "ufw", "nftables"),
    )
    firewall_default: str = option(
        "accept",
        "With `nftables`, the policy for all other ports: `accept` or `drop`. With `drop`, SSH, ICMP, DHCP and `cluster_firewall_ports` stay open.",
        choices=("accept", "drop"),
    )
    port_test: str = option(
        "fail",
        "What to do if a required TCP port is closed, VRRP is blocked between proxies, or a package repository is unreachable: `fail` stops the run before "
        "anything is installed, `warn` continues with a warning, `skip` omits the tests.",
        choices=("fail", "warn", "skip"),
    )

    pod_network: str = option(
        "calico",
        "Pod network to install. `manifests` applies `cluster_pod_network_manifests`. With `none`, nodes are NotReady until you install one.",
        choices=(*POD_NETWORKS, "manifests", "none"),
    )
    pod_network_version: str = option(
        "",
        "Version of the chart of `cilium` or `flannel`. Not set: that of a chart on the controller; otherwise the installed one, or "
        + " and ".join(f"{row.version} for {row.title}" for row in POD_NETWORKS.values() if row.version)
        + ".",
        check=version_faults,
        example="1.20.5",
    )
    pod_network_values: dict[str, Any] = option(
        {}, "Values for that chart. They override those that the collection sets.", example="{hubble: {relay: {enabled: true}}}"
    )
    pod_network_chart: dict[str, Any] = option(
        {},
        "Source of that chart, with the keys `chart`, `repository`, `username`, `password`, `ca`, `plain_http`, `secret_values` and `adopt` of "
        "`cluster_charts`. Not set: the bundle if it has the chart, otherwise upstream's repository.",
        check=source_faults,
        example="{repository: https://charts.example.org}",
    )
    pod_network_image_registry: str = option("", "Registry of the images of `cilium` or `flannel`, with upstream's paths below it.", check=_image_repository)
    pod_network_manifests: list[str] = option(
        [], "Manifests of another pod network: paths on the controller or URLs.", check=_controller_paths_or_urls, convert=_expanded
    )
    pod_network_workloads: list[dict[str, str]] = option(
        [],
        "Workloads to wait for, a list of `kind`, `namespace` and `name`. Not set: every DaemonSet and Deployment in the manifests.",
        check=_workloads,
        example="[{kind: DaemonSet, namespace: kube-flannel, name: kube-flannel-ds}]",
    )
    pod_network_timeout: int = option(
        300,
        "Timeout in seconds for applying the pod network's manifests, and for a wait for its workloads and the nodes that makes no progress. "
        "In `reconfigure`, the same for the rollout of kube-proxy.",
        check=_positive,
    )
    calico_version: str = option(
        "3.32.1",
        "Calico release to install, unless `cluster_calico_manifest` is set. Without this input, a cluster that has a later release keeps it, "
        "and `apply` raises it for an upgrade that needs a later one.",
        check=_calico_version,
        spelling=without_v,
    )
    calico_manifest: str = option(
        "",
        "Calico's manifest, as a path on the controller or a URL. Not set: `manifests/calico.yaml` of the bundle, otherwise the upstream manifest.",
        check=_controller_path_or_url,
        convert=_expanded,
    )
    calico_encapsulation: str = option("vxlan", "How Calico encapsulates packets between nodes.", choices=tuple(ENCAPSULATIONS))
    calico_backend: str = option(
        "auto", "Calico's networking backend. `auto` selects `vxlan` for the VXLAN encapsulations, and `bird` for the others.", choices=BACKENDS
    )
    calico_image_registry: str = option("", "Registry of Calico's images. Not set: the registry in the manifest.", check=_calico_registry)
    calico_mtu: int | None = option(None, "MTU of Calico's tunnels and of new pods. Not set: that of the manifest, where upstream's detects it.", check=_mtu)


@dataclass(frozen=True)
class ChartInputs:
    """Helm and its releases."""

    charts: list[dict[str, Any]] = option(
        [],
        "Helm releases, installed in order. Each item has `name`, `namespace`, `chart`, `version`, and optionally `repository`, `values` and "
        "[more](../configuration/charts.md).",
        check=release_faults,
        example="[{name: web, namespace: web, chart: oci://registry.example.org/web, version: 1.2.3}]",
    )
    cloud_controller: str = option(
        "",
        "Name of the release in `cluster_charts` that is the [cloud controller manager](../configuration/cloud-controller.md), or `external` if you "
        "install it in another way. Kubelets then get `--cloud-provider=external`.",
        check=_word,
        effective=RECONFIGURED_NODE,
        example="aws-cloud-controller-manager",
    )
    helm_version: str = option(program.VERSION, "Exact version of Helm to download. A bundle has its own.", check=helm_version_faults, spelling=without_v)
    helm_url: str = option(program.URL, "URL of Helm's downloads or a mirror.", check=_url)
