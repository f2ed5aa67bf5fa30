# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the playbooks need of Ansible, for a run without the repository's ansible.cfg. Whatever the user has set wins."""

from __future__ import annotations

import os
from collections.abc import Iterable, Mapping
from typing import Any

from ansible import constants, context
from ansible.plugins.loader import connection_loader

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.invocation import playbook_name

# By option of the connection plugin ssh, with its variable. ansible.cfg has the reasons.
SSH = {
    "pipelining": ("ANSIBLE_SSH_PIPELINING", "true"),
    "ssh_args": ("ANSIBLE_SSH_ARGS", "-o ControlMaster=auto -o ControlPersist=60s"),
    # These come last on the command line, and OpenSSH takes the first value of an option.
    "ssh_extra_args": ("ANSIBLE_SSH_EXTRA_ARGS", "-o ServerAliveInterval=20 -o ServerAliveCountMax=6"),
}


def _runs_only_ours() -> bool:
    """These settings last until Ansible exits, and must not reach the user's own plays."""
    playbooks = context.CLIARGS.get("args") or ()
    return bool(playbooks) and all(playbook_name(str(playbook)) for playbook in playbooks)


def _is_unset(option: str, **plugin: str) -> bool:
    return bool(constants.config.get_config_value_and_origin(option, **plugin)[1] == "default")


def complete() -> None:
    """Call this in Ansible's main process. Its forks read the environment for each task, and the inventory and the command line rank above it."""
    if not _runs_only_ours():
        return
    # Ansible knows a plugin's options once it has loaded it.
    connection_loader.get("ssh", class_only=True)
    os.environ.update(variable for option, variable in SSH.items() if _is_unset(option, plugin_type="connection", plugin_name="ssh"))
    if _is_unset("INTERPRETER_PYTHON"):
        os.environ["ANSIBLE_PYTHON_INTERPRETER"] = "auto_silent"


def needing_sudo(hosts: Iterable[str], hostvars: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """The hosts with a login other than root for which nobody has decided on `become`. A login that only OpenSSH knows may be root, without sudo."""
    if not _runs_only_ours() or context.CLIARGS.get("become") or not _is_unset("DEFAULT_BECOME"):
        return []
    usual = context.CLIARGS.get("remote_user")
    undecided = ((host, hostvars[host]) for host in hosts)
    return [
        host
        for host, variables in undecided
        if "ansible_become" not in variables and (variables.get("ansible_ssh_user") or variables.get("ansible_user") or usual or "root") != "root"
    ]
