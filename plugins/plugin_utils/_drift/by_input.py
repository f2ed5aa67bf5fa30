# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Differences in the owner's words: one line for each input that has changed."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import aligned, listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.drift import DOCUMENTS, Difference, Drift, each_difference
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.wording import SERVED_NAME
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.security_profile import PROFILES

# The changes of one input are named one by one if they take no more characters.
WIDTH = 100
# So many rows of a comparison are printed as they are.
FEW = 12
# The first pattern that a difference's subject has names its input.
INPUTS = (
    (f"{SERVED_NAME}|certSANs", "extra_sans"),
    ("^label |node-labels", "node_labels"),
    ("^taint |register-with-taints", "node_taints"),
    ("(?i)encryption", "encryption_*"),
    ("audit", "audit_log"),
    ("authentication[-.]", "authentication_config"),
    ("authorization-config|authorization\\.yaml", "authorization_config"),
    ("admission[-.]c|admission\\.yaml|volume(?:Mount)?s\\.\\S*admission", "admission_config"),
    ("kubelet-certificate-authority|serverTLSBootstrap", "kubelet_serving_certificates"),
    ("node-monitor-|nodeLease|nodeStatus|minSyncPeriod|toleration-seconds|leader-elect-|(?i:budget|evicted)", "node_loss_budget"),
    ("(?:kube|system)Reserved", "reserve_resources"),
    ("endpoint-reconciler", "pods_use_endpoint"),
    ("election-timeout|heartbeat-interval", "etcd_election_timeout"),
    ("^kube-proxy ", "kube_proxy_config"),
    ("^kubelet", "kubelet_config"),
    ("^(?:etcd|kube-|kubeadm-config)", "kubeadm_config"),
)


def _names(value: Any) -> set[str]:
    """The flags and fields that a profile's value sets."""
    if isinstance(value, Mapping):
        return {value["name"]} if "name" in value else {name for key, inner in value.items() for name in (_names(inner) or {key})}
    return {name for inner in value for name in _names(inner)} if isinstance(value, list) else set()


def input_of(difference: Difference, inputs: Mapping[str, Any]) -> str:
    """The input that a difference comes from; its subject if that is not known."""
    if named := re.search(r"\bcluster_\w+", difference.subject):
        return named[0]
    name = next((name for pattern, name in INPUTS if re.search(pattern, difference.subject)), "")
    preset = PROFILES[inputs["security_profile"]].get(name)
    is_preset = preset is not None and (
        not name.endswith(("kubeadm_config", "kubelet_config")) or re.split(r"[ .]-*", difference.subject)[-1] in _names(preset)
    )
    return "cluster_security_profile" if is_preset else f"cluster_{name}" if name else difference.subject


def _said(differences: Sequence[Difference]) -> str:
    # The cluster's documents repeat what the nodes have.
    own = [one for one in differences if one.subject.partition(" ")[0] not in DOCUMENTS] or differences
    if len(named := "; ".join(dict.fromkeys(map(str, own)))) <= WIDTH:
        return named
    parts = dict.fromkeys("files" if one.subject.startswith("/") else one.subject.partition(" ")[0] for one in own)
    count = len({one.subject for one in own})
    return f"{count} setting{'s' * (count > 1)}, in {listed(parts)}; --diff lists them"


def rows(differences: Sequence[Difference], inputs: Mapping[str, Any], in_full: bool) -> list[str]:
    """With `in_full`, a row for each flag, field and file, with its hosts."""
    if in_full:
        return each_difference(differences)
    grouped: dict[str, list[Difference]] = {}
    # Several inputs need the directory of the API server's files, and none of them has changed it.
    for one in [one for one in differences if not re.search(r"api-server-files|apiServer\.extraVolumes", one.subject)] or differences:
        grouped.setdefault(input_of(one, inputs), []).append(one)
    return aligned(([name], _said(own)) for name, own in grouped.items())


def shortened(drift: Drift, inputs: Mapping[str, Any], in_full: bool, running: str = "") -> list[str]:
    """The rows of a comparison; by input if they are many."""
    every = drift.said(each_difference, running)
    return every if in_full or len(every) <= FEW else drift.said(lambda differences: rows(differences, inputs, in_full=False), running)
