# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of _adoption_info: the files are registered, and never shown."""

from __future__ import annotations

from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.secret_modules import SecretAction, always_hidden


class ActionModule(SecretAction):
    """Changes nothing, so check mode is no different."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        return always_hidden({**result, **self.secretly("_adoption_info", self._task.args, task_vars)})
