# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The owner's edits of Helm releases, and how to keep them."""

from __future__ import annotations

import shlex
import socket
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits.applied_edits import Existing, existing, is_person, named
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm import program
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm.releases import (
    VALUES,
    Revision,
    Wanted,
    changed_values,
    has_edited_values,
    parse_revisions,
    values_digest,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.manifests import objects_of, reference
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ADMIN_KUBECONFIG


def edited_objects(kubectl: Kubectl, manifest: str, namespace: str) -> list[Existing]:
    """Controllers set their fields again by themselves, so only people count."""
    return [one for one in existing(kubectl, objects_of(kubectl, manifest), "helm", is_person, namespace) if one.edits]


def undone_values(kubectl: Kubectl, wanted: Wanted, there: Revision) -> list[str]:
    """The paths of values that `helm upgrade` has changed, and the inventory would change again."""
    if not has_edited_values(there):
        return []

    def differing(values: Mapping[str, Any]) -> list[str]:
        return [path.removesuffix(" (removed)") for path in changed_values(there.values, values)]

    history = parse_revisions(kubectl.within().objects("get", "secrets", f"--namespace={wanted.namespace}", f"--selector=owner=helm,name={wanted.name}"))
    # If Helm has pruned the collection's last revision, any difference can be an edit.
    edited = differing(next((one.values for one in history if values_digest(one.values) == there.labels[VALUES]), wanted.values))
    return [path for path in differing(wanted.values) if any(f"{path}.".startswith(f"{one}.") or one.startswith(f"{path}.") for one in edited)]


def _command(name: str, *words: str) -> str:
    return "  " + shlex.join([name, f"--kubeconfig=/{ADMIN_KUBECONFIG}", *words])


def advice(wanted: Wanted, has_values: bool, objects: Sequence[Existing]) -> Iterator[str]:
    """Any value can be a secret, so these lines have commands that show them."""
    helm = str(program.INSTALLED) if program.INSTALLED.exists() else "helm"
    values = _command(helm, "get", "values", wanted.name, f"--namespace={wanted.namespace}", "--output=yaml")
    place = "cluster_pod_network_values" if wanted.pod_network else "`values` or `secret_values` of its entry in cluster_charts"
    where = f"as root on {socket.gethostname()}"
    if has_values:
        yield f"To keep the values, show them {where}:"
        yield values
        yield f"Make those keys the same in {place}."
    if objects:
        yield f"To keep the fields, show them and the values that the chart has, {where}:"
        for name in (reference(one.live) for one in objects):
            yield _command("kubectl", "get", *name._replace(kind=f"{name.kind}.{name.group}".rstrip(".")).arguments, "--output=yaml")
        yield f"{values} --all"
        yield f"Write the value that sets each field into {place}. If the chart has none, discard the edit, and make it again after the run."


def of_all_releases(kubectl: Kubectl) -> Iterator[str]:
    """The edits of every deployed release, without an inventory."""
    for secret in kubectl.within().objects("get", "secrets", "--all-namespaces", "--selector=owner=helm,status=deployed"):
        (there,), namespace = parse_revisions([secret]), secret["metadata"]["namespace"]
        lines = ["`helm upgrade` has set its values"] if has_edited_values(there) else []
        lines += [named(one.live, one.edits) for one in edited_objects(kubectl, there.manifest, namespace)]
        yield from (f"{namespace}/{there.labels['name']}: {line}" for line in lines)
