# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedure `user_kubeconfig`."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import Procedure

USER_KUBECONFIG = Procedure(name="user_kubeconfig", playbook="quorum.kubeadm.user_kubeconfig", aspects=frozenset())
