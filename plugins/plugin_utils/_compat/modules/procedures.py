# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that plugin_utils.procedures had before it was split."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.modules.before_hooks import NUMBER_WORDS, SWITCHED_WORDS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.procedure import (
    CHOSEN_BY,
    DESPITE_BUDGETS,
    DISCARD_SETTINGS,
    DRAIN_WORDS,
    EVICT_UNMANAGED,
    NO,
    SKIP_DRAIN,
    TAKEOVER,
    WALKS,
    YES,
    Aspect,
    Procedure,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.drill.procedure import DRILL, DRILL_WORDS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.etcd_defragment.procedure import ETCD_DEFRAGMENT
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.guide.procedure import GUIDE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reboot.procedure import REBOOT
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reconfigure.procedure import RECONFIGURE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.registry import PROCEDURES, refused_words
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.remove_node.procedure import REMOVE_NODE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.renew_certificates.procedure import RENEW_CERTIFICATES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reset.procedure import RESET
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore.procedure import RESTORE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.rotate_encryption_key.plan import REWRITE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.rotate_encryption_key.procedure import ROTATE_ENCRYPTION_KEY
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.site.procedure import SITE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.snapshot.procedure import SNAPSHOT
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.upgrade.procedure import UPGRADE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.procedure import VERIFY

__all__ = [
    "CHOSEN_BY",
    "DESPITE_BUDGETS",
    "DISCARD_SETTINGS",
    "DRAIN_WORDS",
    "DRILL",
    "DRILL_WORDS",
    "ETCD_DEFRAGMENT",
    "EVICT_UNMANAGED",
    "GUIDE",
    "NO",
    "NUMBER_WORDS",
    "PROCEDURES",
    "REBOOT",
    "RECONFIGURE",
    "REMOVE_NODE",
    "RENEW_CERTIFICATES",
    "RESET",
    "RESTORE",
    "REWRITE",
    "ROTATE_ENCRYPTION_KEY",
    "SITE",
    "SKIP_DRAIN",
    "SNAPSHOT",
    "SWITCHED_WORDS",
    "TAKEOVER",
    "UPGRADE",
    "VERIFY",
    "WALKS",
    "YES",
    "Aspect",
    "Procedure",
    "refused_words",
]
