# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What has been fetched already, and how it gets into the directories of a bundle.

The directories themselves are the cache. `.cache` keeps a file only until a directory has it, so that a bundle holds nothing twice.
"""

from __future__ import annotations

import errno
import fcntl
import hashlib
import json
import os
import shutil
import uuid
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from itertools import count
from pathlib import Path
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_files import SUMS, BundleError, read_sums, sha256_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle import bundle_contents, bundle_layout
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle.bundle_layout import Item
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle import sharing
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.jobs import Jobs

OMITTED = "omitted/"
LOCK_SECONDS = 3600


class Held(NamedTuple):
    """An item, and a file that has its content."""

    item: Item
    file: Path

    def at(self, path: str, images: Iterable[str] = ()) -> Held:
        return Held(self.item._replace(path=path, images=sorted(images)), self.file)


def short_hash(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:12]


def _key(architecture: str, item: Item) -> str:
    kind = item.path.partition("/")[0]
    return short_hash(f"{kind} {architecture if kind in ('bin', 'images') else ''} {item.name} {item.version.removeprefix('v')}")


def _identity(file: Path) -> tuple[int, ...]:
    status = file.stat()
    return status.st_dev, status.st_ino, status.st_size, status.st_mtime_ns


def listed_in(directory: Path) -> list[Item]:
    """The list of a directory, with what the owner has added to its checksums: that has no source."""
    try:
        items = bundle_layout.read(str(directory))
        sums = read_sums(str(directory)) if (directory / SUMS).exists() else {item.path: item.sha256 for item in items}
    except BundleError as error:
        raise Refused(f"{directory}: {error}; move the directory away, or write another cluster_bundle_path") from None
    ours = {item.path: item for item in items if item.source}
    added = [Item(path, path, "", "", sha256) for path, sha256 in sums.items() if path not in ours and path not in (SUMS, bundle_layout.CONTENTS)]
    return [item for item in (*ours.values(), *added) if not os.path.isabs(item.path) and ".." not in Path(item.path).parts]


def cache_of(path: str) -> Path:
    root = os.path.dirname(bundle_layout.version_directory(path, "{version}").partition("{version}")[0])
    # The root may be a home directory, whose .cache is not ours.
    return Path(root, ".cache", "quorum-bundle")


class Store:
    """The files below cluster_bundle_path."""

    def __init__(self, path: str, jobs: Jobs, user: sharing.User | None = None) -> None:
        self._path, self._jobs, self._user = path, jobs, user
        self.cache = cache_of(path)
        self.root = self.cache.parents[1]
        self.partial = self.cache / "partial"
        self.known: dict[str, list[Held]] = {}
        self.warnings: list[str] = []
        self._sums: dict[tuple[int, ...], str | None] = {}

    @contextmanager
    def locked(self) -> Iterator[None]:
        (self.cache / "files").mkdir(parents=True, exist_ok=True)
        with (self.cache / "lock").open("a") as lock:
            for number, _attempt in enumerate(attempts(Deadline(LOCK_SECONDS), 0.5)):
                with suppress(BlockingIOError):
                    fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
                    break
                if not number:
                    self._jobs.say(f"Waiting for another run that writes to {self.root}.")
            else:
                raise Refused(f"another run still writes to {self.root} after {LOCK_SECONDS} s; run again when it has ended")
            shutil.rmtree(self.partial / "new", ignore_errors=True)
            (self.partial / "new").mkdir(parents=True, exist_ok=True)
            try:
                yield
            finally:
                shutil.rmtree(self.partial / "new", ignore_errors=True)

    def scan(self, versions: Sequence[str]) -> None:
        """Where a tag has moved, the newest download counts, and then what the directories of these versions have."""
        for record in self.cache.glob("files/*.json"):
            with suppress(ValueError, TypeError):
                item = Item(*json.loads(record.read_bytes()))
                # The run may have failed for the lack of that image, and the owner has published it since.
                self.known[record.stem] = [] if item.path.startswith(OMITTED) else [Held(item, record.with_suffix(""))]
        for version, architecture in sorted(bundle_layout.directories(self._path), key=lambda one: one[0] not in versions):
            directory = Path(bundle_layout.directory(self._path, version, architecture))
            try:
                for item in listed_in(directory):
                    self.known.setdefault(_key(architecture, item), []).append(Held(item, directory / item.path))
            except Refused:
                if version in versions:
                    raise

    def sha256(self, file: Path) -> str | None:
        """Reads a file once, however many names it has."""
        if not file.is_file():
            return None
        identity = _identity(file)
        if identity not in self._sums:
            self._sums[identity] = sha256_of(str(file))
        return self._sums[identity]

    def find(self, architecture: str, wanted: Item) -> Held | None:
        """An undamaged file of this kind, name and version."""
        return next((held for held in self.known.get(_key(architecture, wanted), ()) if self.sha256(held.file) == held.item.sha256), None)

    def temporary(self) -> Path:
        return self.partial / "new" / uuid.uuid4().hex

    def keep(self, architecture: str, item: Item, file: Path) -> Held:
        """Take over a file that has the item's checksum."""
        file.chmod(0o755 if item.path.startswith("bin/") else 0o644)
        kept = self.cache / "files" / _key(architecture, item)
        kept.with_suffix(".json").write_text(json.dumps(item), encoding="utf-8")
        self._sums[_identity(file.replace(kept))] = item.sha256
        return Held(item, kept)

    def write(self, architecture: str, item: Item, chunks: Iterable[bytes]) -> Held:
        file, digest = self.temporary(), hashlib.sha256()
        with file.open("wb") as output:
            for chunk in chunks:
                output.write(chunk)
                digest.update(chunk)
        return self.keep(architecture, item._replace(sha256=digest.hexdigest()), file)

    def _staged(self, file: Path) -> Path:
        staged = self.temporary()
        try:
            os.link(file.resolve(), staged)
        except OSError as error:
            if error.errno not in (errno.EPERM, errno.EXDEV, errno.EMLINK, errno.EOPNOTSUPP, errno.ENOSYS):
                raise
            shutil.copy(file, staged)
        return staged

    def _clear(self, file: Path, listed: Item | None) -> None:
        """Delete only what an earlier run has put there."""
        if listed and listed.source and self.sha256(file) == listed.sha256:
            file.unlink()
        elif os.path.lexists(file):
            aside = next(path for number in count(1) if not os.path.lexists(path := f"{file}.{number}~"))
            file.rename(aside)
            self.warnings.append(f"{file} was damaged or changed by hand. It is now {aside}, which you can delete.")

    def assemble(self, contents: dict[tuple[str, str], list[Held]]) -> list[str]:
        """Give the directory of each version and architecture its files. Returns those that change."""
        changes = []
        for place, files in contents.items():
            directory = Path(bundle_layout.directory(self._path, *place))
            before, wanted = {item.path: item for item in listed_in(directory)}, {held.item.path: held.item for held in files}
            shared = sharing.of_others(directory, self._user, before, wanted) if self._user else {}
            wanted = {**{path: item for path, item in before.items() if not item.source and (directory / path).exists()}, **shared, **wanted}
            lacking = [held for held in files if self.sha256(directory / held.item.path) != held.item.sha256]
            is_listed = json.dumps(sorted(bundle_layout.read(str(directory)))) == json.dumps(sorted(wanted.values()))
            if lacking or not is_listed or not (directory / SUMS).exists() or read_sums(str(directory)) != {path: one.sha256 for path, one in wanted.items()}:
                # Before any directory changes: a source may be a file that goes, and a copy may fill the disk.
                changes.append((directory, place, before, wanted, {} if self._jobs.check else {held.item.path: self._staged(held.file) for held in lacking}))
        for directory, place, before, wanted, staged in changes:
            if self._jobs.check:
                for path in sorted(before.keys() - wanted.keys()):
                    self._jobs.say(f"  would remove {directory / path}, which the inventory no longer needs")
                continue
            if (directory / SUMS).exists():
                # So that the owner's lines outlive a run that is killed.
                bundle_layout.finish(str(directory), *place, before.values())
            bundle_layout.begin(str(directory))
            for path in sorted({*staged, *before.keys() - wanted.keys()}):
                self._clear(directory / path, before.get(path))
                if path in staged:
                    (directory / path).parent.mkdir(parents=True, exist_ok=True)
                    shutil.move(staged[path], directory / path)
                else:
                    self._jobs.say(f"  removed {directory / path}, which the inventory no longer needs")
            bundle_layout.finish(str(directory), *place, wanted.values())
        if self._user and not self._jobs.check:
            for place, files in contents.items():
                sharing.record(Path(bundle_layout.directory(self._path, *place)), self._user._replace(files=sorted(held.item.path for held in files)))
        return [str(change[0]) for change in changes]

    def warn_of_earlier_layout(self, contents: dict[tuple[str, str], list[Held]]) -> None:
        """The new directories hide a bundle that is a single directory at the same path, to which the owner may have added."""
        for version, architecture in contents:
            old, new = Path(self._path.replace("{version}", version)), bundle_layout.directory(self._path, version, architecture)
            if (old / SUMS).exists():
                items = [*(held.item for held in contents[version, architecture]), *listed_in(Path(new))]
                there = {*(text for item in items for text in (item.name, item.path)), *bundle_contents.images(new)}
                had = {*bundle_contents.images(str(old)), *(f"charts/{file.name}" for file in old.glob("charts/*"))}
                if unused := sorted(had - there):
                    advice = "Add those that you need to cluster_bundle_images and cluster_charts."
                    self.warnings.append(f"Hosts now use {new}, which lacks these of the earlier bundle in {old}: {', '.join(unused)}. {advice}")

    def tidy(self, placed: Iterable[Held]) -> None:
        for file in {held.file for held in placed if held.file.parent == self.cache / "files"}:
            file.unlink()
            file.with_suffix(".json").unlink()
        shutil.rmtree(self.partial, ignore_errors=True)
