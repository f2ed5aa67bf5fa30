# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step `scope` of _plan: prints what differs on the hosts, and lists the hosts of the later plays."""

from __future__ import annotations

from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import ControllerAction, print_lines, registered
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.site.corrections import of_hosts, of_releases
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.site.scope import scope, summary


class ActionModule(ControllerAction):
    """Changes nothing, so check mode is no different."""

    OPTIONS = {
        "plan": {"type": "dict"},
        "differences_variable": {"type": "str", "default": "__site_compared"},
        "releases": {"type": "list", "elements": "dict", "default": []},
        "quiet": {"type": "bool", "default": False},
    }

    def work(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        run = [str(host) for host in task_vars["ansible_play_hosts_all"]]
        compared = registered(task_vars, run, arguments["differences_variable"], "differences")
        differences = {host: list(result["differences"]) for host, result in compared.items()}
        print_lines([] if arguments["quiet"] else summary(differences))
        hosts = scope(arguments["plan"], run, differences)
        return {"changed": False, "hosts": hosts, "corrections": [*of_hosts(differences), *of_releases(arguments["releases"])]}
