# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step `report` of _drill_round: the table, the JSON file and the HTML file of a drill."""

from __future__ import annotations

import json
import math
from pathlib import Path
from typing import Any

from ansible import constants
from ansible.utils.display import Display
from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_faults import FAULTS
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_timings import together
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.stored_rounds import current_round
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import ControllerAction
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill import drill_alerts, drill_moves, forwarded_ports, pod_view
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill.drill_analysis import Row, columns, doubt, row, table
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill.drill_page import page
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.failover import Timings, worst_cases


def _problems(kept: dict[str, Any]) -> list[str]:
    return [kept["problem"], *kept.get("connections", {}).get("problems", ()), *map(drill_alerts.problem_of, kept.get("alerts", ()))]


class ActionModule(ControllerAction):
    """Reads and writes files on the controller."""

    _supports_check_mode = False
    OPTIONS = {
        "directory": {"type": "path", "required": True},
        "configured": {"type": "list", "elements": "dict", "default": []},
        "timings": {"type": "dict", "default": {}},
        "budget": {"type": "float", "default": 1.0},
        "write_budget": {"type": "float", "default": 2.0},
        "node_loss_budget": {"type": "float", "default": 0},
        "pod_limits": {"type": "dict", "default": {}},
        "cluster": {"type": "str", "default": ""},
    }

    def work(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        directory = Path(arguments["directory"])
        stored = [json.loads(path.read_text(encoding="utf-8")) for path in sorted((directory / "rounds").glob("*.json"))]
        rounds = [current_round(one) for one in stored]
        timings = Timings.of({**together(one["timings"] for one in arguments["configured"]), **arguments["timings"]})
        computed = {case.fault: case for case in worst_cases(timings)}
        pods = {
            name: pod_view.of_fault(fault, views, arguments["node_loss_budget"], arguments["pod_limits"])
            for name, fault in FAULTS.items()
            if (views := [one["pods"] for one in rounds if one["fault"] == name and "pods" in one])
        }
        failing = {name: one["problems"] for name, one in pods.items() if one["required"]}
        ports = {
            name: forwarded_ports.of_fault(fault, kept, arguments["budget"])
            for name, fault in FAULTS.items()
            if (kept := [one["ports"] for one in rounds if one["fault"] == name and "ports" in one])
        }
        failing |= {name: [*failing.get(name, ()), *forwarded_ports.problems(one)] for name, one in ports.items()}
        rows: list[Row] = []
        for fault in FAULTS.values():
            of_it = [one for one in rounds if one["fault"] == fault.name]
            if of_it:
                case = computed.get(fault.name)
                bounded = case is not None and not math.isinf(case.milliseconds)
                rows.append(
                    row(
                        fault=fault.name,
                        title=fault.title,
                        computed=round(case.milliseconds / 1000, 3) if case and bounded else None,
                        limit=None if fault.load else arguments["write_budget"] if fault.writes else arguments["budget"],
                        writes=fault.writes,
                        planned=fault.planned,
                        undisturbed=fault.undisturbed,
                        rounds=[list(one["figures"].values()) for one in of_it if drill_alerts.has_limit(one)],
                        wrong=[*dict.fromkeys(said for one in of_it for said in _problems(one) if said), *failing.get(fault.name, ())],
                    )
                )
                if rows[-1]["moves"]:
                    rows[-1]["problems"] += filter(None, map(drill_moves.explanation, of_it))
        doubted = doubt([list(one["figures"].values()) for one in rounds if "load" not in one])
        alerts = {one["fault"]: {"alerts": one["alerts"]} for one in rounds if "alerts" in one}
        seen = {name: {key: part[name] for key, part in (("pods", pods), ("ports", ports)) if name in part} for name in FAULTS}
        faults = [{**one, **alerts.get(one["fault"], {}), **seen.get(one["fault"], {})} for one in rows]
        summary = {"cluster": arguments["cluster"], "timings": timings.__dict__, "faults": faults, "doubt": doubted}
        atomic.write(directory / "drill.json", json.dumps(summary, indent=2) + "\n", mode=None)
        computed_from = {name: case.computed_from for name, case in computed.items()}
        of_ports = forwarded_ports.cells(ports)
        atomic.write(directory / "drill.html", page(arguments["cluster"], rows, rounds, computed_from, doubted, pod_view.cells(pods), of_ports), mode=None)
        for index, line in enumerate(table(rows)):
            Display().display(line, color=None if index == 0 else constants.COLOR_OK if rows[index - 1]["held"] else constants.COLOR_ERROR)
        # docs/reference/failover.md has the whole of it.
        Display().display("In seconds. The limit is for the outage, or for writes (w). The client can measure up to 0.1 s more than is computed.")
        if of_ports:
            Display().display("\n".join(["", *columns([forwarded_ports.HEADS, *of_ports], left=(0, 1, 2)), forwarded_ports.LEGEND]))
        for warning in dict.fromkeys(text for one in rounds if "ports" in one for text in one["ports"]["warnings"]):
            Display().warning(warning)
        if pods:
            Display().display("\n".join(["", *columns([pod_view.HEADS, *pod_view.cells(pods)], left=(0, 1)), pod_view.LEGEND]))
        for name, view in pods.items():
            if view["problems"] and not view["required"]:
                Display().warning(f"{FAULTS[name].title}: {'; '.join(view['problems'])}")
        if alerts:
            lines = columns([drill_alerts.HEADS, *drill_alerts.cells(rounds)], left=(0, 1, 3))
            Display().display("\n".join(["", *lines, drill_alerts.LEGEND]))
        if doubted:
            Display().warning(doubted)
        Display().display(f"To look at: {directory / 'drill.html'}; for programs: {directory / 'drill.json'}")
        over = [one for one in rows if not one["held"]]
        said = "; ".join(f"{one['title']}: {', '.join(one['problems'])}" for one in over)
        return {
            "changed": True,
            "failed": bool(over) or not rows,
            "msg": said or ("every fault held its budget" if rows else "no round was measured"),
            "faults": faults,
            "report": str(directory / "drill.html"),
        }
