# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real OpenPGP keys, made with gpg at any time in the past."""

from __future__ import annotations

import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager

from builders.needs import need

DAY = 86400


class Gpg:
    def __init__(self, home: str) -> None:
        self.home = home

    def __call__(self, *words: str, days_ago: float = 0) -> str:
        options = ["--homedir", self.home, "--batch", "--yes", "--passphrase", "", "--faked-system-time", f"{time.time() - days_ago * DAY:.0f}"]
        return subprocess.check_output(["gpg", *options, *words], text=True)

    def make(self, lifetime: str, days_ago: float = 0, algorithm: str = "ed25519") -> str:
        """Return the new key's fingerprint."""
        return self("--status-fd=1", "--quick-generate-key", "test@example.com", algorithm, "sign", lifetime, days_ago=days_ago).split()[-1]

    def export(self, *keys: str) -> str:
        return self("--armor", "--export", *keys)

    def listed(self, key: str) -> list[tuple[str, float]]:
        """The ID and the expiry of a key and of its subkeys, according to gpg."""
        rows = [line.split(":") for line in self("--with-colons", "--list-keys", key).splitlines() if line.startswith(("pub", "sub"))]
        return [(row[4].lower(), float(row[6] or "inf")) for row in rows]


@contextmanager
def keyring() -> Iterator[Gpg]:
    need("gpg")
    # The path of gpg-agent's socket has to be short.
    with tempfile.TemporaryDirectory() as home:
        try:
            yield Gpg(home)
        finally:
            subprocess.run(["gpgconf", "--homedir", home, "--kill", "all"], check=True)
