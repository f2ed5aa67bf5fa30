# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The file by which an API server encrypts what it writes to etcd, and what of it may be known without its secrets.

The file is JSON, which is YAML as well, so that hosts read it with the standard library. The API server reads it again every minute
(pkg/server/options/encryptionconfig/controller/controller.go of k8s.io/apiserver).
"""

from __future__ import annotations

import base64
import binascii
import hashlib
import json
from pathlib import Path
from typing import Any, Dict, Iterable, List, Mapping, Optional, Tuple, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_parser
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_if_readable
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_FILES, API_SERVER_MANIFEST, flag

FILE = f"/{API_SERVER_FILES}/encryption.json"
# Every key that the file has had, and the earlier ones of the inventory, since earlier snapshots need them. See encryption_keys.py.
KEYRING = f"/{API_SERVER_FILES}/encryption-keys.json"
# How the names of the keys begin that the collection generates, and the mark of one that is only planned.
GENERATED, UNMADE = "generated-", "new"
FILE_FLAG, RELOAD_FLAG = "encryption-provider-config", "encryption-provider-config-automatic-reload"
IDENTITY, KMS = "identity", "kms"
# The bytes that a key of each kind may have (pkg/apis/apiserver/validation/validation_encryption.go).
KEY_SIZES = {"secretbox": (32,), "aescbc": (16, 24, 32), "aesgcm": (16, 24, 32)}


class Provider(TypedDict):
    """What encrypts, or only decrypts, objects in etcd."""

    kind: str
    """``secretbox``, ``aescbc``, ``aesgcm``, ``kms``, or ``identity``, which leaves objects as they are."""
    name: str
    """The key's name; of a KMS that of the provider. Both stand before each object that it has encrypted."""
    mark: str
    """Tells keys of one name apart, and does not tell the secret."""


Layout = Dict[str, List[Provider]]
"""The providers of each resource, such as ``secrets``. The first one writes, all of them read."""
Secrets = Mapping[Tuple[str, str], str]
"""The secrets of keys, base64, by name and mark."""

PLAIN = Provider(kind=IDENTITY, name="", mark="")


class _OwnersFile(TypedDict, total=False):
    keyring: List[List[str]]
    """The name and the mark of each key in KEYRING, the oldest first."""
    has_plain_secret: Optional[bool]
    """Whether etcd has a Secret that is not encrypted, if node_info was asked; None if etcd did not answer."""
    own_layout: Layout
    """What is in the file that the flag names, if that is the owner's and can be understood."""
    host_path: str
    """Where that file is on the host, if the API server mounts it at another path."""


class EncryptionAtRest(_OwnersFile):
    """What a control plane has for encryption at rest."""

    flag: Optional[str]
    """The file that the API server's flag names."""
    layout: Optional[Layout]
    """What is in this collection's file; None without the file."""


def decoded(secret: str) -> Optional[bytes]:
    """Return the bytes of a key; None where its secret is no base64. A line break at its end, as `base64` prints it, is none to API servers either."""
    try:
        return base64.b64decode(secret.strip(), validate=True)
    except (binascii.Error, ValueError):
        return None


def mark(name: str, secret: str) -> str:
    """Return the mark of a key, 32 bits of a hash: too few to try guesses of a weak secret with."""
    return hashlib.sha256(name.encode() + b"\0" + (decoded(secret) or secret.encode())).hexdigest()[:8]


def by_mark(keys: Iterable[Mapping[str, Any]]) -> Secrets:
    """Return the secrets of keys that have `name` and `secret`."""
    return {(str(key["name"]), mark(str(key["name"]), str(key["secret"]))): str(key["secret"]) for key in keys}


def secrets_in(text: str) -> Secrets:
    """Return the keys in the text of FILE or KEYRING; none if it is damaged."""
    try:
        document = json.loads(text)
        settings = [one or {} for entry in document.get("resources", []) for provider in entry["providers"] for one in provider.values()]
        return by_mark(key for one in (document, *settings) for key in one.get("keys", []))
    except (ValueError, KeyError, TypeError, AttributeError):
        return {}


def with_marks(planned: Layout, found: Optional[Layout]) -> Layout:
    """Return a planned layout in which a key that was generated since has the mark that it has in a file."""
    marks = {one["name"]: one["mark"] for providers in (found or {}).values() for one in providers}

    def marked(one: Provider) -> Provider:
        return Provider(kind=one["kind"], name=one["name"], mark=marks.get(one["name"], UNMADE)) if one["mark"] == UNMADE else one

    return {resource: [marked(one) for one in providers] for resource, providers in planned.items()}


def layout(configuration: Mapping[str, Any]) -> Layout:
    """Return the providers in an EncryptionConfiguration."""
    found: Layout = {}
    for entry in configuration.get("resources") or []:
        providers = [one for provider in entry.get("providers") or [] for kind, settings in provider.items() for one in _providers(kind, settings or {})]
        for resource in entry.get("resources") or []:
            found.setdefault(resource, []).extend(providers)
    return found


def _providers(kind: str, settings: Mapping[str, Any]) -> List[Provider]:
    if kind == IDENTITY:
        return [PLAIN]
    if kind == KMS:
        return [Provider(kind=kind, name=settings["name"], mark="")]
    return [Provider(kind=kind, name=key["name"], mark=mark(key["name"], key["secret"])) for key in settings.get("keys") or []]


def layout_in(text: str) -> Layout:
    """Return the providers in a file of YAML or JSON; none if it is no EncryptionConfiguration, or has merge keys, which the parser leaves as they are."""
    if "<<:" in text:
        return {}
    try:
        (configuration,) = filter(None, map(yaml_parser.as_data, yaml_parser.parse(text)))
        return layout(configuration) if configuration["kind"] == "EncryptionConfiguration" else {}
    except (ValueError, KeyError, TypeError, AttributeError):
        return {}


def readers(resource: str, described: Layout) -> List[Provider]:
    """Return the providers of a resource, by its name or by a wildcard; `*.` is the core group."""
    return next((described[name] for name in (resource, f"*.{resource.partition('.')[2]}", "*.*") if name in described), [])


def file_on_host(manifest: str) -> Optional[str]:
    """Return where the host has the file that an API server's flag names: a volume may be mounted at another path."""
    named = flag(manifest, FILE_FLAG)
    if not named:
        return None
    try:
        spec = yaml_parser.as_data(yaml_parser.parse(manifest)[0])["spec"]
        mounts = [one for one in spec["containers"][0]["volumeMounts"] if Path(named).is_relative_to(one["mountPath"])]
        mount = max(mounts, key=lambda one: len(one["mountPath"]))
        volume = {one["name"]: one for one in spec["volumes"]}[mount["name"]]
        return str(Path(volume["hostPath"]["path"], mount.get("subPath", ""), Path(named).relative_to(mount["mountPath"])))
    except (ValueError, LookupError, TypeError):
        return named


def read(root: Path) -> EncryptionAtRest:
    """Return what this node has."""
    manifest, file = root / API_SERVER_MANIFEST, root / FILE.lstrip("/")
    text = manifest.read_text(encoding="utf-8", errors="replace") if manifest.exists() else ""
    named, on_host = flag(text, FILE_FLAG), file_on_host(text)
    try:
        found = layout(json.loads(file.read_text(encoding="utf-8", errors="replace"))) if file.exists() else None
    except (ValueError, KeyError, TypeError, AttributeError):
        # Somebody else has written it. No provider is one that anybody knows.
        found = {}
    encryption = EncryptionAtRest(flag=named, layout=found)
    if keyring := secrets_in(text_if_readable(root / KEYRING.lstrip("/"))):
        encryption["keyring"] = [list(key) for key in keyring]
    if on_host and on_host != named:
        encryption["host_path"] = on_host
    owners = root / (on_host or "").lstrip("/")
    if named != FILE and owners.is_file():
        encryption["own_layout"] = layout_in(owners.read_text(encoding="utf-8", errors="replace"))
    return encryption
