# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The part of the plan that belongs to `site`."""

from __future__ import annotations

from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.upgrade import trial


def planned(situation: Situation) -> dict[str, Any]:
    """A control plane that joins writes its files from the cluster's ConfigMaps, so those of the others are compared with these first."""
    grows = not situation.course.initialise and situation.joining_as(control_plane=True)
    return {"compared": [host.host for host in situation.members if grows and host.control_plane], **trial.for_joining(situation)}
