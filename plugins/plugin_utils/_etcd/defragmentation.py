# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The flag with which an etcd member defragments its database when it starts."""

from __future__ import annotations

import json
import re

from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import DEFRAGMENT_FLAGS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.minors import MINORS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm import kubeadm_patches
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade import upgrade

FLAG = DEFRAGMENT_FLAGS[0]
# The MiB that it has to free; k3s has the same.
THRESHOLD = "100"
# Not the old name for earlier releases: in kubeadm-config, it would stand in the way of the upgrade to etcd 3.7.
SINCE = (3, 6)


def is_owners(situation: Situation) -> bool:
    """Whether the inventory has the setting, as a flag, a variable or a patch. etcd refuses to start with two of them."""
    patches = kubeadm_patches.usable(situation.inputs.kubeadm_patches)
    texts = [json.dumps(situation.inputs.kubeadm_config.get("etcd"), default=str), *(patch["content"] for patch in patches)]
    return any(FLAG in text.lower().replace("_", "-") for text in texts)


def is_supported(situation: Situation) -> bool:
    """Whether the etcd that the inventory describes takes the flag."""
    row = MINORS.get(upgrade.minor(situation.inputs.kubernetes_version))
    return (upgrade.etcd_release(situation.etcd_tag or (row.etcd if row else "")) or ()) >= SINCE


def threshold(situation: Situation) -> str | None:
    """The value of our flag. It takes a restart, so only `reconfigure` gives it to members that run; other procedures keep what the cluster has."""
    if not situation.etcd.ours or not is_supported(situation) or is_owners(situation):
        return None
    # A restore takes the settings of a stacked etcd from the snapshot.
    if situation.is_new or (situation.request.restoration and situation.etcd.dedicated):
        return THRESHOLD
    # A patch may keep an older image than the inventory describes.
    running = [upgrade.etcd_release(one.components.get(upgrade.ETCD, "")) for one in situation.versions]
    if "new settings" in situation.request.procedure.aspects and all(release >= SINCE for release in running if release):
        return THRESHOLD
    living = situation.request.cluster
    stored = re.search(rf"name: {FLAG}\s+value: \W?{THRESHOLD}\b", living["documents"]["cluster"] or "") if living else None
    return THRESHOLD if stored or any(host.etcd.get("defragmentation") == {FLAG: THRESHOLD} for host in situation.etcd_members) else None
