# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: _with_login
short_description: Internal. Give a URL of the plan its login back
author: Quorum contributors (@quorum)
description:
  - The plan has no logins. A URL gets that of the input only if both name the same server.
positional: given
options:
  _input:
    description: A URL or a path, or a list of them.
    type: raw
    required: true
  given:
    description: The input that it came from.
    type: raw
    required: true
"""

EXAMPLES = r"""
# See playbooks/tasks/charts/releases.yml.
"""

from collections.abc import Callable
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.ansible_values import plain
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software.logins import restored


def with_login(value: Any, given: Any) -> Any:
    return restored(plain(value), plain(given))


class FilterModule:
    """The filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """By name."""
        return {"_with_login": with_login}
