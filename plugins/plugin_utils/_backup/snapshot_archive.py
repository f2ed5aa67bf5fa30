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
import secrets
import weakref
import zlib
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from datetime import datetime
from pathlib import Path
from typing import Any, cast

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import archive, etcd_snapshot
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.archive import DESCRIPTION, FILES, FORMAT, SECRETS, SUMS, Contents, Description, part_count
from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.file_parts import decompressed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup import age, archive_shapes, tar_members
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.tar_members import MIB, TarMembers
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import RefusedValue

HASH = hashlib.sha256().digest_size
# Bytes as they are stored, which vault makes four times as many. secrets.json lists the Nodes.
LARGEST_SECRETS, LARGEST_FILE, MOST_KEY_FILES = 128 * MIB, 4 * MIB, 64

Cipher = Callable[[bytes], bytes]


def checked(parts: Iterable[bytes], description: Description) -> Iterator[bytes]:
    """Pass the compressed parts of a snapshot on; raise RefusedValue at the end when they are not the one that is described."""
    digest, tail, length = hashlib.sha256(), b"", 0
    for part in parts:
        end = min(length + description["part_size"], description["size"])
        try:
            for piece in decompressed(part):
                content = tail + piece
                digest.update(content[:-HASH])
                length += len(piece)
                tail = content[-HASH:]
                if length > end:
                    break
        except (OSError, EOFError, zlib.error) as error:
            raise RefusedValue(f"a part of the database is damaged: {error}") from None
        # A host writes each part at the place that its number gives.
        if length != end:
            raise RefusedValue("a part of the database does not have the size that its description gives")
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


class _Stored:
    """What needs no password: the files as they are stored, each checked against SHA256SUMS, and the description."""

    def __init__(self, path: Path, identity: str = "", scratch: str = "") -> None:
        self.path = path
        file = age.decrypted(path, identity, scratch) if age.is_encrypted(path) else tar_members.opened(path, scratch)
        weakref.finalize(self, file.close)
        self._members = TarMembers(file, str(path), DESCRIPTION)
        lines = self._members.read(SUMS, LARGEST_FILE).decode("utf-8", "replace").splitlines()
        self.sums = {name: digest for digest, _space, name in (line.partition("  ") for line in lines)}
        self._described = self.read(DESCRIPTION, LARGEST_FILE)
        found = self._json(DESCRIPTION, self._described, {"format": int})
        if found["format"] != FORMAT:
            raise RefusedValue(
                f"{path} has format {str(found['format'])[:20]}, but this release of the collection reads format {FORMAT}: "
                "use the release that wrote it, or a later one"
            )
        self.require(DESCRIPTION, found, archive_shapes.DESCRIPTION_SHAPE)
        self.description = cast(Description, found)

    def require(self, name: str, value: Any, shape: archive_shapes.Shape) -> None:
        """Raise RefusedValue unless a value in the file of this name has a shape."""
        if (place := archive_shapes.misfit(value, shape)) is not None:
            raise RefusedValue(f"{self.path} is damaged: {place.lstrip('.')} in {name} is missing or not valid")

    def _json(self, name: str, content: bytes, shape: archive_shapes.Shape) -> dict[str, Any]:
        try:
            found = archive_shapes.parsed(content)
        except ValueError as error:
            raise RefusedValue(f"{self.path} is damaged: {name} {error}") from None
        self.require(name, found, shape)
        return found

    def read(self, name: str, limit: int) -> bytes:
        content = self._members.read(name, limit)
        if archive.digest(content) != self.sums.get(name):
            raise RefusedValue(f"{self.path} is damaged: {name[:100]} does not match {SUMS}")
        return content


class Archive(_Stored):
    """An archive that is read. Whatever it returns was checked before."""

    def __init__(self, path: Path, decrypt: Cipher, identity: str = "", scratch: str = "") -> None:
        """Read the small part; raise RefusedValue when it is no archive, or `decrypt` does not know its password.

        decrypt: raises ValueError with a reason where it cannot. identity: the secret key, for an archive that is encrypted with age.
        scratch: the directory in which such an archive is decrypted, or a gzipped one is expanded.
        """
        super().__init__(path, identity, scratch)
        secret = self._json(SECRETS, self._small(SECRETS, LARGEST_SECRETS, decrypt), archive_shapes.SECRETS_SHAPE)
        is_keyed = bool(secret["key"]) == self.description["encrypted"]
        self.require(SECRETS, secret, {"files": lambda files: len(files) <= MOST_KEY_FILES, "key": lambda _key: is_keyed})
        files = {name: self._small(FILES + name, LARGEST_FILE, decrypt) for name in secret["files"]}
        if any(archive.digest(content) != secret["files"][name] for name, content in files.items()):
            raise RefusedValue(f"{path} is damaged: its files do not match their checksums")
        try:
            self.contents = cast(Contents, {**secret, "files": {name: content.decode() for name, content in files.items()}})
        except UnicodeDecodeError:
            raise RefusedValue(f"{path} is damaged: one of its keys or certificates is not text") from None

    def _small(self, name: str, limit: int, decrypt: Cipher) -> bytes:
        content = self.read(name, limit)
        if not self.description["encrypted"]:
            return content
        try:
            return decrypt(content)
        except ValueError as error:
            raise RefusedValue(f"{self.path} cannot be decrypted: {error}") from None

    def parts(self) -> Iterator[bytes]:
        """Return the compressed parts of the database, one after the other; raise RefusedValue at the first that is not what was written."""
        # As above.
        from cryptography.exceptions import InvalidTag
        from cryptography.hazmat.primitives.ciphers.aead import AESGCM

        sealed = self.description["encrypted"]
        sealer = AESGCM(bytes.fromhex(self.contents["key"])) if sealed else None
        for number in range(part_count(self.description)):
            # gzip and the seal add a little to what cannot be compressed.
            part = self.read(archive.part_name(number, sealed), self.description["part_size"] + MIB)
            try:
                yield sealer.decrypt(_nonce(number), part, _bound(self._described)) if sealer else part
            except InvalidTag:
                raise RefusedValue(f"{self.path} is damaged: part {number} of the database is not the one that was written") from None

    def _checked_parts(self) -> Iterator[bytes]:
        try:
            yield from checked(self.parts(), self.description)
        except RefusedValue as error:
            raise RefusedValue(str(error) if str(self.path) in str(error) else f"{self.path} is damaged: {error}") from None

    def verify(self) -> None:
        """Read the whole database; raise RefusedValue unless it is what was archived."""
        for _part in self._checked_parts():
            pass

    def database(self) -> Iterator[bytes]:
        """Return etcd's snapshot in pieces; raise RefusedValue, at the latest after the last one, unless it is what was archived."""
        return (piece for part in self._checked_parts() for piece in decompressed(part))

    def extract(self, path: Path, check_mode: bool = False) -> bool:
        """Write etcd's snapshot to a file, mode 0600, that is there only when it is whole; return whether it had to be."""
        if path.exists():
            with contextlib.suppress(etcd_snapshot.SnapshotError):
                if etcd_snapshot.verify(path).sha256 == self.description["sha256"]:
                    return False
            raise RefusedValue(f"{path} exists, and is not this snapshot: delete it, or name another file")
        if check_mode:
            self.verify()
        else:
            with atomic.writing(path, temporary=atomic.PARTIAL) as file:
                file.writelines(self.database())
        return True


def archive_name(cluster: str, taken: datetime) -> str:
    """The name of an archive's file, by which archives of a cluster sort in the order of their age."""
    return f"{cluster}-{taken:%Y%m%dT%H%M%SZ}.tar"


def description_of(path: Path) -> Description | None:
    """Read an archive's description, which needs no password; None if that fails."""
    with contextlib.suppress(RefusedValue):
        return _Stored(path).description
    return None


def matches_sums(path: Path) -> bool:
    """Check all files of an archive against its SHA256SUMS, which needs no password."""
    with contextlib.suppress(RefusedValue):
        stored = _Stored(path)
        for name in stored.sums:
            stored.read(name, LARGEST_SECRETS)
        return all(archive.part_name(number, stored.description["encrypted"]) in stored.sums for number in range(part_count(stored.description)))
    return False


def _ca_hash(path: Path) -> Any:
    """Also of an archive that is damaged elsewhere."""
    with contextlib.suppress(ValueError), tar_members.opened(path) as file:
        return archive_shapes.parsed(TarMembers(file, str(path), DESCRIPTION).read(DESCRIPTION, LARGEST_FILE)).get("ca_hash")
    return None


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


def written(path: Path, description: Description, size: int, removed: Iterable[Path], doubts: Sequence[str] = ()) -> list[str]:
    """What a person reads of an archive that was written: size is its own, in bytes. doubts: why it is not known to be usable."""
    old = [one.name for one in removed]
    how = "encrypted by Ansible's vault" if description["encrypted"] else "NOT encrypted: whoever reads it has the keys of the cluster and all its Secrets"
    # Only the trial counts the keys, and it needs a member on the same host.
    method, contents = ("a restore", "revision {revision}, {keys} keys") if description["keys"] else ("its hash", "revision {revision}")
    proof = contents if doubts else f"verified by {method}, {contents}"
    rows = [
        f"Snapshot of the cluster {description['cluster']}: {path}",
        f"  taken      {description['taken']}, on {description['host']}; {proof.format_map(description)}",
        f"  size       {size / 2**20:.1f} MiB, of a database of {description['size'] / 2**20:.1f} MiB",
        f"  protected  {how}",
        *(f"  warning    {doubt}" for doubt in doubts),
    ]
    return [*rows, *([f"  removed    {', '.join(old)}"] if old else [])]
