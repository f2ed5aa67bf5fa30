# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The timings of HAProxy's checks."""

from __future__ import annotations

from typing import TypedDict

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import ENDPOINT_TYPES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs


class ProxyTimings(TypedDict):
    """How soon HAProxy notices that an API server is gone; milliseconds, and a count."""

    check_interval: int
    check_timeout: int
    dead_interval: int
    dead_timeout: int
    dead_fall: int
    connect_timeout: int


def proxy_timings(inputs: ClusterInputs) -> ProxyTimings:
    check_interval = ENDPOINT_TYPES[inputs.endpoint_type].check_interval if inputs.proxy_check_interval is None else inputs.proxy_check_interval
    return ProxyTimings(
        check_interval=check_interval,
        check_timeout=inputs.proxy_check_timeout,
        dead_interval=max(1000, 3 * (inputs.proxy_check_interval or 0)) if inputs.proxy_dead_interval is None else inputs.proxy_dead_interval,
        dead_timeout=inputs.proxy_dead_timeout,
        dead_fall=inputs.proxy_dead_fall,
        connect_timeout=inputs.proxy_connect_timeout,
    )
