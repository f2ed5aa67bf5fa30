# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The facts of a diagnosis, from what the tasks have registered."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.procedure_run import judge, this_run
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts, Machine


def gathered(plan: Mapping[str, Any], cluster: Mapping[str, Any], variables: Mapping[str, Any], of_host: Callable[[str], tuple[Any, Any]]) -> Facts:
    """`of_host` returns a host's results of _plan:look and closed_ports."""
    run, own = set(variables.get("ansible_play_hosts_all", ())), this_run()
    hosts = {one["host"]: Machine(**one)._replace(in_run=one["host"] in run) for one in plan.get("repair", {}).get("hosts", ())}
    results = {host: of_host(host) for host in hosts if host in variables["hostvars"]}
    looked = {host: found or {} for host, (found, _ports) in results.items()}
    looked |= {str(result["item"]): result for result in variables.get("elsewhere", {}).get("results", ()) if result["item"] in hosts}
    return Facts(
        hosts=hosts,
        found={host: result["node"] for host, result in looked.items() if result.get("node")},
        silent={host: said for host, result in looked.items() if not result.get("node") and (said := result.get("problem") or result.get("msg"))},
        cluster=cluster if cluster.get("reachable") else None,
        blocked={host: ports["blocked"] for host, (_found, ports) in results.items() if ports and "blocked" in ports},
        inputs=plan["inputs"],
        words=plan.get("words", {}),
        judge=lambda run: judge(run, own),
    )
