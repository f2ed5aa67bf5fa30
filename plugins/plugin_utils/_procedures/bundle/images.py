# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pull images into OCI archives of one platform, each layer once."""

from __future__ import annotations

import hashlib
import json
import re
import shutil
import tarfile
import threading
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager, suppress
from functools import partial
from pathlib import Path
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_images import component
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.registries import coredns_advice
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle.bundle_layout import Item
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.downloads import CHUNK, is_excluded
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.jobs import Jobs, Transient
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.registries import ELSEWHERE, Remote, Skopeo, remotes, split
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.store import OMITTED, Held, Store, short_hash

OCI_MANIFEST = "application/vnd.oci.image.manifest.v1+json"
BLOBS = "blobs/sha256"
# Registries that count each request for a manifest against a limit.
METERED = ("docker.io/", "registry-1.docker.io/")


def digest_of(content: bytes) -> str:
    return f"sha256:{hashlib.sha256(content).hexdigest()}"


def for_platform(index: Mapping[str, Any], architecture: str) -> str:
    """The digest of the image that runs on every machine of an architecture; empty if there is none."""
    platforms = [(one.get("platform", {}), one["digest"]) for one in index["manifests"]]
    fitting = [(one.get("variant", ""), digest) for one, digest in platforms if (one.get("os"), one.get("architecture")) == ("linux", architecture)]
    return str(min(fitting, key=lambda one: one[0])[1]) if fitting else ""


def archive(name: str, manifest: bytes, architecture: str, blobs: Iterable[Path]) -> Iterator[bytes]:
    """The same image always gives the same bytes."""
    entry = {
        "mediaType": json.loads(manifest).get("mediaType", OCI_MANIFEST),
        "digest": digest_of(manifest),
        "size": len(manifest),
        "platform": {"architecture": architecture, "os": "linux"},
        "annotations": {"io.containerd.image.name": name},
    }
    members: dict[str, bytes | Path] = {
        "oci-layout": b'{"imageLayoutVersion": "1.0.0"}',
        "index.json": json.dumps({"schemaVersion": 2, "manifests": [entry]}).encode(),
        f"{BLOBS}/{hashlib.sha256(manifest).hexdigest()}": manifest,
        **{f"{BLOBS}/{blob.name}": blob for blob in blobs},
    }
    for path, content in members.items():
        member = tarfile.TarInfo(path)
        member.size = len(content) if isinstance(content, bytes) else content.stat().st_size
        yield member.tobuf()
        if isinstance(content, bytes):
            yield content
        else:
            with content.open("rb") as file:
                yield from iter(partial(file.read, CHUNK), b"")
        yield bytes(-member.size % tarfile.BLOCKSIZE)
    yield bytes(2 * tarfile.BLOCKSIZE)


def unpack(image: tarfile.TarFile, member: str, target: Path) -> None:
    with target.open("wb") as output:
        if content := image.extractfile(member):
            shutil.copyfileobj(content, output, CHUNK)


def is_omitted(held: Held) -> bool:
    return held.item.path.startswith(OMITTED)


def _note(name: str, why: str) -> Item:
    """In the place of an image, it tells the plan that this is not lacking by mistake."""
    return Item(f"{OMITTED}{component(name)}-{short_hash(name)}.txt", name, why, name, "")


class Images:
    """skopeo keeps the layers in one directory, and skips those that are there."""

    def __init__(self, inputs: ClusterInputs, skopeo: Skopeo, store: Store, jobs: Jobs, refresh: bool) -> None:
        self._inputs, self._skopeo, self._store, self._jobs, self._refresh = inputs, skopeo, store, jobs, refresh
        self._blobs = store.partial / BLOBS
        self._claimed: set[Path] = set()
        self._users: Counter[Path] = Counter()
        self._archived: dict[Path, Path] = {}
        self._lock = threading.Lock()

    def _manifest(self, remote: Remote, suffix: str) -> bytes:
        content = self._skopeo.manifest(remote, suffix)
        if suffix.startswith("@") and digest_of(content) != suffix[1:]:
            raise Refused(f"{remote.repository}{suffix} has the digest {digest_of(content)}; run again, or correct the mirror")
        with suppress(ValueError, KeyError, TypeError):
            document = json.loads(content)
            parts = document["manifests"] if "manifests" in document else [document["config"], *document["layers"]]
            if all(re.fullmatch("sha256:[0-9a-f]{64}", part["digest"]) for part in parts):
                return content
        raise Refused(f"{remote.repository}{suffix} is neither an OCI image nor one of Docker's schema 2; use another image")

    def resolve(self, name: str) -> tuple[Remote, bytes]:
        """The first registry that has an image, and its manifest or index there."""
        repository, suffix = split(name)

        def attempt() -> tuple[Remote, bytes]:
            errors = []
            for remote in remotes(repository, self._inputs):
                try:
                    return remote, self._manifest(remote, suffix)
                except Refused as error:
                    errors.append(error)
            said = "\n  ".join(map(str, errors))
            if advice := coredns_advice(name):
                mirror = f"if the site's registry has it at the first, write a mirror for {repository} into cluster_bundle_mirrors"
                said = said.replace(ELSEWHERE, f"{advice}; or, {mirror}")
            raise (Transient if any(isinstance(error, Transient) for error in errors) else Refused)(said)

        return self._jobs.retried(attempt)

    def _earlier_layers(self) -> dict[str, Path]:
        """Verify the layers that an unfinished run has left, and return the archives that have others."""
        self._blobs.mkdir(parents=True, exist_ok=True)
        for blob in self._blobs.iterdir():
            if self._store.sha256(blob) != blob.name:
                blob.unlink()
        found: dict[str, Path] = {}
        for file in {held.file for same in self._store.known.values() for held in same if held.item.path.startswith("images/")}:
            with suppress(OSError, tarfile.TarError), tarfile.open(file, "r:") as image:
                found |= dict.fromkeys(image.getnames(), file)
        return found

    @contextmanager
    def _using(self, blobs: list[Path]) -> Iterator[None]:
        """The last job that needs a layer deletes it if an archive has it, so that the disk does not hold every image twice."""
        with self._lock:
            self._users.update(blobs)
        # After a failure, the layers stay for the next run.
        yield
        with self._lock:
            self._users.subtract(blobs)
            spare = [blob.rename(self._store.temporary()) for blob in set(blobs) if not self._users[blob] and blob in self._archived]
        # Outside the lock, since it waits for the disk.
        for file in spare:
            file.unlink()

    @contextmanager
    def _claim(self, blobs: list[Path]) -> Iterator[set[Path]]:
        """The layers that are lacking, once no other job is fetching one of them."""
        while True:
            with self._lock:
                lacking = {blob for blob in blobs if not blob.exists()}
                if not lacking & self._claimed:
                    self._claimed |= lacking
                    break
            self._jobs.proceed(pause=0.02)
        try:
            yield lacking
        finally:
            with self._lock:
                self._claimed -= lacking

    def _copy(self, remote: Remote, digest: str, work: Path) -> None:
        options = [*self._skopeo.options(remote, "src-"), f"--dest-shared-blob-dir={self._blobs.parent}"]
        # A relative path, since skopeo ends it at a colon.
        self._jobs.retried(lambda: self._skopeo.copy(remote.repository, *options, f"docker://{remote.repository}@{digest}", "oci:.:image", cwd=work))

    def _of_platform(self, remote: Remote, digest: str) -> bytes:
        """Reading a manifest first tells which layers other archives have, but the pull asks for it again. Where requests count, it comes from the pull."""
        if remote.repository.startswith(METERED):
            self._jobs.start(self._earlier_layers).result()
            (work := self._store.temporary()).mkdir()
            self._copy(remote, digest, work)
            with suppress(FileNotFoundError):
                return (self._blobs / digest.partition(":")[2]).read_bytes()
        return self._jobs.retried(lambda: self._manifest(remote, f"@{digest}"))

    def _pull(self, remote: Remote, digest: str, blobs: list[Path]) -> None:
        earlier, work = self._jobs.start(self._earlier_layers).result(), self._store.temporary()
        work.mkdir()
        with self._claim(blobs) as lacking:
            for blob in lacking:
                with suppress(KeyError, tarfile.TarError), tarfile.open(self._archived.get(blob) or earlier[f"{BLOBS}/{blob.name}"]) as image:
                    unpack(image, f"{BLOBS}/{blob.name}", work / blob.name)
                    if self._store.sha256(work / blob.name) == blob.name:
                        (work / blob.name).replace(blob)
            if not all(blob.exists() for blob in lacking):
                self._copy(remote, digest, work)

    def _omit(self, note: Item) -> Held:
        return self._store.write("", note, [f"{note.name}: {note.version}\n".encode()])

    def _exclude(self, name: str) -> Held:
        note = _note(name, "excluded by cluster_bundle_mirrors")
        if held := self._store.find("", note):
            return held
        with self._jobs.transfer(f"a note in the place of {name}"):
            return self._omit(note)

    def fetch(self, name: str, architecture: str) -> Held:
        """The archive, or a note that says why there is none."""
        repository, suffix = split(name)
        if is_excluded(repository, self._inputs.bundle_mirrors):
            return self._jobs.start(self._exclude, name).result()
        item, note = Item("images/", name, suffix[1:], "", ""), _note(name, f"no image for linux/{architecture}")
        held = self._store.find(architecture, item) or self._store.find("", note)
        if held and not (self._refresh and suffix.startswith(":")):
            return held
        with self._jobs.transfer(f"{name} ({architecture})") as downloaded:
            remote, manifest = self._jobs.start(self.resolve, name).result()
            is_index = "manifests" in json.loads(manifest)
            digest = for_platform(json.loads(manifest), architecture) if is_index else digest_of(manifest)
            if held and digest and held.item.digest == digest:
                return held
            if is_index and digest:
                manifest = self._of_platform(remote, digest)
            document = json.loads(manifest)
            if "manifests" in document or not document["config"].get("mediaType", "").endswith(("image.v1+json", "image.config.v1+json")):
                return self._omit(note)
            blobs = [self._blobs / part["digest"].partition(":")[2] for part in (document["config"], *document["layers"])]
            with self._using(blobs):
                self._pull(remote, digest, blobs)
                downloaded()
                # containerd believes an index, and cross-built images often have the builder's architecture in their configuration.
                if not is_index and json.loads(blobs[0].read_bytes()).get("architecture") != architecture:
                    return self._omit(note)
                item = item._replace(source=remote.repository + suffix, digest=digest)
                held = self._store.write(architecture, item, archive(name, manifest, architecture, blobs))
                self._archived.update(dict.fromkeys(blobs, held.file))
                return held
