# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The signing keys of the package repositories that the roles add: when they expire, and how they are replaced."""

from __future__ import annotations

import configparser
import contextlib
import os
import re
import tempfile
from collections.abc import Callable, Iterator
from datetime import datetime, timezone
from pathlib import Path
from typing import Any, NamedTuple, TypedDict
from urllib.parse import quote, urlsplit

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import DOWNLOAD_FAILURES
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.files import read_stream
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.values import INPUT
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import look
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls.logins import logged_in, login_of, with_login, without_login
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls.redirects import opened
from ansible_collections.quorum.kubeadm.plugins.module_utils._software import openpgp
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.apt_sources import DIRECTORY, LOGINS, parse_deb822, parse_logins
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.package_proxy import DIRECT, DNF

KEYRINGS = "etc/apt/keyrings"
# A key is fetched again from so many seconds before it expires.
RENEWAL = 30 * 86400
# The minor version in the URL of Kubernetes' repository, and how many later ones are asked for its key. A mirror may not have all.
_MINOR = re.compile(r"(?<![\d.])1\.(\d\d)(?![\d.])")
LATER_MINORS = 10


class Repository(NamedTuple):
    """Where the roles put a repository, and where upstream has its key."""

    key_below_deb: str
    rpm_file: str
    rpm_id: str
    package: str
    """rpm does not record which repository a key came from, but a package names the key that signed it."""


REPOSITORIES = {
    "kubernetes": Repository("Release.key", "kubernetes.repo", "kubernetes", "kubeadm"),
    "containerd": Repository("gpg", "docker-ce.repo", "docker-ce-stable", "containerd.io"),
}
KEY_INPUTS = {"kubernetes": "cluster_repository_key_url", "containerd": "cluster_containerd_repository_key_url"}


class InstalledKey(NamedTuple):
    """The key of a repository on this host."""

    repository: str
    url: str
    expires: float
    file: str = ""
    """Where APT has it."""
    rpm_names: tuple[str, ...] = ()
    """What rpm calls it."""


class ExpiringKey(TypedDict):
    """A key that is due for renewal, as node_info reports it."""

    repository: str
    expires: str
    expired: bool


def day(seconds: float) -> str:
    """Return the date of a time, in UTC."""
    return datetime.fromtimestamp(seconds, timezone.utc).date().isoformat()


def _of_apt(name: str, root: Path) -> Iterator[InstalledKey]:
    file = f"{KEYRINGS}/{name}.asc"
    for source in parse_deb822(look(str(root / DIRECTORY / f"{name}.sources")).content or "", ""):
        expires = openpgp.expiry(look(str(root / file)).content or "")
        if source.signed_by == f"/{file}" and expires is not None:
            logins = parse_logins(look(str(root / LOGINS.format(name=name))).content or "")
            yield InstalledKey(name, with_login(own_key_url(name, source.uri), logins), expires, file=str(root / file))


def _section(path: Path, name: str) -> dict[str, str]:
    parser = configparser.ConfigParser(interpolation=None, strict=False)
    try:
        parser.read_string(look(str(path)).content or "")
        return dict(parser[name])
    except (configparser.Error, KeyError):
        return {}


def _rpm_repository(name: str, root: Path) -> dict[str, str]:
    return _section(root / "etc/yum.repos.d" / REPOSITORIES[name].rpm_file, REPOSITORIES[name].rpm_id)


def _key_of_dnf(name: str, root: Path) -> str:
    """Return the URL of a repository's key, with the repository's login if it is on the same server."""
    settings = _rpm_repository(name, root)
    repository = logged_in(settings.get("baseurl", ""), settings.get("username", ""), settings.get("password", ""))
    return with_login(next(iter(settings.get("gpgkey", "").split()), ""), [repository])


def dnf_logs_in(name: str, root: Path) -> bool:
    """Tell whether DNF has a login for a repository. It would send that to whichever server has the key."""
    return "username" in _rpm_repository(name, root)


def _in_rpm(signers: set[str], runner: Runner) -> dict[str, float]:
    listed = runner(["rpm", "--query", "--queryformat=\f%{NAME}-%{VERSION}-%{RELEASE}\n%{DESCRIPTION}\n", "gpg-pubkey"]).stdout if signers else ""
    return {entry.partition("\n")[0]: key.expires for entry in listed.split("\f") for key in openpgp.read_keys(entry) if signers & set(key.ids)}


def _of_rpm(name: str, runner: Runner, root: Path) -> Iterator[InstalledKey]:
    url = _key_of_dnf(name, root)
    if not url:
        return
    signatures = runner(["rpm", "--query", "--queryformat=%{RSAHEADER:pgpsig} %{DSAHEADER:pgpsig} %{SIGPGP:pgpsig}\n", REPOSITORIES[name].package]).stdout
    signers = set(re.findall(r"Key ID ([0-9a-f]{16})", signatures))
    found = _in_rpm(signers, runner)
    if found:
        # Some versions of rpm keep an extended key beside the old one, and may use either.
        yield InstalledKey(name, url, min(found.values()), rpm_names=tuple(found))


def due(now: float, runner: Runner, root: Path) -> list[InstalledKey]:
    """Return the keys that have expired or soon will. Needs no network."""
    return [key for name in REPOSITORIES for key in (*_of_apt(name, root), *_of_rpm(name, runner, root)) if key.expires < now + RENEWAL]


def expiring(now: float, runner: Runner, root: Path) -> list[ExpiringKey]:
    """Return the same, for the controller."""
    return [ExpiringKey(repository=key.repository, expires=day(key.expires), expired=key.expires <= now) for key in due(now, runner, root)]


def proxy_of_dnf(name: str, root: Path) -> str:
    """Return the proxy through which DNF reaches a repository, DIRECT for none, and nothing where it leaves that to the environment."""
    settings = {**_section(root / DNF, "main"), **_rpm_repository(name, root)}
    if settings.get("proxy") in (None, "", "_none_"):
        return DIRECT if "proxy" in settings else ""
    parts = urlsplit(settings["proxy"])
    login = ":".join(quote(settings[field], safe="") for field in ("proxy_username", "proxy_password") if settings.get(field))
    return parts._replace(netloc=f"{login}@{parts.netloc}").geturl() if login else settings["proxy"]


def download_key(fetch: Callable[..., Any], url: str, proxy: str) -> str:
    """Return the key at a URL, or raise Refused.

    fetch: Ansible's open_url; its fetch_url warns of a missing ~/.ansible/tmp on a new host.
    proxy: the package manager's, DIRECT, or empty for that of the environment.
    """
    before = dict(os.environ)
    if proxy:
        os.environ.update({"http_proxy": proxy, "https_proxy": proxy, "no_proxy": ""})
    try:
        with opened(fetch, url, timeout=30, use_proxy=proxy != DIRECT, http_agent="quorum.kubeadm") as answer:
            text = read_stream(answer, INPUT).decode("ascii", "replace")
    except (*DOWNLOAD_FAILURES, ValueError) as error:
        raise Refused(f"{without_login(url)} leads to no key: {error}") from error
    finally:
        os.environ.clear()
        os.environ.update(before)
    if "-----BEGIN PGP PUBLIC KEY BLOCK-----" not in text:
        raise Refused(f"{without_login(url)} leads to no key: {'it begins with ' + repr(text[:40]) if text else 'it is empty'}")
    return text


def extends(text: str, other: str) -> bool:
    """Tell whether a text has the same keys as another one, valid for longer."""
    ours, theirs = ({key.ids[0] for key in openpgp.read_keys(one)} for one in (text, other))
    return ours == theirs and (openpgp.expiry(text) or 0) > (openpgp.expiry(other) or 0)


def extended(text: str, url: str, download: Callable[[str], str], now: float) -> str:
    """Return the key that came from a URL; if it is due, a later minor version's copy of the same key that is valid for longer.

    One key signs all of Kubernetes' repositories, and upstream extends it only in those that still get releases (kubernetes/release#3818).
    """
    parts = urlsplit(logged_in(without_login(url), **login_of(url)) if login_of(url) else url)
    minor = _MINOR.search(parts.path)
    for later in range(int(minor[1]) + 1, int(minor[1]) + 1 + LATER_MINORS) if minor else ():
        if (openpgp.expiry(text) or openpgp.NEVER) >= now + RENEWAL:
            break
        with contextlib.suppress(Refused):
            copy = download(parts._replace(path=_MINOR.sub(f"1.{later}", parts.path)).geturl())
            text = copy if extends(copy, text) else text
    return text


def for_apt(url: str, own_url: str, installed: str, download: Callable[[str], str], now: float) -> str:
    """Return the keyring for the key at a URL. A repository that is no longer signed needs its own copy, at `own_url`, or the installed one too."""
    offered = [download(url)]
    if own_url and own_url != url:
        with contextlib.suppress(Refused):
            offered.append(download(own_url))
    return openpgp.with_copies(extended(offered[0], url, download, now), [*offered, installed])


def own_key_url(name: str, uri: str) -> str:
    """Return where upstream's layout has the key of an APT repository; nothing for one that the roles do not add."""
    return f"{uri.rstrip('/')}/{REPOSITORIES[name].key_below_deb}" if name in REPOSITORIES else ""


def not_in_rpm(name: str, runner: Runner, root: Path) -> str:
    """Return the URL of a repository's key if no package that it has signed is installed; otherwise nothing."""
    return "" if list(_of_rpm(name, runner, root)) else _key_of_dnf(name, root)


def copies_in_rpm(text: str, runner: Runner) -> dict[str, float]:
    """Return when rpm's copies of a key expire, by their names."""
    return _in_rpm({key.ids[0] for key in openpgp.read_keys(text)}, runner)


def replace_in_rpm(key: InstalledKey, text: str, runner: Runner) -> None:
    """Remove the key first, because rpm ignores the import of one that it has. If the run is killed in between, DNF imports it when it needs it."""
    with tempfile.NamedTemporaryFile("w", encoding="utf-8", suffix=".asc") as file:
        file.write(text)
        file.flush()
        erase = [["rpm", "--erase", "--allmatches", *key.rpm_names]] if key.rpm_names else []
        for argv in (*erase, ["rpmkeys", "--import", file.name]):
            done = runner(argv)
            if done.rc:
                raise Refused(f"`{argv[0]} {argv[1]}` failed for the key of the repository {key.repository}: {done.stderr.strip()}")
