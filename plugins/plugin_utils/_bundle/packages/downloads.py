# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Download packages with all their dependencies by APT or DNF, and index them. Neither needs root, nor uses this machine's sources or installed packages."""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import NamedTuple
from urllib.parse import quote, unquote

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls.logins import without_login
from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_files import sha256_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle.packages.systems import Repository, Selection

MACHINES = {"amd64": "x86_64", "arm64": "aarch64"}


class Job(NamedTuple):
    """What a package manager works with."""

    selection: Selection
    work: Path
    """Private and temporary, so logins go here. Its `cache` links to what is kept, and the index is written into its `index`."""
    must: Callable[..., str]
    """Runs a command and returns its output, or raises Refused."""
    say: Callable[[str], None]


class Package(NamedTuple):
    """A verified package in cache/files."""

    file: str
    cached: str
    """Its name there, which APT chooses."""
    source: str


def _apt_source(repository: Repository, key: Path) -> str:
    content = Path(repository.key).read_bytes()
    # APT tells the format of a key by its name.
    key = key.with_suffix(".asc" if b"-----BEGIN PGP" in content else ".gpg")
    key.write_bytes(content)
    login = f"{quote(repository.username, safe='')}:{quote(repository.password, safe='')}@" if repository.username else ""
    components = "" if repository.suites[0].endswith("/") else f"Components: {' '.join(repository.components)}\n"
    return f"Types: deb\nURIs: {repository.url.replace('://', f'://{login}', 1)}\nSuites: {' '.join(repository.suites)}\n{components}Signed-By: {key}\n"


def _configure_apt(selection: Selection, work: Path) -> None:
    for name in ("etc/apt/apt.conf.d", "etc/apt/preferences.d", "etc/apt/sources.list.d", "var/cache/apt", "cache/lists/partial", "cache/files/partial"):
        (work / name).mkdir(parents=True, exist_ok=True)
    sources = (_apt_source(repository, work / f"key{number}") for number, repository in enumerate(selection.repositories))
    (work / "etc/apt/sources.list.d/bundle.sources").write_text("\n".join(sources), encoding="utf-8")
    (work / "status").touch()
    options = {
        "Dir": work,
        "Dir::State::status": work / "status",
        "Dir::State::lists": work / "cache/lists",
        "Dir::Cache::archives": work / "cache/files",
        "APT::Architecture": selection.architecture,
        "APT::Architectures": selection.architecture,
        "APT::Install-Recommends": "false",
        # The other architecture's lists stay.
        "APT::Get::List-Cleanup": "false",
        # As root, APT would download as a user who cannot enter these directories.
        "APT::Sandbox::User": "root",
        "Acquire::AllowReleaseInfoChange": "true",
        "Acquire::Languages": "none",
        "Acquire::Retries": "0",
        "Acquire::https::CaInfo": os.environ.get("SSL_CERT_FILE"),
    }
    (work / "apt.conf").write_text("".join(f'{name} "{value}";\n' for name, value in options.items() if value), encoding="utf-8")


def by_apt(job: Job) -> Iterator[Package]:
    """APT verifies the signature of each repository, and by it the checksums of all else."""
    selection, work, must, say = job
    _configure_apt(selection, work)
    # APT keeps a list that it has rejected, and would resume that instead of fetching it again.
    for rejected in (work / "cache/lists/partial").iterdir():
        rejected.unlink()
    must("apt-get", "--quiet=2", "--error-on=any", "update")
    install = ("apt-get", "--quiet", "--yes", "--download-only", "install", *selection.packages)
    # With an empty directory for its cache, it also names what was downloaded before.
    listed = must(*install, "--print-uris", f"--option=Dir::Cache::archives={work / 'var/cache/apt'}")
    sources = {unquote(name): (name, without_login(url)) for url, name in re.findall(r"^'(.+)' (\S+\.deb) \d+", listed, re.MULTILINE)}
    shown = must("apt-cache", "show", *("=".join(name.split("_")[:2]) for name in sources))
    entries, packages = {}, {}
    for entry in shown.strip().split("\n\n"):
        fields = dict(re.findall(r"^(\S+): (.*)", entry, re.MULTILINE))
        name = f"{fields['Package']}_{fields['Version']}_{fields['Architecture']}.deb"
        if name in sources and name not in packages:
            packages[name] = package = Package(re.sub(r"_\d+:", "_", name), *sources[name])
            entries[name] = entry.replace(f"\nFilename: {fields['Filename']}", f"\nFilename: ./{package.file}")
            # APT would accept a cached file by its size.
            if sha256_of(str(work / "cache/files" / package.cached)) != fields.get("SHA256"):
                (work / "cache/files" / package.cached).unlink(missing_ok=True)
    if count := sum(not (work / "cache/files" / package.cached).exists() for package in packages.values()):
        say(f"downloading {count} of {len(packages)}")
        must(*install)
    (work / "index/Packages").write_text("".join(f"{entries[name]}\n\n" for name in sorted(entries)), encoding="utf-8")
    yield from packages.values()


def _configure_dnf(selection: Selection, work: Path) -> list[str]:
    """Return the command. DNF looks for the directories of its configuration below --installroot."""
    major, machine = selection.system.partition("-")[2], MACHINES[selection.architecture]
    lines = ["[main]", f"cachedir=/cache/lists/{machine}", "reposdir=/dev/null", "skip_if_unavailable=0", "retries=1", f"module_platform_id=platform:el{major}"]
    lines += [f"sslcacert={os.environ['SSL_CERT_FILE']}"] if os.environ.get("SSL_CERT_FILE") else []
    for number, repository in enumerate(selection.repositories, 1):
        lines += [f"[repository{number}]", f"name=repository{number}", f"baseurl={repository.url}"]
        lines += [f"username={repository.username}", f"password={repository.password}"] if repository.username else []
    (work / "dnf.conf").write_text("\n".join([*lines, ""]), encoding="utf-8")
    return ["dnf", "--assumeyes", f"--config={work / 'dnf.conf'}", f"--installroot={work}", f"--releasever={major}", f"--forcearch={machine}"]


def by_dnf(job: Job) -> Iterator[Package]:
    """On EL it is the packages that are signed, which `dnf download` does not verify."""
    selection, work, must, say = job
    files, rpmkeys = work / "cache/files", ("rpmkeys", f"--dbpath={work / 'keys'}")
    for key in dict.fromkeys(repository.key for repository in selection.repositories):
        must(*rpmkeys, "--import", os.path.abspath(key))
    dnf = _configure_dnf(selection, work)
    download = (*dnf, "download", "--resolve", "--alldeps", f"--arch={MACHINES[selection.architecture]}", "--arch=noarch", *selection.packages)
    urls = re.findall(r"^https?://\S+\.rpm$", must(*download, "--refresh", "--url"), re.MULTILINE)
    sources = {unquote(url.rpartition("/")[2]): url for url in sorted(urls)}
    say(f"downloading {sum(not (files / name).exists() for name in sources)} of {len(sources)}")
    must(*download, f"--destdir={files}")
    # Its exit status is 0 for a package without a signature.
    checked = run([*rpmkeys, "--checksig", *(str(files / name) for name in sources)]).stdout
    if unsigned := [name for name in sources if f"{files / name}: digests signatures OK\n" not in checked]:
        more = f" and {len(unsigned) - 1} more" if unsigned[1:] else ""
        raise Refused(f"no key of its repositories has signed {unsigned[0]}{more}; write the distribution's key file as `key` in cluster_bundle_systems")
    (work / "list").write_text("".join(f"{name}\n" for name in sources), encoding="utf-8")
    # An index without the time of the run, in a format that every DNF reads.
    options = ("--no-database", "--simple-md-filenames", "--general-compress-type=gz", "--changelog-limit=0", "--revision=1", "--set-timestamp-to-revision")
    must("createrepo_c", *options, f"--pkglist={work / 'list'}", f"--outputdir={work / 'index'}", str(files))
    yield from (Package(name, name, url) for name, url in sources.items())
