# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a cluster is restored from, and what its machines are meanwhile."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping
from datetime import datetime, timedelta, timezone
from pathlib import Path
from typing import Any

import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.archive import SECRETS, taken_at
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.restored_node import FoundSnapshot
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.uploads.destination import S3
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.values import INPUT
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import first_certificate, public_key_pin
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.shared_keys import CHAIN, RESTORED, history, missing
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption import encryption_at_rest, encryption_keys
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcdutl import BUMP, least_bump
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import PORTS
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import CA_CERTIFICATE, ETCD_CA, PKI
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.archive_shapes import CLUSTER_SHAPE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.restoration import Snapshot, commands_to_view
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.snapshot_archive import Archive, Cipher
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem, RefusedValue
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.yaml_limits import yaml_excess
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import runs_pods
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Node

TIME = "%Y-%m-%d %H:%M UTC"
# Revisions a second: more than any cluster writes on average. The Leases of 5,000 nodes, the most that Kubernetes supports, make 500.
FASTEST = 10_000
# Seconds that a living cluster may go on writing at that rate between the plan and its stop.
UNTIL_STOPPED = 1_000
# What module node_info tells of a machine that belongs to no cluster.
OF_NO_CLUSTER: Mapping[str, Any] = {
    "state": "clean",
    "ca_hash": None,
    "ca_certificate": None,
    "endpoint": None,
    "node_name": None,
    "api_ready": False,
    "api_problem": None,
}


def from_archive(path: str, decrypt: Cipher, identity: str = "", scratch: str = "") -> Snapshot:
    """Read an archive and check all of it; raise RefusedValue with the reason why no cluster can be restored from it."""
    return snapshot_in(Archive(Path(path), decrypt, identity, scratch))


def _is_document(text: str | None) -> bool:
    try:
        return isinstance(text, str) and not yaml_excess(text, INPUT) and isinstance(yaml.safe_load(text), dict)
    except (yaml.YAMLError, ValueError):
        return False


def documents_in(archive: Archive) -> dict[str, str | None]:
    """kubeadm's documents. One that an edit in the cluster had broken counts as missing, as it does in a living cluster."""
    return {name: text if _is_document(text) else None for name, text in archive.contents["cluster"]["documents"].items()}


def snapshot_in(archive: Archive) -> Snapshot:
    """Like `from_archive`, for one that is open."""
    files, cluster = archive.contents["files"], archive.contents["cluster"]
    lacking = missing(files)
    if lacking:
        raise RefusedValue(f"{archive.path} has no {', '.join(lacking)}, which a control plane needs")
    archive.require(SECRETS, cluster, CLUSTER_SHAPE)
    cluster = {**cluster, "documents": documents_in(archive)}
    archive.require(SECRETS, cluster, {"documents": {"cluster": str}})
    try:
        etcd_ca_hash, ca_certificate, authorities = public_key_pin(files[f"/{ETCD_CA}"]), first_certificate(files[f"/{CA_CERTIFICATE}"]), history(files)
    except ValueError as error:
        raise RefusedValue(f"{archive.path} is damaged: a CA certificate cannot be read ({error})") from None
    archive.verify()
    return Snapshot(
        path=str(archive.path),
        host="",
        sha256=archive.description["sha256"],
        etcd_ca_hash=etcd_ca_hash,
        history=authorities,
        chain=files.get(f"/{PKI}/{CHAIN}"),
        taken=taken_at(archive.description).isoformat(),
        revision=archive.description["revision"] or None,
        ca_hash=archive.description["ca_hash"],
        ca_certificate=ca_certificate,
        cluster=cluster,  # type: ignore[typeddict-item]  # as module cluster_info returned it
        encryption={name: text for name, text in files.items() if name.lstrip("/") not in RESTORED and name != encryption_at_rest.KEYRING},
        encryption_keys=list(encryption_keys.among(files)),
    )


def place(restore: str) -> tuple[str, str]:
    """Where the file is that the user has named: the host, empty for the controller, and the path there."""
    host, colon, path = restore.partition(":")
    return (host, path) if colon and path.startswith("/") and "/" not in host and not restore.startswith((S3, "http://", "https://")) else ("", restore)


def from_host(host: str, found: FoundSnapshot | None) -> Snapshot:
    """A file that a control plane has, as module node_info told of it; raise RefusedValue with the reason why no cluster can be restored from it."""
    if found is None:
        raise RefusedValue(f"{host} is not a control plane of this run, or is unreachable")
    if found["problem"] or not (found["ca_hash"] and found["ca_certificate"] and found["taken"]):
        raise RefusedValue(f"{host}: {found['problem'] or 'it has no CA'}")
    return Snapshot(
        path=found["path"],
        host=host,
        taken=found["taken"].replace("Z", "+00:00"),
        revision=found["revision"],
        reached=found.get("reached", 0),
        sha256=found.get("sha256", ""),
        ca_hash=found["ca_hash"],
        ca_certificate=found["ca_certificate"],
        cluster=None,
        encryption={},
        encrypted=found.get("encrypted", {}),
    )


def from_etcd_host(host: str, found: Node | None, control_planes: Mapping[str, Node]) -> Snapshot:
    """A file on a dedicated etcd host, with the keys of a control plane; raise RefusedValue like `from_host`."""
    file = found["snapshot"] if found else None
    if file is None or file["problem"]:
        raise RefusedValue(f"{host}: {file['problem'] if file else 'it is unreachable'}")
    keys = {name: own for name, node in control_planes.items() if (own := node.get("restorable"))}
    if not keys:
        raise RefusedValue("no control plane has the cluster's keys, which are needed to restore a snapshot (an archive includes them)")
    name, own = next(iter(keys.items()))
    snapshot = from_host(host, {**file, "ca_hash": own["ca_hash"], "ca_certificate": own["ca_certificate"]})
    return {**snapshot, "keys_host": name, "etcd_ca_hash": own["etcd_ca_hash"]}


def _keys(encryption: str) -> Iterator[tuple[str, str, str]]:
    """Provider, name and secret of each key in an EncryptionConfiguration."""
    for resource in (yaml.safe_load(encryption) or {}).get("resources") or []:
        for provider in resource.get("providers") or []:
            for kind, settings in provider.items():
                yield from ((kind, key["name"], key["secret"]) for key in (settings or {}).get("keys") or [])


def lacking_keys(snapshot: Snapshot, described: Mapping[str, str]) -> Problem | None:
    """Whether the control planes would lack keys by which Secrets in the snapshot are encrypted; described: the content of each of cluster_files.

    That is for files of the user's own. Of the one that cluster_encryption_keys is in, check_encryption_keys tells.
    """
    for path, text in snapshot["encryption"].items():
        if path == encryption_at_rest.FILE:
            continue
        lacking = [name for kind, name, secret in _keys(text) if (kind, name, secret) not in set(_keys(described.get(path, "")))]
        archived = f"{commands_to_view(snapshot, path)} show the archived file"
        if path not in described:
            return Problem("cluster_files", f"lacks {path}, which is needed to decrypt the snapshot's Secrets", f"add that file; {archived}")
        if lacking:
            return Problem(
                "cluster_files", f"{path} lacks the key {lacking[0]}, which is needed to decrypt the snapshot's Secrets", f"add it after your keys; {archived}"
            )
    return None


def with_encryption(archived: Mapping[str, Any], described: Mapping[str, Any]) -> dict[str, Any]:
    """An archive's ClusterConfiguration with the plan's flags and volumes for encryption, if those were in the manifests only, or came later."""
    stored, own = archived.get("apiServer") or {}, described.get("apiServer") or {}
    flags, volumes = stored.get("extraArgs") or [], stored.get("extraVolumes") or []
    added = [flag for flag in own.get("extraArgs") or [] if flag["name"] == encryption_at_rest.FILE_FLAG]
    if not added or any(flag["name"] == encryption_at_rest.FILE_FLAG for flag in flags):
        return dict(archived)
    reloads = [flag for flag in own["extraArgs"] if flag["name"] == encryption_at_rest.RELOAD_FLAG]
    added += [flag for flag in reloads if all(flag["name"] != other["name"] for other in flags)]
    further = [one for one in own.get("extraVolumes") or [] if all(one[field] != other[field] for other in volumes for field in ("name", "mountPath"))]
    return {**archived, "apiServer": {**stored, "extraArgs": [*flags, *added], "extraVolumes": [*volumes, *further]}}


def restored_from(snapshot: Snapshot, control_planes: Mapping[str, Mapping[str, Any]]) -> dict[str, str | None]:
    """The control planes whose data a restore or a repair has continued after a snapshot, the newest first, each with what is wrong with its API server.

    A restored etcd begins so many revisions later that nothing else leads there. One that has only begun to be a control plane has nothing of anybody's yet.
    """
    first = snapshot["revision"] + BUMP if snapshot["revision"] else math.inf
    begun = any(node["state"] == "control_plane" for node in control_planes.values())
    found = {host: node["etcd_revision"] or 0 for host, node in control_planes.items() if begun and runs_pods(node)}
    return {host: control_planes[host]["api_problem"] for host in sorted(found, key=lambda host: -found[host]) if found[host] >= first}


def revision_bump(snapshot: Snapshot, control_planes: Mapping[str, Mapping[str, Any]], now: datetime) -> int:
    """How many revisions after a snapshot etcd has to begin, so that no watch has seen them.

    A watch that continues from a revision of the future gets no event until etcd is there. The clock covers data that are gone, and the data that are left
    cover a clock that is wrong.
    """
    own = snapshot["revision"] or snapshot.get("reached") or 0
    seen: int = max((node["etcd_revision"] or 0 for node in control_planes.values()), default=0)
    return max(least_bump(own, now), seen - own + FASTEST * UNTIL_STOPPED)


def taken_out(node: Mapping[str, Any]) -> dict[str, Any]:
    """What module node_info will tell of a control plane when what it had is set aside."""
    ours = {(port.number, port.process) for port in PORTS if port.on in ("node", "control_plane", "etcd_member")}
    return {
        **node,
        **OF_NO_CLUSTER,
        "certificates": [],
        "images": {},
        **({"etcd": {**node["etcd"], "name": None, "address": None}} if "etcd" in node else {}),
        "listening": [listener for listener in node["listening"] if (listener["port"], listener["process"]) not in ours],
    }


def _span(span: timedelta) -> str:
    minutes = round(span.total_seconds() / 60)
    if minutes < 120:
        return f"{minutes} minute{'' if minutes == 1 else 's'}"
    return f"{minutes / 60:.0f} hours ({minutes} minutes)" if minutes < 48 * 60 else f"{minutes / 1440:.0f} days ({minutes} minutes)"


def lost(snapshot: Snapshot, now: datetime) -> str:
    """What a person reads of the time that a restored cluster has lost."""
    taken = datetime.fromisoformat(snapshot["taken"]).astimezone(timezone.utc)
    return f"everything written since {taken:{TIME}}, {_span(now - taken)} ago"
