# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedure `status`."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import Procedure

STATUS = Procedure(name="status", playbook="quorum.kubeadm.status", aspects=frozenset())
