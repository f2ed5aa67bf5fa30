# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The view from a pod: in which rounds it is taken, and what its records (see module_utils/_drill/pods/client.py) amount to."""

from __future__ import annotations

import json
import math
import statistics
from collections.abc import Mapping, Sequence
from typing import Any, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_faults import FAULTS, Fault
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import RefusedValue
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill.drill_analysis import Record, Request, beside, watch_stalled, windows
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill.drill_scene import Scene

TITLES = {"api": "API", "dns": "DNS", "service": "Service", "single": "single replica", "deployment": "new Deployment", "watch": "watch"}
HEADS = ("", "from a pod", *TITLES.values(), "false alarms")
LEGEND = "Seconds until requests were served again, median / worst. > marks what had not recovered when the fault or the round ended."
# Seconds: Kubernetes' own time to notice a lost node; and for an election, a watch and the start of a pod.
DEFAULT_DETECTION, MARGIN = 55, 45
# A stream that failed this shortly before the end had not recovered.
RECENT = 2.0


class Outage(TypedDict):
    """What one stream lost in one round."""

    seconds: float
    failed: int
    recovered: bool


def view_of(fault: Fault, scene: Scene, nodes: Mapping[str, Mapping[str, Any]], mode: str, budget: float) -> dict[str, Any]:
    """Where the pods of a round run; empty for none. A view that was not asked for must never fail a drill."""
    if mode == "never" and fault.target == "worker":
        return {}
    required = fault.lasts or mode == "required"
    host = next((host for host in scene["probes"] if host in nodes), "")
    if required and not host:
        raise RefusedValue("drill_probes: the view from a pod needs a node other than the target and the active router; name one")
    if not (host and (required or (mode == "auto" and budget))):
        return {}
    workers = [name for name, node in nodes.items() if not node["control_plane"] and name not in (host, *scene["targets"])]
    control_planes = [name for name, node in nodes.items() if node["control_plane"]]
    impaired = control_planes if fault.target == "etcd_majority" else scene["targets"] if fault.target.startswith(("api_", "etcd_")) else []
    lost = scene["targets"] if fault.loses_host or fault.target == "control_plane" else []
    return {
        "required": required,
        "lasts": fault.lasts,
        "host": host,
        "observer": nodes[host]["name"],
        "other": nodes[scene["target"] if fault.lasts else [host, *workers][-1]]["name"],
        "streams": ["service", *(["witness", "deployment"] if fault.lasts else []), *(["single"] if fault.target == "worker" else [])],
        "lost": [nodes[name]["name"] for name in lost if name in nodes],
        "impaired": [nodes[name]["name"] for name in impaired],
        "followers": [name for name in control_planes if fault.target == "leader" and name != scene["target"]],
        "patience": (budget or DEFAULT_DETECTION) + MARGIN,
    }


def _seconds(requests: Sequence[Request], failures: Sequence[Request]) -> float:
    """Until the next answer arrives. Its request may have waited a second to repeat a SYN, so its start would flatter."""
    if not failures:
        return 0.0
    return min((one.end for one in requests if not one.failed and one.start > failures[-1].start), default=requests[-1].end) - failures[0].start


def outages(records: Sequence[Record], of_probe: Sequence[Record], events: Sequence[tuple[str, float]]) -> dict[str, Outage]:
    """Of each stream that was measured. `of_probe`: the records of the endpoint's client on the same node."""
    marks = {one[0]: one[1] for one in records if one[0] in ("b", "lost", "settled")}
    last = max(one[1] for one in records if one[0] in ("b", "api"))
    end = dict(events).get("end", last)
    found = {}
    for stream in TITLES:
        requests = sorted((Request(*one[1:]) for one in records if one[0] == stream), key=lambda one: one.start)
        if not requests:
            continue
        if stream == "deployment":
            answered = min((one.end for one in requests if not one.failed), default=math.inf)
            found[stream] = Outage(seconds=round(min(answered, last) - marks["lost"], 2), failed=0, recovered=answered <= end)
            continue
        failures = [one for one in requests if one.failed]
        parts = [[one for one in failures if window.start <= one.start < window.end] for window in windows(events, requests)]
        outlasted = marks.get("settled", math.inf) > end and any(end - RECENT < one.start <= end for one in failures)
        seconds = max(_seconds(requests, part) for part in parts)
        found[stream] = Outage(seconds=round(seconds, 2), failed=len(failures), recovered=not outlasted)
    writes = [one for one in of_probe if one[0] == "w" and one[3] is None and marks["b"] < one[2] < last - RECENT]
    told = max((one[2] for one in records if one[0] == "v"), default=0)
    stalled = round(watch_stalled([*records, *writes], last), 2)
    found["watch"] = Outage(seconds=stalled, failed=sum(one[0] == "c" and one[1] < last for one in records), recovered=all(one[4] <= told for one in writes))
    return found


def of_round(view: Mapping[str, Any], results: Sequence[Mapping[str, Any]], of_probe: Sequence[Record], events: Sequence[tuple[str, float]]) -> dict[str, Any]:
    """What is kept of a round, from the results of its tasks."""
    merged = {key: value for result in results for key, value in result.items()}
    records = [json.loads(line) for line in merged.get("records", "").split("\n")[:-1]]
    kinds = {one[0] for one in records}
    measured = "client" in merged and {"b", "z"} <= kinds
    alarms = merged.get("false_alarms", {})
    problems = []
    if not (measured and alarms):
        reason = next((result["msg"] for result in results if result.get("msg")), "the round or the client ended early")
        problems.append(f"the view from a pod is incomplete: {reason}")
    elif view["lasts"] and "lost" not in kinds:
        problems.append("the pod on the target never stopped answering")
    if alarms.get("not_ready"):
        problems.append(f"false alarm: {listed(alarms['not_ready'])} became NotReady")
    if alarms.get("evicted"):
        problems.append(f"false alarm: Kubernetes evicted {listed(alarms['evicted'])}")
    return {
        "required": view["required"],
        "outages": outages(records, of_probe, events) if measured else {},
        # A short failover fails no request, but makes one repeat its SYN.
        "slowest_api": round(max((one[2] - one[1] for one in records if one[0] == "api" and not one[3]), default=0.0), 2),
        "false_alarms": alarms,
        "lost_dns": merged.get("baseline", {}).get("lost_dns", False),
        "problems": problems,
        "records": records,
    }


def summary(kept: Mapping[str, Any]) -> str:
    """A round in one line."""
    figures = ", ".join(f"{TITLES[name]} {'' if one['recovered'] else '>'}{one['seconds']:.1f} s" for name, one in kept["outages"].items())
    excused = [f"{node} was NotReady without its API server" for node in kept["false_alarms"].get("excused", [])]
    return "; ".join(filter(None, [figures, figures and f"slowest answer of the API {kept['slowest_api']:.1f} s", *excused, *kept["problems"]]))


def of_fault(fault: Fault, rounds: Sequence[Mapping[str, Any]], budget: float, limits: Mapping[str, float | None]) -> dict[str, Any]:
    """All rounds of a fault. The budget is for a worker's Services: a new controller manager first has to be elected, and starts its timers again."""
    given = {name: float(limit) for name, limit in limits.items() if limit is not None and fault.lasts}
    allowed = {**({"service": budget} if budget and fault.target == "worker" else {}), **given}
    problems = list(dict.fromkeys(problem for kept in rounds for problem in kept["problems"]))
    streams = {}
    for name, title in TITLES.items():
        if seen := [kept["outages"][name] for kept in rounds if name in kept["outages"]]:
            worst, recovered = max(one["seconds"] for one in seen), all(one["recovered"] for one in seen)
            median = round(statistics.median(one["seconds"] for one in seen), 2)
            streams[name] = {"median": median, "worst": worst, "failed": sum(one["failed"] for one in seen), "recovered": recovered, "limit": allowed.get(name)}
            if name in allowed and (worst > allowed[name] or not recovered):
                problems.append(f"from a pod, the {title} took {'' if recovered else 'at least '}{worst:.2f} s; the limit is {allowed[name]:g} s")
        elif name in allowed and (name != "single" or fault.target == "worker") and not problems:
            problems.append(f"from a pod, the {title} was not measured")
    checked = [kept["false_alarms"] for kept in rounds if kept["false_alarms"]]
    return {
        "required": any(kept["required"] for kept in rounds),
        "streams": streams,
        "slowest_api": max(kept["slowest_api"] for kept in rounds),
        "false_alarms": sum(len(one["not_ready"]) + len(one["evicted"]) for one in checked) if checked else None,
        "rounds_with_lost_dns": sum(kept["lost_dns"] for kept in rounds),
        "problems": problems,
    }


def cells(faults: Mapping[str, Mapping[str, Any]]) -> list[tuple[str, ...]]:
    """The rows below HEADS."""

    def cell(one: Mapping[str, Any] | None) -> str:
        return f"{one['median']:.1f} / {'' if one['recovered'] else '>'}{beside(one['worst'], one['limit'], 1)}" if one else ""

    return [
        (
            "✓" if not one["problems"] else "✗" if one["required"] else "!",
            FAULTS[fault].title,
            *(cell(one["streams"].get(name)) for name in TITLES),
            "" if one["false_alarms"] is None else str(one["false_alarms"]),
        )
        for fault, one in faults.items()
    ]
