# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fetch the distribution's packages for a bundle into a cache."""

from __future__ import annotations

import fcntl
import json
import os
import re
import shutil
import tempfile
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import environment, run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_files import sha256_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.package_proxy import hosts_of, is_excepted
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle.bundle_layout import Item
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle.bundle_packages import DIRECTORY, parse_file_name
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle.packages.downloads import Job, by_apt, by_dnf
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle.packages.systems import Selection, faults, name_of, package_format, select
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs

INPUT = "cluster_bundle_systems"
# Each with its package.
PROGRAMS = {"deb": {"apt-get": "apt"}, "rpm": {"dnf": "dnf", "rpmkeys": "rpm", "createrepo_c": "createrepo_c (createrepo-c on Debian and Ubuntu)"}}
# Seconds before each further attempt.
PAUSES = (1, 2, 4, 8)
_STATUS = r"(\s\s|Status code: |HTTP/1\.\d |code )"
# What APT and DNF print, whether another attempt may help, the cause, and what to do.
CAUSES = (
    ("No space left|enough free space|quota exceeded|Failed writing|Failure writing", False, "the disk is full", "make room, and run again"),
    ("Could not get lock", True, "the APT of an earlier run is still downloading", "run again when it has ended"),
    (rf"{_STATUS}(408|429|50[0234])\b", True, "the server is busy or limits requests", "run again later"),
    (rf"{_STATUS}407\b", False, "the proxy refuses the login", "correct cluster_http_proxy"),
    (rf"{_STATUS}40[13]\b", False, "the server refuses access", f"correct `username` and `password` in {INPUT}"),
    (rf"{_STATUS}404\b|a Release file", False, "the server lacks a file", f"correct `url` or `suites` in {INPUT}, or run again when the mirror is complete"),
    ("Hash Sum mismatch|unexpected size|checksum doesn't match|Inconsistent server", False, "a checksum is wrong", "run again later, or use another mirror"),
    (
        "GPG error|OpenPGP|is not signed|import (read )?failed|not an armored",
        False,
        "the signature cannot be verified",
        f"run again, or correct `key` in {INPUT}",
    ),
    (
        "Unable to locate|no installation candidate|Depends: |was not found|No package|nothing provides",
        False,
        "the repositories lack a package",
        f"correct `packages`, or add to `repositories`, in {INPUT}",
    ),
    ("[Cc]ertificate ", False, "the server's certificate is not trusted", "name its CA in the environment variable SSL_CERT_FILE"),
    ("Failed to fetch|Curl error", True, "a download failed", "check the network and cluster_http_proxy, and run again"),
    ("", False, "a program failed", "correct that, and run again"),
)

Fetched = list[tuple[Item, Path]]


def systems(inputs: ClusterInputs) -> list[str]:
    return [name_of(item) for item in inputs.bundle_systems]


def _dnf_lacks_download() -> bool:
    # Even for its help, DNF opens rpm's database, which on Debian it creates in the user's home.
    with tempfile.TemporaryDirectory() as root:
        shown = run(["dnf", f"--installroot={root}", "--releasever=9", "download", "--help"], timeout=60)
    return "No such command" in shown.stderr


def _lacking(inputs: ClusterInputs, system: str) -> Iterator[tuple[str, str]]:
    form = package_format(system)
    missing = {program: package for program, package in PROGRAMS[form].items() if not shutil.which(program, path=environment()["PATH"])}
    if form == "rpm" and "dnf" not in missing and _dnf_lacks_download():
        missing["dnf download"] = "dnf-plugins-core"
    for program, package in missing.items():
        yield f"{system} needs `{program}`, which this machine lacks", f"install the package {package}"
    for architecture in inputs.bundle_architectures:
        repositories = select(inputs, system, architecture).repositories
        if not repositories:
            yield f"{system} has no repository for {architecture}", "write its `repositories`, each with `url` and `key`"
        for key in (repository.key for repository in repositories):
            if not (os.path.isfile(key) and os.access(key, os.R_OK)):
                wrong = f"the key file {key} of {system} cannot be read" if key and "://" not in key else f"{system} has no key file"
                yield wrong, "copy the distribution's signing key from one of the hosts to this machine, and write its path as `key`"


def problems(inputs: ClusterInputs, cache: Path | None = None) -> Iterator[Problem]:
    """What is wrong with the input, or else the programs and keys that this machine lacks for what is not in the cache. Makes no request."""

    def is_cached(system: str) -> bool:
        return cache is not None and all(fetch(inputs, system, architecture, cache, check=True) for architecture in inputs.bundle_architectures)

    found = list(faults(inputs.bundle_systems)) or [fault for system in systems(inputs) if not is_cached(system) for fault in _lacking(inputs, system)]
    yield from (Problem(INPUT, *fault) for fault in dict.fromkeys(found))


def _proxies(inputs: ClusterInputs, selection: Selection) -> dict[str, str]:
    """The inventory's proxy, or else the environment's. APT knows no networks in no_proxy."""
    if not (inputs.http_proxy or inputs.https_proxy):
        return {name.lower(): value for name, value in sorted(os.environ.items()) if name.lower().endswith("_proxy")}
    direct = [host for host in hosts_of(one.url for one in selection.repositories) if is_excepted(host, inputs.no_proxy)]
    given = {"http_proxy": inputs.http_proxy, "https_proxy": inputs.https_proxy or inputs.http_proxy, "no_proxy": ",".join(direct)}
    return {name: value for name, value in given.items() if value}


def _must(argv: Sequence[str], variables: Mapping[str, str], say: Callable[[str], None]) -> str:
    pauses = iter(PAUSES)
    while (done := run(argv, extra_environment=variables)).rc:
        # Standard output has APT's unmet dependencies, and why DNF gave up on a file.
        details = re.findall(r"^ .*Depends: .*|^\[MIRROR\].*", done.stdout, re.MULTILINE)
        lines = [re.sub(r"(?<=://)\S*@", "", line) for line in [*details, *done.stderr.splitlines()]]
        pattern, passes, cause, advice = next(row for row in CAUSES if re.search(row[0], "\n".join(lines)))
        if not (passes and (pause := next(pauses, None)) is not None):
            telling = list(dict.fromkeys(line for line in lines if re.search(pattern, line)))[-3:]
            raise Refused(f"{cause} ({argv[0]}: {' '.join(' '.join(telling).split())}); {advice}")
        say(f"{cause}; trying again in {pause} s")
        time.sleep(pause)
    return done.stdout


def _identity(selection: Selection) -> str:
    """Changes when the packages have to be resolved again. It has no key and no login, which another machine with a copy of the cache may lack."""
    return json.dumps([selection.packages, [[one.url, one.suites, one.components] for one in selection.repositories]])


def _recorded(record: Path) -> tuple[str, Fetched]:
    try:
        identity, rows = json.loads(record.read_bytes())
        return identity, [(Item(*fields), record.parent / "files" / Path(cached).name) for cached, *fields in rows]
    except (OSError, ValueError, TypeError):
        return "", []


def _download(selection: Selection, proxies: Mapping[str, str], cache: Path, say: Callable[[str], None]) -> Iterator[tuple[Item, Path]]:
    place = f"{DIRECTORY}/{selection.system}"
    with tempfile.TemporaryDirectory() as temporary:
        work = Path(temporary)
        (work / "cache").symlink_to(cache)
        (work / "index").mkdir()
        say("reading the repositories")
        job = Job(selection, work, lambda *argv: _must(argv, {**proxies, "APT_CONFIG": str(work / "apt.conf")}, say), say)
        for package in sorted({"deb": by_apt, "rpm": by_dnf}[package_format(selection.system)](job)):
            path = cache / "files" / package.cached
            yield Item(f"{place}/{package.file}", *parse_file_name(package.file), package.source, str(sha256_of(str(path)))), path
        for index in sorted(filter(Path.is_file, (work / "index").rglob("*"))):
            # Named by its contents, because finished bundles have hard links to the earlier one.
            digest = str(sha256_of(str(index)))
            if sha256_of(str(path := cache / "files" / digest)) != digest:
                shutil.copyfile(index, path)
            yield Item(f"{place}/{index.relative_to(work / 'index')}", index.name, "", "generated", digest), path


def fetch(
    inputs: ClusterInputs,
    system: str,
    architecture: str,
    cache: Path,
    say: Callable[[str], None] = lambda _text: None,
    refresh: bool = False,
    check: bool = False,
) -> Fetched | None:
    """Return the packages and their index, each with its file in the cache; raise Refused.

    If the cache has them all, no request is made, except to `refresh`. With `check`, the result is None where one would be.
    """
    selection, cache, subject = select(inputs, system, architecture), cache.absolute() / system, f"packages of {system} for {architecture}"
    record = cache / f"{architecture}.json"
    identity, fetched = _recorded(record)
    if identity == _identity(selection) and not refresh and all(sha256_of(str(path)) == item.sha256 for item, path in fetched):
        return fetched
    if check:
        return None
    try:
        (cache / "files").mkdir(parents=True, exist_ok=True)
        # Architectures take turns, since they have lists and packages in common. The commands of the holder have a timeout.
        with (cache / "lock").open("ab") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            earlier = {path for _item, path in fetched}
            fetched = list(_download(selection, _proxies(inputs, selection), cache, lambda text: say(f"{subject}: {text}")))
            record.write_text(json.dumps([_identity(selection), [[path.name, *item[:5]] for item, path in fetched]]), encoding="utf-8")
            # Not every file without a record: it may be of another architecture's interrupted download.
            for replaced in earlier - {path for other in cache.glob("*.json") for _item, path in _recorded(other)[1]}:
                replaced.unlink(missing_ok=True)
    except (Refused, OSError) as error:
        raise Refused(f"{subject}: {error}") from error
    return fetched
