# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedure `guide`: the lab's tour of a cluster."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.procedure import Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.drill.procedure import DRILL

GUIDE = Procedure(name="guide", playbook="lab/guide.yml", aspects=DRILL.aspects)
