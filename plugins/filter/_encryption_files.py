# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: _encryption_files
short_description: Internal. Render an API server's encryption configuration
author: Quorum contributors (@quorum)
description:
  - Adds the keys' secrets to the providers from C(_plan:make), which contain none. If a key is missing, there is no file.
positional: _input, keys
options:
  _input:
    description: The providers of each resource. None at all make no file.
    type: dict
    required: true
  keys:
    description: The keys, each with C(name) and C(secret).
    type: list
    elements: dict
    required: true
"""

EXAMPLES = r"""
# See playbooks/tasks/repair/files.yml.
"""

from collections.abc import Callable, Iterable, Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import Layout
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._encryption.encryption import files


def encryption_files(layout: Layout, keys: Iterable[Mapping[str, Any]]) -> list[dict[str, Any]]:
    """The file, or none."""
    return list(files(layout, keys))


class FilterModule:
    """The filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """By name."""
        return {"_encryption_files": encryption_files}
