# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step `snapshot` of _export: brings a snapshot and the cluster's keys here, part by part, and writes the archive."""

from __future__ import annotations

import base64
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import Any

from ansible import constants
from ansible.errors import AnsibleActionFail

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.archive import Contents, describe, part_count, taken_at
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.file_parts import PART
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.shared_keys import missing
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible import vault
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.ansible_values import plain
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import print_lines
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.secret_modules import SecretAction
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup import snapshot_archive as archive
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.archive_retention import retention
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import RefusedValue
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore.restoration import snapshot_in

PROOFS = "docs/operations/backup.md#proofs"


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
        contents = Contents(files=self.secretly("_shared_keys", {}, task_vars)["files"], cluster=plain(given["cluster"]), key="")

        def parts() -> Iterator[bytes]:
            for number in range(part_count(description)):
                yield base64.b64decode(self.secretly("_file_part", {"path": given["snapshot"]["path"], "number": number}, task_vars)["content"])

        try:
            archive.write(path, description, contents, parts(), (lambda text: vault.encrypt(self._loader, text)) if given["encrypt"] else None)
        except (RefusedValue, OSError) as error:
            raise AnsibleActionFail(f"{path} cannot be written on the controller: {error}") from error
        decrypt = partial(vault.decrypt_own if given["encrypt"] else vault.decrypt, self._loader)
        try:
            new = archive.Archive(path, decrypt)
            # With an external CA, or someone else's etcd, the database is still of use.
            if missing(contents["files"]):
                new.verify()
            else:
                snapshot_in(new)
        except RefusedValue as error:
            # Under its own name, it would later count among those that are kept.
            aside = path.rename(f"{path}.unusable")
            raise AnsibleActionFail(f"restore could not use the new archive, now {aside.name}, so no older one was removed: {error}") from error
        proof = given["snapshot"]["proof"]
        if proof["outcome"] == "failed":
            raise AnsibleActionFail(f"{path} was written, but is not proven, so no older archive was removed: {proof['detail']}. See {PROOFS}")
        found = retention(new, given["keep"], decrypt)
        try:
            for old in found.surplus:
                old.unlink()
        except OSError as error:
            raise AnsibleActionFail(f"{path} was written, but older archives cannot be removed: {error}") from error
        size, doubts = path.stat().st_size, list(found.doubts())
        kept = [f"  kept       {', '.join(one.name for one in found.closed)}: not opened by this password"] if found.closed else []
        is_proven = proof["outcome"] == "proven"
        lines = [*archive.written(path, description, size, found.surplus, doubts), *kept]
        lines.insert(2, f"  {'proven' if is_proven else 'not proven':<10} {proof['detail']}")
        print_lines(lines, constants.COLOR_OK if is_proven and not doubts else constants.COLOR_WARN)
        if found.closed and not found.confirmed:
            raise AnsibleActionFail(
                f"this vault password opens none of the cluster's earlier archives, so none was removed. If it was mistyped, delete {path}, and run again "
                "with the right one. If you have changed it, run again with the same password"
            )
        return {**result, "changed": True, "path": str(path), "size": size, "removed": [str(old) for old in found.surplus]}
