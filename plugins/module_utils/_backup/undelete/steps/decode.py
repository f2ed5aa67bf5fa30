# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let a sandbox decode the selected values, and read what the cluster has of the same objects."""

from __future__ import annotations

import base64
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import TypedDict
from urllib.parse import quote

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.sandbox import keys
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.sandbox.isolation import Unavailable
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.sandbox.programs import Manifests
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.sandbox.proof import FAULTS
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.sandbox.reading import read_all
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.sandbox.sandbox import sandbox
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.snapshot_index import Name, name_at
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.undelete.selection import pack, unpack
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import Api, local_transport, path_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.stored_objects import ENCRYPTED, encrypted_with, prefix_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject

# More objects of one collection are listed, and not read one by one.
FEW = 10


class Pair(TypedDict):
    resource: str
    backup: KubernetesObject
    live: KubernetesObject | None


class Decoded(TypedDict):
    pairs: list[Pair]
    unread: dict[str, str]
    """The resources that the sandbox could not read, with the reason."""
    namespaces: dict[str, KubernetesObject]
    """This and the following are the cluster's, as far as the pairs need them."""
    volumes: list[KubernetesObject]
    services: list[KubernetesObject]


def served(values: Mapping[str, bytes], texts: Sequence[str]) -> tuple[list[Pair], dict[str, str]]:
    """texts: the files of an archive that may have keys."""
    manifests, prefix = Manifests.current(), prefix_of(Path("/"))
    needed = {encrypted_with(value) for value in values.values() if value.startswith(ENCRYPTED)}
    encryption = keys.reading(sorted(needed), [*texts, *keys.on_node(manifests.api_server)])
    sizes = {name_at(path): len(value) for path, value in values.items()}
    with sandbox(manifests, 2 * sum(sizes.values())) as box, box.serving(encryption, ((f"{prefix}/{path}", value) for path, value in values.items())) as send:
        kinds, unread = read_all(Api(send), sizes, list)
    # The API server has created some objects itself.
    stored = {name[1:] for name in sizes}
    pairs = [
        Pair(resource=kind.resource.name, backup={"apiVersion": kind.api_version, "kind": kind.resource.kind, **one}, live=None)
        for kind in kinds
        for one in kind.result
        if (one["metadata"].get("namespace", ""), one["metadata"]["name"]) in stored
    ]
    return pairs, unread


def name_of(pair: Pair) -> Name:
    metadata = pair["backup"]["metadata"]
    return Name(pair["resource"], metadata.get("namespace", ""), metadata["name"])


def collection_of(pair: Pair) -> str:
    return path_of(pair["backup"]["apiVersion"], pair["resource"].partition(".")[0], name_of(pair).namespace)


def _with_live(api: Api, pairs: Sequence[Pair]) -> Iterator[Pair]:
    collections: dict[str, list[Pair]] = {}
    for pair in pairs:
        collections.setdefault(collection_of(pair), []).append(pair)
    for path, own in collections.items():
        names = [name_of(pair).name for pair in own]
        there = (
            {one["metadata"]["name"]: one for one in api.pages(path, size=50)} if len(own) > FEW else {name: api.get(f"{path}/{quote(name)}") for name in names}
        )
        yield from (Pair(resource=pair["resource"], backup=pair["backup"], live=there.get(name)) for pair, name in zip(own, names))


def with_cluster(api: Api, pairs: Sequence[Pair], unread: dict[str, str]) -> Decoded:
    def every(resource: str, *needing: str) -> list[KubernetesObject]:
        return list(api.pages(path_of("v1", resource))) if any(pair["resource"] in (resource, *needing) for pair in pairs) else []

    namespaces = {name: api.get(path_of("v1", "namespaces", name=name)) for name in {name_of(pair).namespace for pair in pairs} - {""}}
    return Decoded(
        pairs=list(_with_live(api, pairs)),
        unread=unread,
        namespaces={name: one for name, one in namespaces.items() if one},
        volumes=every("persistentvolumes", "persistentvolumeclaims"),
        services=every("services"),
    )


def main(module: AnsibleModule) -> None:
    values = {path: base64.b64decode(value) for path, value in unpack(module.params["values"]).items()}
    try:
        pairs, unread = served(values, module.params["key_files"])
    except keys.MissingKey as error:
        module.exit_json(changed=False, problem=f"{error}. Name an archive, which has its keys, or add the key to cluster_encryption_keys and run `apply`")
    except Unavailable as error:
        module.exit_json(changed=False, problem=f"{error}. Choose another control plane with --limit")
    except (*FAULTS, OSError) as error:
        module.exit_json(changed=False, problem=str(error))
    with failing(module):
        module.exit_json(changed=False, decoded=pack(with_cluster(Api(local_transport()), pairs, unread)))


STEP = ModuleStep(main, {"values": {"type": "str", "required": True}, "key_files": {"type": "list", "elements": "str", "default": [], "no_log": False}}, True)
