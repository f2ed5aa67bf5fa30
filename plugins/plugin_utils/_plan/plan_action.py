# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step `make` of _plan: gathers every host's inputs and what it was found to be, makes the plan, and prints it."""

from __future__ import annotations

import os
import time
from collections.abc import Collection
from dataclasses import asdict
from typing import Any

from ansible import constants, context
from ansible.errors import AnsibleError
from ansible.utils.vars import load_extra_vars

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.files import regular
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.values import INPUT, excess
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible import inventory_groups, vault
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.ansible_values import bounded, plain, resolved
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import ControllerAction, print_lines, refuse
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.secret_modules import hidden
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.stored_results import stored
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.connections import explain
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_conversion import to_bool, to_int
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import abridged
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.own_authorities import with_files
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import Groups
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._etcd.topology import ETCD_TOPOLOGIES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host import new_machines
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import Oversized, read_inputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import PREFIX
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.other_variables import unread
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.gates.rules import Rules, read_rules, rule_lines, rule_warnings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.procedure_run import judge, this_run
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import RefusedPlan, make_plan, prepared, situation_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.earlier_runs import options_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.plan_types import Plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import TAKEOVER, ControllerFiles, Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Request
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.registry import PROCEDURES

HOSTS = {"type": "list", "elements": "str"}
# Every host has these variables, which grow with the cluster and contain no templates.
OF_ALL_HOSTS = ("groups", "living", "planned")


def _differ(value: Any, other: Any) -> bool:
    try:
        return value is not other and bool(excess(value) or value != other)
    except AnsibleError:  # they are encrypted, and there is no password; the plan says so
        return False


def _word(procedure: Procedure, name: str, value: Any) -> Any:
    """The value of a procedure's variable, converted like that of an input."""
    if procedure.is_switch(name):
        return False if value == "" else to_bool(value)
    return to_int(value) if name in procedure.numbers else value


def _directories(task_vars: dict[str, Any]) -> list[str]:
    """Where the relative path of a hook may begin: the working directory, the inventories, and the playbooks that were named by their paths."""
    named = [str(path) for path in (*task_vars.get("ansible_inventory_sources", ()), *(context.CLIARGS.get("args") or ()))]
    return [os.curdir, *(path if os.path.isdir(path) else os.path.dirname(path) for path in named if os.path.exists(path))]


def _booting(request: Request, refused: RefusedPlan) -> dict[str, float]:
    """The new machines that look.yml waits for before it plans again, each with the time at which it gives up."""
    builds = request.procedure.builds and request.groups.control_planes
    hosts = new_machines.awaited(situation_of(request)[0], refused.problems) if builds and request.silent else []
    if hosts:
        print_lines([f"Waiting at most {new_machines.PATIENCE:g} seconds for SSH on {abridged(hosts, 10)} ({explain(request.silent[hosts[0]]).wrong})."])
    return dict.fromkeys(hosts, time.time() + new_machines.PATIENCE)


class ActionModule(ControllerAction):
    """Changes nothing, so check mode is no different."""

    OPTIONS = {
        "procedure": {"type": "str", "choices": list(PROCEDURES), "default": "site"},
        "control_planes": HOSTS,
        "workers": HOSTS,
        "proxies": HOSTS,
        "run_hosts": HOSTS,
        "facts_variable": {"type": "str", "default": "found"},
        "found_elsewhere": {"type": "list", "elements": "dict", "default": []},
        "cluster": {"type": "dict"},
        "online": {"type": "bool", "default": False},
        "must_pass": {"type": "bool", "default": True},
        "may_wait": {"type": "bool", "default": False},
        "drained": HOSTS,
    }

    def _request(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> Request:
        procedure = PROCEDURES[arguments["procedure"]]
        members = {name: task_vars["groups"].get(name, []) if arguments[name] is None else arguments[name] for name in Groups._fields}
        groups = Groups(**{name: [str(host) for host in hosts] for name, hosts in members.items()})
        hosts = [host for group in groups for host in group]
        etcd_hosts = self._etcd_hosts(hosts, task_vars)
        hosts += etcd_hosts
        raw = {host: task_vars["hostvars"].raw_get(host) for host in hosts}
        looked = {host: plain(stored(task_vars["hostvars"], host, arguments["facts_variable"])) or {} for host in hosts}
        looked |= {str(item["item"]): plain(item) for item in arguments["found_elsewhere"]}
        own, living, on_command_line = this_run(), plain(arguments["cluster"]), frozenset(load_extra_vars(self._loader))
        written = ({name: value for name, value in variables.items() if name not in OF_ALL_HOSTS} for variables in raw.values())
        others = {name: meant for variables in written for name, meant in unread(variables, on_command_line, procedure.words).items()}
        run = task_vars.get("ansible_play_hosts_all", hosts) if procedure.needs_hosts else ()
        words = resolved(task_vars, (word for word in procedure.words if word in task_vars), bounded(self._templar))
        if oversized := [Problem(word, *value.fault) for word, value in words.items() if isinstance(value, Oversized)]:
            raise RefusedPlan(oversized, procedure)
        return Request(
            groups=groups,
            etcd_hosts=etcd_hosts,
            all_groups=task_vars["groups"],
            run=frozenset(run if arguments["run_hosts"] is None else arguments["run_hosts"]),
            variables=with_files(self._variables(raw, task_vars, others), lambda text: vault.decrypt(self._loader, text)),
            unread=others,
            found={host: result["node"] for host, result in looked.items() if result.get("node")},
            # Ansible's own message is that of a task which could not even begin.
            silent={host: said for host, result in looked.items() if not result.get("node") for said in [result.get("problem") or result.get("msg")] if said},
            cluster=living,
            procedure=procedure,
            said=on_command_line,
            words={word: _word(procedure, word, plain(value)) for word, value in words.items()},
            own_run=own,
            online=arguments["online"],
            lease_verdict=judge(living["lease"]["run"], own) if living and living.get("lease") else "unknown",
            vault=vault.has_identity(self._loader),
            drained=None if arguments["drained"] is None else frozenset(map(str, arguments["drained"])),
        )

    def work(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        files = ControllerFiles(self._loader.path_dwim, self._text, lambda text: vault.decrypt(self._loader, text), constants.DEFAULT_LOCAL_TMP)
        request: Request | None = None
        try:
            request = self._request(arguments, task_vars)
            procedure, hosts = request.procedure, request.hosts
            request = prepared(request, files)
            plan = self._plan(request, task_vars)
            rules = self._rules(request, plan, task_vars)
        except RefusedPlan as refused:
            if not arguments["must_pass"]:
                return {"changed": False, "refusal": [str(problem) for problem in refused.problems]}
            if request and arguments["may_wait"] and not self._has_begun(task_vars) and (booting := _booting(request, refused)):
                return {"changed": False, "booting": booting}
            text = str(refused)
            if self._has_begun(task_vars):
                text = text.replace("cannot begin; nothing on any host was changed", "cannot continue", 1)
            return refuse(text, len(refused.problems))
        if procedure.gives_steps:
            plan["summary"] += inventory_groups.outside(task_vars["groups"], set(hosts))
        plan["summary"] += rule_lines(rules, request, plan, time.time())
        plan["warnings"] += rule_warnings(rules, request, plan)
        # The first plan has said it.
        print_lines([] if request.drained else plan["summary"])
        result = {"changed": False, "plan": plan, "warnings": plan["warnings"]}
        if TAKEOVER in procedure.words:
            result["options"] = options_of(request, context.CLIARGS.get("subset") or "")
        return hidden({**result, "rules": asdict(rules)} if rules else result)

    def _plan(self, request: Request, _task_vars: dict[str, Any]) -> Plan:
        return make_plan(request)

    def _rules(self, request: Request, plan: Plan, task_vars: dict[str, Any]) -> Rules:
        return read_rules(request, plan, task_vars.get("planned", {}), _directories(task_vars), self._text, time.time())

    def _has_begun(self, task_vars: dict[str, Any]) -> bool:
        """A playbook that plans again, after a part of its work, passes `everybody`."""
        return bool(("everybody" in task_vars and "planned" in task_vars) or task_vars.get("__round", {}).get("history", {}).get("applied"))

    def _etcd_hosts(self, hosts: list[str], task_vars: dict[str, Any]) -> list[str]:
        """The group etcd, if the topology uses it; the plan says what is wrong with that input."""
        group = [str(host) for host in task_vars["groups"].get("etcd", [])]
        if not group or not hosts:
            return []
        raw = {host: task_vars["hostvars"].raw_get(host) for host in (hosts[0], group[0])}
        topology = read_inputs(self._variables(raw, task_vars, ())).cluster.etcd_topology
        return group if ETCD_TOPOLOGIES[topology].dedicated else []

    def _text(self, path: str) -> str:
        try:
            regular(path, INPUT)
            return str(self._loader.get_text_file_contents(path))
        except (AnsibleError, OSError):
            return ""

    def _variables(self, hosts: dict[str, dict[str, Any]], task_vars: dict[str, Any], others: Collection[str]) -> dict[str, dict[str, Any]]:
        """The variables of each host that the plan reads, templated as that host sees them."""
        hostvars = task_vars["hostvars"]
        # What the play itself sets, hostvars does not show; it counts for all hosts.
        raw = hostvars.raw_get(task_vars["inventory_hostname"])
        set_by_play = [name for name in task_vars if name.startswith(PREFIX) and (name not in raw or _differ(task_vars[name], raw[name]))]
        by_play = resolved(task_vars, set_by_play, bounded(self._templar))
        # A value may be that of another host, such as "{{ hostvars['lb1'].ansible_host }}", which Ansible's own view of a host does not know.
        seen = {host: self._templar.copy_with_new_env(available_variables={**own, "hostvars": hostvars}) for host, own in hosts.items()}
        further = ("ansible_host", "ansible_port", "ip", *others)
        read = {host: [name for name in own if name.startswith(PREFIX) or name in further] for host, own in hosts.items()}
        return {host: {**resolved(own, read[host], bounded(seen[host])), **by_play} for host, own in hosts.items()}
