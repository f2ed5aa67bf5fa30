# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge what the hosts have registered, and print a line for each check."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.step_action import StepAction
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.status import status_action
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify import balancer_action, verdict_action


class ActionModule(StepAction):
    STEPS = {
        "cluster": verdict_action.ActionModule,
        "balancer": balancer_action.ActionModule,
        "status": status_action.ActionModule,
    }
