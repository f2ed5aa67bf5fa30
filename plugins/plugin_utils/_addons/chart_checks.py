# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check the description of Helm releases. No message shows a value or a login."""

from __future__ import annotations

import difflib
import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls.logins import has_login
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_conversion import to_bool, to_int
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import KINDS, Fault
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import is_dns_name

# The type of each key.
SOURCE_KEYS = {
    **dict.fromkeys(("chart", "repository", "username", "password", "ca"), "str"),
    **dict.fromkeys(("plain_http", "adopt"), "bool"),
    "secret_values": "dict[str, Any]",
}
KEYS = {
    **dict.fromkeys(("name", "namespace", "version", "state"), "str"),
    "values": "dict[str, Any]",
    **SOURCE_KEYS,
    **dict.fromkeys(("wait", "skip_crds", "before_pod_network"), "bool"),
    "timeout": "int",
}
# With those that the plan adds.
POD_NETWORK_KEYS = {**KEYS, "pod_network": "bool", "keeps_version": "bool", "step": "int", "fixed": "dict[str, Any]"}
OTHER_WORDS = {"repo": "repository", "repo_url": "repository", "url": "repository", "chart_repo_url": "repository", "chart_ref": "chart", "set": "values"}
VERSION = re.compile(r"v?[0-9]+\.[0-9]+\.[0-9]+(-[0-9A-Za-z.-]+)?(\+[0-9A-Za-z.-]+)?")
CHART_NAME = "[A-Za-z0-9][A-Za-z0-9_.-]*"
# Helm's limit.
LONGEST_NAME = 53


def normalized(item: Mapping[str, Any]) -> dict[str, Any]:
    """An item without empty keys, with numbers and booleans in their types, and with an OCI registry as a part of the chart."""
    conversions = {"bool": to_bool, "int": to_int}
    given = {key: conversions.get(KEYS.get(key, ""), lambda same: same)(value) for key, value in item.items() if value not in (None, "")}
    if str(given.get("repository")).startswith("oci://") and re.fullmatch(CHART_NAME, str(given.get("chart", ""))):
        given["chart"] = f"{given.pop('repository').rstrip('/')}/{given['chart']}"
    return given


def is_path(chart: str) -> bool:
    return chart.startswith(("/", "~"))


def is_remote(item: Mapping[str, Any]) -> bool:
    return "repository" in item or item.get("chart", "").startswith("oci://")


def _key_faults(item: Mapping[str, Any], keys: Mapping[str, str]) -> Iterator[Fault]:
    for key, value in item.items():
        if key not in keys:
            meant = [OTHER_WORDS[key]] if OTHER_WORDS.get(key) in keys else difflib.get_close_matches(str(key), keys, n=1)
            yield f"has the unknown key {key}", f"did you mean {meant[0]}?" if meant else f"the keys are {', '.join(keys)}"
        elif key.endswith("values") and not isinstance(value, dict):
            yield (
                f"has {key} that are not a mapping",
                """write one, such as {replicas: 2}; for a file, "{{ lookup('ansible.builtin.file', PATH) | from_yaml }}\"""",
            )
        elif not KINDS[keys[key]].accepts(value):
            yield f"has a {key} of the wrong type", KINDS[keys[key]].wording + (" of seconds" if key == "timeout" else "")


def _source_faults(item: Mapping[str, Any]) -> Iterator[Fault]:
    chart, repository = item["chart"], item.get("repository", "")
    if any(map(has_login, (chart, repository))):
        yield "has a URL that contains credentials", "use the keys username and password instead"
    elif repository and not re.fullmatch(CHART_NAME, chart):
        yield f"has a repository, and the chart {chart}", f"write only the chart's name, such as {chart.rstrip('/').rpartition('/')[2]}"
    elif repository and not re.fullmatch(r"https?://\S+", repository):
        yield f"has the repository {repository}, which is not a URL", "write one that begins with https:// or oci://"
    elif not (is_path(chart) or re.fullmatch(rf"(oci://[^/\s]+(/[^/\s]+)*/)?{CHART_NAME}", chart)):
        write = (
            'write its name and the URL of its repository, oci://REGISTRY/CHART without a tag, or an absolute path such as "{{ inventory_dir }}/.charts/NAME"'
        )
        yield f"has the chart {chart}, which does not say where it is", write
    if ("username" in item) != ("password" in item):
        yield "has only one of username and password", "write both"
    if "BEGIN CERTIFICATE" not in item.get("ca", "BEGIN CERTIFICATE"):
        yield "has a ca that is not a certificate in PEM", "write the certificate itself, not its path"


def version_faults(version: str) -> Iterator[Fault]:
    if not VERSION.fullmatch(version):
        yield f"{version!r} is not an exact version", "write the chart's version, such as 1.2.3"


def _item_faults(item: Mapping[str, Any]) -> Iterator[Fault]:
    state = item.get("state", "present")
    for key in ("name", "namespace", *(["chart"] if state == "present" else [])):
        if key not in item:
            yield f"has no {key}", "write name, namespace, chart and version"
    if "name" in item and not (is_dns_name(item["name"]) and len(item["name"]) <= LONGEST_NAME):
        yield "is not a name that Helm accepts", f"write at most {LONGEST_NAME} lower-case letters, digits and hyphens"
    if "namespace" in item and ("." in item["namespace"] or not is_dns_name(item["namespace"])):
        yield f"has the invalid namespace {item['namespace']!r}", "write lower-case letters, digits and hyphens"
    if state not in ("present", "absent"):
        yield f"has the state {state!r}", "write present or absent"
    if item.get("timeout", 1) < 1:
        yield "has a timeout below one second", "write a positive number of seconds"
    if state == "present" and "chart" in item:
        yield from _source_faults(item)
        if "version" in item:
            yield from ((f"has a wrong version: {wrong}", write) for wrong, write in version_faults(item["version"]))
        elif is_remote(item):
            yield "has no version", "write the chart's exact version, so that every run installs the same"


def release_faults(items: Sequence[Mapping[str, Any]], keys: Mapping[str, str] | None = None) -> Iterator[Fault]:
    """Of cluster_charts."""
    for number, item in enumerate(map(normalized, items), 1):
        name = item["name"] if isinstance(item.get("name"), str) else f"entry {number}"
        yield from ((f"{name} {wrong}", write) for wrong, write in list(_key_faults(item, keys or KEYS)) or _item_faults(item))
    names = Counter(f"{item['namespace']}/{item['name']}" for item in items if item.get("name") and item.get("namespace"))
    yield from ((f"has {name} {count} times", "write each release once") for name, count in names.items() if count > 1)


def source_faults(given: Mapping[str, Any]) -> Iterator[Fault]:
    """Of cluster_pod_network_chart."""
    moved = [(f"has the key {key}", f"write cluster_pod_network_{key}") for key in ("version", "values", "timeout") if key in given]
    item = normalized({"chart": "chart", **normalized(given)})
    yield from moved or list(_key_faults(item, SOURCE_KEYS)) or _source_faults(item)


def helm_version_faults(version: str) -> Iterator[Fault]:
    if not (VERSION.fullmatch(version) and version.startswith("4.")):
        yield f"{version!r} is not a version of Helm 4", "write one such as 4.3.2"
