# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The login in a URL: where it is, how it is taken out, and how it is put back."""

from __future__ import annotations

import base64
import re
from collections.abc import Iterable, Mapping
from itertools import takewhile
from typing import Any
from urllib.parse import quote, unquote

MASK = "***"
# A well-formed login anywhere in a longer text, such as a file.
IN_TEXT = r"""(?<=://)[^/\s"]+(?=@)"""
# Also a mistyped one.
_SCHEME = re.compile(r"""[\s"'\[]*(?:[\w+]{0,16}:?//+|https?:/?)""", re.IGNORECASE)
_SERVER = re.compile(r"(?:[^:]*|\[.*\])(?::\d*)?")
# What can follow a login, unlike the v1.2 of /repository@v1.2/file.
_HOST = re.compile(r"(?:[\w.-]+\.[A-Za-z]{2,}|\d+(?:\.\d+){3}|\[[\w:.]+\])(?::\d+)?(?:/|$)|[\w-]+:\d+(?:/|$)")
# A login in the query, as of GitHub's and GitLab's raw files and of signed URLs.
_TOKEN = re.compile(r"""([?&][\w-]{0,32}?(?:token|sig|signature|credential|secret|password|key)=)[^&\s"']+""", re.IGNORECASE)
_NEXT_URL = re.compile(r"""(?<=[\s,"'\[])(?=\w+://)""")


def _split(url: str) -> tuple[str, str, str]:
    """Return the scheme, the login with its @, and the rest. Unlike urlsplit, this finds a login in which / ? or # is not percent-encoded."""
    scheme = _SCHEME.match(url)
    start = scheme[0] if scheme else ""
    rest = url.removeprefix(start)
    authority = re.split("[/?#]", rest, maxsplit=1)[0]
    may_be_cut = ":" in authority or "@" in authority or "." not in authority
    is_cut = not _SERVER.fullmatch(authority.rpartition("@")[2]) or (may_be_cut and _HOST.match(rest.rpartition("@")[2]))
    login = "".join((rest if is_cut else authority).rpartition("@")[:2])
    # Without a scheme, it may be a path, a sentence, or an image with a digest.
    if not start and (not authority or re.search(r"\s", authority) or rest.removeprefix(login).startswith("sha256:")):
        login = ""
    return start, login, rest.removeprefix(login)


def without_login(url: str) -> str:
    """Return a URL without its user and password, and any other text as it is."""
    scheme, _login, rest = _split(url)
    return scheme + rest if scheme else url


def has_login(text: str) -> bool:
    """Tell whether a text is a URL with a login, or contains one."""
    return "@" in text and (without_login(text) != text or bool(re.search(IN_TEXT, text)))


def has_token(text: str) -> bool:
    """Tell whether a text has a URL with a secret in its query."""
    return "://" in text and bool(_TOKEN.search(text))


def is_ambiguous(url: str) -> bool:
    """Tell whether other programs would take a part of the login for the server or the path."""
    scheme, login, _rest = _split(url)
    return bool(scheme and re.search(r"[/?#@\s]", login[:-1]))


def login_of(url: str) -> dict[str, str]:
    """Return the username and the password, decoded; nothing if there is no login."""
    scheme, login, _rest = _split(url)
    username, _colon, password = login[:-1].partition(":")
    return {"username": unquote(username), "password": unquote(password)} if scheme and login[:-1] else {}


def basic(login: Mapping[str, Any]) -> str:
    """Return a login as HTTP's basic authentication has it."""
    return base64.b64encode(f"{login['username']}:{login['password']}".encode()).decode()


def logged_in(url: str, username: str, password: str = "") -> str:
    """Return a URL with this login, if there is one."""
    login = quote(username, safe="") + (f":{quote(password, safe='')}" if password else "")
    return url.replace("://", f"://{login}@", 1) if login else url


def origin(url: str) -> str:
    """Return the scheme, the host and the port."""
    return "/".join(without_login(url).split("/")[:3])


def with_login(url: str, given: Iterable[str]) -> str:
    """Return a URL that was derived from one of the given ones with the login of that. Only the same server gets it; its name may have {minor} in it."""

    def is_same_server(one: str) -> bool:
        return bool(re.fullmatch(re.escape(origin(one)).replace(re.escape("{minor}"), "(?:[0-9.]+|{minor})"), origin(url)))

    def likeness(one: str) -> tuple[bool, int]:
        pairs = zip(without_login(one), url)
        return without_login(one) == url, sum(1 for _pair in takewhile(lambda pair: pair[0] == pair[1], pairs))

    sources = [one for text in given for part in _NEXT_URL.split(text) if is_same_server(one := part.strip(" \t\n,\"'"))]
    nearest = max(sources, key=likeness, default="")
    return logged_in(url, **login_of(nearest)) if login_of(nearest) and not login_of(url) else url


def masked(value: Any) -> Any:
    """Return a value with MASK in place of whatever may be a login, however deep and however mistyped."""
    if isinstance(value, Mapping):
        return {masked(key): masked(item) for key, item in value.items()}
    if isinstance(value, list):
        return [masked(item) for item in value]
    if not isinstance(value, str) or "@" not in value:
        return value
    parts = map(_split, _NEXT_URL.split(value))
    return re.sub(IN_TEXT, MASK, "".join(scheme + (login and f"{MASK}@") + rest for scheme, login, rest in parts))


def masked_message(message: str) -> str:
    """Return a message with MASK for the login and the token of each URL in it. Advice may have [USER:PASSWORD@] in that place."""
    message = _TOKEN.sub(rf"\1{MASK}", message) if "://" in message else message
    return re.sub(r"\b\w{1,16}://(?!\[USER)\S+", lambda url: masked(url[0]), message) if "@" in message else message
