# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of fetch_kubeconfig: reads the file on the host, and writes it on the controller."""

from __future__ import annotations

import base64
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail

from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeconfig_origin import origin_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.host_action import HostAction, unlogged
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm.kubeconfig import fault, is_as_wanted, keep_former, read, with_server, write


class ActionModule(HostAction):
    """Neither fetch nor slurp with copy: fetch leaves the file for a moment with the mode of any file, and two tasks cost twice."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Read, compare, write what differs. Nothing of the content is returned."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        _validation, arguments = self.validate_argument_spec(
            argument_spec={
                "src": {"type": "path", "default": "/etc/kubernetes/admin.conf"},
                "dest": {"type": "path", "required": True},
                "server": {"type": "str", "default": ""},
                "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
            }
        )
        # With -vvv the connection shows what a command printed; with no_log on the task, nobody would see why it failed.
        with unlogged(self._connection):
            found = self._execute_module(module_name="ansible.builtin.slurp", module_args={"src": arguments["src"]}, task_vars=task_vars)
        if arguments["state"] == "absent":
            return {**result, **self._delete(Path(arguments["dest"]), found), "dest": arguments["dest"]}
        if found.get("failed"):
            raise AnsibleActionFail(f"{arguments['src']} cannot be read: {found.get('msg')}")
        text = with_server(base64.b64decode(found["content"]).decode(), arguments["server"])
        dest, admin = Path(arguments["dest"]), origin_of(text)
        try:
            there = read(dest)
            changed, warnings = not is_as_wanted(dest, text), []
            is_other = bool(there.strip()) and there != text
            if is_other and (wrong := fault(dest, admin)):
                raise AnsibleActionFail("; ".join(wrong))
            if changed and not self._task.check_mode:
                if is_other and not origin_of(there).is_copy_of(admin):
                    warnings.append(f"{dest} had other credentials for this server, which are kept as {keep_former(dest)}.")
                write(dest, text)
        except OSError as error:
            raise AnsibleActionFail(f"{dest} cannot be written on the controller: {error.strerror}") from error
        return {**result, "changed": changed, "dest": str(dest), "warnings": warnings}

    def _delete(self, dest: Path, found: dict[str, Any]) -> dict[str, Any]:
        """A failure is a result, because Ansible does not apply failed_when to an exception."""
        if found.get("failed"):
            return {"failed": True, "msg": f"the host's kubeconfig cannot be read: {found.get('msg')}"}
        try:
            changed = origin_of(read(dest)).is_copy_of(origin_of(base64.b64decode(found["content"]).decode(errors="replace")))
            if changed and not self._task.check_mode:
                dest.unlink()
        except OSError as error:
            return {"failed": True, "msg": f"{dest} cannot be deleted on the controller: {error.strerror}"}
        return {"changed": changed}
