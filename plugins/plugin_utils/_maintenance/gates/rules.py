# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the owner asks of a rolling procedure: gates, hooks, and where to stop."""

from __future__ import annotations

import os
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.values import INPUT
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import HOOK_PENDING, MAINTENANCE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_conversion import to_int
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import KINDS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import abridged, listed, verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem, RefusedValue
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.gates import window
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.gates.completed import completed, completing_step
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.gates.gates import read_gate
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.gates.hooks import hook_faults, places
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import RefusedPlan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import STOP_AFTER, STOP_BEFORE, STOP_WORDS, TAKEOVER
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Request

GATES = "cluster_gates"
HOOKS = {"before_drain": "before each node is taken out of service", "after_return": "after each node is back in service"}


@dataclass
class Rules:
    """Registered as `planned.rules` if any is set. It holds no command of a gate."""

    gates: list[str] = field(default_factory=list)
    gates_of: str = ""
    """A host that has the input."""
    hooks: dict[str, str] = field(default_factory=dict)
    """Absolute paths, by the keys of HOOKS."""
    stop_after: int | None = None
    deadline: float | None = None
    completing_step: str = ""
    interrupted: list[str] = field(default_factory=list)
    """The hosts that an earlier run has left out of service."""
    gone: list[str] = field(default_factory=list)
    """The hosts that leave the cluster, and are dead or have left already."""
    pending: list[str] = field(default_factory=list)
    """The hosts of the run that are in service, and whose hook after the return has yet to run."""

    def __bool__(self) -> bool:
        return bool(self.gates or self.hooks or self.stop_after or self.deadline)


def _annotated(request: Request, plan: Mapping[str, Any], annotation: str) -> list[str]:
    names = {node["name"] for node in (request.cluster["nodes"] if request.cluster else ()) if annotation in node["annotations"]}
    return [host for host, visit in plan["visits"].items() if visit["name"] in names]


def _is_recovery(request: Request, plan: Mapping[str, Any]) -> bool:
    """Whether the run mends what keeps applications from being healthy, so that it must not depend on them."""
    has_expired = "new certificates" in request.procedure.aspects and any(plan["expired"].values())
    return has_expired or (bool(plan["leaving"]) and all(one["dead"] for one in plan["leaving"].values()))


def _cut_stops(request: Request) -> Iterator[Problem]:
    """What a shell or Ansible may have dropped from the command line."""
    for word in STOP_WORDS:
        if word in request.said and request.words.get(word) == "":
            yield Problem(f"-e {word}", "is empty", "give it a value, or leave it out to run without that stop")
    # Where Ansible puts the words of any -e that have no `=`.
    if STOP_BEFORE in request.said and "_raw_params" in request.said:
        advice = f"""use the 24-hour clock, and inner quotes around any value with a space: -e "{STOP_BEFORE}='17:30 Europe/Berlin'\""""
        yield Problem(f"-e {STOP_BEFORE}", "may have lost a word, since Ansible has cut a value of -e at a space", advice)


def _read_stops(rules: Rules, plan: Mapping[str, Any], earlier: Mapping[str, Any], now: float) -> Iterator[Problem]:
    given = {word: plan["words"][word] for word in STOP_WORDS if plan["words"].get(word) not in (None, "")}
    # The other hosts learn of a removal only at the end, and the same command would no longer know a dead node's name.
    urgent = [host for host, one in plan["leaving"].items() if one["dead"] or plan["endpoint_changes"] or host not in plan["order"]["workers"]]
    for word in given if urgent else ():
        wrong = "cannot stop the removal of a control plane, an etcd host, a proxy or a dead node halfway"
        yield Problem(f"-e {word}", wrong, "leave it out, and name fewer nodes in -e remove")
    if STOP_AFTER in given:
        rules.stop_after = count = to_int(given[STOP_AFTER])
        if not (KINDS["int"].accepts(count) and count > 0):
            yield Problem(f"-e {STOP_AFTER}", f"is {given[STOP_AFTER]!r}", "write a number of nodes above 0; --limit selects nodes by name")
    if STOP_BEFORE in given:
        # Read once for all plans of a run: at 05:31, 05:30 would be tomorrow's.
        is_known = "rules" in earlier and earlier["plan"]["words"].get(STOP_BEFORE) == given[STOP_BEFORE]
        try:
            rules.deadline = float(earlier["rules"]["deadline"]) if is_known else window.deadline(given[STOP_BEFORE], now)
        except RefusedValue as error:
            yield Problem(f"-e {STOP_BEFORE}", str(error), window.ADVICE)


def _read_hooks(rules: Rules, inputs: Mapping[str, Any], directories: Sequence[str], read: Callable[[str], str]) -> Iterator[Problem]:
    for hook in HOOKS:
        tried = places(inputs[f"hook_{hook}"], directories) if inputs[f"hook_{hook}"] else []
        path = next(filter(os.path.isfile, tried), None)
        if path and os.path.getsize(path) > INPUT.size:
            yield Problem(f"cluster_hook_{hook}", f"{path} {INPUT.too_large}", "write the path of a list of tasks")
        elif path:
            rules.hooks[hook] = path
            yield from (Problem(f"cluster_hook_{hook}", *fault) for fault in hook_faults(path, read))
        elif tried:
            yield Problem(f"cluster_hook_{hook}", f"there is no file {' or '.join(tried)} on the controller", "put it there, or correct the path")


def read_rules(
    request: Request, plan: Mapping[str, Any], earlier: Mapping[str, Any], directories: Sequence[str], read: Callable[[str], str], now: float
) -> Rules:
    """`earlier` is the result of this run's last plan, and `directories` are where relative paths begin. Raises RefusedPlan."""
    rules, procedure = Rules(), request.procedure
    # Only for those that hold the Lease of a cluster which they do not build.
    if TAKEOVER not in procedure.words or procedure.gives_steps:
        return rules
    problems = [*_cut_stops(request), *_read_stops(rules, plan, earlier, now)]
    if not _is_recovery(request, plan):
        problems += _read_hooks(rules, plan["inputs"], directories, read) if procedure.walks else []
        rules.gates_of = next((host for host, variables in request.variables.items() if variables.get(GATES)), "")
        rules.gates = [read_gate(item).name for item in request.variables[rules.gates_of][GATES]] if rules.gates_of else []
    if problems:
        raise RefusedPlan(problems, procedure)
    rules.completing_step = completing_step(request)
    rules.interrupted = _annotated(request, plan, MAINTENANCE)
    rules.gone = [host for host, one in plan["leaving"].items() if one["dead"] or not (plan["visits"][host]["enters"] or host in plan["order"].get("etcd", ()))]
    if "after_return" in rules.hooks:
        rules.pending = [host for host in _annotated(request, plan, HOOK_PENDING) if host in request.run and host not in (*rules.interrupted, *rules.gone)]
    return rules


def rule_lines(rules: Rules, request: Request, plan: Mapping[str, Any], now: float) -> Iterator[str]:
    """What the plan says of them."""
    if rules.gates:
        moments = "before the first wave and after each" if request.procedure.walks else "at the start and at the end"
        yield f"Plan: the {verb(rules.gates, 'gate', 'gates')} {listed(rules.gates)} must hold {moments}, checked on {plan['primary']}."
    yield from (f"Plan: {path} runs {HOOKS[hook]}." for hook, path in rules.hooks.items())
    if rules.pending:
        yield f"Plan: it runs first for {listed(rules.pending)}, where an earlier run has left it pending."
    is_set = any(plan["inputs"][f"hook_{hook}"] for hook in HOOKS) or any(variables.get(GATES) for variables in request.variables.values())
    if is_set and request.procedure.walks and _is_recovery(request, plan):
        yield "Plan: this run is a recovery, so it has no gates or hooks."
    if done := [host for host in completed(request) if host not in plan["todo"]]:
        yield f"Plan: skipping {abridged(done, 10)}, which the unfinished run has completed."
    if rules.stop_after:
        yield f"Plan: the run stops after {rules.stop_after} node{'s' * (rules.stop_after > 1)}."
    if rules.deadline:
        yield f"Plan: the run stops before {window.shown(rules.deadline)}, which is in {window.span(max(0, rules.deadline - now))}."


def rule_warnings(rules: Rules, request: Request, plan: Mapping[str, Any]) -> Iterator[str]:
    """Of variables that look like a stop but may be the user's own, and of pending hooks that this run does not get to."""
    for word in sorted(request.said) if STOP_BEFORE in request.procedure.words else ():
        if word.lower().startswith("stop") and word not in STOP_WORDS:
            yield f"-e {word} does not stop the run. If it is meant to, write -e {STOP_BEFORE}=TIME or -e {STOP_AFTER}=N."
    marked = _annotated(request, plan, HOOK_PENDING) if request.procedure.walks else []
    if missed := [host for host in marked if host not in plan["leaving"] and not ("after_return" in rules.hooks and host in request.run)]:
        names = " ".join(plan["visits"][host]["name"] for host in missed)
        yield (
            f"{listed(missed)}: cluster_hook_after_return is pending from an earlier run. The next rolling procedure with that input and that node runs it; "
            f"to do without it, run `kubectl annotate node {names} {HOOK_PENDING}-`."
        )
