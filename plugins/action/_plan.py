# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the hosts, plan a run, and say what it did."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.step_action import StepAction
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drain import admission_action
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift import preservation_action
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host import network_action
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan import look_action
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.apply import outline_action, plan_action
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reconfigure import reconfiguration_action
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.site import expectations_action, scope_action, summary_action


class ActionModule(StepAction):
    STEPS = {
        "look": look_action.ActionModule,
        "make": plan_action.ActionModule,
        "network": network_action.ActionModule,
        "admission": admission_action.ActionModule,
        "preservation": preservation_action.ActionModule,
        "reconfiguration": reconfiguration_action.ActionModule,
        "expectations": expectations_action.ActionModule,
        "scope": scope_action.ActionModule,
        "summary": summary_action.ActionModule,
        "outline": outline_action.ActionModule,
        "totals": outline_action.Totals,
    }
