# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Print the files of this machine as JSON. The arguments are secrets to look for, besides private keys."""

from __future__ import annotations

import contextlib
import hashlib
import json
import os
import re
import stat
import sys
from pathlib import Path

# The kernel's files, those of images, and Python's caches of the system's libraries.
SKIPPED = re.compile(r"(proc|sys|dev|run/containerd/.*/rootfs|var/lib/containerd/[^/]*/(snapshots|blobs)|usr/(lib|share)/.*/__pycache__)")
KEYS = (r"PRIVATE KEY-----(\n|\\n)[\w+/]{40}", r"client-key-data: LS0t")
LARGEST = 1 << 20


def packaged(root):
    """The checksum of each file that dpkg has installed; None for directories and links."""
    database = root / "var/lib/dpkg"
    sums = dict.fromkeys(line for file in database.glob("info/*.list") for line in file.read_text().splitlines())
    sums |= {f"/{line[34:]}": line[:32] for file in database.glob("info/*.md5sums") for line in file.read_text().splitlines()}
    sums |= dict(re.findall(r"(?m)^ (/\S+) ([0-9a-f]{32})\b", (database / "status").read_text()))
    return {re.sub(r"^/(?=(s?bin|lib\w*)/)", "/usr/", path)[1:]: digest for path, digest in sums.items()}


def walk(root, secrets):
    sums, secret = packaged(root), re.compile("|".join([*KEYS, *map(re.escape, secrets)]).encode())
    # Each with whether others can enter all directories above it.
    unread = [(path, True) for path in root.iterdir()]
    while unread:
        path, reachable = unread.pop()
        name = str(path.relative_to(root))
        if SKIPPED.fullmatch(name):
            continue
        # Files come and go meanwhile.
        with contextlib.suppress(FileNotFoundError):
            status = path.lstat()
            size = status.st_size if stat.S_ISREG(status.st_mode) else 0
            content = path.read_bytes() if 0 < size <= LARGEST else b""
            digest = hashlib.md5(content, usedforsecurity=False).hexdigest()
            version = os.readlink(path) if path.is_symlink() else status.st_mtime if size > LARGEST else digest
            if stat.S_ISDIR(status.st_mode):
                unread += [(below, reachable and bool(status.st_mode & stat.S_IXOTH)) for below in path.iterdir()]
            is_packaged = name in sums and (not content or sums[name] in (None, digest))
            facts = {
                "state": f"{stat.filemode(status.st_mode)} {status.st_uid}:{status.st_gid} {size} {version}",
                "packaged": is_packaged,
                "readable": bool(size and reachable and status.st_mode & stat.S_IROTH),
                "has_secret": not is_packaged and bool(secret.search(content)),
            }
            yield name, facts


if __name__ == "__main__":
    print(json.dumps(dict(walk(Path("/"), sys.argv[1:])), sort_keys=True))
