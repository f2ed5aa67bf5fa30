# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which objects in etcd an API server could not read with other keys. Each encrypted value begins with the names of its provider and key."""

from __future__ import annotations

import contextlib
import re
from pathlib import Path
from typing import Iterable, Iterator, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import IDENTITY, KMS, PLAIN, Layout, Provider, readers
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import external
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd import EtcdError
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import FILE_FLAGS
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.key_values import Reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_MANIFEST, flag

ENCRYPTED = b"k8s:enc:"
# Resources whose keys have another name (SpecialDefaultResourcePrefixes in pkg/kubeapiserver).
RENAMED = {
    "controllers": "replicationcontrollers",
    "minions": "nodes",
    "services/endpoints": "endpoints",
    "services/specs": "services",
    "ingress": "ingresses.networking.k8s.io",
}
# The API server's own records, which are no resources: not even `*.*` encrypts them.
INTERNAL = ("masterleases", "peerserverleases", "ranges")
# The keys of built-in resources lack the group. One that is missing here counts as a member of every group, which can only refuse too much.
BUILT_IN = {
    "": "configmaps events limitranges namespaces persistentvolumeclaims persistentvolumes pods podtemplates resourcequotas secrets serviceaccounts",
    ".admissionregistration.k8s.io": "mutatingadmissionpolicies mutatingadmissionpolicybindings mutatingwebhookconfigurations "
    "validatingadmissionpolicies validatingadmissionpolicybindings validatingwebhookconfigurations",
    ".apps": "controllerrevisions daemonsets deployments replicasets statefulsets",
    ".autoscaling": "horizontalpodautoscalers",
    ".batch": "cronjobs jobs",
    ".certificates.k8s.io": "certificatesigningrequests clustertrustbundles podcertificaterequests",
    ".coordination.k8s.io": "leasecandidates leases",
    ".discovery.k8s.io": "endpointslices",
    ".flowcontrol.apiserver.k8s.io": "flowschemas prioritylevelconfigurations",
    ".networking.k8s.io": "ingressclasses ipaddresses networkpolicies servicecidrs",
    ".node.k8s.io": "runtimeclasses",
    ".policy": "poddisruptionbudgets",
    ".rbac.authorization.k8s.io": "clusterrolebindings clusterroles rolebindings roles",
    ".resource.k8s.io": "deviceclasses devicetaintrules resourceclaims resourceclaimtemplates resourceslices",
    ".scheduling.k8s.io": "priorityclasses",
    ".storage.k8s.io": "csidrivers csinodes csistoragecapacities storageclasses volumeattachments volumeattributesclasses",
}
RESOURCES = {**RENAMED, **{name: name + group for group, names in BUILT_IN.items() for name in names.split()}}
_NUMBER = rb"[\x80-\xff]{0,9}[\x00-\x7f]"
# In protobuf, from the prefix on: the key; the fields up to the value, in a request of the WAL or in a revision of the database; and how a value begins,
# encrypted or as protobuf, JSON or CBOR.
_RECORD = rb"/([^\x00-\x1f]{1,600})(?:\x12|\x10%s\x18%s\x20%s\x2a)%s(k8s:enc:\w+:v\d:[^:\x00]{1,300}:|k8s\x00|\{\"|\xd9\xd9\xf7)" % ((_NUMBER,) * 4)
CHUNK, OVERLAP = 2**24, 2**11


class Findings(NamedTuple):
    """Keys of etcd, by the provider that they are stored with."""

    read: int
    needed: dict[str, list[str]]
    """Readable now, and not afterwards."""
    unreadable: dict[str, list[str]]
    """Readable neither now nor afterwards."""
    unknown: dict[str, list[str]]
    """The same, of resources that the API server does not encrypt: they may belong to another server that shares the prefix."""


def prefix_of(root: Path) -> str:
    return external.key_prefix(flag(text_of(root / API_SERVER_MANIFEST), "etcd-prefix"))


def read_objects(root: Path, directory: str = "") -> tuple[str, Iterator[tuple[str, bytes]]]:
    """Return the prefix of this host's API server and everything below it, read with that server's own endpoints and certificate."""
    manifest = text_of(root / API_SERVER_MANIFEST)
    prefix, files = prefix_of(root), {field: flag(manifest, name) for field, name in FILE_FLAGS.items()}
    overrides = [one.partition("#")[2].split(";") for one in (flag(manifest, "etcd-servers-overrides") or "").split(",") if one]
    stores = dict.fromkeys(tuple(filter(None, urls)) for urls in [(flag(manifest, "etcd-servers") or "").split(","), *overrides])
    return prefix, (pair for urls in stores for pair in Reader(urls, lambda: external.client(files, root)).below(prefix + directory))


def has_plain_secret(root: Path) -> bool | None:
    """None if etcd does not answer."""
    try:
        return any(not value.startswith(ENCRYPTED) for _key, value in read_objects(root, "/secrets")[1])
    except (EtcdError, OSError):
        return None


def _reads(provider: Provider, value: bytes) -> bool:
    if provider["kind"] == IDENTITY:
        return not value.startswith(ENCRYPTED)
    versions = ("v1", "v2") if provider["kind"] == KMS else ("v1",)
    return any(value.startswith(ENCRYPTED + f"{provider['kind']}:{version}:{provider['name']}:".encode()) for version in versions)


def encrypted_with(value: bytes) -> tuple[str, ...]:
    """Return the provider and the key's name with which an encrypted value begins."""
    return tuple(part.decode(errors="replace") for part in value.split(b":", 5)[2:5:2])


def _stored_with(value: bytes) -> str:
    return " ".join(encrypted_with(value)) if value.startswith(ENCRYPTED) else IDENTITY


def resource_at(path: str) -> str | None:
    first, second, *_rest = f"{path}/".split("/")
    return RESOURCES.get(first) or RESOURCES.get(f"{first}/{second}") or (f"{second}.{first}" if "." in first else None)


def _resources(path: str, value: bytes, groups: Iterable[str]) -> list[str]:
    """The resources that a key may belong to. A plain value begins with its group."""
    first = path.partition("/")[0]
    if first in INTERNAL:
        return []
    if known := resource_at(path):
        return [known]
    return [f"{first}.{group}" for group in groups if group == "*" or value.startswith(ENCRYPTED) or f"{group}/".encode() in value[:100]]


def examine(prefix: str, objects: Iterable[tuple[str, bytes]], before: Layout, after: Layout) -> Findings:
    """Raise EtcdError unless the objects are those of a cluster: an empty answer proves nothing."""
    groups = {name.partition(".")[2] for name in (*before, *after)} - {""}
    kept = [PLAIN, *(one for providers in after.values() for one in providers)]
    dropped = [one for providers in before.values() for one in providers if one not in kept]
    found, count, is_cluster = Findings(0, {}, {}, {}), 0, False
    for key, value in objects:
        count += 1
        is_cluster = is_cluster or key == f"{prefix}/namespaces/kube-system"
        resources = _resources(key[len(prefix) + 1 :], value, groups)
        # By the providers themselves, not their names: a key may keep its name and get another secret.
        now, then = ([(name, one) for name in resources for one in readers(name, layout) or [PLAIN] if _reads(one, value)] for layout in (before, after))
        if any(pair not in then for pair in now) or (not now and any(_reads(one, value) for one in dropped)):
            found.needed.setdefault(_stored_with(value), []).append(key)
        elif not then and value.startswith(ENCRYPTED):
            is_ours = not before or any(readers(name, before) for name in resources)
            (found.unreadable if is_ours else found.unknown).setdefault(_stored_with(value), []).append(key)
    if not is_cluster:
        raise EtcdError(f"the {count} keys below {prefix}/ do not include the namespace kube-system")
    return found._replace(read=count)


def _records(file: Path, prefix: str) -> Iterator[tuple[str, bytes]]:
    """The key of each record in a file of etcd, without the prefix, and the first hundred bytes or so of its value."""
    record, data = re.compile(re.escape(prefix.encode()) + _RECORD), b""
    with contextlib.suppress(FileNotFoundError), file.open("rb") as stream:  # etcd deletes files as it goes
        while chunk := stream.read(CHUNK):
            data = data[-OVERLAP:] + chunk
            yield from ((one[1].decode(errors="replace"), data[one.start(2) : one.end(2) + 100]) for one in record.finditer(data))


def old_value_in(file: Path, prefix: str, layout: Layout) -> str | None:
    """Name a value in a file of etcd that the layout would encrypt, and that is stored otherwise: live, in the history, in a free page or in the WAL."""
    return _old_value(_records(file, prefix), prefix, layout)


def old_live_value(root: Path, layout: Layout) -> str | None:
    """The same among the objects themselves, which is all that an external etcd shows."""
    prefix, objects = read_objects(root)
    return _old_value(((key[len(prefix) + 1 :], value) for key, value in objects), prefix, layout)


def _old_value(records: Iterable[tuple[str, bytes]], prefix: str, layout: Layout) -> str | None:
    writers = {name: providers[0] for name, providers in layout.items() if providers[0] != PLAIN}
    groups = {name.partition(".")[2] for name in writers} - {""}
    for path, value in records:
        if any(name in writers and not _reads(writers[name], value) for name in _resources(path, value, groups)):
            return f"{prefix}/{path} ({_stored_with(value) if value.startswith(ENCRYPTED) else 'not encrypted'})"
    return None
