# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The health reporter behind a load balancer: it runs wherever it can, and counts when it is asked."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import API_HEALTH, REPORTER
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import abridged, listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint import foreign_proxies
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.endpoint_checks import BALANCER_TEST
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.defaults.protection import Protection, off, on
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Node
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

NAME = "load balancer check"
REPORTER_CHECK = f"HTTP to port {API_HEALTH} with the path /"
CHANGE_CHECK = f"change the load balancer's health check to {REPORTER_CHECK}"
COST = "requests to the API can fail while a control plane restarts"
HAPROXY = "haproxy.service"


def runs_reporter(host: Host) -> bool:
    """Whether a health reporter runs on the host."""
    return bool(host.found and any((one["port"], one["process"]) == (API_HEALTH, REPORTER) for one in host.found["listening"]))


def _old_proxies(situation: Situation) -> list[str]:
    """The HAProxy of an earlier endpoint asks the reporters too."""
    return [host for host, found in situation.request.found.items() if HAPROXY in found["own_proxies"]]


def _is_seen_asking(situation: Situation) -> bool:
    # One is enough: another may just have booted.
    return not _old_proxies(situation) and any(host.found and host.found.get("reporter_asked") for host in situation.control_planes)


def asks_reporters(situation: Situation) -> bool:
    """Whether control planes can leave a load balancer by their health reporters."""
    return situation.inputs.balancer_has_reporters and (situation.inputs.balancer_check == "reporter" or _is_seen_asking(situation))


def _occupied(situation: Situation) -> list[str]:
    def is_taken(found: Node) -> bool:
        ours = (REPORTER, BALANCER_TEST, *(["haproxy"] if HAPROXY in found["own_proxies"] else []))
        return any(one["port"] == API_HEALTH and one["process"] not in ours for one in found["listening"])

    return [host.host for host in situation.control_planes if host.found and is_taken(host.found)]


def _installs(situation: Situation) -> bool:
    return situation.request.procedure.gives_steps or "new endpoint" in situation.request.procedure.aspects


def choose(situation: Situation) -> dict[str, str]:
    # Without reporters, the firewall would close the port on which the load balancer depends.
    if not situation.endpoint_type.balanced or _is_seen_asking(situation):
        return {}
    is_there = _installs(situation) or any(map(runs_reporter, situation.control_planes))
    return {} if is_there and not _occupied(situation) else {"balancer_check": "readyz"}


def _way_to_reporters(situation: Situation) -> str:
    if situation.inputs.balancer_check == "readyz" and situation.request.is_set("cluster_balancer_check"):
        return "leave out cluster_balancer_check, run quorum.kubeadm.site, and then "
    if not situation.inputs.balancer_has_reporters and (occupied := _occupied(situation)):
        return f"free port {API_HEALTH} on {listed(occupied)}, run quorum.kubeadm.site, and then "
    lacking = [host for host in situation.control_planes if host.found and not runs_reporter(host) and not (_installs(situation) and host.in_run)]
    return "run quorum.kubeadm.site, and then " if lacking else ""


def what_to_change(situation: Situation) -> str:
    """How the owner gets a load balancer that asks the health reporters."""
    proxies = _old_proxies(situation) if situation.inputs.balancer_check == "auto" else []
    also = f", and write cluster_balancer_check: reporter while HAProxy is set up on {abridged(proxies, 3)}" if proxies else ""
    return _way_to_reporters(situation) + CHANGE_CHECK + also


def protections(situation: Situation) -> Iterator[Protection]:
    # The only control plane has nowhere to send its clients.
    if not situation.endpoint_type.balanced or len(situation.control_planes) < 2:
        return
    if situation.inputs.balancer_has_reporters and _is_seen_asking(situation):
        yield on(NAME, "a control plane leaves the load balancer before maintenance")
    elif situation.inputs.balancer_check != "reporter" and foreign_proxies.drain_all(situation):
        yield on(NAME, "a control plane is drained in your HAProxy before maintenance")
    elif situation.course.initialise and situation.inputs.balancer_has_reporters:
        # Nothing is known before the test of the load balancer, which says it.
        return
    elif situation.inputs.balancer_check == "reporter":
        yield off(NAME, f"no health reporter has seen a check, and maintenance stops if none arrives: {what_to_change(situation)}")
    else:
        yield off(NAME, f"{COST}: {what_to_change(situation)}")
