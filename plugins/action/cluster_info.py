# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of cluster_info: the state of the cluster has its documents, whose secrets are not shown."""

from __future__ import annotations

from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.secret_modules import DocumentsAction
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.stored_documents import without_damaged


class ActionModule(DocumentsAction):
    """A damaged document counts as deleted, which every playbook knows how to treat."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result = super().run(tmp, task_vars)
        return {**result, "cluster": without_damaged(result["cluster"])} if "cluster" in result else result
