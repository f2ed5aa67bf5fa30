# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedure `rotate_encryption_key`: encrypt the objects in etcd with another key."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._encryption.encryption import erased_members
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.procedure_checks import check_words
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import TAKEOVER, WALKS, Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.rotate_encryption_key import checks, plan

ROTATE_ENCRYPTION_KEY = Procedure(
    name=plan.NAME,
    playbook="quorum.kubeadm.rotate_encryption_key",
    # A worker that is down must not keep a leaked key in use.
    aspects=WALKS - {"walking"} | {"encrypting", "new key"},
    walks=True,
    stops_proxy=False,
    stops_api_server=lambda situation, host: host.host in erased_members(situation),
    words=(TAKEOVER, plan.REWRITE),
    switches=(plan.REWRITE,),
    checks=(check_words, checks.check_rotation, checks.check_retired_key),
    todo=plan.todo,
    summary=plan.summary,
    closing=plan.closing,
)
