# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: _heartbeat_files
short_description: Internal. Render the kubelet's drop-in for a node loss budget
author: Quorum contributors (@quorum)
description: Returns it as a list of one file, with C(path) and C(content).
positional: _input
options:
  _input:
    description: The budget in seconds.
    type: int
    required: true
"""

EXAMPLES = r"""
# See playbooks/tasks/site/install.yml.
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
        return {"_heartbeat_files": heartbeat_files}
