# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The owner's word that workers are off, and the owner's command that powers them off."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import replace
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Request
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.dead_workers import COMMAND, IS_OFF, POWER_OFF, workers
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts, of_situation


def without_command(request: Request) -> Request:
    """It may contain a password, and words are printed."""
    words = {word: value for word, value in request.words.items() if word != COMMAND}
    return replace(request, words={**words, COMMAND: "..."} if COMMAND in request.said else words)


def commands(hosts: Iterable[str], hostvars: Mapping[str, Any], resolve: Callable[[Any, list[str]], Mapping[str, Any]]) -> dict[str, list[str]]:
    """Each host's command, as that host sees it: another one's variables would name another machine. Raises Refused."""
    found = {}
    for host in hosts:
        command = resolve(hostvars[host], [COMMAND])[COMMAND] if COMMAND in hostvars[host] else None
        # YAML reads a bare `off` as false, and a bare {host} as a mapping.
        if not (isinstance(command, list) and command and all(isinstance(word, (str, int)) and not isinstance(word, bool) for word in command)):
            wrong = "is not a list of strings, or uses an undefined variable" if command else "is not set"
            raise Refused(f'{COMMAND} of {host} {wrong}: write a list such as [virsh, destroy, "{{host}}"], with "off" and "{{host}}" in quotes')
        found[host] = [str(word).replace("{host}", host) for word in command]
    return found


def _fault(facts: Facts, host: str) -> tuple[str, str] | None:
    machine = facts.hosts.get(host)
    if not machine or not machine.node or machine.control_plane:
        return "which is not a worker", "name only workers, by their inventory names; a lost control plane must be replaced or removed instead"
    if host in facts.found:
        return "which is running and answers", "leave it out, or switch the machine off first"
    if not machine.in_run:
        return "which --limit excludes", "add it to --limit"
    if facts.cluster and host not in workers(facts):
        return "which is not a worker Node of the cluster", "leave it out"
    return None


def check_named(situation: Situation) -> Iterator[Problem]:
    facts = of_situation(situation)
    for word in (word for word in (IS_OFF, POWER_OFF) if word in facts.words):
        if word not in situation.request.said:
            yield Problem(word, "is set in the inventory or a playbook, where it would also apply to the next outage", "remove it, and pass it with -e")
        elif not facts.named(word):
            yield Problem(f"-e {word}", "is empty", "write the workers, separated by commas")
        for host in facts.named(word):
            if fault := _fault(facts, host):
                yield Problem(f"-e {word}", f"names {host}, {fault[0]}", fault[1])
    for host in sorted({*facts.named(IS_OFF)} & {*facts.named(POWER_OFF)}):
        yield Problem(f"-e {IS_OFF}", f"names {host}, and so does -e {POWER_OFF}", "name it in only one of them")
