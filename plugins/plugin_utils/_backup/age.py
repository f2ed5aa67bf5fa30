# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keys and files of age (https://age-encryption.org/v1). The program itself does the cryptography."""

from __future__ import annotations

import contextlib
import os
import re
import subprocess
import tempfile
from pathlib import Path
from typing import IO

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.files import regular
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import RefusedValue

HEADER = b"age-encryption.org/v1\n"
# Bech32 (BIP 173).
ALPHABET = "qpzry9x8gf2tvdw0s3jn54khce6mua7l"
GENERATOR = (0x3B6A57B2, 0x26508E6D, 0x1EA119FA, 0x3D4233DD, 0x2A1462B3)
# Seconds.
TIMEOUT = 3600


def is_recipient(text: str) -> bool:
    """Whether it is an X25519 public key with the right checksum."""
    if not re.fullmatch(f"age1[{ALPHABET}]{{58}}", text):
        return False
    checksum = 1
    for value in (*(letter >> 5 for letter in b"age"), 0, *(letter & 31 for letter in b"age"), *map(ALPHABET.index, text[4:])):
        top, checksum = checksum >> 25, (checksum & 0x1FFFFFF) << 5 ^ value
        for bit, term in enumerate(GENERATOR):
            checksum ^= term if top >> bit & 1 else 0
    return checksum == 1


def is_encrypted(path: Path) -> bool:
    with contextlib.suppress(OSError), regular(path).open("rb") as file:
        return file.read(len(HEADER)) == HEADER
    return False


def secret_keys(identity: str) -> list[str]:
    """The keys in the text of an identity file."""
    return re.findall(r"AGE-SECRET-KEY-1[0-9A-Z]{58}", identity)


def decrypted(path: Path, identity: str, scratch: str = "") -> IO[bytes]:
    """Return a temporary file without a name, so that a killed run leaves no plain text behind. Raises RefusedValue."""
    keys = "\n".join(secret_keys(identity))
    if not keys:
        raise RefusedValue(f"{path.name} is encrypted with age, and no identity file with a secret key is given")
    # /tmp is often small, or in memory.
    directory = scratch if scratch and not os.environ.get("TMPDIR") else tempfile.gettempdir()
    with contextlib.ExitStack() as on_failure:
        plain = on_failure.enter_context(tempfile.TemporaryFile(dir=directory))
        try:
            command = ["age", "--decrypt", "--identity", "-", str(path.absolute())]
            done = subprocess.run(command, input=keys, stdout=plain, stderr=subprocess.PIPE, text=True, timeout=TIMEOUT, check=False)
        except FileNotFoundError:
            raise RefusedValue(f"{path.name} is encrypted with age, which is not installed on the controller") from None
        except subprocess.TimeoutExpired:
            raise RefusedValue(f"age has not decrypted {path.name} within {TIMEOUT} seconds") from None
        if "no identity matched" in done.stderr:
            raise RefusedValue(f"{path.name} is encrypted for other keys than those in the identity file")
        if re.search("no space left|quota exceeded", done.stderr):
            needed = (path.stat().st_size >> 20) + 1
            raise RefusedValue(f"decrypting {path.name} needs {needed} MiB in {directory} on the controller: free them, or set TMPDIR to another directory")
        if done.returncode:
            raise RefusedValue(f"{path.name} cannot be decrypted, and may be damaged or incomplete ({done.stderr.partition(chr(10))[0]})")
        on_failure.pop_all()
    return plain
