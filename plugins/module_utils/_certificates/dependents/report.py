# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Dependents and restarts as lines for a terminal."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.dependents.search import DependentObject, DependentPod
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Reference

SHOWN = 20
_USES = {
    "token": (
        "Tokens signed by the old key",
        """Renew a token Secret: `kubectl -n NAMESPACE patch secret NAME -p '{"data":{"token":null}}'`""",
        "Then replace every copy of the token, and restart the pods that use it.",
    ),
    "kubeconfig": ("Kubeconfigs that need an old CA", "Give them both CAs, and a client certificate of the new one."),
    "client_certificate": ("Certificates issued by an old CA", "Issue them again from the new CA, and restart the pods that use them."),
    "ca_bundle": (
        "CA bundles without the new CA",
        "Add the new CA to them. Until the rotation is finished, the CA's file on a control plane contains both CAs.",
    ),
}


def section(title: str, entries: Sequence[str], *advice: str) -> list[str]:
    """Return a heading with the first entries and the advice; nothing without entries."""
    more = [f"and {len(entries) - SHOWN} more (-v shows all)"] if len(entries) > SHOWN else []
    return [f"{title}:", *(f"  {line}" for line in (*entries[:SHOWN], *more, *advice))] if entries else []


def counted(workloads: Iterable[str]) -> list[str]:
    """Take the workload of each pod, and return each once."""
    return [f"{name} ({count} pods)" if count > 1 else name for name, count in sorted(Counter(workloads).items())]


def describe(pods: Sequence[DependentPod], objects: Sequence[DependentObject]) -> list[str]:
    """Return what depends on the old authorities, and what to do."""
    advice = "Add -e restart_pods=yes, or restart them yourself, for example with `kubectl rollout restart`."
    lines = section("Pods that may still use the old CA or an old token", counted(pod["workload"] for pod in pods), advice)
    for use, (title, *steps) in _USES.items():
        named = [f"{Reference(one['kind'], one['namespace'], one['name'])}: {one['key']} ({one['authority']})" for one in objects if one["use"] == use]
        lines += section(title, named, *steps)
    return lines
