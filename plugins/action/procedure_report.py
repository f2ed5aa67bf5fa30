# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of procedure_report: the last table of a procedure, what each node's visit cost."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from typing import Any

from ansible import constants
from ansible.utils.display import Display

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import ControllerAction, print_lines
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.stored_results import stored_once
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill.drill_analysis import Record
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._probes.applications import applications, of_the_api
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._probes.procedure_report import (
    Visit,
    costs,
    failure_reasons,
    lines,
    remarks,
    set_marks,
    shifted,
    table,
)

TERMINAL = "quorum.kubeadm.terminal"


def visits_of(hosts: Iterable[str], variables: Mapping[str, Mapping[str, Any]]) -> list[Visit]:
    """The visits of hosts by their facts; a host without them was not visited, one without an end was lost on the way."""
    told = {host: variables[host] for host in hosts if host in variables and variables[host].get("visit_began") is not None}
    ends = [float(facts["visit_ended"]) for facts in told.values() if facts.get("visit_ended") is not None]
    return [
        Visit(
            (host,),
            began := float(facts["visit_began"]),
            float(facts["visit_ended"]) if facts.get("visit_ended") is not None else max([began, *ends]),
            str(facts.get("visit_failed") or ("" if facts.get("visit_ended") is not None else "it did not end")),
        )
        for host, facts in told.items()
    ]


def machines_off(hosts: Iterable[str], variables: Mapping[str, Mapping[str, Any]]) -> dict[str, tuple[float, float]]:
    """When the role reboot had each node down."""
    down = {host: variables[host].get("__reboot_done", {}).get("down") for host in hosts}
    return {str(stored_once(variables, "planned")["plan"]["visits"][host]["name"]): (span[0], span[1]) for host, span in down.items() if span}


def records_of(measured: Iterable[Mapping[str, Any]]) -> dict[str, list[Record]]:
    """What each client recorded, in the controller's time."""
    return {
        str(one["item"]): shifted((json.loads(line) for line in one["records"].splitlines()), float(one.get("ahead") or 0))
        for one in measured
        if one.get("records")
    }


class ActionModule(ControllerAction):
    """In check mode nothing was worked on, and there is nothing to say."""

    OPTIONS = {
        "visited": {"type": "list", "elements": "str", "required": True},
        "clients": {"type": "list", "elements": "str", "default": []},
        "measured": {"type": "list", "elements": "dict", "default": []},
    }

    def work(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        if self._task.check_mode:
            return {"changed": False, "skipped": True, "msg": "nothing was done in check mode"}
        records = records_of(arguments["measured"])
        visits = visits_of(arguments["visited"], task_vars["hostvars"])
        found = costs(visits, of_the_api(records), arguments["clients"])
        in_table = {host for row in found["visits"] for host in row["hosts"]}
        off = machines_off((visit.hosts[0] for visit in visits), task_vars["hostvars"])
        served = applications([visit for visit in visits if visit.hosts[0] in in_table], records, off)
        for row in (*found["visits"], found["total"]):
            row["interrupted"] = served.interrupted(row["hosts"])
            row["unmeasured"] += served.unmeasured(row["hosts"])
        set_marks(found)
        shown, effects = lines(found), served.lines() if records else []
        mark = found["total"]["mark"]
        color = constants.COLOR_ERROR if found["lost_writes"] or mark == "failed" else constants.COLOR_OK if mark == "ok" else constants.COLOR_WARN
        # The collection's own output has had a line for each visit.
        is_plain = mark == ("ok" if found["clients"] else "unknown")
        is_short = constants.DEFAULT_STDOUT_CALLBACK == TERMINAL and not Display().verbosity and is_plain
        for line in (*([] if is_short else table(found)), *failure_reasons(records, visits), *remarks(found)):
            print_lines([line], constants.COLOR_ERROR if line.startswith("✗") else None)
        print_lines(shown[-1:], color)
        print_lines(effects, constants.COLOR_WARN if found["total"]["interrupted"] else None)
        warnings = [*found["doubts"], *(f"{client} was to measure, and did not" for client in found["silent"])]
        return {"changed": False, "msg": shown[-1], "lines": shown, "application_lines": effects, "cost": {**found, **served._asdict()}, "warnings": warnings}
