# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: heartbeat_files
short_description: Render the kubelet's drop-in for a node loss budget
version_added: 0.21.0
author: Quorum contributors (@quorum)
description:
  - Internal to this collection's playbooks and roles.
positional: _input
options:
  _input:
    description: The budget in seconds.
    type: int
    required: true
"""

EXAMPLES = r"""
- name: Write the drop-in
  quorum.kubeadm.config_files:
    files: "{{ 20 | quorum.kubeadm.heartbeat_files }}"
    restart_units: [kubelet.service]
"""

RETURN = r"""
_value:
  description: The file, as M(quorum.kubeadm.config_files) takes it.
  type: list
  elements: dict
"""

from collections.abc import Callable
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.heartbeats import DROP_IN, drop_in


def heartbeat_files(budget: int) -> list[dict[str, str]]:
    """The drop-in."""
    return [{"path": f"/{DROP_IN}", "content": drop_in(budget)}]


class FilterModule:
    """The filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """By name."""
        return {"heartbeat_files": heartbeat_files}
