# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `change_endpoint` prints before it begins, and at its end."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._host.backups import BACKUPS, DIRECTORY
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import aligned, listed, verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import as_address
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.outside_clients import outside_server
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.change_endpoint.change import KEEP_OLD, Change, change_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.change_endpoint.daemons import Running

# Seconds from when an API server closes its port until the next one is ready; docs/operations/change-endpoint.md has the measurement.
RESTART = 20
AGAIN = "run `ansible-playbook quorum.kubeadm.change_endpoint` again"
NOTHING = "the cluster has the endpoint that the inventory describes"
Row = tuple[list[str], str]


def _names(hosts: Iterable[Host]) -> list[str]:
    return [host.host for host in hosts]


def _by_text(pairs: Iterable[tuple[Host, str]]) -> list[Row]:
    """One row for all hosts of which the same is said."""
    rows: dict[str, list[str]] = {}
    for host, text in pairs:
        rows.setdefault(text, []).append(host.host)
    return [(hosts, text) for text, hosts in rows.items() if text]


def _stops(change: Change, daemons: Iterable[Running], text: str) -> list[Row]:
    stopped = list(daemons)
    names = ((host, listed(str(one) for one in stopped if one.host is host)) for host in change.endpoints.hosts)
    return _by_text((host, some and text.format(some)) for host, some in names)


def _some(pods: list[str]) -> str:
    return listed([*pods[:3], *([f"{len(pods) - 3} more"] if pods[3:] else [])])


def _new(change: Change) -> str:
    address = change.situation.inputs.endpoint_address
    return f"{change.endpoints.new}{f' ({address})' if address and address != change.endpoints.new.host else ''}"


def _why_kept(change: Change) -> str:
    return f"it is used by {_some(change.blocking_pods)}" if change.blocking_pods else f"{KEEP_OLD} is set"


def _moving(change: Change) -> Iterator[Row]:
    situation, daemons = change.situation, change.daemons
    certificates = ((host, listed(change.added_names(host))) for host in situation.control_planes)
    yield from _by_text((host, names and f"add {names} to the API server's certificate, without a restart") for host, names in certificates)
    yield from _stops(change, (one for one in daemons.displaced if one.host not in daemons.holders), "stop the old {}")
    yield _names(situation.proxies), "set up HAProxy and keepalived" if daemons.vip else "set up HAProxy"
    held = f"; keep {listed(sorted(daemons.virtual))} there, without failover" if daemons.virtual else ", and so hand the virtual IP over"
    yield from _stops(change, (one for one in daemons.displaced if one.host in daemons.holders), f"stop the old {{}} last{held}")
    yield ["the cluster"], "update the ConfigMaps kubeadm-config, kube-proxy and cluster-info"
    yield _names(situation.nodes), "update the kubeconfigs, and restart the kubelet where needed"
    yield ["kube-proxy", *change.endpoints.references["daemon_sets"]], "replace the pods, which read kube-proxy's ConfigMap; other pods keep running"


def _retiring(change: Change) -> Iterator[Row]:
    if change.keeps_old:
        yield ["old endpoint"], f"stays, since {_why_kept(change)}"
        return
    yield from _stops(change, change.daemons.retired, "at the end, stop {}")
    released = {*change.daemons.virtual, *(address for one in change.daemons.retired for address in one.daemon["addresses"])}
    yield sorted(released), "released at the end: whatever else is reached by this address, such as an ingress, is reached no longer"
    binds = ((host, listed(change.daemons.further_binds(host))) for host in change.situation.proxies)
    yield from _by_text((host, places and f"at the end, stop listening on {places}") for host, places in binds)
    certificates = ((host, listed(change.removed_names(host))) for host in change.situation.control_planes)
    yield from _by_text((host, names and f"at the end, remove {names} from the certificate (cluster_extra_sans keeps a name)") for host, names in certificates)


def _waiting(situation: Situation) -> list[str]:
    """The hosts of the inventory that have not joined."""
    return [host for host in (*situation.inventory.control_planes, *situation.inventory.workers) if host not in situation.hosts]


def summary(situation: Situation) -> list[str]:
    change = change_of(situation)
    if change is None or change.is_complete:
        return [f"Plan: {NOTHING}."]
    old = listed(map(str, change.endpoints.old))
    heading = f"Plan: change the endpoint {f'from {old} ' if old else ''}to {_new(change)}: {situation.endpoint_type.meaning}."
    rows = [*(_moving(change) if not change.has_moved else ()), *_retiring(change), (_waiting(situation), "not joined yet; left for quorum.kubeadm.site")]
    lines = [heading, *aligned(rows if any(hosts for hosts, _text in rows) else [(["old endpoint"], "remove its last traces")])]
    only = situation.control_planes[0]
    if len(situation.control_planes) == 1 and change.flags(only):
        lines.append(f"Downtime: the only API server, on {only.host}, restarts once and is away for about {RESTART} seconds. Pods keep running.")
    return lines


def notes(situation: Situation) -> dict[str, str]:
    change = change_of(situation)
    flags = {host.host: change.flags(host) for host in situation.control_planes} if change else {}
    return {host: f"its API server restarts {'with' if any(some.values()) else 'without'} the shutdown flags" for host, some in flags.items() if some}


def warnings(situation: Situation) -> Iterator[str]:
    change = change_of(situation)
    for server, pods in change.endpoints.pods.items() if change and not change.is_complete else ():
        yield f"KUBERNETES_SERVICE_HOST of {_some(pods)} names {server}: change it where {verb(pods, 'this pod is', 'these pods are')} defined."


def _kubeconfigs(change: Change) -> Iterator[Row]:
    """What clients outside the cluster have to do."""
    situation, endpoints = change.situation, change.endpoints
    fetched, address = situation.inputs.fetch_kubeconfig_to, situation.inputs.endpoint_address
    yield ["updated"], f"/etc/kubernetes/*.conf and copies of admin.conf in ~/.kube/config on the control planes{f', and {fetched}' if fetched else ''}"
    removed = (name for host in situation.control_planes for name in change.removed_names(host) if all(name != one.host for one in endpoints.old))
    gone = list(dict.fromkeys([*map(str, endpoints.old), *removed]))
    if not situation.endpoint_type.from_outside:
        primary = situation.hosts[situation.course.primary]
        yield ["to replace"], f"every other kubeconfig: {endpoints.new.host} leads to the API only on nodes, so write an API server, such as {primary.address}"
        return
    if gone:
        yield ["to replace"], f"every other kubeconfig with the server {' or '.join(gone)}; the credentials stay valid:"
        yield [""], f"kubectl config set-cluster {situation.inputs.name} --server=https://{outside_server(situation) or endpoints.new}"
    if address and as_address(endpoints.new.host) is None and not outside_server(situation):
        yield ["DNS"], f"outside the nodes, {endpoints.new.host} must resolve to {address}"


def closing(situation: Situation) -> list[str]:
    change = change_of(situation)
    if change is None or change.is_complete:
        return [f"Done: {NOTHING}."]
    rows = [*_kubeconfigs(change), (["backups"], f"{DIRECTORY / BACKUPS} on each host has what was replaced there")]
    rows += _stops(change, change.daemons.left_running, "{} left running: stop it if the new endpoint does not depend on it")
    for server, pods in change.endpoints.pods.items():
        if change.endpoints.is_api_server(server):
            rows.append((["to change"], f"KUBERNETES_SERVICE_HOST of {_some(pods)}: it names one API server, {server}, and fails with that machine"))
    if change.keeps_old:
        rows.append((["old endpoint"], f"stays, since {_why_kept(change)}; to remove it, change that and {AGAIN}"))
    elif _waiting(situation):
        rows.append((["next"], f"`ansible-playbook quorum.kubeadm.site` joins {listed(_waiting(situation))}"))
    return [f"Done: the cluster's endpoint is {_new(change)}.", *aligned(rows)]
