# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedure `apply`: bring a cluster to its inventory by the other procedures. It is planned like `site`, with which it ends."""

from __future__ import annotations

from dataclasses import replace

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import DESPITE_BUDGETS, DRAIN_WORDS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reconfigure.checks import IGNORE_CHANGED_ANSWERS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.site.procedure import SITE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.upgrade.plan import SKIP_REHEARSAL

APPLY = replace(
    SITE,
    name="apply",
    playbook="quorum.kubeadm.apply",
    # With these, the pods' requests are read, which the plan of `reconfigure` needs.
    aspects=SITE.aspects | {"tolerations"},
    words=(*SITE.words, *DRAIN_WORDS, DESPITE_BUDGETS, IGNORE_CHANGED_ANSWERS, SKIP_REHEARSAL),
    switches=(*SITE.switches, IGNORE_CHANGED_ANSWERS, SKIP_REHEARSAL),
)
