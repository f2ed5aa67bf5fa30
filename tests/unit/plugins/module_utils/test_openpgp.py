# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The expiry of keys, compared with what gpg says."""

from __future__ import annotations

import base64

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._software.openpgp import NEVER, expiry, read_keys

from builders.signing_keys import keyring


@pytest.fixture(name="gpg", scope="module")
def a_keyring():
    with keyring() as gpg:
        yield gpg


def binary(text):
    return base64.b64decode("".join(text.splitlines()[2:-2]))


def armored(data):
    return f"-----BEGIN PGP PUBLIC KEY BLOCK-----\nVersion: 1\n\n{base64.encodebytes(data).decode()}-----END PGP PUBLIC KEY BLOCK-----\n"


@pytest.mark.parametrize(("algorithm", "lifetime"), [("rsa2048", "2y"), ("ed25519", "1d"), ("ed25519", "never")])
def test_id_and_expiry(gpg, algorithm, lifetime):
    key = gpg.make(lifetime, 10, algorithm)
    ((key_id, expires),) = gpg.listed(key)
    assert read_keys(gpg.export(key)) == read_keys(gpg.export(key).replace("\n", "\r\n")) == [([key_id], expires)]


def test_the_newest_self_signature_counts(gpg):
    """Kubernetes extends its key, and its build service certifies it with another one."""
    key, other = gpg.make("5d", 10), gpg.make("never", 10)
    old = gpg.export(key)
    gpg("--quick-set-expire", key, "1y", days_ago=7)
    gpg("--local-user", other, "--quick-sign-key", key)
    with open(f"{gpg.home}/old.asc", "w", encoding="ascii") as file:
        file.write(old)
    gpg("--import", file.name)
    assert expiry(old) < expiry(gpg.export(key)) == gpg.listed(key)[0][1] < NEVER


def test_a_signing_subkey_counts_and_another_does_not(gpg):
    key = gpg.make("2y", 10)
    gpg("--quick-add-key", key, "cv25519", "encrypt", "1d", days_ago=9)
    assert expiry(gpg.export(key)) == gpg.listed(key)[0][1]
    gpg("--quick-add-key", key, "ed25519", "sign", "20d", days_ago=8)
    listed = gpg.listed(key)
    assert read_keys(gpg.export(key)) == [([key_id for key_id, _expires in listed], listed[2][1])]
    gpg("--quick-add-key", key, "ed25519", "sign", "never", days_ago=7)
    assert expiry(gpg.export(key)) == listed[0][1]


def test_of_several_keys_the_last_counts(gpg):
    old, new = gpg.make("1d", 10), gpg.make("1y")
    assert expiry(gpg.export(old, new)) == expiry(gpg.export(new) + gpg.export(old)) == gpg.listed(new)[0][1]


def test_damaged_keys_raise_nothing(gpg):
    data = binary(gpg.export(gpg.make("1y")))
    assert expiry(armored(data)) and expiry(armored(data[:-1])) is None and expiry("<html>") is None
    for place in range(len(data)):
        read_keys(armored(data[:place]))
        read_keys(armored(bytes(0xFF if index == place else octet for index, octet in enumerate(data))))
