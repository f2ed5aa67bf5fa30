# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""kubeadm's documents in the cluster's ConfigMaps, which an edit by hand may have left unreadable."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import parse_cluster

DAMAGED = "damaged_documents"
FROM_CONFIGURATION = ("endpoint", "name", "version", "dns_domain", "pod_subnets", "service_subnets")


def _problem(text: str) -> str:
    """Without a quotation: a flag may have a secret."""
    try:
        documents = list(yaml.safe_load_all(text))
    except (yaml.YAMLError, ValueError) as error:
        mark = getattr(error, "problem_mark", None)
        return "is not valid YAML" + (f" in line {mark.line + 1}" if mark else "")
    return "" if documents and isinstance(documents[0], dict) else "has no fields"


def without_damaged(cluster: Mapping[str, Any]) -> dict[str, Any]:
    """Return what `cluster_info` has read, as if the documents that cannot be used were deleted. Under DAMAGED is what is wrong with each."""
    texts = {name: text for name, text in cluster["documents"].items() if text is not None}
    problems = {name: problem for name, text in texts.items() if (problem := _problem(text))}
    # kubeadm sorts the fields, and always writes these.
    if "cluster" in texts and not (cluster["version"] and (cluster["dns_domain"] or cluster["service_subnets"])):
        problems.setdefault("cluster", "lacks kubernetesVersion or networking")
    unknown = {name: value for name, value in parse_cluster([], []).items() if name in FROM_CONFIGURATION and "cluster" in problems}
    return {**cluster, **unknown, "documents": {**cluster["documents"], **dict.fromkeys(problems)}, DAMAGED: problems} if problems else dict(cluster)
