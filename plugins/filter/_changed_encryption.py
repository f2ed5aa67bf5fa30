# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: _changed_encryption
short_description: Internal. Find the encryption providers that an API server gets with new files
author: Quorum contributors (@quorum)
description: Reads them from the files that change, before those are written.
positional: _input, files, own_files, sources
options:
  _input:
    description: How the control plane encrypts now, as C(node_info) returns it.
    type: dict
    required: true
  files:
    description: The files that change, as C(_kubeadm_files) returns them.
    type: list
    elements: dict
    required: true
  own_files:
    description: The entries of C(cluster_files), if the run writes them.
    type: list
    elements: dict
    default: []
  sources:
    description: Pairs of each C(source) among them and its decrypted content.
    type: list
    elements: list
    default: []
"""

EXAMPLES = r"""
# See playbooks/tasks/drift/preserve.yml.
"""

from collections.abc import Callable, Iterable, Mapping
from typing import Any

import yaml
from ansible.errors import AnsibleFilterError

from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import (
    FILE,
    EncryptionAtRest,
    Layout,
    file_on_host,
    layout,
    layout_in,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_MANIFEST


def _layout(path: str, text: str) -> Layout:
    try:
        # Only PyYAML resolves merge keys.
        found = layout_in(text) or layout(yaml.safe_load(text))
    except (yaml.YAMLError, KeyError, TypeError, AttributeError):
        found = {}
    # Outside the handler: a parser's message quotes the keys.
    if not found:
        raise AnsibleFilterError(f"cluster_files: {path} is not a valid EncryptionConfiguration, so its keys cannot be checked against etcd; correct it")
    return found


def changed_encryption(
    there: EncryptionAtRest, files: Iterable[Mapping[str, str]], own_files: Iterable[Mapping[str, str]] = (), sources: Iterable[tuple[str, str]] = ()
) -> dict[str, Any]:
    present = there.get("host_path", there["flag"])
    path = next((file_on_host(file["wanted"]) for file in files if file["path"] == f"/{API_SERVER_MANIFEST}"), present)
    for file in own_files:
        if file["path"] == path:
            wanted = _layout(file["path"], str(file["content"] if "content" in file else dict(sources)[file["source"]]))
            return {} if wanted == there.get("own_layout") else {"layout": wanted}
    # Only rotate_encryption_key takes a key out of the collection's file.
    if path in (present, FILE):
        return {}
    return {"file": path} if path else {"layout": {}}


class FilterModule:
    """The filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """By name."""
        return {"_changed_encryption": changed_encryption}
