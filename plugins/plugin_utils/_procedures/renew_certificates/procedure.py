# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedure `renew_certificates`: renew the certificates of the nodes."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import STOP_WORDS, TAKEOVER, WALKS, Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.renew_certificates import checks, plan, summary

RENEW_CERTIFICATES = Procedure(
    name="renew_certificates",
    playbook="quorum.kubeadm.renew_certificates",
    # It helps where no API server serves because of its certificates.
    aspects=WALKS - {"serving"} | {"new certificates"},
    walks=True,
    stops_proxy=False,
    words=(TAKEOVER, "renew_all", *STOP_WORDS),
    switches=("renew_all",),
    writes=("/etc", "/var/lib"),
    independent=True,
    repeated_words=("renew_all",),
    checks=(checks.check_authorities,),
    refuses_clock=checks.signs_too_early,
    todo=plan.todo,
    notes=summary.notes,
    summary=summary.summary,
)
