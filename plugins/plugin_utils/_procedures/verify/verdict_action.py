# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step `cluster` of _verdict: gathers what each host registered, judges, and prints a line for each check."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timezone
from typing import Any

from ansible import constants
from ansible.utils.display import Display
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible import drift_action
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import ControllerAction, registered
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.stored_results import stored
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.repair.gathering import gathered
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.repair.rounds import CONFIRM
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.causes import arranged
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.evidence import Check, Evidence
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.pods import POD_NETWORK
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.verification import lines, verify
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.activity import KILLED_REPAIR
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.diagnoses import diagnose
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.text import as_results

COLOURS = {True: "COLOR_OK", False: "COLOR_ERROR", None: "COLOR_SKIP"}
# By the option that has the result of their task.
SUBJECTS = {"pods": POD_NETWORK, "extensions": "APIs and webhooks", "charts": "the Helm releases"}


def show(checks: Sequence[Check]) -> list[str]:
    """Print the checks, each in the colour of what it came to, and return the lines."""
    shown = lines(checks)
    for check, line in zip(checks, shown):
        Display().display(line, color=constants.COLOR_WARN if check.warning else getattr(constants, COLOURS[check.passed]))
    return shown


class ActionModule(ControllerAction):
    """Changes nothing, so check mode is no different."""

    OPTIONS = {
        **drift_action.OPTIONS,
        "pods": {"type": "dict", "default": {}},
        "charts": {"type": "dict", "default": {}},
        "extensions": {"type": "dict", "default": {}},
        "manifest": {"type": "dict", "default": {}},
        "balancer": {"type": "dict", "default": {}},
        "proxy_variable": {"type": "str", "default": "proxy"},
        "endpoint_variable": {"type": "str", "default": "endpoint"},
        "ports_variable": {"type": "str", "default": "ports"},
        "kubelet_variable": {"type": "str", "default": "kubelet"},
        "encryption_variable": {"type": "str", "default": "encryption"},
        "provisional": {"type": "bool", "default": False},
    }

    def work(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        plan = arguments["plan"]
        hosts = dict.fromkeys([*plan["nodes"], *plan["proxies"], *plan.get("etcd_hosts", ())])

        def told(variable: str, proof: str) -> dict[str, Any]:
            return registered(task_vars, hosts, variable, proof)

        # Ansible runs no further task on such a host, and what was not read must not count as fine.
        later = [arguments[f"{name}_variable"] for name in ("proxy", "endpoint", "kubelet", "files", "encryption")]
        found_nodes = {host: value["node"] for host, value in told(arguments["found_variable"], "node").items()}
        results = (one for variable in later for one in told(variable, "msg").items())
        lost = {host: str(result["msg"]) for host, result in results if host in found_nodes and (result.get("unreachable") or result.get("failed"))}
        drift = drift_action.compared(arguments, task_vars)
        unread = dict.fromkeys(sorted(lost.keys() - told(arguments["files_variable"], "files").keys()), "its files were not read")
        checks = verify(
            Evidence(
                plan=plan,
                cluster=arguments["cluster"],
                found=found_nodes,
                proxies={host: value["proxy"] for host, value in told(arguments["proxy_variable"], "proxy").items()},
                endpoint=told(arguments["endpoint_variable"], "verified"),
                ports=told(arguments["ports_variable"], "closed"),
                kubelets=told(arguments["kubelet_variable"], "verified"),
                pods=arguments["pods"] if "pods" in arguments["pods"] else None,
                charts=arguments["charts"] if "releases" in arguments["charts"] else None,
                extensions=arguments["extensions"] if "webhooks" in arguments["extensions"] else None,
                manifest=arguments["manifest"],
                errors={
                    subject: str(arguments[option].get("msg") or "no reason given")
                    for option, subject in SUBJECTS.items()
                    if arguments[option].get("failed") or arguments[option].get("unreachable")
                }
                | lost,
                now=datetime.now(timezone.utc),
                balancer=arguments["balancer"] if "reached" in arguments["balancer"] else None,
                drift=drift._replace(not_compared={**drift.not_compared, **unread}),
                encryption=told(arguments["encryption_variable"], "in_force"),
                silent={host: value["problem"] for host, value in told(arguments["found_variable"], "problem").items()},
            )
        )
        wrong = [check for check in checks if check.passed is False]
        hostvars, found, ports = task_vars["hostvars"], arguments["found_variable"], arguments["ports_variable"]
        facts = gathered(plan, arguments["cluster"], task_vars, lambda host: (stored(hostvars, host, found), stored(hostvars, host, ports)))
        causes = [cause for cause in diagnose(facts) if cause.kind != KILLED_REPAIR or CONFIRM not in facts.words]
        if wrong and arguments["provisional"]:
            Display().display(f"The cluster may still be starting, so these checks are repeated: {'; '.join(check.name for check in wrong)}")
        else:
            for part in arranged(causes, checks, facts.command):
                if isinstance(part, str):
                    Display().display(part)
                else:
                    show([part])
        skipped = sum(check.passed is None for check in checks)
        return {
            "changed": False,
            "failed": bool(wrong),
            "msg": (
                f"{len(wrong)} of {len(checks)} checks failed, the lines above say why: {'; '.join(check.name for check in wrong)}"
                if wrong
                else f"{len(checks)} checks, none failed" + (f", {skipped} could not run" if skipped else "")
            ),
            "checks": [check._asdict() for check in checks],
            "causes": as_results(causes),
            "provisional": bool(wrong) and arguments["provisional"],
        }
