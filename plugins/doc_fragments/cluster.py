# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of the modules that ask a cluster's API server."""

from __future__ import annotations


class ModuleDocFragment:
    """For modules that run on a control plane and use kubectl there."""

    KUBECONFIG = r"""
options:
  kubeconfig:
    description: Path of the administrator's kubeconfig on the host.
    type: path
    default: /etc/kubernetes/admin.conf
"""

    NODE = r"""
options:
  node:
    description: The name of the node in the cluster.
    type: str
    required: true
"""

    # For modules that clean a node.
    POD_SUBNETS = r"""
options:
  pod_subnets:
    description: The pod CIDRs. Routes to them, and virtual interfaces with an address in them, are deleted.
    type: list
    elements: str
    default: []
"""

    TIMEOUT = r"""
options:
  timeout:
    description: Seconds for everything together. When the API server comes back after an outage, that time is added, at most as much again.
    type: float
    default: 60
"""

    # For modules that wait until something is as it should be.
    WAIT = r"""
options:
  timeout:
    description: Seconds for everything together. When the API server comes back after an outage, that time is added, at most as much again.
    type: float
    default: 300
"""
