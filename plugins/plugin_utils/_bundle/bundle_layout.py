# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The layout of a bundle and its list of contents, for the playbook that writes it and for all that read it.

A bundle has one directory for each version of Kubernetes and architecture, such as 1.37.2/amd64, which needs no other one.
Before 0.17.0, a bundle was a single such directory, without the list.
"""

from __future__ import annotations

import glob
import hashlib
import json
import os
import re
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.files import read_file
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.values import INPUT
from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_files import SUMS, BundleError
from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_images import normalise

FORMAT = 1
CONTENTS = "contents.json"
ARCHITECTURES = ("amd64", "arm64")


class Item(NamedTuple):
    """A file of a bundle."""

    path: str
    """Below bin/, images/, charts/, manifests/, packages/ or omitted/, which tells its kind."""
    name: str
    """What it is asked for by: a program's or package's name, image_name(), chart_name(), or manifest_name()."""
    version: str
    source: str
    """Where it was fetched from, without a login."""
    sha256: str
    digest: str = ""
    """The digest at the source, if that is not the file's: of an image's manifest, or of the archive that a program was in."""
    images: Sequence[str] = ()
    """The images that a chart or manifest uses, by image_name()."""


def version_directory(path: str, version: str) -> str:
    """The directory that holds the architectures of a version; `path` is cluster_bundle_path."""
    return path.replace("{version}", version) if "{version}" in path else os.path.join(path, version)


def directory(path: str, version: str, architecture: str) -> str:
    return os.path.join(version_directory(path, version), architecture)


def directories(path: str) -> list[tuple[str, str]]:
    """The versions and architectures for which there is a directory, finished or not."""
    before = version_directory(path, "{version}").partition("{version}")[0]
    versions = {found[0] for one in glob.glob(f"{glob.escape(before)}1.*") if (found := re.match(r"1\.\d+\.\d+(-[a-z]+\.\d+)?", one.removeprefix(before)))}
    return [(version, one) for version in sorted(versions) for one in ARCHITECTURES if os.path.isdir(directory(path, version, one))]


def locate(path: str, version: str, architecture: str) -> str:
    """The directory that a machine installs from, which need not exist. Without an architecture, any will do."""
    if not path:
        return ""
    candidates = [directory(path, version, one) for one in ([architecture] if architecture else ARCHITECTURES)]
    single = path.replace("{version}", version)
    return next(filter(os.path.isdir, candidates), "") or (single if os.path.isdir(os.path.join(single, "bin")) or not directories(path) else candidates[0])


def image_name(reference: str) -> str:
    """The name by which containerd looks up a pod's image: in full, with the digest if there is one, otherwise with a tag."""
    name, _at, digest = normalise(re.sub(r"^(index\.)?docker\.io/(?=[^/]+$)|^index\.(?=docker\.io/)", "", reference)).partition("@")
    repository = re.sub(r":[^:/]+$", "", name)
    return f"{repository}@{digest}" if digest else name if name != repository else f"{name}:latest"


def chart_name(release: Mapping[str, Any]) -> str:
    """The repository and chart of an item of cluster_charts, as one URL."""
    return "/".join(str(release[key]).rstrip("/") for key in ("repository", "chart") if release.get(key))


def manifest_name(url: str) -> str:
    """A manifest's URL without its login, and with a checksum in place of its query, which may have a token."""
    address, _mark, query = url.partition("?")
    return re.sub("(?<=://)[^/]*@", "", address, count=1) + (f"?{hashlib.sha256(query.encode()).hexdigest()[:8]}" if query else "")


def read(bundle: str) -> list[Item]:
    """The list of a directory; empty if it has none."""
    path = Path(bundle, CONTENTS)
    try:
        listed = json.loads(read_file(path, INPUT))
        if listed["format"] <= FORMAT:
            return [Item(**{key: value for key, value in item.items() if key in Item._fields}) for item in listed["items"]]
    except (FileNotFoundError, NotADirectoryError):
        return []
    except (OSError, ValueError, KeyError, TypeError, AttributeError, RecursionError) as error:
        raise BundleError(f"{CONTENTS} cannot be read: {error}") from error
    raise BundleError(f"{CONTENTS} has format {listed['format']}, which needs a later release of the collection")


def begin(bundle: str) -> None:
    """Mark a directory as unfinished, before the first change in it."""
    os.makedirs(bundle, exist_ok=True)
    Path(bundle, SUMS).unlink(missing_ok=True)


def finish(bundle: str, version: str, architecture: str, items: Iterable[Item]) -> bool:
    """Write the list, and then the checksums, which mark the directory as finished. Returns whether either has changed."""
    ordered = sorted(items, key=lambda item: (item.path, item.name))
    listed = {"format": FORMAT, "kubernetes": version, "architecture": architecture, "items": [item._asdict() for item in ordered]}
    sums = dict.fromkeys(f"{item.sha256}  {item.path}\n" for item in ordered)
    changed = False
    for path, text in ((Path(bundle, CONTENTS), json.dumps(listed, indent=2) + "\n"), (Path(bundle, SUMS), "".join(sums))):
        if not path.is_file() or path.read_bytes() != text.encode():
            atomic.write(path, text, mode=None)
            changed = True
    return changed
