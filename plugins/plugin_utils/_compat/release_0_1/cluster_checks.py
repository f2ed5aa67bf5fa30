# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""module_utils.cluster_checks, with the names that it had in release 0.1.0."""

# ruff: noqa: F401, F403
# pylint: disable=unused-import,unused-wildcard-import,wildcard-import

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.module_utils._host import ports
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed, shortened
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.inventory.endpoint_checks import (
    BALANCER_TEST,
    WILDCARDS,
    check_balancer,
    check_endpoint,
    check_endpoint_port,
    check_failover,
    check_ports,
    check_proxies,
    check_virtual_ip,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.checks.cluster_checks import *
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.modules.cluster_model import Key, grouped

NODE_PORT_RANGE = ports.NODE_PORTS
NODE_PORTS = {port.number: port.process for port in ports.PORTS if port.on == "node"}
CONTROL_PLANE_PORTS = {port.number: port.process for port in ports.PORTS if port.on in ("control_plane", "etcd_member")}
