# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the actions share that bring secrets to and from a host by modules."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleActionFail

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls.logins import masked_message
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_config import without_secrets
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.host_action import HostAction, has_logins, require_secrecy, unlogged


class SecretAction(HostAction):
    """An action whose modules nobody sees at work, and whose own errors are shown."""

    def secretly(self, module: str, arguments: Mapping[str, Any], task_vars: dict[str, Any] | None) -> dict[str, Any]:
        """Run a module and return what it returns; raise AnsibleActionFail with its message when it fails.

        With -vvv the connection shows what a command printed; with no_log on the task, nobody would see why it failed.
        """
        with unlogged(self._connection):
            name = module if "." in module else f"quorum.kubeadm.{module}"
            found: dict[str, Any] = self._execute_module(module_name=name, module_args=dict(arguments), task_vars=task_vars)
        if found.get("failed"):
            raise AnsibleActionFail(str(found.get("msg")))
        return found


class DocumentsAction(SecretAction):
    """Runs the module of its name, which returns kubeadm's documents as they are: they are registered, and shown to nobody where they have secrets."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        return hidden({**result, **self.secretly(self._task.action.rpartition(".")[2], self._task.args, task_vars)})


def hidden(result: dict[str, Any]) -> dict[str, Any]:
    """Return the result of an action so that Ansible shows it only where kubeadm's documents in it have no secrets, and no URL has a login."""
    if has_logins(result.get("warnings")):
        # Ansible prints these of a hidden result too.
        result = {**result, "warnings": [masked_message(one) if isinstance(one, str) else one for one in result["warnings"]]}
    return always_hidden(result) if without_secrets(result) != result or has_logins(result) else {**result, "_ansible_no_log": False}


def always_hidden(result: dict[str, Any]) -> dict[str, Any]:
    """Return the result of an action so that Ansible registers it, and never shows it."""
    require_secrecy()
    return {**result, "_ansible_no_log": True}


def is_hidden(result: Mapping[str, Any]) -> bool:
    """Whether Ansible would not show a result, as that of a task with no_log."""
    return bool(result.get("_ansible_no_log"))
