# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether an API server lists itself in the Service `kubernetes`."""

from __future__ import annotations

from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_if_readable
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_MANIFEST, flag

RECONCILER = "endpoint-reconciler-type"


def lacks_reconciler(root: Path) -> bool:
    return flag(text_if_readable(root / API_SERVER_MANIFEST), RECONCILER) == "none"
