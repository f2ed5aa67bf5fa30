# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What keeps a snapshot from being taken."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.archive_place import why_no_backup
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.snapshot_archive import description_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm import kubeconfig
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import NO
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software.installation_checks import warn_of_restore


def encrypts(situation: Situation) -> bool:
    """Without a password, only the default directory takes a plain archive unasked: it is private. Encrypted ones there show that one is missing."""
    request = situation.request
    if "snapshot_encrypt" in request.words:
        return request.words["snapshot_encrypt"] not in NO
    if request.vault or request.is_set("cluster_snapshot_directory"):
        return True
    return any(one and one["encrypted"] for one in map(description_of, Path(situation.inputs.snapshot_directory).glob("*.tar")))


def check_archiving(situation: Situation) -> Iterator[Problem]:
    if not situation.inputs.snapshot_directory and "cluster_snapshot_directory" not in situation.refused_inputs:
        yield Problem("cluster_snapshot_directory", "is empty", "leave it out, or write a directory on the controller, such as /srv/snapshots")
    directory = Path(situation.inputs.snapshot_directory or "/")
    wrong = f"{directory} is not a directory" if directory.is_file() else kubeconfig.unwritable(directory)
    if wrong and situation.inputs.snapshot_directory:
        yield Problem("cluster_snapshot_directory", wrong, "write another directory on the controller")
    if not situation.request.vault and encrypts(situation):
        yield Problem(
            "this run",
            "has no vault password to encrypt the archive, which holds the cluster's keys and all its Secrets",
            "add --ask-vault-pass or --vault-id, or add -e snapshot_encrypt=no and keep the archive where nobody else reads it",
        )


def warnings(situation: Situation) -> Iterator[str]:
    yield from warn_of_restore(situation)
    if not encrypts(situation):
        yield "The archive is unencrypted, and holds the cluster's keys: whoever reads it controls the cluster. A vault password encrypts it."
    if why := why_no_backup(situation):
        yield f"The archive does not count as a backup off the control planes. {why[0]}: {why[1]}."
    if not situation.etcd.ours:
        yield "Someone else operates etcd, so restore cannot use this archive. docs/operations/backup.md says how to take the snapshot out of it."
