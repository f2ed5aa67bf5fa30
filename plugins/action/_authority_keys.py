# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of _authority_keys: adds the owner's CAs, and hides the result."""

from __future__ import annotations

from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.own_authorities import of_task
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.secret_modules import SecretAction, always_hidden


class ActionModule(SecretAction):
    """The owner's keys go past the plan, which holds no secret."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        names = self._task.args.get("names")
        own = of_task(self._loader, self._templar, task_vars or {}, names) if names else {}
        given = {name: [one.certificate, one.key, one.issuers] for name, one in own.items()}
        return always_hidden({**result, **self.secretly("_authority_keys", {"given": given, **self._task.args}, task_vars)})
