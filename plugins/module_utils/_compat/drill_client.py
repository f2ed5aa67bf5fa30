# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""module_utils.drill_client, with the names that it had in release 0.1.0."""

# ruff: noqa: F401, F403
# pylint: disable=unused-import,unused-wildcard-import,wildcard-import,function-redefined

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.module_utils._drill import drill_neighbours as current
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_client import *
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_neighbours import neighbours


class Neighbourhood(current.Neighbourhood):
    """With the earlier name of active_router."""

    holder = current.Neighbourhood.active_router
