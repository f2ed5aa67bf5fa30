# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where apt takes packages from, in both formats of sources.list(5).

apt reads nothing at all when two sources name one repository with different keys, so whoever adds one has to know the others.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple
from urllib.parse import unquote

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls.logins import logged_in, login_of, without_login
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.node_settings import MANAGED

DIRECTORY = "etc/apt/sources.list.d"
LOGINS = "etc/apt/auth.conf.d/quorum-kubeadm-{name}.conf"
_ONE_LINE = re.compile(r"\s*deb\s+(?:\[(?P<options>[^\]]*)\]\s+)?(?P<uri>\S+)\s+(?P<suite>\S+)(?P<components>[^#]*)")
_OFF = ("no", "false", "without", "off", "disable", "0")


class Source(NamedTuple):
    """A repository of binary packages in one of apt's files."""

    file: str
    uri: str
    suite: str
    components: tuple[str, ...]
    signed_by: str
    """The key's path, or the key itself, as it stands in the file; empty where any key will do that apt trusts."""

    def is_of(self, uri: str, suite: str) -> bool:
        """Tell whether it is this repository, as apt compares them."""
        return (without_login(self.uri).rstrip("/"), self.suite) == (without_login(uri).rstrip("/"), suite)


def parse_list(text: str, file: str) -> Iterator[Source]:
    """Read the one-line format, `deb [signed-by=/etc/apt/keyrings/docker.asc] https://download.docker.com/linux/debian bookworm stable`."""
    for line in text.splitlines():
        found = _ONE_LINE.match(line)
        if found:
            options = dict(option.partition("=")[::2] for option in (found["options"] or "").lower().split())
            signed_by = re.search(r"signed-by=(\S+)", found["options"] or "", re.IGNORECASE) if "signed-by" in options else None
            yield Source(file, found["uri"], found["suite"], tuple(found["components"].split()), signed_by.group(1) if signed_by else "")


def parse_deb822(text: str, file: str) -> Iterator[Source]:
    """Read the format of `.sources` files: paragraphs of fields, whose further lines begin with a blank."""
    for paragraph in re.split(r"\n\s*\n", "\n".join(line for line in text.splitlines() if not line.startswith("#"))):
        fields = {name.lower(): value.strip() for name, value in re.findall(r"^([\w-]+):(.*(?:\n[ \t].*)*)", paragraph, re.MULTILINE)}
        if "deb" in fields.get("types", "").split() and fields.get("enabled", "yes").lower() not in _OFF:
            for uri in fields.get("uris", "").split():
                for suite in fields.get("suites", "").split():
                    yield Source(file, uri, suite, tuple(fields.get("components", "").split()), fields.get("signed-by", ""))


def read_sources(root: Path) -> list[Source]:
    """Return every source that apt reads."""
    sources: list[Source] = []
    for path in (root / "etc/apt/sources.list", *sorted((root / DIRECTORY).glob("*"))):
        parse = {".list": parse_list, ".sources": parse_deb822}.get(path.suffix)
        if parse and path.is_file():
            sources += parse(path.read_text(encoding="utf-8", errors="replace"), str(path))
    return sources


def render(source: Source) -> str:
    """Return the file of a source of ours."""
    lines = [
        f"# {MANAGED}",
        "Types: deb",
        f"URIs: {source.uri}",
        f"Suites: {source.suite}",
        *([f"Components: {' '.join(source.components)}"] if source.components else []),
        *([f"Signed-By: {source.signed_by}"] if source.signed_by else []),
    ]
    return "".join(f"{line}\n" for line in lines)


def render_login(uri: str) -> str:
    """Return the entry of apt_auth.conf(5) for a repository's login; nothing without one, or if it has a space, for which that format has no escape."""
    login = login_of(uri)
    if not login.get("username") or re.search(r"\s", "".join(login.values())):
        return ""
    password = f" password {login['password']}" if login["password"] else ""
    return f"machine {unquote(without_login(uri)).rstrip('/')}/ login {login['username']}{password}\n"


def parse_logins(text: str) -> list[str]:
    """Return the repositories of such entries, as URLs with their logins."""
    return [logged_in(*entry) for entry in re.findall(r"(?m)^machine (\S+) login (\S+)(?: password (\S+))?$", text)]


def missing(own: Source, others: list[Source]) -> Source | None:
    """Return the source that the others leave to be written: none where one of them is it, and with their key where they name other parts of it."""
    same = [source for source in others if source.is_of(own.uri, own.suite)]
    if any(set(own.components) <= set(source.components) for source in same):
        return None
    return own._replace(signed_by=same[0].signed_by) if same else own
