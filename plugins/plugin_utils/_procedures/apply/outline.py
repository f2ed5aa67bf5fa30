# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The order of the work of `apply`, and the one plan that says it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from itertools import takewhile
from typing import Any, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import abridged, listed

SHOWN = 8
ROLLING = ("upgrade", "reconfigure", "rotate_encryption_key")


class Settings(NamedTuple):
    """What `reconfigure` would do now."""

    rows: Sequence[str] = ()
    visited: Sequence[str] = ()
    restarted: Sequence[str] = ()
    drained: Sequence[str] = ()


class Outline(NamedTuple):
    work: list[str]
    """The stages of playbooks/apply.yml that are due, in their order."""
    lines: list[str]


def _step(heading: str, details: Sequence[str] = ()) -> list[str]:
    return [heading, *(f"  {line.removeprefix('Plan: ')}" for line in details)]


def _numbered(state: Mapping[str, Any], steps: Sequence[Sequence[str]]) -> list[str]:
    lines = [f"Plan: apply takes {len(steps)} step{'s' * (len(steps) > 1)}, in this order."]
    for number, (heading, *details) in enumerate(steps, 1):
        lines += [f"{number}. {heading}", *(f" {line}" for line in details)]
    return [*lines, *(["Downtime: the API is unavailable whenever the only control plane restarts."] if state["has_one_control_plane"] else [])]


def _site(state: Mapping[str, Any], corrections: Sequence[str]) -> Iterator[list[str]]:
    if corrections:
        yield _step("Correct these. No node is drained.", [row.strip() for row in corrections])
    if state["joining"]:
        # Below its heading, the plan of `site` has a row for each kind of host, and then those for the endpoint, which stays.
        rows = takewhile(lambda row: not row.startswith("endpoint "), (line.strip() for line in state["joins"][1:]))
        yield _step(f"Join {abridged(state['joining'], SHOWN)}.", [row for row in rows if not row.endswith(" HAProxy")])


def _upgrade(state: Mapping[str, Any]) -> list[str]:
    heading = f"Upgrade to Kubernetes {state['new_version']}, one node at a time."
    if "upgrade" not in state:
        return _step(heading, ["Its plan and its checks follow when it starts."])
    told = state["upgrade"]
    cost = "are drained, and their components restart" if told["drains"] else "keep their pods, and their components restart"
    # The heading says the first line of the upgrade's plan, unless that has a path of several versions.
    lines = [line for line in told["lines"] if "and then to" in line or not line.startswith("Plan: upgrades")]
    return _step(heading, [*lines, f"{abridged(told['visited'], SHOWN)} {cost}."])


def _reconfigure(settings: Settings) -> list[str]:
    if not settings.rows:
        return _step("Compare the settings again, and change those that differ then, one node at a time.")
    restarts = f"This restarts {listed(settings.restarted)} where settings change." if settings.restarted else "No component restarts."
    drains = f"{abridged(settings.drained, SHOWN)} will be drained." if settings.drained else "No node is drained."
    pace = ", one at a time" if len(settings.visited) > 1 else ""
    return _step(f"Change settings on {abridged(settings.visited, SHOWN)}{pace}.", [*(row.strip() for row in settings.rows), f"{restarts} {drains}"])


ENCRYPT = _step("Rewrite the encrypted objects, and erase their old values from etcd.", ["Each etcd member restarts once. No node is drained."])


def before_endpoint(state: Mapping[str, Any]) -> list[str]:
    """Hosts can be compared only once they have the new endpoint."""
    steps = [_step(f"Change the endpoint to {state['new_endpoint']}.")]
    steps += [_step(f"Join {abridged(state['joining'], SHOWN)}.")] if state["joining"] else []
    steps += [_upgrade(state)] if "upgrade" in state["needed"] else []
    return _numbered(state, [*steps, _reconfigure(Settings()), *([ENCRYPT] if "rotate_encryption_key" in state["needed"] else [])])


def obstacles(state: Mapping[str, Any], settings: Settings) -> list[str]:
    """What would stop a later step. A host that joins first may remove what stops `reconfigure`."""
    if state.get("upgrade", {}).get("needs_site") and "compare" not in state["checks"]:
        write = f"apply that first, with cluster_kubernetes_version {state['held_version']} and only the settings that this version has"
        return [f"the upgrade: needs the new worker or Calico, which the inventory does not allow at the cluster's version; {write}"]
    is_due = settings.rows or "rotate_encryption_key" in state["needed"]
    return list(state["settings_refusal"]) if is_due and not state["joins_first"] else []


def outline(state: Mapping[str, Any], corrections: Sequence[str], settings: Settings) -> Outline:
    """`state` has the route, and the upgrade's part if that was checked. `corrections` are the rows of `site` for hosts that are members."""
    if state["new_endpoint"]:
        return Outline([], before_endpoint(state))
    rolling = [name for name in ROLLING if name in state["needed"] or (name == "reconfigure" and settings.rows)]
    is_compared = "compare" in state["checks"]
    if not rolling and is_compared:
        return Outline(["site"], [*state["joins"], *(["Plan: correct what differs from the inventory.", *corrections] if corrections else [])])
    upgrade = state.get("upgrade", {})
    drains = upgrade.get("drains") or settings.drained
    is_needed = upgrade.get("needs_site") or (drains and state["joins_before_drains"])
    # An upgrade may need what is corrected, such as a registry mirror.
    begins_with_site = is_compared and bool(state["joins_first"] or is_needed or corrections)
    described = {"upgrade": _upgrade(state), "reconfigure": _reconfigure(settings), "rotate_encryption_key": ENCRYPT}
    site, between = list(_site(state, corrections)), [described[name] for name in rolling]
    last = _step("Compare the hosts once more, and correct whatever still differs.")
    if begins_with_site and state["joining"] and rolling:
        between[0] = [*between[0], f"  This step and the later ones also cover {abridged(state['joining'], SHOWN)}."]
    steps = [*(site or [_step("Update the pod network.")]), *between, last] if begins_with_site else [*between, *site, *([] if site else [last])]
    return Outline([*(["first_site"] if begins_with_site else []), *rolling, "plan_site", "site"], _numbered(state, steps))


def affected(state: Mapping[str, Any], plan: Mapping[str, Any], corrected: Sequence[str], settings: Settings) -> list[str]:
    """The hosts that the steps would change. All count if a step is planned only when it starts."""
    hosts = {*state["joining"], *corrected, *settings.visited, *state.get("upgrade", {}).get("visited", ())}
    is_open = state["new_endpoint"] or "rotate_encryption_key" in state["needed"] or ("upgrade" in state["needed"] and "upgrade" not in state)
    return sorted(hosts if hosts and not is_open else {*hosts, *plan["nodes"], *plan["etcd_hosts"]})


def totals(reports: Sequence[Mapping[str, Any]]) -> list[str]:
    """What clients saw in all rolling procedures together. `reports`: the `cost` of procedure_report, for each pass."""
    measured = [one for one in reports if one["clients"]]
    if not measured:
        return []

    def summed(*figures: str) -> int:
        return sum(one["total"][figure] for one in measured for figure in figures)

    writes = sum(one["writes"] for one in measured) + summed("writes_failed", "writes_excused")
    failed = summed("lost", "writes_failed", "service_lost")
    interrupted = sorted({name for one in measured for name in one["total"]["interrupted"]})
    outages = f" These had an outage: {abridged(interrupted, SHOWN)}." if interrupted else ""
    return [f"In all rolling procedures, {failed or 'none'} of {summed('requests', 'service_requests') + writes} requests failed.{outages}"]
