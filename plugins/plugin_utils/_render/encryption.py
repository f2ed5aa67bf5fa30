# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Encryption at rest: which provider each control plane has for which resource, now, next and in the end.

All of it is without secrets: keys are known by name and mark. `files` adds the secrets, and is the only function here that has them.

An API server cannot read what another one has written by a provider that it does not have. So a change has four steps, and each of them is complete on all
control planes before the next one begins: all can read by the new provider; all write by it; all objects are written anew; the old provider goes. A run that
was killed anywhere is followed by one that begins with the first step, and finds most of it done.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, TypedDict

import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._state.encryption_at_rest import (
    FILE,
    FILE_FLAG,
    IDENTITY,
    KMS,
    PLAIN,
    Layout,
    Provider,
    Secrets,
    layout,
    mark,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.situation import Situation


class PlannedEncryption(TypedDict):
    """The steps from what there is to what is described."""

    readable: dict[str, Layout]
    """By host: each API server writes as before, and can read what any of them will write."""
    written: Layout
    """All write as described, and can read all that there is."""
    resources: list[str]
    """What is written anew then."""
    retired: list[str]
    """That of it which is not described any more."""
    described: Layout
    """Nothing else is left; empty where encryption is not described."""
    encrypts: bool
    """Whether anything is encrypted then."""
    members: list[str]
    """The hosts from whose etcd members the old values are erased."""
    unused: list[str]
    """The files of control planes that no API server is to read any more."""


def is_described(inputs: ClusterInputs) -> bool:
    """Whether API servers are to have the file; also where it only serves to read what was encrypted once."""
    return bool(inputs.encryption_keys or inputs.encryption_kms_socket)


def _kms(resource: str, socket: str) -> Provider:
    """A name must not be used twice in a file (validation_encryption.go), and stands before each object: so it is made of resource and socket."""
    return Provider(kind=KMS, name=f"{resource}@{socket}", mark="")


def socket_of(provider: Provider) -> str:
    """The path of the socket of a KMS."""
    return provider["name"].partition("@")[2]


def described(inputs: ClusterInputs) -> Layout:
    """What is described, when no object is left that something else has encrypted."""
    if not is_described(inputs):
        return {}

    def writer(resource: str) -> Provider:
        if inputs.encryption_provider == KMS:
            return _kms(resource, inputs.encryption_kms_socket)
        if inputs.encryption_provider == IDENTITY or not inputs.encryption_keys:
            return PLAIN
        key = inputs.encryption_keys[0]
        return Provider(kind=inputs.encryption_provider, name=key["name"], mark=mark(key["name"], key["secret"]))

    return {resource: _in_order([writer(resource), PLAIN]) for resource in inputs.encryption_resources}


def encrypts(inputs: ClusterInputs) -> bool:
    return any(providers[0] != PLAIN for providers in described(inputs).values())


def erased_members(situation: Situation) -> list[str]:
    return [host.host for host in situation.etcd_members] if encrypts(situation.inputs) else []


def _in_order(providers: Iterable[Provider]) -> list[Provider]:
    """The first one writes; of the others, the one that reads plain objects is last."""
    first, *others = providers
    each = [one for number, one in enumerate(others) if one != first and one not in others[:number]]
    return [first, *sorted(each, key=lambda one: one["kind"] == IDENTITY)]


def _of(made: Layout, resource: str) -> list[Provider]:
    """A resource that is not in the file is not encrypted."""
    return made.get(resource, [PLAIN])


def _resources(layouts: Iterable[Layout]) -> list[str]:
    return sorted({resource for one in layouts for resource in one})


def united(layouts: Sequence[Layout]) -> Layout:
    """What reads all that any of them reads, and writes as the first."""
    return {resource: _in_order(one for made in layouts for one in _of(made, resource)) for resource in _resources(layouts)}


def _archived(situation: Situation) -> list[Layout]:
    """What has encrypted the objects in the snapshot that a cluster is restored from, by the file that was archived with it."""
    restoration = situation.request.restoration
    texts = restoration.snapshot["encryption"].values() if restoration and restoration.snapshot else []
    return [layout(yaml.safe_load(text) or {}) for text in texts]


def has_own_file(inputs: ClusterInputs) -> bool:
    """Whether the API servers are given an EncryptionConfiguration of the owner's."""
    return any(flag.get("name") == FILE_FLAG for flag in (inputs.kubeadm_config.get("apiServer") or {}).get("extraArgs") or [])


def _named_in_snapshot(situation: Situation) -> list[Layout]:
    """The providers that the objects in a snapshot on a host name. No file tells their secrets, so each is taken for the known key of its name."""
    restoration, inputs = situation.request.restoration, situation.inputs
    encrypted = restoration.snapshot.get("encrypted", {}) if restoration and restoration.snapshot and not has_own_file(inputs) else {}
    known = united([described(inputs), *there(situation).values()])
    marks = {key["name"]: mark(key["name"], key["secret"]) for key in inputs.encryption_keys}
    made: Layout = {}
    for resource, used in encrypted.items():
        entry = next((name for name in (resource, f"*.{resource.partition('.')[2]}", "*.*") if name in known), resource)
        present = {(one["kind"], one["name"]) for one in known.get(entry, [])}
        for kind, name in used:
            if (kind, name) not in present:
                made.setdefault(entry, []).append(Provider(kind=kind, name=name, mark="" if kind == KMS else marks.get(name, "")))
    return [made] if made else []


def there(situation: Situation) -> dict[str, Layout]:
    """What the control planes of the cluster have, by host; of a cluster that is restored, what those had that are replaced."""
    replaced = situation.request.restoration.replaced if situation.request.restoration else {}
    members = [host for host in situation.control_planes if host.state == "control_plane" or host.host in replaced]
    return {host.host: made for host in members if host.found for made in [host.found["encryption"]["layout"]] if made}


def needed(situation: Situation) -> Layout:
    """All providers by which objects may have been encrypted that the cluster has, or will have."""
    return united([*_archived(situation), *there(situation).values(), *_named_in_snapshot(situation)])


def first_file(host: Host, situation: Situation) -> Layout:
    """What a control plane begins with that has no file, or belongs to no cluster yet; nothing where it has one, or needs none."""
    wanted, old, restoration = described(situation.inputs), needed(situation), situation.request.restoration
    if not host.control_plane or not (wanted or old) or (host.host in there(situation) and not restoration):
        return {}
    if restoration:
        return united([wanted, old])
    if situation.course.initialise:
        return wanted
    # The others cannot read yet what is described. Where they have no file, nothing is encrypted.
    return old or {resource: [PLAIN] for resource in wanted}


def planned(situation: Situation) -> PlannedEncryption:
    """The steps from what there is to what is described."""
    wanted, members = described(situation.inputs), there(situation)
    every = united([*members.values(), wanted])
    # A resource that is not described any more is written plain, and then left out.
    aim = {resource: _of(wanted, resource) for resource in every}

    def readable(made: Layout) -> Layout:
        return {resource: _in_order([_of(made, resource)[0], aim[resource][0], *providers]) for resource, providers in every.items()}

    return PlannedEncryption(
        readable={host: readable(made) for host, made in members.items()},
        written=united([aim, every]),
        resources=list(every),
        retired=[resource for resource in every if resource not in wanted],
        described=wanted,
        encrypts=encrypts(situation.inputs),
        members=erased_members(situation),
        unused=[FILE] if members and not wanted else [],
    )


def said(providers: Iterable[Provider]) -> str:
    """Providers as a person reads them; plain objects can always be read."""
    names = [f"{one['kind']} {socket_of(one) if one['kind'] == KMS else one['name']}" for one in providers if one["kind"] != IDENTITY]
    return listed(names)


def _secrets(keys: Iterable[Mapping[str, Any]]) -> Secrets:
    """The user's keys by name and mark."""
    return {(str(key["name"]), mark(str(key["name"]), str(key["secret"]))): str(key["secret"]) for key in keys}


def _written(provider: Provider, secrets: Secrets) -> dict[str, Any]:
    if provider["kind"] == IDENTITY:
        return {IDENTITY: {}}
    if provider["kind"] == KMS:
        return {KMS: {"apiVersion": "v2", "name": provider["name"], "endpoint": f"unix://{socket_of(provider)}"}}
    return {provider["kind"]: {"keys": [{"name": provider["name"], "secret": secrets[provider["name"], provider["mark"]]}]}}


def files(made: Layout, keys: Iterable[Mapping[str, Any]]) -> Iterator[dict[str, Any]]:
    """The file of an API server, as the role control_plane_files takes it; none where nothing is to be written.

    keys: the user's, of which the plan has checked that none is missing.
    """
    if made:
        secrets = _secrets(keys)
        resources = [{"resources": [resource], "providers": [_written(one, secrets) for one in providers]} for resource, providers in made.items()]
        configuration = {"apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration", "resources": resources}
        yield {"path": FILE, "content": json.dumps(configuration, indent=2) + "\n", "mode": "0600", "secret": True}
