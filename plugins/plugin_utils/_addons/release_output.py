# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is shown of Helm releases: differences and errors, without secrets."""

from __future__ import annotations

import base64
import json
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any
from urllib.parse import quote_plus, urlsplit

import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.manifests import ManifestError
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.manifest_source import parse_manifest
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import texts

HIDDEN = "(hidden)"
SECRET_NAME = re.compile(r"(passw(or)?d|passphrase|secret|token|credentials?|psk|(api|access|private|secret|license)[-_]?key)$", re.IGNORECASE)


class _Dumper(yaml.SafeDumper):
    """Writes a text of several lines as a block, so that a diff shows the line that differs."""


_Dumper.add_representer(str, lambda dumper, text: dumper.represent_scalar("tag:yaml.org,2002:str", text, style="|" if "\n" in text else None))


def secret_texts(values: Any, marked: Any = None, is_secret: bool = False) -> Iterator[str]:
    """The values that have a telling name, or the path of one in `marked`."""
    if isinstance(values, Mapping):
        for key, value in values.items():
            below = marked.get(key) if isinstance(marked, Mapping) else marked
            # In a list of environment variables, the name is beside the value.
            name = values.get("name", key) if key == "value" else key
            yield from secret_texts(value, below, bool(SECRET_NAME.search(str(name))) or (is_secret and key == "value"))
    elif isinstance(values, list):
        for value in values:
            yield from secret_texts(value, None if marked is None else True, is_secret)
    elif values not in (None, "") and not isinstance(values, bool) and (is_secret or marked is not None or "PRIVATE KEY" in str(values)):
        yield str(values)


def _dropped(stored: Any, values: Any) -> Iterator[str]:
    """The stored texts that are not among the open values any more. They may have been secret."""
    for key, value in stored.items() if isinstance(stored, Mapping) else ():
        if isinstance(values, Mapping) and key in values:
            yield from _dropped(value, values[key])
        else:
            yield from texts(value)


def _forms(secret: str) -> list[str]:
    """As it is, and after a template's quote, toJson, urlquery, b64enc and indent."""
    quoted = json.dumps(secret, ensure_ascii=False)[1:-1]
    escaped = re.sub("[&<>]", lambda found: f"\\u{ord(found[0]):04x}", quoted)
    return [secret, quoted, escaped, quote_plus(secret), base64.b64encode(secret.encode()).decode(), *map(str.strip, secret.splitlines())]


def _pattern(secrets: Iterable[str]) -> re.Pattern[str]:
    """Matches a short one only as a word."""
    forms = {form for one in secrets for form in _forms(one)}
    longest_first = sorted(filter(None, forms), key=len, reverse=True)
    return re.compile("|".join(re.escape(form) if len(form) > 5 else rf"(?<!\w){re.escape(form)}(?!\w)" for form in longest_first) or "(?!)")


def _masked(value: Any, secrets: re.Pattern[str]) -> Any:
    if isinstance(value, dict):
        return {key: _masked(item, secrets) for key, item in value.items()}
    if isinstance(value, list):
        return [_masked(item, secrets) for item in value]
    return secrets.sub(HIDDEN, str(value)) if secrets.search(str(value)) else value


def objects_in(manifest: str) -> dict[str, dict[str, Any]]:
    try:
        objects = parse_manifest(manifest, "the release")
    except ManifestError:  # its message would quote the manifest
        return {}
    return {f"{one['kind']} {'/'.join(filter(None, map(one['metadata'].get, ('namespace', 'name'))))}": one for one in objects}


def _text(one: Mapping[str, Any], earlier: Mapping[str, Any], secrets: re.Pattern[str]) -> str:
    hidden = {
        field: {key: HIDDEN if (earlier.get(field) or {}).get(key, value) == value else "(hidden, changed)" for key, value in one[field].items()}
        for field in ("data", "stringData")
        if one.get("kind") == "Secret" and one.get(field)
    }
    return str(yaml.dump(_masked({**one, **hidden}, secrets), Dumper=_Dumper, allow_unicode=True, width=160)) if one else ""


def differences(release: str, before: str, after: str, secrets: re.Pattern[str]) -> Iterator[dict[str, str]]:
    """A diff for each object that differs between two manifests."""
    old, new = objects_in(before), objects_in(after)
    for name in sorted({*old, *new}):
        one, other = old.get(name, {}), new.get(name, {})
        if one != other:
            header = f"{name} of the release {release}"
            yield {"before_header": header, "after_header": header, "before": _text(one, one, secrets), "after": _text(other, one, secrets)}


def shown(
    items: Sequence[Mapping[str, Any]], found: Mapping[str, Any], proxy: Mapping[str, str]
) -> tuple[list[dict[str, Any]], list[dict[str, str]], list[str]]:
    """The releases, their diffs and all problems, out of what the module has returned."""
    hidden = [urlsplit(url).password or "" for name, url in proxy.items() if name != "no_proxy"]
    for item in items:
        hidden += [item.get("password") or "", *secret_texts(item.get("values")), *secret_texts(item.get("secret_values"), True)]
    for item, release in zip(items, found["releases"]):
        stored = release["secret"]["values"]
        hidden += [*secret_texts(stored, item.get("secret_values")), *_dropped(stored, item.get("values"))]
    secrets = _pattern(hidden)
    releases, diffs, problems = [], list[dict[str, str]](), [_masked(found["problem"], secrets)] if found.get("problem") else []
    for release in found["releases"]:
        secret, problem = release["secret"], _masked(release["problem"], secrets)
        releases.append({**{key: value for key, value in release.items() if key != "secret"}, "problem": problem})
        releases[-1]["edits"] = _masked(release.get("edits", []), secrets)
        # The advice has no values, and its commands must stay whole if a value equals a name.
        problems += ["\n  ".join([f"{release['namespace']}/{release['name']}: {problem}", *release.get("advice", ())])] if problem else []
        # A chart that cannot be rendered yet has no manifest.
        if secret.get("after") or release["action"] == "uninstall":
            diffs += differences(release["name"], secret.get("before", ""), secret.get("after", ""), secrets)
    return releases, diffs, problems
