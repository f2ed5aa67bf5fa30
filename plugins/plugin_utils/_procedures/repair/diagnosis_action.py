# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step `diagnose` of _repair_round: diagnoses, prints the causes, and chooses what comes next."""

from __future__ import annotations

import time
from collections.abc import Mapping
from dataclasses import asdict, replace
from typing import Any

from ansible import constants
from ansible.utils.display import Display

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.ansible_values import plain, resolved
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import ControllerAction, print_lines
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.stored_results import stored
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.repair import power_off, rounds
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.repair.gathering import gathered
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.activity import KILLED_REPAIR
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.dead_workers import POWER_OFF
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.diagnoses import diagnose
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.text import as_results

PAUSE = 3
KEYS = "cluster_encryption_keys"


class ActionModule(ControllerAction):
    """In check mode it never chooses a remedy."""

    def work(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        hostvars, last, now = task_vars["hostvars"], plain(task_vars.get("__round", {})), time.monotonic()
        cluster = task_vars["living"].get("cluster", {})
        facts = gathered(task_vars["planned"]["plan"], cluster, task_vars, lambda host: (stored(hostvars, host, "found"), stored(hostvars, host, "ports")))
        surveyor, keys = task_vars["planned"]["plan"]["repair"].get("surveyor"), resolved(task_vars, {KEYS} & set(task_vars)).get(KEYS)
        encrypted = plain((stored(hostvars, surveyor, "__encrypted") or {}).get("groups", last.get("encrypted"))) if surveyor else None
        facts = replace(
            facts,
            encrypted=encrypted or [],
            key_names=[str(key.get("name")) for key in keys if isinstance(key, Mapping)] if isinstance(keys, list) else [],
        )
        causes = diagnose(facts)
        causes += list(rounds.unexplained(facts, causes))
        history = rounds.History(**last.get("history", {"since": now}))
        is_confirmed = rounds.CONFIRM in facts.words and not self._task.check_mode
        for host in last.get("step", {}).get("hosts", ()):
            results = [value for name, value in hostvars.raw_get(host).items() if name.startswith("__repair_") and isinstance(value, Mapping)]
            print_lines(line for result in results if result.get("note") for line in history.once([f"{host}: {result['note']}"]))
        try:
            power_off.commands(facts.named(POWER_OFF), hostvars, resolved)
        except Refused as refused:
            decision = rounds.Decision("fail", [f"{refused}. Nothing was changed."])
        else:
            decision = rounds.decide(facts, causes, history, now) if is_confirmed else rounds.preview(facts, causes)
        if decision.lines:
            Display().display("\n".join(decision.lines), color=constants.COLOR_ERROR if decision.next == "fail" else None)
        if decision.next == "wait":
            time.sleep(PAUSE)
        is_locked = is_confirmed and (bool(history.applied) or any(cause.kind == KILLED_REPAIR for cause in causes))
        failure = {"failed": True, "msg": f"{len(causes)} cause{'s' if len(causes) > 1 else ''}; see the messages above"}
        return {
            "changed": False,
            "next": decision.next,
            **({"step": asdict(decision.step)} if decision.step else {}),
            "causes": as_results(causes),
            # Reading all of etcd takes a while, so the count serves until a remedy may have changed it.
            "encrypted": None if decision.step and decision.step.tasks in ("etcd.yml", "files.yml", "lost_keys.yml") else encrypted,
            "provisional": decision.provisional,
            "lock": {**rounds.lock(facts, is_locked), "run": task_vars["planned"]["plan"]["lease"]["run"]},
            **(failure if decision.next == "fail" else {"history": asdict(history)}),
        }
