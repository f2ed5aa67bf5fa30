# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""module_utils.cluster_model, with the names that it had in release 0.1.0."""

# ruff: noqa: F401, F403
# pylint: disable=unused-import,unused-wildcard-import,wildcard-import

from __future__ import annotations

from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import (
    API_SERVER as API_SERVER_PORT,
    ETCD_HEALTH as ETCD_HEALTH_PORT,
    MONITOR as MONITOR_PORT,
    STATISTICS as STATISTICS_PORT,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.node_state import MEMBER_STATES as MEMBERS, UNFINISHED_STATES as UNFINISHED
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.modules.cluster_model import *


class ProxyPort(NamedTuple):
    """Where HAProxy listens besides the endpoint's port, and what for."""

    address: str
    purpose: str
