# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step `archive` of _repair_round."""

from __future__ import annotations

import base64
import json
import os
from typing import Any, ClassVar

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible import vault
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import ControllerAction
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.repair.archived_keys import offer


class ActionModule(ControllerAction):
    """Connects to no host."""

    OPTIONS: ClassVar = {
        "path": {"type": "path", "required": True},
        "files": {"type": "list", "elements": "str", "required": True},
        "cas": {"type": "list", "elements": "str", "required": True},
        "identity": {"type": "str", "default": ""},
    }

    def work(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        path = os.path.abspath(arguments["path"])
        made = offer(path, lambda: vault.opened_archive(self._loader, path, arguments["identity"]), arguments["files"], arguments["cas"])
        return {"changed": False, "offer": base64.b64encode(json.dumps(made).encode()).decode()}
