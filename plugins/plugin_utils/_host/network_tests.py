# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which hosts test VRRP and the package repositories before anything is installed, and the report of all network tests."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import TypedDict

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle.bundle_packages import has_packages
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.host_needs import feature_packages, packages_to_install
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software.package_checks import wanted_packages


class VrrpTest(TypedDict):
    """The options of the module vrrp_probe on one proxy."""

    address: str
    peers: dict[str, str]


class RepositoryTest(TypedDict):
    """The options of the module repository_probe on one host."""

    repositories: list[dict[str, str]]
    packages: list[str]
    bundle: str
    """Where those packages are looked for first; empty without a bundle that has any."""


def _lacks(host: Host, package: str) -> bool:
    return host.found is not None and f"{package}.service" not in host.found["own_proxies"]


def plan_vrrp(situation: Situation) -> dict[str, VrrpTest]:
    """The pairs of proxies in the run of which at least one is about to get keepalived."""
    procedure = situation.request.procedure
    sets_up = procedure.gives_steps or "new endpoint" in procedure.aspects
    if situation.inputs.port_test == "skip" or not sets_up or situation.endpoint_type.mover != "keepalived":
        return {}
    proxies = [(host, str(carrier[1])) for host in situation.proxies if host.in_run and (carrier := situation.carrier(host))]
    tests = {
        host.host: VrrpTest(
            address=own,
            peers={peer.host: address for peer, address in proxies if peer is not host and (_lacks(host, "keepalived") or _lacks(peer, "keepalived"))},
        )
        for host, own in proxies
    }
    return {host: test for host, test in tests.items() if test["peers"]}


def _distribution_packages(situation: Situation, host: Host) -> list[str]:
    sets_up = situation.request.procedure.gives_steps or "new endpoint" in situation.request.procedure.aspects
    proxy = sets_up and situation.is_proxy(host)
    without_runtime = (host.node or host.etcd_only) and not host.has_own_runtime and host.found is not None and not host.found["containerd"]["version"]
    lacks_nft = host.found is not None and "nft" in host.found["condition"]["missing_programs"]
    needed = {
        "haproxy": proxy and _lacks(host, "haproxy"),
        "keepalived": proxy and _lacks(host, "keepalived"),
        "containerd": without_runtime,
        "nftables": (sets_up if situation.inputs.firewall == "nftables" else proxy) and lacks_nft,
    }
    of_node = packages_to_install(situation.inputs, host) if situation.request.procedure.gives_steps else []
    return [*of_node, *(package for package in feature_packages(situation.inputs) if needed.get(package))]


def plan_repositories(situation: Situation) -> dict[str, RepositoryTest]:
    """The hosts on which this run installs packages. A run that installs nothing tests nothing."""
    installs_nodes = "machines" in situation.request.procedure.aspects
    if situation.inputs.port_test == "skip" or not (installs_nodes or "new endpoint" in situation.request.procedure.aspects):
        return {}
    tests = {
        host.host: RepositoryTest(
            repositories=[
                {"url": one.url, "package": one.package, "version": one.version, "input": one.url_input}
                for one in (
                    wanted_packages(situation, host) if installs_nodes and (host.node or host.etcd_only) and not situation.left_to_upgrade(host) else ()
                )
            ],
            packages=packages,
            bundle=bundle if has_packages(bundle) else "",
        )
        for host in situation.hosts.values()
        if host.in_run
        for packages in [_distribution_packages(situation, host)]
        for bundle in [situation.bundle_path(situation.version_of(host), host) if packages else ""]
    }
    return {host: test for host, test in tests.items() if test["repositories"] or test["packages"]}


def _which_pairs(pairs: list[tuple[str, str]]) -> str:
    """Who does not reach whom, unless that is everybody on both sides: it shows which host has the filter."""
    sources = {host: [source for source, other in pairs if other == host] for _source, host in pairs}
    if all(source == host or source in found for host, found in sources.items() for source, _host in pairs):
        return ""
    alike: dict[str, list[str]] = {}
    for host, found in sources.items():
        alike.setdefault(listed(found), []).append(host)
    return f" ({'; '.join(f'{listed(hosts)} from {found}' for found, hosts in alike.items())})"


def report(blocked: Iterable[tuple[str, Mapping[str, str]]]) -> list[str]:
    """One line for each target and reason, with all hosts on both sides; takes what each host found blocked."""
    pairs: dict[tuple[str, str, str], list[tuple[str, str]]] = {}
    for source, one in blocked:
        pairs.setdefault((one["target"], one["reason"], one["advice"]), []).append((source, one["host"]))
    return [
        f"{listed(sorted(host for _source, host in hosts))} {target}: {reason}, from {listed(source for source, _host in hosts)}{_which_pairs(hosts)}; {advice}"
        for (target, reason, advice), hosts in pairs.items()
    ]
