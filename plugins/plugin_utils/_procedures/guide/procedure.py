# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedure `guide`: give the lab's proxies the configuration of common guides, so that a drill can compare it with ours."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import TAKEOVER, Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.drill.procedure import DRILL

GUIDE = Procedure(name="guide", playbook="lab/guide.yml", aspects=DRILL.aspects, words=(TAKEOVER,), owns_prefix=False)
