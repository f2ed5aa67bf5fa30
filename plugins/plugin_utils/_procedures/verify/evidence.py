# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `verify` has gathered, and what its checks are made of."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from datetime import datetime
from types import MappingProxyType
from typing import Any, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import MEMBER_STATES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import abridged
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.drift import Drift
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import run_apply

BELOW = "\n    "

SHOWN_NAMES = 20
NOT_CHECKED = "not checked, because no control plane answers"
NO_HOST = "none of the hosts concerned answers"

ByHost = Mapping[str, Mapping[str, Any]]


class Check(NamedTuple):
    """One line: whether it is true, and what was seen or is wrong and where to look. None: it could not be checked."""

    name: str
    passed: bool | None
    detail: str
    warning: bool = False
    """Whether it passes, and yet somebody has to do something."""


class Evidence(NamedTuple):
    """Everything that was gathered. A host that is missing in a mapping was not reached."""

    plan: Mapping[str, Any]
    cluster: Mapping[str, Any]
    found: ByHost
    """What `node_info` returned as `node`, by host."""
    proxies: ByHost
    """What `proxy_info` returned as `proxy`, by host."""
    endpoint: ByHost
    """What `tls_probe` returned, by host."""
    pods: Mapping[str, Any] | None
    """What `pod_probe` returned; None when it was not run."""
    now: datetime
    balancer: Mapping[str, Any] | None = None
    """What `_verdict:balancer` returned; None where no load balancer is tested."""
    drift: Drift = Drift([], {})
    kubelets: ByHost = MappingProxyType({})
    """What `tls_probe` returned of the port of each host's kubelet, where that requests its certificate from the cluster."""
    encryption: ByHost = MappingProxyType({})
    """What `encryption_in_force` returned, by control plane."""
    silent: Mapping[str, str] = MappingProxyType({})
    """What was said of hosts that did not answer."""
    ports: ByHost = MappingProxyType({})
    """What `closed_ports` returned, by host."""
    charts: Mapping[str, Any] | None = None
    """What `helm_releases` returned; None when it was not run."""
    extensions: Mapping[str, Any] | None = None
    """What `api_extension_info` returned; None when it was not run."""
    errors: Mapping[str, str] = MappingProxyType({})
    """Why tasks that gather evidence have failed, by their subject."""
    manifest: Mapping[str, Any] = MappingProxyType({})
    """What `manifest_edits_info` returned of the pod network."""

    @property
    def nodes(self) -> Mapping[str, Mapping[str, Any]]:
        """The nodes as the cluster knows them, by name."""
        return {node["name"]: node for node in self.cluster.get("nodes", [])}

    @property
    def run_apply(self) -> str:
        return run_apply(self.cluster.get("lease"), self.found)

    @property
    def with_kubelet(self) -> list[str]:
        """The planned nodes and dedicated etcd hosts."""
        return [*self.plan["nodes"], *self.plan.get("etcd_hosts", ())]

    def planned(self, control_plane: bool) -> dict[str, Mapping[str, Any]]:
        """The planned nodes of one kind, by host."""
        return {host: node for host, node in self.plan["nodes"].items() if node["control_plane"] is control_plane}

    def seen(self, control_plane: bool) -> Iterator[tuple[str, str, Mapping[str, Any] | None, Mapping[str, Any] | None]]:
        """The planned nodes of one kind: host, name, the node as the cluster knows it, and what was found on the host."""
        for host, planned in self.planned(control_plane).items():
            yield host, planned["name"], self.nodes.get(planned["name"]), self.found.get(host)


def _rows(*rows: str) -> str:
    return "".join(f"{BELOW}{row}" for row in rows)


def _several(problems: Sequence[str]) -> str:
    return problems[0] if len(problems) == 1 else _rows(*problems)


def _judge(name: str, problems: Sequence[str], fine: str, unchecked: str = "") -> Check:
    """One problem stands on the line, several below it. `unchecked` says why there was nothing to look at: no problem is then no success."""
    if unchecked and not problems:
        return Check(name, None, f"not checked: {unchecked}")
    return Check(name, not problems, _several(problems) or fine)


def _together(problems: Iterable[tuple[str, str]]) -> list[str]:
    """Each problem once, with all those that have it."""
    having: dict[str, list[str]] = {}
    for who, problem in problems:
        having.setdefault(problem, []).append(who)
    return [f"{_listed(who)}: {problem}" for problem, who in having.items()]


def _needs_cluster(name: str) -> Callable[[Callable[[Evidence], Check]], Callable[[Evidence], Iterator[Check]]]:
    """A check of what the API server tells; without one there is a line that says so."""

    def wrap(judge: Callable[[Evidence], Check]) -> Callable[[Evidence], Iterator[Check]]:
        def checked(evidence: Evidence) -> Iterator[Check]:
            yield judge(evidence) if evidence.cluster.get("reachable") else Check(name, None, NOT_CHECKED)

        return checked

    return wrap


def _listed(names: Iterable[str]) -> str:
    return abridged(list(names), SHOWN_NAMES)


def _is_member(found: Mapping[str, Any] | None) -> bool:
    return found is not None and found["state"] in MEMBER_STATES
