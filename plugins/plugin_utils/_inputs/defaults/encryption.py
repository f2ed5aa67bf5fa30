# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether Secrets are encrypted in etcd. Which key a cluster gets without inputs, _encryption/encryption.py decides."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import FILE, IDENTITY, KMS, PLAIN, Layout, layout_in, readers
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import RUN_REPAIR
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._encryption import encryption
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.defaults.protection import Protection, off, on
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

NAME = "encrypted Secrets"
COST = "whoever reads etcd's files or a snapshot reads all Secrets"
ROTATE = "`ansible-playbook quorum.kubeadm.rotate_encryption_key`"


def _afterwards(situation: Situation) -> list[Layout]:
    """What each API server reads when the run has ended; nothing of a file of the owner's that is not known."""
    procedure = situation.request.procedure
    if "new key" in procedure.aspects and (wanted := encryption.described(situation)):
        return [wanted]
    if situation.course.initialise and procedure.gives_steps:
        return [encryption.first_file(situation.hosts[situation.course.primary], situation)]
    members = [host.found["encryption"] for host in situation.control_planes if host.found and host.state == "control_plane"]
    return [(found["layout"] or {}) if found["flag"] == FILE else found.get("own_layout", {}) for found in members]


def _restores_plain(situation: Situation) -> bool:
    """Whether the run restores a snapshot that may be from before the encryption."""
    snapshot = situation.request.restoration.snapshot if situation.request.restoration else None
    if snapshot is None or "secrets" in snapshot.get("encrypted", {}):
        return False
    return all(readers("secrets", layout_in(text))[:1] in ([], [PLAIN]) for text in snapshot["encryption"].values())


def _has_plain(situation: Situation) -> bool | None:
    """Whether etcd has a plain Secret when the run has ended; None if it did not answer. The API servers' files say only how the next one is written."""
    if situation.request.restoration:
        return _restores_plain(situation)
    if situation.course.initialise or "new key" in situation.request.procedure.aspects:
        return False
    seen = [host.found["encryption"].get("has_plain_secret") for host in situation.control_planes if host.found]
    return max((one for one in seen if one is not None), default=None)


def protections(situation: Situation) -> Iterator[Protection]:
    inputs, layouts = situation.inputs, _afterwards(situation)
    writers = [(readers("secrets", made) or [PLAIN])[0] for made in layouts]
    encrypts = bool(writers) and PLAIN not in writers
    if encryption.is_owners(situation):
        if encrypts or not any(layouts):
            yield on(NAME, "as your own EncryptionConfiguration says")
        else:
            yield off(NAME, f"{COST}: put a key first for `secrets` in your own EncryptionConfiguration")
    elif encryption.lost_everywhere(situation):
        yield off(NAME, f"{FILE} is lost or damaged, and no API server starts without it: {RUN_REPAIR}")
    elif encrypts and _has_plain(situation):
        yield off(NAME, f"new ones are, but whoever reads etcd's files or a snapshot reads the older ones: run {ROTATE}")
    elif encrypts and _has_plain(situation) is None:
        yield off(NAME, "new ones are, but etcd did not show whether the older ones are: check its health")
    elif encrypts:
        key = "your KMS" if writers[0]["kind"] == KMS else f"the key {writers[0]['name']}, which is on the control planes and in every archive"
        has_earlier = any(one not in (writers[0], PLAIN) for made in layouts for one in readers("secrets", made))
        yield on(NAME, f"by {key}" + (f"; older Secrets stay as they were stored until you run {ROTATE}" if has_earlier else ""))
    elif inputs.encryption_provider == IDENTITY:
        yield off(NAME, f"{COST}: delete `cluster_encryption_provider: {IDENTITY}`")
    elif "secrets" not in inputs.encryption_resources:
        yield off(NAME, f"{COST}: add `secrets` to cluster_encryption_resources")
    else:
        is_ready = (layouts and all(layouts)) or ("new settings" in situation.request.procedure.aspects and encryption.described(situation))
        yield off(NAME, f"{COST}: run {ROTATE if is_ready else '`ansible-playbook quorum.kubeadm.apply`'}")
