# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of snapshot_archive: brings a snapshot and the cluster's keys here, part by part, and writes the archive."""

from __future__ import annotations

import base64
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from ansible import constants
from ansible.errors import AnsibleActionFail

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.file_parts import PART
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.archive import Contents, describe, part_count, taken_at
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.shared_keys import history
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible import vault
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.ansible_values import plain
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import print_lines
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.secret_modules import SecretAction
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import RefusedValue
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._formats import snapshot_archive as archive


class ActionModule(SecretAction):
    """Neither fetch nor slurp: they would hold the whole database in memory, and fetch leaves it on the controller as it is."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Write the archive, and remove the oldest ones. Nothing secret is returned."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        _validation, given = self.validate_argument_spec(
            argument_spec={
                "snapshot": {"type": "dict", "required": True},
                "cluster": {"type": "dict", "required": True},
                "host": {"type": "str", "required": True},
                "ca_hash": {"type": "str", "required": True},
                "directory": {"type": "path", "required": True},
                "keep": {"type": "int", "required": True},
                "encrypt": {"type": "bool", "default": True},
            }
        )
        description = describe(plain(given["snapshot"]), plain(given["cluster"]), given["host"], given["ca_hash"], PART, given["encrypt"])
        directory = Path(given["directory"])
        path = directory / archive.archive_name(description["cluster"], taken_at(description))
        if self._task.check_mode:
            return {**result, "changed": True, "path": str(path), "size": None, "removed": []}
        if given["encrypt"] and not vault.has_identity(self._loader):
            raise AnsibleActionFail("there is no vault password to encrypt the archive with: add --ask-vault-pass or --vault-id, or set encrypt to false")
        contents = Contents(files=self.secretly("shared_keys", {}, task_vars)["files"], cluster=plain(given["cluster"]), key="")

        def parts() -> Iterator[bytes]:
            for number in range(part_count(description)):
                yield base64.b64decode(self.secretly("file_part", {"path": given["snapshot"]["path"], "number": number}, task_vars)["content"])

        try:
            archive.write(path, description, contents, parts(), (lambda text: vault.encrypt(self._loader, text)) if given["encrypt"] else None)
            removed = archive.surplus(directory, description["cluster"], given["keep"], path, history(contents["files"])["certificates"])
            for old in removed:
                old.unlink()
        except (RefusedValue, OSError) as error:
            raise AnsibleActionFail(f"{path} cannot be written on the controller: {error}") from error
        size = path.stat().st_size
        print_lines(archive.written(path, description, size, removed), constants.COLOR_OK)
        return {**result, "changed": True, "path": str(path), "size": size, "removed": [str(old) for old in removed]}
