# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What keeps API servers from reading what they have encrypted: one small check each."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.files import read_file
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.values import INPUT
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import (
    FILE,
    FILE_FLAG,
    IDENTITY,
    KEY_SIZES,
    KMS,
    EncryptionAtRest,
    Layout,
    Provider,
    decoded,
    layout_in,
    mark,
    readers,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_keys import socket_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.restoration import commands_to_view
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import RUN_REPAIR, listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.yaml_limits import yaml_excess
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._encryption import encryption
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.document_checks import NEW_SECRET
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

KEYS, PROVIDER, SOCKET = "cluster_encryption_keys", "cluster_encryption_provider", "cluster_encryption_kms_socket"


def check_encryption_inputs(situation: Situation) -> Iterator[Problem]:
    """Inputs that do not go together."""
    inputs = situation.inputs
    if {KEYS, PROVIDER, SOCKET} & situation.refused_inputs:
        return
    flags = [flag.get("name") for flag in (inputs.kubeadm_config.get("apiServer") or {}).get("extraArgs") or []]
    if inputs.encryption_provider == KMS and not inputs.encryption_kms_socket:
        yield Problem(SOCKET, f"is not set, and {PROVIDER} is {KMS}", "write the path of the socket on the control planes, such as /run/kms/kms.sock")
    elif inputs.encryption_provider not in (KMS, IDENTITY):
        if inputs.encryption_kms_socket and not inputs.encryption_keys:
            yield Problem(KEYS, f"is not set, and {PROVIDER} is {inputs.encryption_provider}", f"write a key, or {PROVIDER}: {KMS}")
        # The others only decrypt, and may be of another provider.
        for key in inputs.encryption_keys[:1]:
            size = len(decoded(key["secret"]) or b"")
            if size not in KEY_SIZES[inputs.encryption_provider]:
                yield Problem(KEYS, f"the secret of {key['name']} has {size} bytes, and {inputs.encryption_provider} takes 32", NEW_SECRET)
    if encryption.is_given(inputs) and FILE_FLAG in flags:
        yield Problem("cluster_kubeadm_config", f"has the flag {FILE_FLAG}, which {KEYS} sets", "leave out one of them")


def _is_known(provider: Provider, situation: Situation) -> bool:
    """Whether the run has what decrypts. Objects name their key, so the inventory must not use that name for another."""
    inputs = situation.inputs
    if provider["kind"] == KMS:
        return socket_of(provider) == inputs.encryption_kms_socket
    marks = {key["name"]: mark(key["name"], key["secret"]) for key in inputs.encryption_keys}
    is_held = (provider["name"], provider["mark"]) in encryption.known_keys(situation)
    return provider["kind"] == IDENTITY or (is_held and marks.get(provider["name"], provider["mark"]) == provider["mark"])


def check_encryption_keys(situation: Situation) -> Iterator[Problem]:
    """Keys that objects still need, and that neither the inventory, a control plane nor the archive has."""
    if {KEYS, SOCKET} & situation.refused_inputs:
        return
    lacking = [one for providers in encryption.needed(situation).values() for one in providers if not _is_known(one, situation)]
    names = [key["name"] for key in situation.inputs.encryption_keys]
    holders = {host for host, made in encryption.there(situation).items() for providers in made.values() if any(one in lacking for one in providers)}
    restoration = situation.request.restoration
    where = f"{FILE} on {listed(sorted(holders))} has it"
    if not holders and restoration and restoration.snapshot:
        where = " and ".join(f"{commands_to_view(restoration.snapshot, file)} show it" for file in restoration.snapshot["encryption"])
        where = where or f"{restoration.snapshot['path']} needs it, and an archive or inventory of that time has it"
    stop = f"to turn encryption off, also set {PROVIDER}: {IDENTITY}, and run `ansible-playbook quorum.kubeadm.rotate_encryption_key`"
    for one in (one for number, one in enumerate(lacking) if one not in lacking[:number]):
        if one["kind"] == KMS:
            socket = socket_of(one) or one["name"]
            yield Problem(SOCKET, f"is not {socket}, with which objects in etcd are encrypted", f"write it; {stop}")
        elif one["name"] in names:
            other = f"has another secret for {one['name']} than the one with which objects in etcd are encrypted"
            yield Problem(KEYS, other, f"give the new key a new name; {where}")
        else:
            yield Problem(KEYS, f"lacks the key {one['name']}, with which objects in etcd are encrypted", f"add it after yours; {where}")


def check_lost_file(situation: Situation) -> Iterator[Problem]:
    """A control plane that joins gets its keys from the file of the others."""
    if situation.request.procedure.gives_steps and situation.joining_as(control_plane=True) and (hosts := encryption.lost_everywhere(situation)):
        yield Problem(listed(hosts), f"{FILE} is lost or damaged, so a new control plane could not read the Secrets", RUN_REPAIR)


def warn_of_lost_file(situation: Situation) -> Iterator[str]:
    if "new settings" in situation.request.procedure.aspects and (hosts := encryption.lost_everywhere(situation)):
        yield f"{FILE} is lost or damaged on {listed(hosts)}, and no API server starts without it: first {RUN_REPAIR}."


def _in_use(situation: Situation) -> dict[str, EncryptionAtRest]:
    """How each control plane of the cluster encrypts now."""
    return {host.host: host.found["encryption"] for host in situation.control_planes if host.found and host.state == "control_plane"}


def check_own_file(situation: Situation) -> Iterator[Problem]:
    """Control planes that encrypt by a file which somebody else has written: what is in it is not known."""
    if not encryption.is_given(situation.inputs):
        return
    for host, found in _in_use(situation).items():
        if found["flag"] not in (None, FILE) or found["layout"] == {}:
            yield Problem(
                host,
                f"encrypts by {found['flag'] or FILE}, which these playbooks have not written",
                f"leave {KEYS} out, and keep that file in cluster_files; or decrypt everything first, as Kubernetes' documentation says",
            )


def _described_files(situation: Situation) -> Iterator[tuple[str, Layout]]:
    """The EncryptionConfigurations among cluster_files, each with its path on the nodes."""
    for file in situation.inputs.files:
        # check_files names a source that cannot be read.
        with contextlib.suppress(OSError, UnicodeDecodeError):
            text = file["content"] if "content" in file else read_file(Path(file["source"]).expanduser(), INPUT).decode()
            if "EncryptionConfiguration" in text and not yaml_excess(text, INPUT) and (described := layout_in(text)):
                yield file["path"], described


def check_own_keys(situation: Situation) -> Iterator[Problem]:
    """An EncryptionConfiguration in cluster_files without the key that API servers encrypt with: the key was rotated on the nodes alone."""
    if situation.request.restoration or not ("new settings" in situation.request.procedure.aspects or situation.joining_as(control_plane=True)):
        return
    for path, described in _described_files(situation):
        lost = {
            (providers[0]["name"], host)
            for host, found in _in_use(situation).items()
            if found.get("host_path", found["flag"]) == path
            for resource, providers in found.get("own_layout", {}).items()
            if providers and providers[0]["kind"] != IDENTITY and providers[0] not in readers(resource, described)
        }
        if lost:
            names, hosts = (listed(sorted(set(column))) for column in zip(*lost))
            yield Problem(
                "cluster_files",
                f"{path} lacks the key {names} for a resource that {hosts} encrypt with it now, so objects in etcd would become unreadable",
                "copy the file from a control plane into the inventory. Remove a key only after another one comes first and all objects were rewritten",
            )


def check_snapshot_keys(situation: Situation) -> Iterator[Problem]:
    """Keys that a snapshot on a host needs, and that the owner's EncryptionConfiguration lacks."""
    restoration = situation.request.restoration
    if not (restoration and restoration.snapshot and encryption.has_own_file(situation.inputs)):
        return
    found = situation.hosts[situation.course.primary].found
    there = found["encryption"] if found else EncryptionAtRest(flag=None, layout=None)
    path, described = there.get("host_path", there["flag"]), dict(_described_files(situation))
    # The inventory's file replaces the one on the host. Of a file that cannot be read, nothing is known.
    is_replaced = any(file["path"] == path for file in situation.inputs.files)
    layouts = list(described.values()) or ([] if is_replaced else [there.get("own_layout", {})])
    lacking = {
        f"{name} ({kind}, for {resource})"
        for resource, used in restoration.snapshot.get("encrypted", {}).items()
        for kind, name in used
        if any(layouts) and not any((one["kind"], one["name"]) == (kind, name) for made in layouts for one in readers(resource, made))
    }
    if lacking:
        yield Problem(
            "cluster_files" if described else situation.course.primary,
            f"{listed(described) or path} lacks the key {listed(sorted(lacking))}, with which objects in the snapshot are encrypted",
            "add it after the present key; an archive or inventory of that time has it",
        )
