# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read charts from the controller: a directory, an archive, or the bundle."""

from __future__ import annotations

import base64
import hashlib
import io
import os
import re
import tarfile
from collections.abc import Iterable, Iterator, Mapping, Sequence
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any, TypeVar

import yaml
from ansible.utils.vars import merge_hash

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm.releases import REMOTE, Wanted, same_version
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.files import read_file, regular
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.values import FILE, INPUT, SMALLER
from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_files import BundleError, read_sums, sha256_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.chart_checks import VERSION, is_path, is_remote, normalized
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.encodings import decoded
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import RefusedValue
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.yaml_limits import yaml_excess
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle import bundle_contents
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle.bundle_layout import Item, chart_name

HELM = "bin/helm"
# Of a tar archive: each member has a header of this size, so that the limit on bytes also limits their number.
_HEADER = 512
_Member = TypeVar("_Member")


def _sums(bundle: str) -> dict[str, str]:
    try:
        return read_sums(bundle) if bundle else {}
    except BundleError:  # check_bundle says that
        return {}


def helm_checksum(bundle: str) -> str:
    sums = _sums(bundle)
    if HELM not in sums or not os.path.isfile(os.path.join(bundle, HELM)):
        write = bundle_contents.MAKE if bundle_contents.items(bundle) else "put Helm 4 there, and add it to SHA256SUMS"
        raise RefusedValue(f"the bundle {bundle} has no {HELM}; {write}")
    return sums[HELM]


def bundled(bundle: str, chart: str) -> dict[str, str]:
    """The archives of a chart in a bundle, by version."""
    matches = (re.fullmatch(rf"charts/{re.escape(chart)}-({VERSION.pattern})\.tgz", path) for path in _sums(bundle))
    return {match[1]: match[0] for match in matches if match}


def _in_bundle(bundle: str, chart: str, version: str) -> Path:
    archives = bundled(bundle, chart)
    fitting = [path for there, path in archives.items() if not version or same_version(there, version)]
    if not archives:
        other = f", or add charts/{chart}-VERSION.tgz to the bundle and its SHA256SUMS" if bundle else ""
        raise RefusedValue(f"the chart {chart} has no repository{', and is not in the bundle' if bundle else ''}; write the URL of its repository{other}")
    if len(fitting) != 1:
        raise RefusedValue(f"the bundle has {chart} {', '.join(archives)}{f', and not {version}' if version else ''}; write a version that it has")
    return _verified(bundle, fitting[0])


def _verified(bundle: str, path: str) -> Path:
    if not os.path.isfile(os.path.join(bundle, path)) or sha256_of(os.path.join(bundle, path)) != _sums(bundle).get(path, ""):
        raise RefusedValue(f"{path} of the bundle does not match SHA256SUMS; make or copy the bundle again")
    return Path(bundle, path).absolute()


def copies(bundle: str, item: Mapping[str, Any]) -> list[Item]:
    """The versions that a bundle has of a repository's chart."""
    return [one for one in bundle_contents.items(bundle) if one.path.startswith("charts/") and one.name == chart_name(item)]


def _copied(release: Wanted, bundle: str) -> Wanted:
    there = copies(bundle, release._asdict())
    # A default version may have changed since the bundle was made.
    fitting = [one for one in there if same_version(one.version, release.version)] or (there if release.keeps_version else [])
    if not fitting:
        others = f" (it has {', '.join(one.version for one in there)})" if there else ""
        raise RefusedValue(
            f"{bundle} lacks the chart {release.chart} {release.version}{others}; write the path of a copy as the chart, or {bundle_contents.MAKE}"
        )
    # It is the repository's chart, so a release that was installed from there does not change.
    return _local(release._replace(chart=str(_verified(bundle, fitting[0].path)), version=""), bundle)._replace(digest=REMOTE)


def _is_ignored(path: Path, relative: str, patterns: Sequence[str]) -> bool:
    """As .helmignore has it: a pattern with a slash is for the whole path, one that ends with a slash for directories."""
    fitting = [pattern.rstrip("/") for pattern in patterns if path.is_dir() or not pattern.endswith("/")]
    whole = [pattern.lstrip("/") for pattern in fitting if "/" in pattern]
    return any(fnmatchcase(path.name, pattern) for pattern in fitting) or any(
        fnmatchcase(relative, one) for one in whole if one.count("/") == relative.count("/")
    )


def _walk(root: Path, directory: Path, patterns: Sequence[str]) -> Iterator[Path]:
    for path in sorted(directory.iterdir()):
        if not _is_ignored(path, path.relative_to(root).as_posix(), patterns):
            yield path
            yield from _walk(root, path, patterns) if path.is_dir() else []


def _within_limit(sized: Iterable[tuple[_Member, int]], refusal: str) -> Iterator[_Member]:
    total = 0
    for member, size in sized:
        total += size + _HEADER
        if total > FILE.size:
            raise RefusedValue(refusal)
        yield member


def files_of(path: Path) -> dict[str, bytes]:
    """The files of a chart, by their paths in it."""
    if not path.is_dir():
        with tarfile.open(regular(path, FILE)) as archive:
            members = _within_limit(((member, member.size) for member in archive), f"{path} {FILE.too_large} when it is unpacked; write the path of a chart")
            # A link could repeat the largest member; `helm package` writes none.
            return {member.name.partition("/")[2]: file.read() for member in members if member.isfile() and (file := archive.extractfile(member))}
    if not (path / "Chart.yaml").is_file():
        return {}
    lines = decoded(read_file(path / ".helmignore", INPUT), "replace").splitlines() if (path / ".helmignore").is_file() else []
    found = _walk(path, path, [".git/", "templates/.?*", *(line.strip() for line in lines if line.strip() and not line.startswith("#"))])
    files = list(_within_limit(((one, one.stat().st_size) for one in found), f"{path} {FILE.too_large}; list what is not part of the chart in .helmignore"))
    return {file.relative_to(path).as_posix(): read_file(file) for file in files if not file.is_dir()}


def _packed(files: Mapping[str, bytes]) -> str:
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w:gz") as archive:
        for name, content in files.items():
            member = tarfile.TarInfo(f"chart/{name}")
            member.size = len(content)
            archive.addfile(member, io.BytesIO(content))
    return base64.b64encode(packed.getvalue()).decode()


def _local(release: Wanted, bundle: str) -> Wanted:
    path = Path(release.chart).expanduser() if is_path(release.chart) else _in_bundle(bundle, release.chart, release.version)
    write = "write a directory with a Chart.yaml, or an archive of `helm package`"
    try:
        files = files_of(path)
        if found := yaml_excess(files["Chart.yaml"], INPUT):
            raise RefusedValue(f"Chart.yaml of {path} {found.wrong}; {SMALLER}")
        metadata = yaml.safe_load(files["Chart.yaml"])
        name, version = str(metadata["name"]), str(metadata["version"])
    except OSError as error:
        raise RefusedValue(f"{error.filename or path} cannot be read on the controller: {error.strerror or error}; {write}") from None
    except (tarfile.TarError, EOFError, yaml.YAMLError, KeyError, TypeError):
        raise RefusedValue(f"{path} is not a chart with a name and a version; {write}") from None
    if release.version and not same_version(release.version, version):
        raise RefusedValue(f"{path} has version {version}, and not {release.version}; write that version, or none")
    digest = hashlib.sha256(repr(sorted((file, hashlib.sha256(content).hexdigest()) for file, content in files.items())).encode())
    return release._replace(chart=name, version=version, archive=_packed(files), digest=digest.hexdigest()[:32])


def wanted(item: Mapping[str, Any], bundle: str) -> Wanted:
    """An item of cluster_charts as the module takes it; raises RefusedValue if its chart should be on the controller and is not."""
    given = normalized(item)
    given["values"] = merge_hash(given.get("values", {}), given.get("secret_values", {}))
    release = Wanted(**{key: value for key, value in given.items() if key in Wanted._fields})
    if release.state == "absent":
        return release
    if is_remote(given):
        return _copied(release, bundle) if bundle_contents.items(bundle) else release
    return _local(release, bundle)
