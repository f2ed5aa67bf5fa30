# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: encryption_files
short_description: Render an API server's encryption configuration
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Internal to this collection's playbooks and roles.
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
- name: Write the file of the API server
  ansible.builtin.include_role:
    name: quorum.kubeadm.control_plane_files
  vars:
    control_plane_files_list: "{{ plan.encryption.described | quorum.kubeadm.encryption_files(cluster_encryption_keys) }}"
"""

RETURN = r"""
_value:
  description: The file, as the role P(quorum.kubeadm.control_plane_files#role) takes it, or nothing.
  type: list
  elements: dict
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
        return {"encryption_files": encryption_files}
