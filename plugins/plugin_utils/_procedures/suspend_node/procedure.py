# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedure `suspend_node`."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import Procedure

SUSPEND_NODE = Procedure(name="suspend_node", playbook="quorum.kubeadm.suspend_node", aspects=frozenset())
