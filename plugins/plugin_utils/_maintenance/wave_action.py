# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step `next` of _waves: chooses the hosts of the next wave."""

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleError

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.ansible_values import plain
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.host_action import HostAction
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.stored_results import progress_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.forwarding.visits import surplus
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import SKIP_DRAIN

OPTIONS = {
    "hosts": {"type": "list", "elements": "str", "required": True},
    "drain": {"type": "bool", "default": True},
    "serving": {"type": "dict"},
}


class ActionModule(HostAction):
    """Changes nothing, so check mode is no different."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = {**super().run(tmp, task_vars), "changed": False}
        _validation, given = self.validate_argument_spec(argument_spec=OPTIONS)
        variables, waiting = task_vars or {}, given["hosts"]
        plan, walk = variables["planned"]["plan"], variables["walk"]
        names = {host: visit["name"] for host, visit in plan["visits"].items()}
        # A playbook may make its own `walk`, with the visits alone.
        waves = walk.get("waves", {"groups": [], "out": [], "apart": []})
        allowed = progress_of(variables["hostvars"]).get("allowed")
        limit = walk["visits"]["at_once"] if allowed is None else max(1, min(allowed, walk["visits"]["at_once"]))
        own = next((number for number, group in enumerate(waves["groups"]) if waiting[-1] in group), 0)
        later = [host for group in waves["groups"][own + 1 :] for host in group]
        postponed = [host for host in waiting if host in waves["apart"]][1:]
        # Those that are out already may wait for each other's pods.
        backends = {names[host]: host for host in waiting if "forwarders" in plan["visits"][host] and host not in [*postponed, *waves["out"]]}
        postponed += [backends[name] for name in (list(backends)[1:] if given["serving"] is None else surplus(list(backends), given["serving"]))]
        candidates = [host for host in waiting if host not in postponed]
        hosts = candidates[:limit]
        if len(hosts) > 1 and waves["groups"] and (plan["drains"] or plan["words"].get(SKIP_DRAIN)):
            asked = {
                "nodes": [names[host] for host in candidates],
                "later": [names[host] for host in [*postponed, *later]],
                "out": [names[host] for host in waves["out"] if host in waiting or host in later],
                "limit": limit,
                "drain": given["drain"],
            }
            told = self._ask(plain(asked), variables)
            hosts = [host for host in candidates if names[host] in told.get("wave", [])] or hosts[:1]
            if "wave" not in told:
                result["warnings"] = [f"One worker is visited alone, because the cluster's workloads could not be read: {told.get('msg')}"]
        return {**result, "hosts": hosts, "nodes": [names[host] for host in hosts]}

    def _ask(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        """A failure would take all hosts of the batch out of the run. If its cause lasts, the visit reports it."""
        try:
            return dict(self._execute_module(module_name="quorum.kubeadm._drain_info", module_args={"wave_info": arguments}, task_vars=task_vars))
        except AnsibleError as error:
            return {"msg": str(error)}
