# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The owner's edits of objects that come from a manifest or a chart."""

from __future__ import annotations

import contextlib
import copy
import re
from collections.abc import Callable, Iterator, Sequence
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits import fields
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits.fields import Edit, FieldPath, value_at
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.manifests import ManifestError, ours, reference
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError, KubernetesObject, as_list

UNKNOWN_KIND = re.compile(r'no matches for kind "(\w+)" in version "([^"]+)"')
# Fields that must fit the version of a program: its image, its permissions, the schemas of its resources.
VERSIONED = ("f:image", "f:rules", "f:versions")
MANAGER = "quorum.kubeadm"
ADVICE = "Write the same into the manifest, or run quorum.kubeadm.site -e discard_settings=yes to overwrite them."


class MixedVersions(ManifestError):
    """A manifest of another version cannot be applied around these edits."""


class Existing(NamedTuple):
    """An object as a manifest has it, and as the cluster does."""

    wanted: KubernetesObject
    live: KubernetesObject
    edits: list[Edit]
    """Those that applying it would overwrite."""

    def __str__(self) -> str:
        return f"{reference(self.live)} has {', '.join(map(str, self.edits))}"


def is_person(manager: str) -> bool:
    return manager.startswith(("kubectl", "k9s"))


def _read(kubectl: Kubectl, documents: Sequence[KubernetesObject]) -> list[KubernetesObject]:
    if not documents:
        return []
    try:
        return kubectl.within().objects("get", "--ignore-not-found", "--show-managed-fields", "-f", "-", stdin=as_list(documents))
    except KubectlError as error:
        # Their definitions come with the same manifest.
        unknown = UNKNOWN_KIND.findall(str(error))
        others = [one for one in documents if (one["kind"], one["apiVersion"]) not in unknown]
        if len(others) == len(documents):
            raise
        return _read(kubectl, others)


def _written(path: FieldPath) -> list[FieldPath]:
    """Where a manifest can have a field."""
    return [path, ("f:stringData", *path[1:])] if path[0] == "f:data" else [path]


def existing(
    kubectl: Kubectl, documents: Sequence[KubernetesObject], manager: str, is_editor: Callable[[str], bool], namespace: str = "default"
) -> Iterator[Existing]:
    """The objects that the cluster has. Without edits this costs one call of kubectl."""
    # kubectl ignores the namespace of an object that has none.
    placed = [{**one, "metadata": {**one["metadata"], "namespace": one["metadata"].get("namespace") or namespace}} for one in documents]
    there = {reference(one): one for one in _read(kubectl, placed)}
    for document, one in zip(documents, placed):
        live = there.get(reference(one)) or there.get(reference(one)._replace(namespace=""))
        if live is None:
            continue
        edits = [edit for edit in fields.set_by(live, is_editor) if any(value_at(one, path) not in (None, edit.value) for path in _written(edit.path))]
        if edits:
            # Only the API server knows defaults, and that 0.5Gi is 512Mi. If it refuses the object, the comparison above stands.
            with contextlib.suppress(KubectlError):
                options = ("--server-side", "--force-conflicts", f"--field-manager={manager}", "--dry-run=server")
                (after,) = kubectl.within().objects("apply", *options, "-f", "-", stdin=as_list([one]))
                edits = [edit for edit in edits if value_at(after, edit.path) != edit.value]
        yield Existing(document, live, edits)


def _changes_version(one: Existing, manager: str) -> bool:
    """Whether the manifest brings another image. In an object that someone else has installed, an image is no edit."""
    edited = [edit.path for edit in one.edits] if ours(one.live, manager) else []
    lists = (fields.dotted(f"spec.template.spec.{name}") for name in ("containers", "initContainers"))
    images = [(*path, fields.item(name=container["name"]), "f:image") for path in lists for container in value_at(one.live, path) or []]
    return any(path not in edited and value_at(one.wanted, path) not in (None, value_at(one.live, path)) for path in images)


def brings_other_images(kubectl: Kubectl, documents: Sequence[KubernetesObject], manager: str) -> bool:
    """Reads only the workloads, which are a small part of a manifest."""
    workloads = [one for one in documents if value_at(one, fields.dotted("spec.template.spec"))]
    return any(_changes_version(one, manager) for one in existing(kubectl, workloads, manager, lambda other: other != manager))


def without_edited(kubectl: Kubectl, documents: Sequence[KubernetesObject], manager: str) -> tuple[list[KubernetesObject], list[str]]:
    """The objects without the fields that others have changed, and a line for each such object. Raises MixedVersions."""
    applied = copy.deepcopy(list(documents))
    found = list(existing(kubectl, applied, manager, lambda other: other != manager))
    if any(_changes_version(one, manager) for one in found):
        bound = [one._replace(edits=[edit for edit in one.edits if edit.path[-1] in VERSIONED]) for one in found if ours(one.live, manager)]
        if any(one.edits for one in bound):
            raise MixedVersions("; ".join(str(one) for one in bound if one.edits))
        # In objects that someone else has installed, these fields are those of the old version.
        found = [one._replace(edits=[edit for edit in one.edits if edit.path[-1] not in VERSIONED]) for one in found]
    for one in found:
        fields.put(one.wanted, [Edit(path, None) for edit in one.edits for path in _written(edit.path)])
    return applied, [str(one) for one in found if one.edits]


def named(live: KubernetesObject, edits: Sequence[Edit]) -> str:
    """Without values, where no inventory says which are secrets."""
    return f"{reference(live)} has {', '.join(edit.name for edit in edits)}"


def _applied(kubectl: Kubectl, version: str, resource: str) -> Iterator[KubernetesObject]:
    # Small pages, since one definition can have a megabyte.
    found = kubectl.pages(f"/{'apis' if '/' in version else 'api'}/{version}/{resource}", size=50)
    return ({**one, "apiVersion": version} for one in found if ours(one, MANAGER))


def without_manifest(kubectl: Kubectl) -> Iterator[str]:
    """What people have set in the objects of a pod network that the collection has applied."""
    found = [*_applied(kubectl, "apps/v1", "daemonsets"), *_applied(kubectl, "apps/v1", "deployments")]
    for namespace in sorted({one["metadata"]["namespace"] for one in found}):
        found += _applied(kubectl, "v1", f"namespaces/{namespace}/configmaps")
    if found:
        found += _applied(kubectl, "rbac.authorization.k8s.io/v1", "clusterroles")
        found += _applied(kubectl, "apiextensions.k8s.io/v1", "customresourcedefinitions")
    for one in found:
        # Whoever has created an object owns its defaults.
        edits = fields.set_by(one, lambda manager: is_person(manager) and manager != "kubectl-create")
        edits = [edit for edit in edits if not edit.path[-1].startswith(("f:kubectl.kubernetes.io/", "f:quorum.kubeadm/"))]
        if edits:
            yield named(one, edits)
