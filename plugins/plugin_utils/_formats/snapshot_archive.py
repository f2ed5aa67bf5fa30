# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An archive on the controller with everything that a cluster can be restored from.

It is a tar file, so that a person can open it without this collection:

    snapshot.json              what it is a snapshot of, and when it was taken; no secret
    secrets.json               kubeadm's documents, and what else was known of the cluster
    files/etc/kubernetes/...   the CAs and the keys that all control planes share
    etcd/00000.gz, ...         the parts of etcd's snapshot, each compressed by itself: `cat etcd/*.gz | gunzip` is the whole
    SHA256SUMS                 of all these, as `sha256sum --check` reads it

Unless the user wants everything plain, secrets.json and the files are each encrypted by Ansible's vault, which `ansible-vault view` opens. Vault holds
everything in memory, and makes it four times as large. So the parts of the database are encrypted by a random key in secrets.json (AES-256-GCM), and their
names end in `.sealed`. Each has its number for a nonce, and is bound to snapshot.json; secrets.json has the hashes of the files. So nothing can be changed,
left out or taken from another archive.

An archive that a control plane uploads is a plain one, encrypted as a whole with age.
"""

from __future__ import annotations

import contextlib
import hashlib
import json
import secrets
import tarfile
import weakref
import zlib
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from datetime import datetime
from pathlib import Path
from typing import IO, Any, cast

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.file_parts import decompressed
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import archive, etcd_snapshot
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.archive import DESCRIPTION, FILES, FORMAT, SECRETS, SUMS, Contents, Description, part_count
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import RefusedValue
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._formats import age

GZIP = 16 + zlib.MAX_WBITS
HASH = hashlib.sha256().digest_size

Cipher = Callable[[bytes], bytes]

# Kept for importers.
ArchiveError = RefusedValue
TIME, EtcdMember, describe, taken_at = archive.TIME, archive.EtcdMember, archive.describe, archive.taken_at


def checked(parts: Iterable[bytes], description: Description) -> Iterator[bytes]:
    """Pass the compressed parts of a snapshot on; raise RefusedValue at the end when they are not the one that is described."""
    digest, tail, length = hashlib.sha256(), b"", 0
    for part in parts:
        try:
            for piece in decompressed(part):
                content = tail + piece
                digest.update(content[:-HASH])
                length += len(piece)
                tail = content[-HASH:]
        except (OSError, EOFError, zlib.error) as error:
            raise RefusedValue(f"a part of the database is damaged: {error}") from None
        yield part
    if (length, digest.digest(), tail.hex()) != (description["size"], tail, description["sha256"]):
        raise RefusedValue("the database does not match the hash that etcd gave it")


def _nonce(number: int) -> bytes:
    return number.to_bytes(12, "big")


def _bound(description: bytes) -> bytes:
    return hashlib.sha256(description).digest()


def write(path: Path, description: Description, contents: Contents, parts: Iterable[bytes], encrypt: Cipher | None) -> None:
    """Write an archive, mode 0600, that is there only when it is whole.

    parts: the compressed parts of the database, each taken when the one before it is written. encrypt: what encrypts the small part; None leaves all plain.
    """
    path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    key = secrets.token_bytes(32) if encrypt else b""
    # Imported here: documentation and checks load plugins where nothing but ansible-core's code is.
    from cryptography.hazmat.primitives.ciphers.aead import AESGCM

    parts = checked(parts, description)
    if encrypt:
        sealer, bound = AESGCM(key), _bound(archive.as_json(description))
        parts = (sealer.encrypt(_nonce(number), part, bound) for number, part in enumerate(parts))
    with atomic.writing(path, temporary=atomic.PARTIAL) as file:
        archive.write_tar(file, description, {**contents, "key": key.hex()}, parts, encrypt)


class Archive:
    """An archive that is read. Whatever it returns was checked before."""

    def __init__(self, path: Path, decrypt: Cipher, identity: str = "", scratch: str = "") -> None:
        """Read the small part; raise RefusedValue when it is no archive, or `decrypt` does not know its password.

        decrypt: raises ValueError with a reason where it cannot. identity: the secret key, for an archive that is encrypted with age.
        scratch: the directory in which such an archive is decrypted.
        """
        self.path = path
        self._decrypted: IO[bytes] | None = age.decrypted(path, identity, scratch) if age.is_encrypted(path) else None
        if self._decrypted:
            weakref.finalize(self, self._decrypted.close)
        with self._opened() as tar:
            self._sums = self._read_sums(tar)
            self._described = self._read(tar, DESCRIPTION)
            self.description = cast(Description, self._json(self._described))
            if self.description.get("format") != FORMAT:
                raise RefusedValue(
                    f"{path} has format {self.description.get('format')}, but this release of the collection reads format {FORMAT}: "
                    "use the release that wrote it, or a later one"
                )
            secret = self._json(self._small(tar, SECRETS, decrypt))
            files = {name: self._small(tar, FILES + name, decrypt) for name in secret["files"]}
        if any(archive.digest(content) != secret["files"][name] for name, content in files.items()):
            raise RefusedValue(f"{path} is damaged: its files do not match their checksums")
        self.contents = cast(Contents, {**secret, "files": {name: content.decode() for name, content in files.items()}})

    def _small(self, tar: tarfile.TarFile, name: str, decrypt: Cipher) -> bytes:
        content = self._read(tar, name)
        if not self.description["encrypted"]:
            return content
        try:
            return decrypt(content)
        except ValueError as error:
            raise RefusedValue(f"{self.path} cannot be decrypted: {error}") from None

    @contextlib.contextmanager
    def _opened(self) -> Iterator[tarfile.TarFile]:
        if self._decrypted:
            self._decrypted.seek(0)
        try:
            with tarfile.open(self.path, "r:", self._decrypted) as tar:
                yield tar
        except FileNotFoundError:
            raise RefusedValue(f"there is no {self.path} on the controller") from None
        except (tarfile.TarError, OSError, EOFError) as error:
            raise RefusedValue(f"{self.path} is not a complete archive ({error})") from None

    def _json(self, content: bytes) -> dict[str, Any]:
        try:
            found = json.loads(content)
        except ValueError as error:
            raise RefusedValue(f"{self.path} is damaged: {error}") from None
        return cast(dict[str, Any], found)

    def _content(self, tar: tarfile.TarFile, name: str) -> bytes:
        try:
            file = tar.extractfile(name)
        except KeyError:
            raise RefusedValue(f"{self.path} is not a complete archive: it has no {name}") from None
        return file.read() if file else b""

    def _read_sums(self, tar: tarfile.TarFile) -> Mapping[str, str]:
        lines = self._content(tar, SUMS).decode("utf-8", "replace").splitlines()
        return {name: digest for digest, _space, name in (line.partition("  ") for line in lines)}

    def _read(self, tar: tarfile.TarFile, name: str) -> bytes:
        content = self._content(tar, name)
        if archive.digest(content) != self._sums.get(name):
            raise RefusedValue(f"{self.path} is damaged: {name} does not match {SUMS}")
        return content

    def parts(self) -> Iterator[bytes]:
        """Return the compressed parts of the database, one after the other; raise RefusedValue at the first that is not what was written."""
        # As above.
        from cryptography.exceptions import InvalidTag
        from cryptography.hazmat.primitives.ciphers.aead import AESGCM

        sealed = self.description["encrypted"]
        sealer = AESGCM(bytes.fromhex(self.contents["key"])) if sealed else None
        with self._opened() as tar:
            for number in range(part_count(self.description)):
                part = self._read(tar, archive.part_name(number, sealed))
                try:
                    yield sealer.decrypt(_nonce(number), part, _bound(self._described)) if sealer else part
                except InvalidTag:
                    raise RefusedValue(f"{self.path} is damaged: part {number} of the database is not the one that was written") from None

    def verify(self) -> None:
        """Read the whole database; raise RefusedValue unless it is what was archived."""
        try:
            for _part in checked(self.parts(), self.description):
                pass
        except RefusedValue as error:
            raise RefusedValue(str(error) if str(self.path) in str(error) else f"{self.path} is damaged: {error}") from None

    def extract(self, path: Path, check_mode: bool = False) -> bool:
        """Write etcd's snapshot to a file, mode 0600, that is there only when it is whole; return whether it had to be."""
        if path.exists():
            with contextlib.suppress(etcd_snapshot.SnapshotError):
                if etcd_snapshot.verify(path).sha256 == self.description["sha256"]:
                    return False
            raise RefusedValue(f"{path} exists, and is not this snapshot: delete it, or name another file")
        if not check_mode:
            with atomic.writing(path, temporary=atomic.PARTIAL) as file:
                file.writelines(zlib.decompress(part, GZIP) for part in checked(self.parts(), self.description))
        return True


def archive_name(cluster: str, taken: datetime) -> str:
    """The name of an archive's file, by which archives of a cluster sort in the order of their age."""
    return f"{cluster}-{taken:%Y%m%dT%H%M%SZ}.tar"


def description_of(path: Path) -> Description | None:
    """Read an archive's description, which needs no password; None if that fails."""
    with contextlib.suppress(tarfile.TarError, OSError, EOFError, KeyError, ValueError, TypeError), tarfile.open(path, "r:") as tar:
        file = tar.extractfile(DESCRIPTION)
        found = json.load(file) if file else {}
        return cast(Description, found) if "ca_hash" in found else None
    return None


def matches_sums(path: Path) -> bool:
    """Check all files of an archive against its SHA256SUMS, which needs no password."""
    with contextlib.suppress(tarfile.TarError, OSError, EOFError, KeyError), tarfile.open(path, "r:") as tar:
        files = {one.name: file for one in tar if (file := tar.extractfile(one))}
        listed = files.pop(SUMS).read().decode("utf-8", "replace").splitlines()
        return set(listed) == {f"{archive.digest(file.read())}  {name}" for name, file in files.items()}
    return False


def _ca_hash(path: Path) -> str | None:
    description = description_of(path)
    return description["ca_hash"] if description else None


def surplus(directory: Path, cluster: str, keep: int, newest: Path | None = None, former: Collection[str] = ()) -> list[Path]:
    """The archives of a cluster beyond the newest ones, and the parts of older ones that were cut short.

    newest: the one that was just written. Only earlier ones with its CA count: many clusters are named `kubernetes`, and clocks can be wrong.
    former: the hashes of the CAs that the cluster had before, which count too.
    """
    # The times alone differ, so another cluster whose name begins with this one's is not meant.
    name = f"{cluster}-{'[0-9]' * 8}T{'[0-9]' * 6}Z.tar"
    whole = sorted(directory.glob(name), reverse=True)
    if newest:
        own = _ca_hash(newest)
        whole = [path for path in whole if own and path.name <= newest.name and _ca_hash(path) in (own, *former)]
    # A newer one may be written just now: Ansible's worker goes on when its run is killed, beside the next run.
    return [*whole[keep:], *(part for part in directory.glob(f".{name}.partial") if whole and part.name < f".{whole[0].name}")]


def written(path: Path, description: Description, size: int, removed: Iterable[Path]) -> list[str]:
    """What a person reads of an archive that was written: size is its own, in bytes."""
    old = [one.name for one in removed]
    how = "encrypted by Ansible's vault" if description["encrypted"] else "NOT encrypted: whoever reads it has the keys of the cluster and all its Secrets"
    # Only the trial counts the keys, and it needs a member on the same host.
    proof = "verified by a restore, revision {revision}, {keys} keys" if description["keys"] else "verified by its hash, revision {revision}"
    rows = [
        f"Snapshot of the cluster {description['cluster']}: {path}",
        f"  taken      {description['taken']}, on {description['host']}; {proof.format_map(description)}",
        f"  size       {size / 2**20:.1f} MiB, of a database of {description['size'] / 2**20:.1f} MiB",
        f"  protected  {how}",
    ]
    return [*rows, *([f"  removed    {', '.join(old)}"] if old else [])]
