# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedure `support_archive`: write versions, the plan, states and logs of all hosts into one file, without secrets."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.support_archive.words import NUMBERS, OUTPUT
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.diagnoses import diagnose
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import of_situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.text import described

SUPPORT_ARCHIVE = Procedure(
    name="support_archive",
    playbook="quorum.kubeadm.support_archive",
    # A refusal goes into the archive, and does not stop the run.
    aspects=frozenset({"description", "one cluster", "unchanged", "diagnosing"}),
    needs_hosts=False,
    words=(OUTPUT, *NUMBERS),
    numbers=tuple(NUMBERS),
    questions=lambda _host, _words: {"thorough": True},
    planned=lambda situation: {"support_archive": {"causes": [line for cause in diagnose(of_situation(situation)) for line in described(cause)]}},
)
