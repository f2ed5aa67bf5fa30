# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Objects in etcd whose encryption key an API server lacks: finds them, gives the key back, or deletes them."""

from __future__ import annotations

import base64
import contextlib
import json
from pathlib import Path
from typing import Any, Iterable, Iterator, Mapping, NamedTuple, Sequence, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import FAILURES
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption import encryption_at_rest, stored_objects
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import FILE, IDENTITY, EncryptionAtRest, Layout, readers
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd, external
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import FILE_FLAGS
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_client import get_once
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_server import administrators_context
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_MANIFEST, flag, read_api_server
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.etcd.pods import resume_api_server

SHOWN = 10
# Seconds. An API server reads its file again within a minute, and the kubelet may restart it meanwhile.
RELOADED = 150
DEFINITIONS = "apiextensions.k8s.io/customresourcedefinitions/"
COPY = "deleted-from-etcd.json"


class Group(TypedDict):
    """The objects of one resource that are stored with one key."""

    resource: str
    kind: str
    name: str
    count: int
    paths: list[str]
    """The first of their keys in etcd, without the prefix."""
    is_served: bool
    """Whether the resource is built in or has a definition. Others may belong to a server that shares the prefix."""


class Stored(NamedTuple):
    resource: str
    kind: str
    name: str


def _stored(path: str, value: bytes) -> Stored | None:
    """An encrypted value begins with `k8s:enc:KIND:VERSION:NAME:`."""
    parts, resource = value[:1024].split(b":", 5), stored_objects.resource_at(path)
    if not (resource and value.startswith(stored_objects.ENCRYPTED) and parts[5:]):
        return None
    return Stored(resource, parts[2].decode(errors="replace"), parts[4].decode(errors="replace"))


def survey(prefix: str, objects: Iterable[tuple[str, bytes]]) -> list[Group]:
    """Count the encrypted objects. No value is returned."""
    groups: dict[Stored, Group] = {}
    served = set(stored_objects.RESOURCES.values())
    for key, value in objects:
        path = key[len(prefix) + 1 :]
        if path.startswith(DEFINITIONS):
            served.add(path[len(DEFINITIONS) :])
        if one := _stored(path, value):
            group = groups.setdefault(one, Group(resource=one.resource, kind=one.kind, name=one.name, count=0, paths=[], is_served=False))
            group["count"] += 1
            group["paths"] += [path] if group["count"] <= SHOWN else []
    return [{**group, "is_served": group["resource"] in served} for group in groups.values()]


def layout_of(found: EncryptionAtRest) -> Layout | None:
    """Return the providers that an API server starts with; None if its file is missing or not understood."""
    if not found["flag"]:
        return {}
    return (found["layout"] if found["flag"] == FILE else found.get("own_layout")) or None


def has_key(layout: Layout, group: Group) -> bool:
    """A provider's name may have a colon, at which that of the group ends."""
    return any((one["kind"], one["name"].partition(":")[0]) == (group["kind"], group["name"]) for one in readers(group["resource"], layout))


def _probes(groups: Sequence[Group]) -> list[str]:
    """Return the URL of an object of each group, where its key in etcd tells it."""
    places = [group["paths"][0].split("/") for group in groups if group["resource"] in ("secrets", "configmaps")]
    return [f"/api/v1/namespaces/{namespace}/{resource}/{name}" for resource, namespace, name in places]


def _status(url: str, root: Path) -> int | None:
    server = read_api_server(root)
    with contextlib.suppress(*FAILURES):
        return get_once(server.address, server.port, url, administrators_context(root), 10).status if server else None
    return None


def with_keys(text: str, groups: Sequence[Group], secrets: Mapping[str, str]) -> str:
    """Return an EncryptionConfiguration that also reads these groups, and writes as before."""
    configuration = json.loads(text)
    for group in (group for group in groups if not has_key(encryption_at_rest.layout(configuration), group)):
        resource, entries = group["resource"], configuration["resources"]
        covering = (entry for name in (resource, f"*.{resource.partition('.')[2]}", "*.*") for entry in entries if name in entry["resources"])
        entry = next(covering, None) or {"resources": [resource], "providers": [{IDENTITY: {}}]}
        entries += [] if entry in entries else [entry]
        entry["providers"].insert(1, {group["kind"]: {"keys": [{"name": group["name"], "secret": secrets[group["name"]]}]}})
    return json.dumps(configuration, indent=2) + "\n"


def add_keys(groups: Sequence[Group], secrets: Mapping[str, str], runner: Runner, root: Path) -> bool:
    """Give the API server the keys, and take them out again unless it then reads the objects. Return whether its file has changed."""
    for group in groups:
        secret = encryption_at_rest.decoded(secrets.get(group["name"], "")) or b""
        if len(secret) not in encryption_at_rest.KEY_SIZES[group["kind"]]:
            raise Refused(f"neither a keyring, the inventory nor the archive has a key {group['name']} for {group['kind']}: name an archive of its time")
    path = root / FILE[1:]
    before = text_of(path)
    wanted = with_keys(before, groups, secrets)
    if json.loads(wanted) == json.loads(before):
        return False

    def write(text: str) -> None:
        with backups.recording([path]):
            atomic.rewrite(path, text)

    write(wanted)
    # One that has not become ready since its start may be in the kubelet's back-off.
    if _status("/livez", root) is None:
        resume_api_server(runner, root)
    # 404: a controller has deleted it as soon as it could be read.
    if not wait_until(lambda: all(_status(url, root) in (200, 404) for url in _probes(groups)), Deadline(RELOADED), 2.0):
        write(before)
        names = ", ".join(sorted({group["name"] for group in groups}))
        raise Refused(f"the API server cannot read the objects with {names}, so that was taken out again. Look for another secret that had this name")
    return True


def require_unreadable(groups: Sequence[Group], root: Path) -> None:
    """Raise Refused unless this control plane is known to lack the keys, on its disk and in its API server's memory."""
    layout = layout_of(encryption_at_rest.read(root))
    if layout is None or any(has_key(layout, group) for group in groups):
        raise Refused("nothing was deleted, because this API server may have the key: run `ansible-playbook quorum.kubeadm.repair` to see what is left")
    if readable := [url for url in _probes(groups) if _status(url, root) == 200]:
        raise Refused(
            f"nothing was deleted, because this API server has the key in memory, and still reads {readable[0]}. "
            "Save these objects with `kubectl get --output yaml`, and delete them with kubectl. Create them again after the API servers have restarted"
        )


def _stores(root: Path) -> Iterator[tuple[etcd.Ask, str]]:
    """Yield a healthy member of each etcd that the API server uses."""
    manifest = text_of(root / API_SERVER_MANIFEST)
    ask = etcd.asker_with(external.client({field: flag(manifest, name) for field, name in FILE_FLAGS.items()}, root), 10)
    overrides = [one.partition("#")[2].split(";") for one in (flag(manifest, "etcd-servers-overrides") or "").split(",") if one]
    for urls in [(flag(manifest, "etcd-servers") or "").split(","), *overrides]:
        yield ask, etcd.first_healthy(ask, urls).rstrip("/")


def delete(groups: Sequence[Group], root: Path) -> tuple[int, str]:
    """Copy the groups' objects to the backups, and delete those that have not changed since. Return their number, and where the copy is."""
    require_unreadable(groups, root)
    doomed = {Stored(group["resource"], group["kind"], group["name"]) for group in groups}
    prefix, objects = stored_objects.read_objects(root)
    found = {key: base64.b64encode(value).decode() for key, value in objects if _stored(key[len(prefix) + 1 :], value) in doomed}
    if not found:
        return 0, ""
    copy, deleted = backups.keep_text(COPY, json.dumps(found, indent=2) + "\n"), 0
    for ask, url in _stores(root):
        for key, value in found.items():
            named: dict[str, Any] = {"key": base64.b64encode(key.encode()).decode()}
            unchanged = {"compare": [{**named, "target": "VALUE", "result": "EQUAL", "value": value}], "success": [{"request_delete_range": named}]}
            deleted += bool(etcd.patient(ask)(f"{url}/v3/kv/txn", unchanged).get("succeeded"))
    return deleted, copy
