# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remove secrets from text: values that are known, and whatever has the form of one."""

from __future__ import annotations

import base64
import functools
import json
import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any
from urllib.parse import quote

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.yaml_reader import replace
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_output import redact
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.release_output import _forms
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.support_archive.harmless import is_harmless_flag, names_secret

REDACTED = "<redacted>"
# So many characters identify a secret. A shorter one is matched only as a whole word.
DISTINCT = 8

_VALUE = r"""\\"(?:(?!\\").)*\\"|"(?:\\.|[^"\\\n])*"|'[^'\n]*'|\\?["']?[^\s"']+"""
FLAG = re.compile(rf"--(?<![\w-]--)(?P<name>\w[\w.-]*)(?P<sign>=| +(?!-))(?P<value>{_VALUE})")
_TELLING = r"pass(?:w(?:or)?d|phrase)|(?<![a-z])pass|pwd|secret|token|credentials?|psk|\bauth|(?:api|access|private|secret|license|encryption)[-_]?key"
ASSIGNMENT = re.compile(rf"""(?=[pstcale])(?P<name>{_TELLING})(?P<sign>\\*["']?[ \t]*[:=][ \t]*)(?P<value>{_VALUE})""", re.IGNORECASE)
_BASE64 = re.compile(r"(?<![A-Za-z0-9+/])[A-Za-z0-9+/%]{40,}=*")
_KEY = r"[A-Z ]*PRIVATE KEY-----"
_PATTERNS = [
    (re.compile(pattern), replacement)
    for pattern, replacement in (
        # With their markers: after a key without an end, `redact` would drop the rest of the log.
        (rf"-----BEGIN {_KEY}(?:(?s:.){{0,16000}}?-----END {_KEY}|.*)", REDACTED),
        (rf"(?m)^(?:.*\n)?.*-----END {_KEY}", REDACTED),
        (r"AGE-SECRET-KEY-\w+|eyJ[\w-]{8,}\.[\w.-]+", REDACTED),
        (r"""([Bb]earer )(?![Tt]okens?\b|auth)[^\s"']+""", rf"\1{REDACTED}"),
        (r"""(?i)((?:authorization|cookie)\\*["']?[ \t]*[:=][ \t\[\\"']*)(?:="[^"\n]*"|[^"\n])+""", rf"\1{REDACTED}"),
        (r"""://(?:[^\s/"]+|[^\s/":]+:(?!\d+/)[^\s"@]{1,200})@(?!sha256:)""", f"://{REDACTED}@"),
        (r"""(?i)([?&](?:[\w-]*signature|sig|key|code)=)[^\s&"']+""", rf"\1{REDACTED}"),
        # A container's ID has the form of a certificate key. It keeps as many digits as crictl shows.
        (r"((?:ontainer|andbox|shim|\bid|\bID)\w{0,12}(?: for| to stop)?[^\w\n]{1,6}[0-9a-f]{13})[0-9a-f]{51}\b", r"\1"),
    )
]


def _encodings(secret: str) -> Iterator[str]:
    # The lines of a secret are secrets of their own, unless they are as short as a bracket.
    yield from (form for form in _forms(secret) if form == secret or form not in secret)
    quoted = json.dumps(secret)[1:-1]
    yield from (quoted, json.dumps(quoted)[1:-1], quoted.replace("/", "\\/"), quote(secret), quote(secret, safe=""), quote(secret, safe="$&+,;="))
    # Inside a longer text, as in user:password, base64 depends on the offset. These are the characters that the neighbours do not affect.
    for offset in range(3):
        shifted = bytes(offset) + secret.encode()
        inner = (encode(shifted).decode()[(0, 2, 3)[offset] : len(shifted) * 4 // 3] for encode in (base64.b64encode, base64.urlsafe_b64encode))
        yield from (form for form in inner if len(form) >= DISTINCT)


def _beginnings(text: str, form: str) -> Iterator[tuple[int, int]]:
    """Where a secret stands, or its beginning: a program may have cut its message. A few plain words are more likely to be the log's own."""
    start = text.find(form[:DISTINCT])
    while start >= 0:
        there = text[start : start + len(form)]
        same = there[: next((index for index, letter in enumerate(there) if letter != form[index]), None)].rstrip(" ")
        if same == form or not re.fullmatch(r"[A-Z]?[a-z\W_]{1,23}[A-Z]?", same):
            yield start, start + len(same)
        start = text.find(form[:DISTINCT], start + 1)


def _without_value(found: re.Match[str]) -> str:
    quotes = re.match(r"""\\?["']|""", found["value"])[0]  # type: ignore[index]  # it may be empty
    return f"{found.string[found.start() : found.start('value')]}{quotes}{REDACTED}{quotes}"


def has_secret(flag: re.Match[str]) -> bool:
    """Whether a match of FLAG loses its value. After a space there is usually prose."""
    return not is_harmless_flag(flag["name"]) and (flag["sign"] == "=" or names_secret(flag["name"]))


def _assignment(found: re.Match[str]) -> str:
    # As in Go's errors: "failed to fetch token: connection refused".
    is_prose = found["sign"] == ": " and re.match(r"[A-Za-z][a-z]{0,14}:? \S", found.string[found.start("value") : found.end() + 2])
    return found[0] if is_prose or found["value"].strip('",') in ("", "true", "false") else _without_value(found)


def _base64(found: re.Match[str]) -> str:
    """Random base64, such as a line of a key, has more capitals than a path or a name in camel case."""
    share = sum(map(str.isupper, found[0])) / len(found[0])
    return REDACTED if share > (0.15 if re.search(r"[\d+]", found[0]) else 0.25) else found[0]


def _by_value(text: str, forms: Iterable[str]) -> str:
    places: list[tuple[int, int]] = []
    backwards = text[::-1]
    for form in forms:
        if len(form) >= DISTINCT:
            places += [*_beginnings(text, form), *((len(text) - end, len(text) - start) for start, end in _beginnings(backwards, form[::-1]))]
        else:
            places += [found.span() for found in re.finditer(rf"(?:(?<![^\W_])|(?<=\\[nt])|(?<=%\w\w)){re.escape(form)}(?![^\W_])", text)]
    return replace(text, ((start, end, REDACTED) for start, end in places))


def _by_form(text: str) -> str:
    # The ID of an etcd member or of a machine, which `redact` takes for the rest of a key.
    if re.fullmatch("[0-9a-f]{0,32}", text):
        return text
    for pattern, replacement in _PATTERNS:
        text = pattern.sub(replacement, text)
    text = FLAG.sub(lambda flag: _without_value(flag) if has_secret(flag) else flag[0], text)
    return _BASE64.sub(_base64, redact(ASSIGNMENT.sub(_assignment, text)))


def _redacted(text: str, forms: Iterable[tuple[str, str, str]]) -> str:
    present = [form for form, head, tail in forms if head in text or tail in text]
    # Whole values go first, because a pattern may match only a part of one. Words, markers and fragments go last, because a pattern may need them.
    whole = (form for form in present if len(form) >= DISTINCT and not re.fullmatch("[A-Za-z]+|-----.*-----", form))
    text = replace(text, ((*found.span(), REDACTED) for form in whole for found in re.finditer(re.escape(form), text)))
    return _by_value(_by_form(text), present)


class Redactor:
    """Removes these secrets, and all that it recognises."""

    def __init__(self, secrets: Iterable[str]) -> None:
        forms = {(form, form[:DISTINCT], form[-DISTINCT:]) for secret in secrets for form in _encodings(secret.encode(errors="replace").decode())}
        # Objects repeat most of their texts.
        self.text = functools.lru_cache(maxsize=10000)(lambda text: _redacted(text, forms))

    def data(self, value: Any) -> Any:
        """Text by text, so that JSON and YAML stay valid."""
        if isinstance(value, Mapping):
            return {self.text(str(key)): self.data(item) for key, item in value.items()}
        if isinstance(value, (list, tuple)):
            return [self.data(item) for item in value]
        return value if value is None or isinstance(value, (int, float)) else self.text(str(value))
