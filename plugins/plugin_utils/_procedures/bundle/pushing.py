# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Push the images of a bundle to the site's registry."""

from __future__ import annotations

import json
import re
import shutil
import tarfile
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.images import BLOBS, OCI_MANIFEST, Images, digest_of, unpack
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.jobs import Jobs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.registries import DENIED, Remote, Skopeo, at_url, split
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.store import Held, Store

ABSENT = re.compile(r"(?i)(manifest|name) unknown|not found|not known to registry|code:? 404\b")
OCI_INDEX = "application/vnd.oci.image.index.v1+json"
DOCKER_LIST = "application/vnd.docker.distribution.manifest.list.v2+json"


def destination(name: str, target: str, inputs: ClusterInputs) -> Remote:
    """An image keeps its path below the target, or its whole name if that is in the target's registry already."""
    repository = split(name)[0]
    registry, _slash, path = repository.partition("/")
    scheme, slashes, place = target.rstrip("/").rpartition("://")
    return at_url(scheme + slashes + (repository if place.partition("/")[0] == registry else f"{place}/{path}"), inputs)


def _lay_out(files: Sequence[Held], directory: Path) -> None:
    """The archives of several architectures as one image of skopeo's transport `dir`."""
    directory.mkdir()
    entries = []
    for held in files:
        with tarfile.open(held.file) as image:
            for member in image.getnames():
                is_manifest = member == f"{BLOBS}/{held.item.digest.partition(':')[2]}"
                unpack(image, member, directory / f"{Path(member).name}{'.manifest.json' if is_manifest else ''}")
        entries += [
            {key: value for key, value in one.items() if key != "annotations"} for one in json.loads((directory / "index.json").read_bytes())["manifests"]
        ]
    kind = OCI_INDEX if any(entry["mediaType"] == OCI_MANIFEST for entry in entries) else DOCKER_LIST
    (directory / "manifest.json").write_text(json.dumps({"schemaVersion": 2, "mediaType": kind, "manifests": entries}), encoding="utf-8")


class Pusher(NamedTuple):
    """`overwrites`: whether a tag that has other content is replaced."""

    skopeo: Skopeo
    images: Images
    store: Store
    jobs: Jobs
    overwrites: bool

    def _there(self, remote: Remote, suffix: str) -> dict[str, str]:
        """The digests that the registry has under a name, each with its platform if an index tells it."""
        try:
            content = self.jobs.retried(lambda: self.skopeo.manifest(remote, suffix))
        except Refused as error:
            if ABSENT.search(str(error)):
                return {}
            raise
        platforms = {one["digest"]: one.get("platform", {}) for one in json.loads(content).get("manifests", ())} or {digest_of(content): {}}
        # Attestations have the system `unknown`.
        return {digest: "" if one.get("os") in (None, "unknown") else f"{one['os']}/{one.get('architecture')}" for digest, one in platforms.items()}

    def _copy(self, source: Sequence[str], remote: Remote, suffix: str) -> None:
        target = remote.repository + suffix
        self.jobs.retried(lambda: self.skopeo.copy(target, "--all", *self.skopeo.options(remote, "dest-"), *source, f"docker://{target}"))

    def _there_or_created(self, files: Sequence[Held], remote: Remote, suffix: str) -> dict[str, str]:
        """Quay denies reading a repository that does not exist. A push without a tag creates it, and can overwrite nothing."""
        try:
            return self._there(remote, suffix)
        except Refused as error:
            if not re.search(DENIED, str(error)):
                raise
        if suffix.startswith("@"):
            return {}
        _lay_out(files, work := self.store.temporary())
        self._copy([f"dir:{work}"], remote, f"@{digest_of((work / 'manifest.json').read_bytes())}")
        shutil.rmtree(work, ignore_errors=True)
        return self._there(remote, suffix)

    def push(self, archives: Mapping[str, Held], remote: Remote) -> bool:
        """Takes the archives by architecture, and returns whether the registry has changed."""
        files = list(archives.values())
        name, ours, work = files[0].item.name, {held.item.digest for held in files}, self.store.temporary()
        suffix = split(name)[1]
        target = remote.repository + suffix
        with self.jobs.transfer(f"{target} in the registry"):
            there = self._there_or_created(files, remote, suffix)
            if ours <= there.keys():
                return False
            if lost := sorted(set(there.values()) - {"", *(f"linux/{one}" for one in archives)}):
                raise Refused(f"{target} would lose its image for {', '.join(lost)}; push all architectures in one run, or to another path")
            if there.keys() - ours and not self.overwrites:
                raise Refused(f"{target} exists with other content; run with -e bundle_overwrite=yes to replace it")
            if suffix.startswith("@"):
                # The digest covers all platforms, which only the source has. Registries delete what has no tag.
                origin = self.images.resolve(name)[0]
                source, suffix = [*self.skopeo.options(origin, "src-"), f"docker://{origin.repository}{suffix}"], f":digest-{suffix[-64:]}"
            else:
                _lay_out(files, work)
                source = [f"dir:{work}"]
            self._copy(source, remote, suffix)
            shutil.rmtree(work, ignore_errors=True)
            return True
