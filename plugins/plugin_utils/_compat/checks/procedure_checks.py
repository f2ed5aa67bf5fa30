# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that plugin_utils.procedure_checks had before it was split."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.visits.procedure_checks import check_nodes_serve, check_words
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.earlier_runs import warn_of_nodes_left
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.renew_certificates.checks import check_authorities
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._states.table import check_states as check_lease

__all__ = [
    "check_authorities",
    "check_lease",
    "check_nodes_serve",
    "check_words",
    "warn_of_nodes_left",
]
