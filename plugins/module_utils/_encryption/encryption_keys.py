# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The secrets of encryption at rest on a control plane: the API server's file, and the keyring beside it, which loses no key."""

from __future__ import annotations

import base64
import json
import os
from pathlib import Path
from typing import Any, Iterable, Mapping

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import text_files
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import TextFile, text_if_readable
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import (
    FILE,
    IDENTITY,
    KEY_SIZES,
    KEYRING,
    KMS,
    UNMADE,
    Layout,
    Provider,
    Secrets,
    by_mark,
    secrets_in,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups


def socket_of(provider: Provider) -> str:
    """Return the path of the socket of a KMS."""
    return provider["name"].partition("@")[2]


def _secret(provider: Provider, secrets: Secrets) -> str:
    for (name, mark), secret in secrets.items():
        if name == provider["name"] and provider["mark"] in (mark, UNMADE):
            return secret
    raise Refused(f"neither a control plane nor cluster_encryption_keys has the key {provider['name']}: run `ansible-playbook quorum.kubeadm.repair`")


def _written(provider: Provider, secrets: Secrets) -> dict[str, Any]:
    if provider["kind"] == IDENTITY:
        return {IDENTITY: {}}
    if provider["kind"] == KMS:
        return {KMS: {"apiVersion": "v2", "name": provider["name"], "endpoint": f"unix://{socket_of(provider)}"}}
    return {provider["kind"]: {"keys": [{"name": provider["name"], "secret": _secret(provider, secrets)}]}}


def configuration(layout: Layout, secrets: Secrets) -> str:
    """Return the text of an EncryptionConfiguration; raise Refused if a key is missing."""
    resources = [{"resources": [resource], "providers": [_written(one, secrets) for one in providers]} for resource, providers in layout.items()]
    return json.dumps({"apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration", "resources": resources}, indent=2) + "\n"


def keyring(secrets: Secrets, layout: Layout | None = None) -> str:
    """Return the text of a keyring. From `layout`, `repair` makes the API server's file again."""
    return json.dumps({"keys": [{"name": name, "secret": secret} for (name, _mark), secret in secrets.items()], "layout": layout}, indent=2) + "\n"


def united(texts: Iterable[str]) -> Secrets:
    """Return the keys of keyrings and EncryptionConfigurations."""
    return {key: secret for text in texts for key, secret in secrets_in(text).items()}


def among(files: Mapping[str, str]) -> Secrets:
    """Return the keys among the files of an archive."""
    return united(files.get(path, "") for path in (KEYRING, FILE))


def held(root: Path) -> Secrets:
    """Return the keys that this control plane has. One of an earlier release has no keyring."""
    return united(text_if_readable(root / path[1:]) for path in (KEYRING, FILE))


def _last_layout(root: Path) -> Layout | None:
    try:
        layout: Layout | None = json.loads(text_if_readable(root / KEYRING[1:]))["layout"]
    except (ValueError, KeyError, TypeError):
        return None
    return layout


def last_written(root: Path) -> str:
    """Return what the API server's file had when the keyring was written; empty if that is not known."""
    layout = _last_layout(root)
    try:
        return configuration(layout, held(root)) if layout else ""
    except Refused:
        return ""


def _keep(secrets: Secrets, layout: Layout | None, root: Path, check_mode: bool) -> bool:
    path = root / KEYRING[1:]
    pending = text_files.unwritten([TextFile(str(path), keyring(secrets, layout), 0o600)] if secrets else [])
    for file, found in () if check_mode else pending:
        # A person may still get a key out of a damaged one.
        if found.content and not secrets_in(found.content):
            backups.keep_copy(path)
        text_files.write(file)
    return bool(pending)


def generate(layout: Layout, root: Path) -> bool:
    """Put the keys that are only planned into the keyring, unless an earlier call has. Return whether any is new."""
    secrets = held(root)
    names = {one["name"] for providers in layout.values() for one in providers if one["mark"] == UNMADE} - {name for name, _mark in secrets}
    made = by_mark({"name": name, "secret": base64.b64encode(os.urandom(32)).decode()} for name in names)
    return bool(made) and _keep({**secrets, **made}, _last_layout(root), root, check_mode=False)


def write(layout: Layout, offered: Secrets, given: Secrets, root: Path, check_mode: bool) -> bool:
    """Give the API server these providers, and return whether anything changes. The keyring also gets the inventory's keys, `given`."""
    secrets, path = {**held(root), **offered}, root / FILE[1:]
    try:
        text = configuration(layout, {**given, **secrets})
    except Refused:
        # Check mode has generated no key, and brought none from an archive.
        if check_mode:
            return True
        raise
    # While another key writes, the first one waits for a rotation, which would take it for a retired one.
    waiting = any(one["kind"] in KEY_SIZES for providers in layout.values() for one in providers[:1])
    earlier = {key: given[key] for key in list(given)[int(waiting) :] if key not in secrets}
    # First, so that a killed run loses no key that leaves the file.
    changed = _keep({**earlier, **secrets, **secrets_in(text)}, layout, root, check_mode)
    pending = text_files.unwritten([TextFile(str(path), text, 0o600)])
    for file, _found in () if check_mode else pending:
        with backups.recording([path]):
            text_files.write(file)
    return changed or bool(pending)
