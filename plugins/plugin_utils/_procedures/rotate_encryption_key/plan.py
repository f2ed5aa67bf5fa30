# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where a key is rotated, and what is printed before and after."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import FILE, IDENTITY, KMS, by_mark, mark
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._encryption.encryption import (
    _of,
    _resources,
    described,
    erased_members,
    is_held,
    said,
    there,
    united,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import PREFIX
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

NAME = "rotate_encryption_key"
REWRITE = "encryption_rewrite"
EXTERNAL = (
    "etcd is external, so old values, plain or under an earlier key, were not erased from its files and still get into new snapshots. "
    'Its operator has to do that: see "Old values" in docs/configuration/encryption.md.'
)
SNAPSHOTS = "The control planes keep it for earlier snapshots."


def todo(situation: Situation) -> list[str]:
    """All control planes and members of etcd, where one of them has something else than is described, or an earlier run was cut short."""
    wanted, members, lease = described(situation), there(situation), situation.lease
    cut_short = lease is not None and lease["procedure"] == NAME
    changes = any(made != wanted for made in members.values()) or cut_short or situation.said(REWRITE)
    return list(dict.fromkeys([*members, *erased_members(situation)])) if wanted and changes else []


def summary(situation: Situation) -> list[str]:
    """What changes, as it is said before anything does."""
    wanted = described(situation) if todo(situation) else {}
    there_is = united(list(there(situation).values()))
    lines = [
        f"Plan: encrypt {resource} by {said(_of(wanted, resource)) or 'nothing'}; until now: {said(_of(there_is, resource)) or 'nothing'}."
        for resource in (_resources([wanted, there_is]) if wanted else ())
    ]
    if wanted and (members := erased_members(situation)):
        lines.append(f"Plan: then erase the old values from etcd's files on {listed(members)}, by a compaction, a defragmentation and a new WAL.")
    return lines


def _old_values(situation: Situation) -> list[str]:
    """Where values may still be that are plain, or under an earlier key."""
    inputs, members = situation.inputs, erased_members(situation)
    uploads = [f"the uploads in {inputs.snapshot_destination}"] if inputs.snapshot_destination else []
    archives = f"the archives in {inputs.snapshot_directory}" if inputs.snapshot_directory else "archives"
    copies = listed([archives, *uploads, "snapshots on the hosts", "copies of your own"])
    return [
        f"etcd's files on {listed(members)} have none of their values in plain text, or under an earlier key." if members else EXTERNAL,
        f"Backups from before the encryption or a rotation keep the old values: {copies}. Replace those backups, or the secrets.",
    ]


def closing(situation: Situation) -> list[str]:
    """What is left to do for a person at the end of a rotation."""
    inputs, wanted = situation.inputs, described(situation)
    flags = [host.found["encryption"]["flag"] for host in situation.control_planes if host.found]
    if owners := [path for path in flags if path and path != FILE]:
        return [f"Nothing was rotated: the API servers encrypt with {listed(owners)}, which {PREFIX}encryption_keys does not describe."]
    if not wanted and inputs.encryption_provider != IDENTITY:
        return ["Nothing was rotated: Secrets are not encrypted yet. Run `ansible-playbook quorum.kubeadm.apply`."]
    if not any(said(providers) for providers in wanted.values()):
        given = [f"{PREFIX}{name}" for name in ("encryption_keys", "encryption_kms_socket") if getattr(inputs, name)]
        then = f"Delete {listed(given)} from the inventory, and run" if given else "Run"
        left = [f"{then} `ansible-playbook quorum.kubeadm.reconfigure`."] if wanted else []
        # Only a run that has something to do fills the keyrings.
        if not todo(situation) and (unkept := [name for name, its in by_mark(inputs.encryption_keys) if not is_held(name, its, situation)]):
            left.insert(0, f"Keep a copy of {listed(unkept)} for earlier snapshots: no control plane has one.")
        return ["Done: nothing in etcd is encrypted.", *left]
    used = {(one["name"], one["mark"]) for providers in wanted.values() for one in providers}
    old = [key["name"] for key in inputs.encryption_keys if (key["name"], mark(key["name"], key["secret"])) not in used]
    lines = [f"Done: {resource} are encrypted by {said(providers)}." for resource, providers in wanted.items()]
    if old and todo(situation):
        lines.append(f"Delete {listed(old)} from cluster_encryption_keys: nothing in etcd needs it. {SNAPSHOTS}")
    elif old:
        # Nobody can tell an old key that is left there from a new one in the wrong place.
        lines.append(f"Nothing is encrypted by {listed(old)}. If that is to be the new key, write it first into cluster_encryption_keys, and run this again.")
    if inputs.encryption_kms_socket and inputs.encryption_provider != KMS:
        lines.append("Delete cluster_encryption_kms_socket, and run `ansible-playbook quorum.kubeadm.reconfigure`.")
    return [*lines, *_old_values(situation)]
