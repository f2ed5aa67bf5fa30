# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that plugin_utils.restoration had before it was split."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.restoration import Restoration, Snapshot
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore.restoration import (
    FASTEST,
    OF_NO_CLUSTER,
    TIME,
    UNTIL_STOPPED,
    from_archive,
    from_host,
    lacking_keys,
    lost,
    place,
    restored_from,
    revision_bump,
    taken_out,
)

__all__ = [
    "FASTEST",
    "OF_NO_CLUSTER",
    "TIME",
    "UNTIL_STOPPED",
    "Restoration",
    "Snapshot",
    "from_archive",
    "from_host",
    "lacking_keys",
    "lost",
    "place",
    "restored_from",
    "revision_bump",
    "taken_out",
]
