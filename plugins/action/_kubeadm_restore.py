# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of _kubeadm_restore: opens the archive, and brings what is in it to the node."""

from __future__ import annotations

import base64
from typing import Any

import yaml
from ansible.errors import AnsibleActionFail

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.restored_node import SNAPSHOT, STAGED
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.shared_keys import RESTORED
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import FILE, FILE_FLAG
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_config import has_external_etcd
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible import vault
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.secret_modules import SecretAction
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.snapshot_archive import Archive
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import RefusedValue
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore.endpoint import with_endpoint
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore.restoration import documents_in, with_encryption


class ActionModule(SecretAction):
    """Passes the module's arguments on."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        arguments = dict(self._task.args)
        if arguments.get("archive"):
            try:
                archive = vault.opened_archive(self._loader, arguments["archive"], arguments.get("identity"))
                documents = documents_in(archive)
                described = arguments.get("cluster_configuration", {})
                etcd = described.get("etcd") or {}
                for name, document in (("cluster_configuration", documents["cluster"]), ("kubelet_configuration", documents["kubelet"])):
                    arguments[name] = yaml.safe_load(document) if document else arguments.get(name, {})
                arguments["cluster_configuration"] = with_endpoint(arguments["cluster_configuration"], described)
                has_keys = any(name.lstrip("/") not in RESTORED for name in archive.contents["files"])
                if has_keys or {"name": FILE_FLAG, "value": FILE} in (described.get("apiServer") or {}).get("extraArgs", []):
                    arguments["cluster_configuration"] = with_encryption(arguments["cluster_configuration"], described)
                # A dedicated etcd may have other addresses now. Its first host gets the data, and the control plane the keys.
                dedicated = has_external_etcd(arguments["cluster_configuration"])
                if dedicated:
                    arguments["cluster_configuration"]["etcd"] = etcd
                if arguments["phase"] == "prepared" and not self._task.check_mode:
                    if "external" not in etcd:
                        # Before anything is brought that could fill the disk of an etcd.
                        self.secretly("_kubeadm_restore", {**arguments, "_size": archive.description["size"]}, task_vars)
                        self._bring(archive, task_vars)
                    arguments["_files"] = {} if dedicated and "external" not in etcd else archive.contents["files"]
            except RefusedValue as error:
                raise AnsibleActionFail(str(error)) from error
        return {**result, **self.secretly("_kubeadm_restore", arguments, task_vars)}

    def _bring(self, archive: Archive, task_vars: dict[str, Any] | None) -> None:
        for number, part in enumerate(archive.parts()):
            content = base64.b64encode(part).decode()
            size = archive.description["part_size"]
            self.secretly("_file_part", {"path": f"{STAGED}/{SNAPSHOT}", "number": number, "size": size, "content": content}, task_vars)
