# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Encrypt and decrypt with the vault passwords that the run was started with, as `ansible-vault` does."""

from __future__ import annotations

from typing import Any

from ansible import constants
from ansible.errors import AnsibleError
from ansible.parsing.vault import VaultLib, match_encrypt_secret

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import RefusedValue

# Kept for importers.
VaultError = RefusedValue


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
