# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Encrypt and decrypt with the vault passwords that the run was started with, as `ansible-vault` does."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Any

from ansible import constants
from ansible.errors import AnsibleError
from ansible.parsing.vault import VaultLib, match_encrypt_secret

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.files import regular
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.values import INPUT
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup import age
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.snapshot_archive import Archive
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import RefusedValue


def has_identity(loader: Any) -> bool:
    """Whether the run was given a vault password; `loader` is the one of the run."""
    return bool(loader._vault.secrets)


def encrypt(loader: Any, plain: bytes) -> bytes:
    """Encrypt with the identity that `ansible-vault encrypt` would take."""
    vault: VaultLib = loader._vault
    identity, secret = match_encrypt_secret(vault.secrets, constants.DEFAULT_VAULT_ENCRYPT_IDENTITY)
    # The default identity has no name in an encrypted file.
    encrypted: bytes = vault.encrypt(plain, secret, None if identity == constants.DEFAULT_VAULT_IDENTITY else identity)
    return encrypted


def decrypt(loader: Any, encrypted: bytes) -> bytes:
    """Decrypt with the first password that fits; raise RefusedValue where none does."""
    if not has_identity(loader):
        raise RefusedValue("this run has no vault password: add --ask-vault-pass, or the --vault-id that it was written with")
    try:
        return bytes(loader._vault.decrypt(encrypted))
    except AnsibleError as error:
        raise RefusedValue("no vault password of this run is the one that it was written with") from error


def decrypt_own(loader: Any, encrypted: bytes) -> bytes:
    """Decrypt with the password that `encrypt` takes, and with no other; raise RefusedValue where it does not fit."""
    try:
        return bytes(VaultLib([match_encrypt_secret(loader._vault.secrets, constants.DEFAULT_VAULT_ENCRYPT_IDENTITY)]).decrypt(encrypted))
    except AnsibleError as error:
        raise RefusedValue("it was written with another vault password") from error


def opened_archive(loader: Any, path: str, identity_file: str | None) -> Archive:
    """Open an archive with the run's vault passwords, or with a secret key of age, whose file may be in a vault. Raises RefusedValue."""
    try:
        is_needed = identity_file and age.is_encrypted(Path(path))
        identity = str(loader.get_text_file_contents(str(regular(os.path.abspath(os.path.expanduser(str(identity_file))), INPUT)))) if is_needed else ""
    except (AnsibleError, OSError):
        raise RefusedValue("the identity file cannot be read: check its path, and add the vault password if it is encrypted") from None
    return Archive(Path(path), lambda text: decrypt(loader, text), identity, constants.DEFAULT_LOCAL_TMP)
