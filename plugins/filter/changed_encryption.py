# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: changed_encryption
short_description: Find the encryption providers that an API server gets with new files
version_added: 0.14.0
author: Quorum contributors (@quorum)
description:
  - Internal to this collection's playbooks and roles.
positional: _input, files, own_files
options:
  _input:
    description: How the control plane encrypts now, as M(quorum.kubeadm.node_info) returns it.
    type: dict
    required: true
  files:
    description: The files that change, as M(quorum.kubeadm.kubeadm_files) returns them.
    type: list
    elements: dict
    required: true
  own_files:
    description: The providers in each EncryptionConfiguration that the run writes, by its path.
    type: dict
    required: true
"""

EXAMPLES = r"""
- name: Check that no object needs a key that is removed
  quorum.kubeadm.stored_encryption:
    layout: "{{ changed.layout | default(omit) }}"
    file: "{{ changed.file | default(omit) }}"
  vars:
    changed: "{{ found.node.encryption | quorum.kubeadm.changed_encryption(kubeadm_files.files, plan.encryption.own_files) }}"
  when: changed | length > 0
"""

RETURN = r"""
_value:
  description: The options of M(quorum.kubeadm.stored_encryption); empty if the providers stay.
  type: dict
"""

from collections.abc import Callable, Iterable, Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._state.encryption_at_rest import FILE, FILE_FLAG, EncryptionAtRest, Layout
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.node_state import API_SERVER_MANIFEST, flag


def changed_encryption(there: EncryptionAtRest, files: Iterable[Mapping[str, str]], own_files: Mapping[str, Layout]) -> dict[str, Any]:
    path = next((flag(file["wanted"], FILE_FLAG) for file in files if file["path"] == f"/{API_SERVER_MANIFEST}"), there["flag"])
    if path and path in own_files:
        return {} if own_files[path] == there.get("own_layout") else {"layout": own_files[path]}
    # Only rotate_encryption_key takes a key out of the collection's file.
    if path in (there["flag"], FILE):
        return {}
    return {"file": path} if path else {"layout": {}}


class FilterModule:
    """The filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """By name."""
        return {"changed_encryption": changed_encryption}
