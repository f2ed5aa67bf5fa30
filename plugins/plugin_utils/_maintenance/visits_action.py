# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step `order` of _waves: says which nodes a procedure visits, and in which order."""

from __future__ import annotations

from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.survey import ZONE
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import MAINTENANCE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import ControllerAction, print_lines
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.endpoint_hosts import IS_ENDPOINT
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.visits import Visits, all_hosts, lines, visits, wave_groups
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.registry import PROCEDURES

OUTAGE = "the API is unavailable whenever its etcd or API server is. A restart of etcd can take a minute or more."
NO_ENDPOINT = "nodes and clients lose the API while it does not serve. quorum.kubeadm.change_endpoint gives the cluster an endpoint that fails over."


def _waves(plan: dict[str, Any], made: Visits, nodes: list[dict[str, Any]]) -> dict[str, Any]:
    by_name, workers = {node["name"]: node for node in nodes}, {host: plan["visits"][host] for host in made["workers"]}
    known = {host: by_name[visit["name"]] for host, visit in workers.items() if visit["name"] in by_name}
    out = [host for host, visit in workers.items() if not visit["enters"] or (host in known and MAINTENANCE in known[host]["annotations"])]
    zones = {host: node["labels"].get(ZONE, "") for host, node in known.items()}
    apart = [host for host, visit in workers.items() if visit["address"] and host not in out]
    return {"groups": wave_groups(made["workers"], made["at_once"], zones, out), "out": out, "apart": apart}


class ActionModule(ControllerAction):
    """Changes nothing, so check mode is no different."""

    OPTIONS = {
        "plan": {"type": "dict", "required": True},
        "procedure": {"type": "str", "required": True},
        "todo": {"type": "list", "elements": "str", "required": True},
        "has_other_work": {"type": "bool", "default": False},
    }

    def work(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        plan = arguments["plan"]
        made = visits(plan["order"], arguments["todo"], plan["inputs"]["workers_at_once"])
        # Ansible works on no more hosts at a time: the others of a wave would be out of service, and pods that only they can run would be waited for in vain.
        made["at_once"] = min(made["at_once"], int(task_vars.get("ansible_forks", made["at_once"])))
        waves = _waves(plan, made, (task_vars.get("living", {}).get("cluster") or {}).get("nodes", []))
        made["workers"] = [host for group in waves["groups"] for host in group]
        drained = [host for host, visit in plan["visits"].items() if plan["drains"] and visit["enters"] and not visit.get("keeps_pods")]
        procedure = PROCEDURES[arguments["procedure"]]
        said = lines(made, procedure.name, drained, plan["notes"], in_turn=procedure.walks) if all_hosts(made) or not arguments["has_other_work"] else []
        # A change of the endpoint has its downtime in its own plan.
        if procedure.walks and "new endpoint" not in procedure.aspects:
            only = made["control_planes"] if len(plan["order"]["control_planes"]) == 1 else []
            said += [f"Downtime: {host} is the only control plane, so {OUTAGE}" for host in only]
            endpoints = [host for host in all_hosts(made) if host not in only and IS_ENDPOINT in plan["notes"].get(host, "")]
            said += [f"Downtime: {host} {IS_ENDPOINT}, so {NO_ENDPOINT}" for host in endpoints]
        if 0 < len(plan.get("etcd_hosts", ())) < 3 and made.get("etcd") and procedure.walks and not plan["leaving"]:
            said.append("Downtime: etcd has fewer than three members, so the API is unavailable whenever one of them is.")
        print_lines(said)
        pending = [plan["visits"][host]["name"] for host in all_hosts(made) if host in drained]
        # The pods of a single node have none to avoid.
        waves["pending"] = pending if len(pending) > 1 else []
        return {"changed": False, "visits": {**made, "nodes": all_hosts(made)}, "waves": waves, "lines": said}
