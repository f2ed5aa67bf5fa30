# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that plugin_utils.encryption had before it was split."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.modules.before_hooks import encryption_closing as closing, encryption_summary as summary
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.rotate_encryption_key.plan import todo
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._render.encryption import (
    PlannedEncryption,
    described,
    files,
    first_file,
    is_described,
    needed,
    planned,
    said,
    socket_of,
    there,
    united,
)

__all__ = [
    "PlannedEncryption",
    "closing",
    "described",
    "files",
    "first_file",
    "is_described",
    "needed",
    "planned",
    "said",
    "socket_of",
    "summary",
    "there",
    "todo",
    "united",
]
