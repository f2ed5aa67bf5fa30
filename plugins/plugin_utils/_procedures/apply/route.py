# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The first plan of `apply`: what the cluster needs, and what of it can be checked before the first change."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any, TypedDict

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drain import drain_checks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import PREFIX
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.visits import all_hosts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import RefusedPlan, make_plan, situation_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.plan_types import Plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Request
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.states.findings import left_by
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.states.table import APPLIED
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.apply import needs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.apply.procedure import APPLY
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reconfigure.procedure import RECONFIGURE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.rotate_encryption_key.checks import check_retired_key
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.rotate_encryption_key.procedure import ROTATE_ENCRYPTION_KEY
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.upgrade.checks import check_upgrade_calico, check_upgrade_path, following_calico
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.upgrade.procedure import UPGRADE

# For a cluster that gets another version first, with whose settings `site` cannot be planned now.
BEFORE_UPGRADE = replace(
    APPLY,
    aspects=APPLY.aspects | {"new version"},
    checks=(lambda situation: check_upgrade_path(situation.seen_by(UPGRADE)),),
)
# For one whose hosts `site` would misjudge: they have the old endpoint's daemons, or are in the middle of a visit.
BEFORE_CHANGE = replace(BEFORE_UPGRADE, aspects=BEFORE_UPGRADE.aspects - {"machines"} | {"new endpoint"})


class Route(TypedDict):
    """What the later stages of playbooks/apply.yml are told."""

    checks: list[str]
    """The stages before the outline that are due."""
    needed: list[str]
    """The procedures that are due whatever the comparison of the hosts finds."""
    held_version: str
    """The cluster's version, with which all stages before the upgrade are planned; empty if it stays."""
    joins: list[str]
    """The plan of `site`, as it is printed."""
    joining: list[str]
    joins_first: bool
    """Whether the hosts have to join before the rolling procedures. Otherwise they join last, and need no visit."""
    joins_before_drains: bool
    settings_refusal: list[str]
    """Why `reconfigure` cannot begin, should it be due."""
    new_version: str
    new_endpoint: str
    has_one_control_plane: bool


def with_version(request: Request, version: str, calico: str = "") -> Request:
    held = {f"{PREFIX}kubernetes_version": version, f"{PREFIX}upgrade_path": None, **({f"{PREFIX}calico_version": calico} if calico else {})}
    return replace(request, variables={host: {**own, **held} for host, own in request.variables.items()}) if version else request


def _settings(request: Request, site: Plan) -> tuple[dict[str, Any], list[str]]:
    """The plan of `reconfigure` if it describes other files than that of `site`, as it does when it turns a default on; or why there is none."""
    try:
        plan = make_plan(replace(request, procedure=RECONFIGURE, said=frozenset()))
    except RefusedPlan as refused:
        return {}, [str(problem) for problem in refused.problems]

    def described(one: Plan) -> list[Any]:
        return [one["inputs"], one["kubeadm"], [(node["init_configuration"], node["patches"], node["files"]) for node in one["nodes"].values()]]

    return ({} if described(plan) == described(site) else {"settings": plan}), []


def _site(request: Request, situation: Situation, held: str) -> Plan | None:
    """None if only the new version makes the inventory valid: a flag may be new, or the old bundle gone."""
    try:
        return make_plan(request)
    except RefusedPlan:
        if not held or needs.completes_cluster(situation):
            raise
        return None


def _check_later_steps(situation: Situation, needed: Mapping[str, bool], interrupted: str) -> Iterator[Problem]:
    if needed["upgrade"] and interrupted in (RECONFIGURE.name, ROTATE_ENCRYPTION_KEY.name):
        write = f"write the cluster's version, {situation.configured_version}, until `ansible-playbook {APPLY.playbook}` has finished that"
        yield Problem(f"{PREFIX}kubernetes_version", f"needs an upgrade, but {interrupted} did not finish", write)
    if needed["rotate_encryption_key"]:
        yield from check_retired_key(situation.seen_by(ROTATE_ENCRYPTION_KEY))


def first_plan(request: Request, check_mode: bool) -> dict[str, Any]:
    """The plan of `site` as far as there can be one, with the route as `apply`. Raises RefusedPlan."""
    situation, of_inputs = situation_of(request)
    exists = not of_inputs and situation.configured_version is not None and not situation.course.initialise
    interrupted = left_by(situation) if exists and left_by(situation) in APPLIED else ""
    moves, upgrades = exists and needs.changes_endpoint(situation), exists and needs.upgrades(situation)
    is_mixed = exists and situation.upgrade_under_way
    held = situation.configured_version or "" if upgrades and not is_mixed and interrupted != UPGRADE.name else ""
    held = "" if held == situation.inputs.kubernetes_version else held
    completes = exists and needs.completes_cluster(situation)
    at_present = with_version(request, held, following_calico(situation) if held else "")

    if moves or ((interrupted or is_mixed) and not completes):
        site, plan = None, make_plan(replace(request, procedure=BEFORE_CHANGE))
    else:
        site = _site(at_present, situation, held)
        plan = site or make_plan(replace(request, procedure=BEFORE_UPGRADE))
    settings, refusal = _settings(at_present, site) if site and exists and not completes else ({}, [])

    # A procedure that continues has passed its checks before.
    checks_upgrade = upgrades and not completes and not (moves and check_mode) and not (interrupted or is_mixed)
    looks_again = (checks_upgrade or moves) and not (moves and check_mode)
    due = {"change_endpoint": moves, "check_upgrade": checks_upgrade, "look_again": looks_again, "compare": site is not None, "outline": True}
    grows = exists and (completes or needs.adds_control_planes(situation))
    needed = {
        "upgrade": upgrades,
        # The defaults depend on the version, and the settings on the members.
        "reconfigure": upgrades or grows or interrupted == RECONFIGURE.name or bool(exists and situation.left_in_maintenance and not interrupted),
        "rotate_encryption_key": exists and needs.encrypts(situation),
    }
    if problems := list(_check_later_steps(situation, needed, interrupted)):
        raise RefusedPlan(problems, APPLY)
    route = Route(
        checks=[stage for stage, is_due in due.items() if is_due],
        needed=[name for name, is_due in needed.items() if is_due],
        held_version=held,
        joins=plan["summary"],
        joining=[*plan["joining"], *plan["registering"], *(member["host"] for member in plan["etcd"]["joining"])],
        joins_first=grows,
        joins_before_drains=exists and bool(plan["joining"]) and not needs.has_room_for_drains(situation),
        settings_refusal=refusal,
        new_version=situation.inputs.kubernetes_version if upgrades else "",
        new_endpoint=situation.endpoint_host_port if moves else "",
        has_one_control_plane=len(situation.control_planes) == 1,
    )
    return {**plan, **settings, "summary": [], "apply": route}


def upgrade_check(request: Request) -> dict[str, Any]:
    """The plan of the upgrade before anything has changed. What `site` can remove first is no obstacle: too few workers, and an old Calico."""
    situation, _problems = situation_of(request)
    procedure = request.procedure
    if any(host.in_run and host.state == "clean" and not host.control_plane for host in situation.nodes):
        procedure = replace(procedure, aspects=procedure.aspects | {"joins first"})
    awaits_calico = situation.inputs.pod_network == "calico" and not situation.calico_installed and any(check_upgrade_calico(situation))
    if awaits_calico:
        procedure = replace(procedure, checks=tuple(check for check in procedure.checks if check is not check_upgrade_calico))
    if (calico := following_calico(situation)) and request.cluster:
        request = replace(request, cluster={**request.cluster, "addons": {**request.cluster["addons"], "calico-node": f"calico/node:v{calico}"}})
    plan = make_plan(replace(request, procedure=procedure))
    lines = [*plan["summary"], *([f"Calico is first raised to {calico}, which cannot be undone."] if calico else [])]
    visited = [host for host in all_hosts(plan["order"]) if host in plan["todo"]]
    drained = [situation.hosts[host] for host in visited if plan["drains"] and host in plan["nodes"]]
    needs_site = awaits_calico or bool(calico) or any(drain_checks.check_destinations(situation, drained))
    return {**plan, "summary": [], "apply": {"upgrade": {"lines": lines, "visited": visited, "drains": bool(drained), "needs_site": needs_site}}}
