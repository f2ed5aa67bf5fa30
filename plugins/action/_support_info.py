# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of _support_info: learns a host's secrets, or removes those of all hosts from what it returns."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible.errors import AnsibleError
from ansible.parsing.vault import EncryptedString

from ansible_collections.quorum.kubeadm.plugins.module_utils._support.parts import Part
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.ansible_values import bounded, plain, resolved
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.secret_modules import SecretAction, always_hidden
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import scalars
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import PREFIX
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.support_archive import archive
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.support_archive.configuration import Cleaner
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.support_archive.harmless import names_secret
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.support_archive.redaction import Redactor

# Large, and not written by the user.
GATHERED = ("hostvars", "vars", "groups", "found", "elsewhere", "living", "planned")


def _vaulted(value: Any, name: str) -> Iterator[dict[str, str]]:
    for key, item in scalars(value, name):
        if isinstance(item, EncryptedString) and isinstance(text := resolved({key: item}, [key])[key], str):
            yield {key: text}


class ActionModule(SecretAction):
    """Changes nothing, so check mode is no different."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = {**super().run(tmp, task_vars), "changed": False, "problem": ""}
        variables = task_vars or {}
        try:
            parts = [Part(**part) for part in plain(self.secretly("_support_info", self._task.args, variables)["parts"])]
        except AnsibleError as error:
            parts, result["problem"] = [], str(error)
        if self._task.args.get("log_size") is None:
            return always_hidden({**result, "secrets": self._secrets(parts, variables)})
        prepared = variables["__support"]
        archive.store(prepared["scratch"], variables["inventory_hostname"], archive.cleaned(parts, Redactor(plain(prepared["secrets"]))))
        return always_hidden(result)

    def _secrets(self, parts: list[Part], variables: Mapping[str, Any]) -> list[str]:
        cleaner = Cleaner()
        for part in parts:
            cleaner.part(part)
        written = {name: value for name, value in variables.items() if name not in GATHERED}
        # The user's other templates are not evaluated: a lookup in one may have effects.
        used = [name for name in written if name.startswith(PREFIX) or (name.startswith("ansible_") and names_secret(name))]
        cleaner.data(resolved(written, used, bounded(self._templar)))
        cleaner.drop({name: value for name, value in written.items() if names_secret(name) and isinstance(value, str) and "{{" not in value})
        cleaner.drop(list(_vaulted(written, "")))
        # From --ask-pass, --ask-become-pass and their files.
        for password in (self.get_connection_option("password"), self.get_become_option("become_pass")):
            cleaner.drop(password.decode(errors="replace") if isinstance(password, bytes) else password, "password")
        return sorted(cleaner.secrets)
