# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step `inventory` of _export: gathers what the hosts have registered, describes the cluster, and writes the inventory."""

from __future__ import annotations

import os
import re
from collections.abc import Mapping
from dataclasses import asdict
from functools import partial
from typing import Any

from ansible import context

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import unreachable
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible import inventory_encoding, settings, vault
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.ansible_values import plain, resolved
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import ControllerAction, print_lines, refuse, registered
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.guards import interfaces
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.secret_modules import always_hidden
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift import drift
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import Untemplated
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import RefusedPlan, make_plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Request
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.adopt import discovery, hand_edits, inventory_files, summary
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.adopt import description as steps
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.adopt.facts import Description, Facts, RefusedAdoption

CONNECTION_VARIABLE = re.compile(
    r"ansible_(host|port|user|connection|password|private_key.*|python_interpreter|pipelining|remote_tmp|timeout|host_key_checking"
    r"|(become|sudo|su|shell|scp|sftp|paramiko)(_.+)?|ssh_(?!host_key_.+_public).+)"
)
# Options of ansible-playbook, and the variables that say the same in an inventory.
COMMAND_LINE = {
    "remote_user": "ansible_user",
    "private_key_file": "ansible_ssh_private_key_file",
    "connection": "ansible_connection",
    "become_method": "ansible_become_method",
    "become_user": "ansible_become_user",
    **{f"{name}_args": f"ansible_{name}_args" for name in ("ssh_common", "ssh_extra", "scp_extra", "sftp_extra")},
}
USUAL = {"ansible_connection": "ssh", "ansible_become_method": "sudo", "ansible_become_user": "root"}

# adopt does not use the lookup _cluster_hosts. Ansible imports its first action in the main process.
settings.complete()


def _plan(request: Request) -> tuple[Mapping[str, Any] | None, list[Problem]]:
    try:
        return make_plan(request), []
    except RefusedPlan as refused:
        return None, list(refused.problems)


def _connection(host: str, hostvars: Any) -> dict[str, Any]:
    """How this run connects to a host, as variables."""
    said = {name: str(context.CLIARGS[option]) for option, name in COMMAND_LINE.items() if context.CLIARGS.get(option) not in (None, "", USUAL.get(name))}
    given = resolved(hostvars[host], filter(CONNECTION_VARIABLE.fullmatch, hostvars.raw_get(host)))
    variables = {**said, **{name: value for name, value in given.items() if value is not None and not isinstance(value, Untemplated)}}
    return variables if variables.get("ansible_user") == "root" else {**variables, "ansible_become": variables.get("ansible_become", True)}


def _results(task_vars: Mapping[str, Any], variable: str, proof: str) -> dict[str, Any]:
    results: dict[str, Any] = plain(registered(task_vars, task_vars["groups"]["all"], variable, proof))
    return results


def _first(task_vars: Mapping[str, Any], variable: str, key: str) -> Any:
    """What a task with run_once has registered, which the hosts that were added since do not have."""
    results = registered(task_vars, task_vars["groups"]["all"], variable, key)
    return next((plain(result[key]) for result in results.values()), None)


def _facts(task_vars: Mapping[str, Any]) -> Facts:
    """Raises RefusedAdoption unless one cluster has answered."""
    hosts = [str(host) for host in task_vars["groups"]["all"]]
    # The given hosts first: Ansible's order depends on the groups.
    hosts.sort(key=lambda host: host in task_vars["groups"].get("discovered_nodes", []))
    found, settings = _results(task_vars, "found", "node"), _results(task_vars, "settings", "files")
    problems = {**_results(task_vars, "found", "msg"), **_results(task_vars, "found", "problem")}
    facts = Facts(
        cluster=_first(task_vars, "living", "cluster") or unreachable("no control plane serves"),
        connections={host: _connection(host, task_vars["hostvars"]) for host in hosts},
        found={host: found[host]["node"] for host in hosts if host in found},
        silent={host: result.get("problem") or result["msg"] for host, result in problems.items() if host not in found},
        files={host: result["files"] for host, result in settings.items()},
        without_ca_key=frozenset(host for host, result in settings.items() if not result["ca_key"]),
        defaults=_first(task_vars, "kubeadm_defaults", "shared") or {},
    )
    facts = discovery.each_machine_once(facts)
    discovery.check(facts)
    return facts


def _seen(plan: Mapping[str, Any], facts: Facts, task_vars: Mapping[str, Any]) -> drift.Seen:
    return drift.Seen(
        plan, facts.cluster, {host: facts.found[host] for host in plan["nodes"] if host in facts.found}, _results(task_vars, "kubeadm_files", "files")
    )


def _described(facts: Facts, description: Description) -> dict[str, Any]:
    """The description has the secrets, so Ansible never shows this result."""
    plan = steps.checked_plan(facts, description, _plan)
    return always_hidden({"description": asdict(description), "plan": plan, "files": list(hand_edits.named(facts, description))})


class ActionModule(ControllerAction):
    """Only the last stage writes, and not in check mode."""

    OPTIONS = {"stage": {"type": "str", "choices": ["check", "discover", "draft", "refine", "write"], "required": True}, "dest": {"type": "raw"}}

    def work(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        try:
            result: dict[str, Any] = getattr(self, f"_{arguments['stage']}")(plain(arguments["dest"]), task_vars)
        except RefusedAdoption as refused:
            return refuse("\n".join(summary.printable(str(refused).splitlines())), "the cluster was not adopted")
        return {"changed": False, **result}

    def _check(self, dest: Any, task_vars: dict[str, Any]) -> dict[str, Any]:
        if unusable := interfaces.problems(self._loader):
            raise RefusedAdoption(*unusable)
        if misread := inventory_encoding.problems(task_vars.get("ansible_inventory_sources", ())):
            raise RefusedAdoption(*misread)
        if not task_vars["groups"]["all"]:
            raise RefusedAdoption(Problem("-i", "names no host", "write a control plane and a comma, such as -i cp1.example.org,"))
        if task_vars.get("ansible_limit"):
            raise RefusedAdoption(Problem("--limit", "would hide nodes of the cluster", "leave it out, and name a control plane after -i"))
        inventory_files.destination(dest)
        return {}

    def _discover(self, _dest: Any, task_vars: dict[str, Any]) -> dict[str, Any]:
        facts = _facts(task_vars)
        listed_only = [host for host in facts.connections if not os.path.exists(str(task_vars["hostvars"][host].get("inventory_file")))]
        return {"hosts": discovery.further_hosts(facts, listed_only), "configuration": discovery.plain_configuration(facts)}

    def _draft(self, _dest: Any, task_vars: dict[str, Any]) -> dict[str, Any]:
        facts = _facts(task_vars)
        if not facts.defaults:
            why = _first(task_vars, "kubeadm_defaults", "problem")
            raise RefusedAdoption(
                Problem("kubeadm", f"does not print its defaults: {why}", "install the kubeadm of the cluster's version on the control planes")
            )
        return _described(facts, steps.draft(facts))

    def _refine(self, _dest: Any, task_vars: dict[str, Any]) -> dict[str, Any]:
        facts, description = _facts(task_vars), Description(**_first(task_vars, "described", "description"))
        steps.refine(facts, description, _seen(_first(task_vars, "described", "plan"), facts, task_vars))
        return _described(facts, description)

    def _write(self, dest: Any, task_vars: dict[str, Any]) -> dict[str, Any]:
        facts, description = _facts(task_vars), Description(**_first(task_vars, "described", "description"))
        hand_edits.describe_files(facts, description)
        for result in _results(task_vars, "settings", "edits").values():
            hand_edits.describe_applied(result["edits"], description)
        differences = drift.compare(_seen(steps.checked_plan(facts, description, _plan), facts, task_vars))
        directory, (files, secrets) = inventory_files.destination(dest), inventory_files.render(facts, description)
        if secrets and not vault.has_identity(self._loader):
            wrong = f"needs a vault for its secrets ({listed(secrets)}), and this run has no vault password"
            raise RefusedAdoption(Problem("the inventory", wrong, "add --ask-vault-pass or --vault-password-file, with a password of your choice"))
        lines = summary.lines(description, secrets, differences, steps.refusals_of_site(facts, description, _plan), dest.strip(), not self._task.check_mode)
        if self._task.check_mode:
            lines = [*summary.printable([line for path, text in files.items() for line in (f"# --- {path}", *text.splitlines())]), "# --- end", *lines]
        else:
            inventory_files.write(directory, files, secrets, partial(vault.encrypt, self._loader))
        print_lines(["\n".join(lines)])
        return {"changed": True, "files": [*([inventory_files.VAULT] if secrets else []), *files]}
