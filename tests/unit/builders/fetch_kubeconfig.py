# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of fetch kubeconfig."""

from __future__ import annotations

import base64
from pathlib import Path
from typing import Any
from unittest.mock import MagicMock

from ansible_collections.quorum.kubeadm.plugins.action.fetch_kubeconfig import ActionModule

KUBECONFIG = """apiVersion: v1
clusters:
- cluster:
    certificate-authority-data: Q0E=
    server: https://api.example.org:16443
  name: kubernetes
users:
- name: kubernetes-admin
  user:
    client-key-data: S0VZ
"""


def fetch(dest: Path, check_mode: bool = False, answer: dict[str, Any] | None = None, **arguments: str) -> dict[str, Any]:
    """Fetch from a host that has the file."""
    play = MagicMock(no_log=False)
    action: Any = ActionModule(
        MagicMock(args={"dest": str(dest), **arguments}, check_mode=check_mode, async_val=0, environment=[]),
        MagicMock(_play_context=play),
        MagicMock(),
        MagicMock(),
        MagicMock(),
        MagicMock(),
    )

    def slurp(module_name: str, module_args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        assert (module_name, module_args, play.no_log) == ("ansible.builtin.slurp", {"src": "/etc/kubernetes/admin.conf"}, True)
        return answer or {"content": base64.b64encode(KUBECONFIG.encode()).decode()}

    action._execute_module = slurp
    result: dict[str, Any] = action.run(task_vars={})
    assert play.no_log is False
    return result
