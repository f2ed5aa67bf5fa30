# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which hosts the plays of `site` run on: a host that matches the plan takes no part in them."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any, TypedDict

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.site import corrections

TESTS = frozenset({"ports", "balancer"})


class Scope(TypedDict):
    """The hosts of plays, in the order of the plan."""

    network: list[str]
    nodes: list[str]
    endpoint: list[str]
    initialise: list[str]
    new_primary: list[str]
    finish: list[str]
    unchanged: list[str]


def not_compared(plan: Mapping[str, Any], run: Sequence[str]) -> list[str]:
    """The hosts that have work in any case."""
    if plan["restore"]:
        # The machines of the cluster are prepared, although their control planes are made anew.
        staying = set(plan["nodes"]) - {plan["primary"], *plan["joining"]}
        prepared = staying | set(plan["restore"]["replaced"])
        return [host for host in run if host not in prepared]
    return list(run) if plan["initialise"] or plan["etcd"]["joining"] else [*plan["joining"], *plan["registering"]]


def scope(plan: Mapping[str, Any], run: Sequence[str], differences: Mapping[str, Sequence[str]]) -> Scope:
    """`differences` has the hosts that were compared."""
    working = {host for host in run if differences.get(host, True)}
    changing = set(run) if plan["restore"] else working
    testing = {*plan["vrrp_tests"], *(host for host, ways in plan["ways"].items() if TESTS & set(ways))}

    def among(chosen: set[str], *groups: Iterable[str]) -> list[str]:
        return list(dict.fromkeys(host for group in groups for host in group if host in chosen))

    machines = among(set(run), plan["nodes"], plan["etcd_hosts"])
    control_planes = {host for host, node in plan["nodes"].items() if node["control_plane"]}
    # Without proxies the play costs nothing, and may have a notice.
    endpoint = among(working if plan["proxies"] else {*working, plan["primary"]}, plan["unnamed"], plan["proxies"], plan["reporters"], [plan["primary"]])
    return Scope(
        network=among(working | testing, plan["ways"], plan["package_managers"], plan["vrrp_tests"]),
        nodes=among(working, machines),
        endpoint=endpoint,
        initialise=among({*control_planes, *plan["etcd_hosts"]} if plan["restore"] or plan["etcd"]["joining"] else {plan["primary"]}, machines),
        new_primary=[plan["primary"]] if plan["initialise"] else [],
        # The last play also has the tasks for the whole cluster, so it needs a host.
        finish=among(changing | control_planes | set(plan["marked"]), machines) or machines[:1],
        unchanged=[host for host in run if host not in changing],
    )


def summary(differences: Mapping[str, Sequence[str]]) -> list[str]:
    """The lines that say what the run does on hosts that differ."""
    rows = corrections.rows(corrections.of_hosts(differences))
    return ["Plan: correct what differs from the inventory.", *rows] if rows else []
