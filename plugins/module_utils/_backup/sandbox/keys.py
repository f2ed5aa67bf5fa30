# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An EncryptionConfiguration that reads a backup, from the keys that a control plane and an archive have."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_parser
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_if_readable
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import IDENTITY, KEY_SIZES, KEYRING, KMS, decoded, file_on_host


class MissingKey(Refused):
    """A backup has objects that no key at hand decrypts."""


def on_node(manifest: str) -> list[str]:
    """Return the texts of the API server's configuration and of the keyring."""
    return [text_if_readable(Path(path)) for path in (file_on_host(manifest), KEYRING) if path]


def _entries(text: str) -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield each key and each KMS in a configuration or a keyring, with its provider. A keyring names none."""
    with contextlib.suppress(ValueError, LookupError, TypeError, AttributeError):
        document: dict[str, Any] = next(filter(None, map(yaml_parser.as_data, yaml_parser.parse(text))), {})
        yield from (("", key) for key in document.get("keys") or [])
        for provider in (one for entry in document.get("resources") or [] for one in entry["providers"]):
            for kind, settings in provider.items():
                yield from ((kind, one) for one in ([settings] if kind == KMS else (settings or {}).get("keys") or []))


def _providers(kind: str, name: str, texts: Iterable[str]) -> Iterator[dict[str, Any]]:
    for found, entry in (one for text in texts for one in _entries(text) if str(one[1].get("name")) == name):
        if kind == KMS == found:
            yield {KMS: {**entry, **({"cachesize": int(entry["cachesize"])} if "cachesize" in entry else {})}}
            return
        if len(decoded(str(entry.get("secret"))) or b"") in KEY_SIZES.get(kind, ()):
            yield {kind: {"keys": [{"name": name, "secret": entry["secret"]}]}}


def reading(needed: Iterable[Sequence[str]], texts: Sequence[str]) -> str:
    """Return a configuration with each needed provider and key name. Two keys of one name are both tried."""
    found = {(kind, name): list(_providers(kind, name, texts)) for kind, name in needed}
    if missing := sorted(f"{name} ({kind})" for (kind, name), providers in found.items() if not providers):
        raise MissingKey(f"it has objects that are encrypted with the key {', '.join(missing)}, which the control plane lacks")
    providers = [{IDENTITY: {}}, *(one for some in found.values() for one in some)]
    return json.dumps(
        {"apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration", "resources": [{"resources": ["*.*"], "providers": providers}]}
    )
