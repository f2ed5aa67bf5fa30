# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that plugin_utils.encryption_checks had before it was split."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.inventory.encryption_checks import (
    KEYS,
    PROVIDER,
    SOCKET,
    check_encryption_inputs,
    check_encryption_keys,
    check_own_file,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.rotate_encryption_key.checks import check_rotation

__all__ = [
    "KEYS",
    "PROVIDER",
    "SOCKET",
    "check_encryption_inputs",
    "check_encryption_keys",
    "check_own_file",
    "check_rotation",
]
