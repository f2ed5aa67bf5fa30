# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where archives are kept: a bucket of S3-compatible storage, or a directory. An archive appears there under its name only when it is complete."""

from __future__ import annotations

import os
import re
import shutil
import tempfile
from pathlib import Path
from typing import Any, Mapping, Union
from urllib.parse import urlsplit

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import plain_pem

S3 = "s3://"
# Seconds for a request without much data, and for a transfer.
REQUEST, TRANSFER = 120, 3000
CREDENTIALS = ("access_key_id", "secret_access_key")
# The keys of the settings that rclone has under the same names.
RCLONE_OPTIONS = ("endpoint", "region", "provider", *CREDENTIALS, "env_auth", "storage_class", "server_side_encryption")
# rclone takes an ETag for an MD5 sum, which it is not in a bucket that is encrypted with KMS. The server still checks Content-MD5, and age what is downloaded.
WITHOUT_ETAGS = {"RCLONE_IGNORE_CHECKSUM": "true", "RCLONE_S3_USE_MULTIPART_ETAG": "false"}


class Directory:
    """All methods raise OSError."""

    PROGRAMS = ()

    def __init__(self, path: Path) -> None:
        self.path = path

    def names(self) -> list[str]:
        return os.listdir(self.path)

    def put(self, file: Path, name: str) -> None:
        with file.open("rb") as source, atomic.writing(self.path / name, mode=None, temporary=atomic.PARTIAL) as target:
            shutil.copyfileobj(source, target)
        # What killed uploads of this cluster have left.
        for left in self.path.glob(f".{name.rpartition('-')[0]}-*.partial"):
            if left.name < atomic.PARTIAL.format(name):
                left.unlink(missing_ok=True)

    def get(self, name: str, _directory: Path) -> Path:
        return self.path / name

    def delete(self, name: str) -> None:
        (self.path / name).unlink(missing_ok=True)


class Bucket:
    """rclone gets its settings in the environment, which other users cannot read. All methods raise OSError."""

    PROGRAMS = ("rclone",)

    def __init__(self, url: str, settings: Mapping[str, Any], proxy: Mapping[str, str]) -> None:
        self._url, self._ca = url.rstrip("/"), plain_pem(settings.get("ca") or "")
        self._remote = f":s3:{self._url[len(S3) :]}"
        given = {name: str(settings[name]).strip() for name in RCLONE_OPTIONS if settings.get(name)}
        # Without no_check_bucket, rclone would create a bucket whose name is misspelt.
        options = {"provider": "Other" if "endpoint" in given else "AWS", **given, "no_check_bucket": "true"}
        # rclone 1.60 fails if AWS_CA_BUNDLE is set.
        self._environment = {**proxy, **WITHOUT_ETAGS, "AWS_CA_BUNDLE": "", **{f"RCLONE_S3_{name.upper()}": value for name, value in options.items()}}
        self._secrets = [*map(given.get, CREDENTIALS), *(urlsplit(value).password for value in proxy.values() if "@" in value)]

    def _rclone(self, seconds: float, *arguments: str) -> str:
        bounds = ["--contimeout=15s", "--timeout=2m", "--retries=2", "--low-level-retries=3"]
        with tempfile.NamedTemporaryFile("w", encoding="utf-8") as ca:
            ca.write(self._ca)
            ca.flush()
            command = ["rclone", f"--config={os.devnull}", *bounds, *([f"--ca-cert={ca.name}"] if self._ca else []), *arguments]
            done = run(command, extra_environment=self._environment, timeout=seconds)
        if done.rc:
            raise OSError(f"{self._url}: {self.reason(done.stderr) or f'rclone ended with status {done.rc}'}")
        return done.stdout

    def reason(self, log: str) -> str:
        """Return rclone's last message, without credentials: servers quote the access key, and signed URLs contain it."""
        message = re.split(r"(?m)^\d{4}/\d\d/\d\d [\d:]{8} ", log)[-1].rpartition("last error was: ")[2]
        message = re.sub(r"error in ListJSON: |\?[^\s\"]+|, request id: .*", "", " ".join(message.split()))
        for secret in sorted(filter(None, self._secrets), key=len, reverse=True):
            message = message.replace(secret, "********")
        return message.replace("directory not found", "the bucket does not exist")[:400]

    def names(self) -> list[str]:
        return self._rclone(REQUEST, "lsf", "--files-only", f"{self._remote}/").splitlines()

    def put(self, file: Path, name: str) -> None:
        self._rclone(TRANSFER, "copyto", str(file), f"{self._remote}/{name}")

    def get(self, name: str, directory: Path) -> Path:
        self._rclone(TRANSFER, "copyto", f"{self._remote}/{name}", str(directory / name))
        return directory / name

    def delete(self, name: str) -> None:
        self._rclone(REQUEST, "deletefile", f"{self._remote}/{name}")


Destination = Union[Bucket, Directory]


def destination_at(url: str, s3: Mapping[str, Any], proxy: Mapping[str, str]) -> Destination:
    """`proxy` has environment variables such as HTTPS_PROXY."""
    return Bucket(url, s3, proxy) if url.startswith(S3) else Directory(Path(url))
