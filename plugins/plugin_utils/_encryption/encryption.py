# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Encryption at rest: which provider each control plane has for which resource, now, next and in the end.

All of it is without secrets: keys are known by name and mark. Without keys in the inventory, a cluster keeps what it has: only `site` for a new
cluster and `rotate_encryption_key` plan a key, which the primary then generates.

An API server cannot read what another one has written by a provider that it does not have. So a change has four steps, and each of them is complete on all
control planes before the next one begins: all can read by the new provider; all write by it; all objects are written anew; the old provider goes. A run that
was killed anywhere is followed by one that begins with the first step, and finds most of it done.
"""

from __future__ import annotations

import contextlib
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, TypedDict

import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import (
    FILE,
    FILE_FLAG,
    GENERATED,
    IDENTITY,
    KEY_SIZES,
    KMS,
    PLAIN,
    UNMADE,
    EncryptionAtRest,
    Layout,
    Provider,
    by_mark,
    layout,
    mark,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_keys import configuration, socket_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.api_server_fields import DIRECTORY
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm import kubeadm_patches
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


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
    file: str
    new_key: str
    """The name of the key by which the API servers are to write; empty if there is none."""
    holders: list[str]
    """Control planes that together have all keys. The first one generates a new key."""


def is_given(inputs: ClusterInputs) -> bool:
    """Whether the inventory has keys or a KMS; also where they only serve to read what was encrypted once."""
    return bool(inputs.encryption_keys or inputs.encryption_kms_socket)


def is_described(situation: Situation) -> bool:
    """Whether API servers are to read the collection's file; also while it is lost or damaged."""
    is_lost = any(found["flag"] == FILE and not found["layout"] for found in _found(situation).values())
    return bool(described(situation)) or (is_lost and not has_own_file(situation.inputs) and not situation.request.restoration)


def _kms(resource: str, socket: str) -> Provider:
    """A name must not be used twice in a file (validation_encryption.go), and stands before each object: so it is made of resource and socket."""
    return Provider(kind=KMS, name=f"{resource}@{socket}", mark="")


def _given(inputs: ClusterInputs) -> Layout:
    if not is_given(inputs):
        return {}

    def writer(resource: str) -> Provider:
        if inputs.encryption_provider == KMS:
            return _kms(resource, inputs.encryption_kms_socket)
        if inputs.encryption_provider == IDENTITY or not inputs.encryption_keys:
            return PLAIN
        key = inputs.encryption_keys[0]
        return Provider(kind=inputs.encryption_provider, name=key["name"], mark=mark(key["name"], key["secret"]))

    return {resource: _in_order([writer(resource), PLAIN]) for resource in inputs.encryption_resources}


def _found(situation: Situation) -> dict[str, EncryptionAtRest]:
    """Of the control planes that belong to the cluster. A restore leaves the files of those that it replaces, also when it is killed."""
    restores = situation.request.restoration is not None
    return {host.host: host.found["encryption"] for host in situation.control_planes if host.found and (restores or host.state != "clean")}


def is_owners(situation: Situation) -> bool:
    """Whether the API servers have, or get, an EncryptionConfiguration that the collection does not write."""
    inputs, restoration = situation.inputs, situation.request.restoration
    archived = restoration.snapshot["encryption"] if restoration and restoration.snapshot else {}
    paths = [*archived, *(found["flag"] for found in _found(situation).values())]
    patches = kubeadm_patches.usable(inputs.kubeadm_patches)
    return has_own_file(inputs) or any(path not in (None, FILE) for path in paths) or any(f"{FILE_FLAG}=" in patch["content"] for patch in patches)


def _writer(made: Layout) -> Provider | None:
    return next((providers[0] for providers in made.values() if providers and providers[0] != PLAIN), None)


def _keys_in(layouts: Iterable[Layout]) -> list[Provider]:
    return [one for made in layouts for providers in made.values() for one in providers if one["kind"] != IDENTITY]


def _present(situation: Situation) -> Layout:
    """What the cluster has. A restored one goes on writing by the key of the one that it replaces: the snapshot's may have been retired for a reason."""
    layouts = sorted([*there(situation).values(), *_archived(situation)], key=lambda made: _writer(made) is None)
    return united([*layouts, *_named_in_snapshot(situation), {}])


def _by_key(key: Provider, present: Layout, situation: Situation) -> Layout:
    """Encryption by this key. The provider and the resources stay, unless the inventory names them."""
    inputs, is_set, writer = situation.inputs, situation.request.is_set, _writer(present)
    kind = writer["kind"] if writer and writer["kind"] in KEY_SIZES and not is_set("cluster_encryption_provider") else inputs.encryption_provider
    resources = present if present and not is_set("cluster_encryption_resources") else inputs.encryption_resources
    return {resource: [Provider(kind=kind, name=key["name"], mark=key["mark"]), PLAIN] for resource in resources}


def _new_key(present: Layout, situation: Situation) -> Provider:
    """The key that an unfinished rotation has named in its Lease, or one to be generated. Snapshots know a key by its name alone, so none is used twice."""
    steps = situation.lease["steps"] if situation.lease and situation.lease["procedure"] == situation.request.procedure.name else []
    begun = [one for step in steps for one in _keys_in([present]) if one["name"].startswith(GENERATED) and step.endswith(f" {one['name']}")]
    return begun[-1] if begun else Provider(kind="", name=f"{GENERATED}{situation.request.now:%Y%m%d-%H%M%S}", mark=UNMADE)


def _can_begin(situation: Situation) -> bool:
    """Whether this run may give a cluster its first file, which a default does only where nothing speaks against it."""
    volumes = (situation.inputs.kubeadm_config.get("apiServer") or {}).get("extraVolumes") or []
    is_taken = any(volume.get("mountPath", "").rstrip("/") == DIRECTORY for volume in volumes)
    return not is_taken and not any(found["flag"] or found["layout"] == {} for found in _found(situation).values())


def described(situation: Situation) -> Layout:
    """What the API servers are to have. Without keys in the inventory, that is what they have, unless this run is one that changes it."""
    inputs, procedure = situation.inputs, situation.request.procedure
    if is_given(inputs) or inputs.encryption_provider == KMS or is_owners(situation):
        return _given(inputs)
    present = _present(situation)
    if inputs.encryption_provider == IDENTITY:
        # The file goes when nothing needs it.
        return {resource: [PLAIN] for resource in present} if _keys_in([present]) or "new key" in procedure.aspects else {}
    if situation.request.restoration:
        return present
    if situation.course.initialise and procedure.gives_steps:
        found = situation.hosts[situation.course.primary].found
        # That of a killed run.
        key = _writer((found["encryption"]["layout"] if found else None) or {})
        key = key if key and key["kind"] in KEY_SIZES else None
        return _by_key(key or _new_key({}, situation), {}, situation) if key or _can_begin(situation) else {}
    if present and "new key" in procedure.aspects:
        return _by_key(_new_key(present, situation), present, situation)
    if not present and "new settings" in procedure.aspects and _can_begin(situation) and all(host.in_run for host in situation.control_planes):
        # First all API servers read the file. Then a rotation gives them a key.
        return {resource: [PLAIN] for resource in inputs.encryption_resources}
    writer = _writer(present)
    if writer is None or writer["kind"] == KMS:
        return present
    wanted = _by_key(writer, present, situation)
    # Another provider or other resources are drift; an earlier key that a restore has brought back is not.
    return present if all(_of(wanted, resource)[0] == _of(present, resource)[0] for resource in (*wanted, *present)) else wanted


def encrypts(situation: Situation) -> bool:
    return _writer(described(situation)) is not None


def erased_members(situation: Situation) -> list[str]:
    return [host.host for host in situation.etcd_members] if encrypts(situation) else []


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
    texts = restoration.snapshot["encryption"] if restoration and restoration.snapshot else {}
    return [layout(yaml.safe_load(text) or {}) for path, text in texts.items() if path == FILE or is_given(situation.inputs)]


def _held(situation: Situation) -> dict[str, list[tuple[str, str]]]:
    """The name and the mark of each key that a control plane has, by host."""
    return {
        host: [*((name, its) for name, its in found.get("keyring", [])), *((one["name"], one["mark"]) for one in _keys_in([found["layout"] or {}]))]
        for host, found in _found(situation).items()
    }


def known_keys(situation: Situation) -> list[tuple[str, str]]:
    """The name and the mark of each key whose secret the run can get: from the archive, a control plane, or the inventory."""
    restoration = situation.request.restoration
    archived = restoration.snapshot.get("encryption_keys", []) if restoration and restoration.snapshot else []
    return [*archived, *(key for keys in _held(situation).values() for key in keys), *by_mark(situation.inputs.encryption_keys)]


def is_held(name: str, its_mark: str, situation: Situation) -> bool:
    return any((name, its_mark) in keys for keys in _held(situation).values())


def lost_everywhere(situation: Situation) -> list[str]:
    """The control planes whose API server names the collection's file, if none of them has a usable one."""
    if there(situation) or situation.request.restoration or situation.course.initialise or is_owners(situation):
        return []
    return [host for host, found in _found(situation).items() if found["flag"] == FILE and not found["layout"]]


def _holders(situation: Situation) -> list[str]:
    primary, held = situation.course.primary, _held(situation)
    holders, covered = [primary], set(held.get(primary, []))
    for host, keys in held.items():
        if not covered.issuperset(keys):
            holders.append(host)
            covered.update(keys)
    return holders


def has_own_file(inputs: ClusterInputs) -> bool:
    """Whether the API servers are given an EncryptionConfiguration of the owner's."""
    return any(flag.get("name") == FILE_FLAG for flag in (inputs.kubeadm_config.get("apiServer") or {}).get("extraArgs") or [])


def _named_in_snapshot(situation: Situation) -> list[Layout]:
    """The providers that the objects in a snapshot on a host name. No file tells their secrets, so each is taken for the known key of its name."""
    restoration, inputs = situation.request.restoration, situation.inputs
    encrypted = restoration.snapshot.get("encrypted", {}) if restoration and restoration.snapshot and not has_own_file(inputs) else {}
    if not encrypted:
        return []
    known = united([_given(inputs), *there(situation).values()])
    marks = dict(known_keys(situation))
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
    joining = situation.course.joining if situation.request.procedure.gives_steps and not situation.request.restoration else []
    return {host: found["layout"] for host, found in _found(situation).items() if found["layout"] and host not in joining}


def needed(situation: Situation) -> Layout:
    """All providers by which objects may have been encrypted that the cluster has, or will have."""
    return united([*_archived(situation), *there(situation).values(), *_named_in_snapshot(situation)])


def first_file(host: Host, situation: Situation) -> Layout:
    """What a control plane begins with that has no file, or belongs to no cluster yet; nothing where it has one, or needs none."""
    if not host.control_plane:
        return {}
    wanted, old, restoration = described(situation), needed(situation), situation.request.restoration
    if not (wanted or old) or (host.state == "control_plane" and host.host in there(situation) and not restoration):
        return {}
    if restoration:
        return united([wanted, old])
    if situation.course.initialise:
        return wanted
    # The others cannot read yet what is described. Where they have no file, nothing is encrypted.
    return old or {resource: [PLAIN] for resource in wanted}


def planned(situation: Situation) -> PlannedEncryption:
    """The steps from what there is to what is described."""
    wanted, members = described(situation), there(situation)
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
        encrypts=encrypts(situation),
        members=erased_members(situation),
        unused=[FILE] if members and not wanted else [],
        file=FILE,
        new_key=(_writer(wanted) or PLAIN)["name"],
        holders=_holders(situation),
    )


def said(providers: Iterable[Provider]) -> str:
    """Providers as a person reads them; plain objects can always be read."""
    names = [f"{one['kind']} {socket_of(one) if one['kind'] == KMS else one['name']}" for one in providers if one["kind"] != IDENTITY]
    return listed(names)


def files(made: Layout, keys: Iterable[Mapping[str, Any]]) -> Iterator[dict[str, Any]]:
    """The file of an API server, if the inventory has all of its keys. It is the only function here that has secrets."""
    with contextlib.suppress(Refused):
        if made:
            yield {"path": FILE, "content": configuration(made, by_mark(keys)), "mode": "0600", "secret": True}
