# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the text of a manifest, a kubeconfig or a file of the kubelet is whole."""

from __future__ import annotations

import functools
import re
from pathlib import Path
from typing import Any, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_parser
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.key_pairs import decoded

MISSING, EMPTY, BINARY, INCOMPLETE = "is missing", "is empty", "contains binary data", "is cut short or malformed"
NOT_TEXT = re.compile("[\0-\x08\x0e-\x1f\ufffd]")
_MALFORMED = (ValueError, LookupError, TypeError, AttributeError)


def describe(path: Path) -> str:
    """Say how a file is damaged that cannot be used."""
    text = text_of(path)
    return MISSING if not path.is_file() else EMPTY if not text.strip() else BINARY if NOT_TEXT.search(text) else INCOMPLETE


@functools.lru_cache(maxsize=64)
def document(text: str) -> dict[str, Any]:
    """Return the first mapping of a YAML text; an empty one if it cannot be read. Callers share it."""
    try:
        found = [] if NOT_TEXT.search(text) else [yaml_parser.as_data(node) for node in yaml_parser.parse(text)]
    except ValueError:
        return {}
    return next((one for one in found if isinstance(one, dict)), {})


def is_manifest(text: str) -> bool:
    """Tell whether a manifest is whole. Most parts of one are valid YAML too, but its volumes come last."""
    pod = document(text)
    try:
        containers, volumes = pod["spec"]["containers"], {volume["name"] for volume in pod["spec"]["volumes"]}
        mounted = {mount["name"] for container in containers for mount in container.get("volumeMounts") or []}
        if len(volumes) < len(pod["spec"]["volumes"]):
            return False
        return bool(pod["kind"] == "Pod" and pod["metadata"]["name"] and containers[0]["image"] and volumes and mounted <= volumes)
    except _MALFORMED:
        # The parser does not resolve merge keys.
        return bool(pod) and "<<:" in text


def is_kubelet_configuration(text: str) -> bool:
    """Tell whether config.yaml is whole. kubeadm sorts its fields and writes every duration, of which this one comes last."""
    fields = document(text)
    by_kubeadm = all(name in fields for name in ("cpuManagerReconcilePeriod", "fileCheckFrequency", "httpCheckFrequency"))
    return fields.get("kind") == "KubeletConfiguration" and (not by_kubeadm or str(fields.get("volumeStatsAggPeriod", "")).endswith(("s", "m", "h")))


def is_kubelet_flags(text: str) -> bool:
    """Tell whether kubeadm-flags.env is whole."""
    return "\0" not in text and re.search(r"""^\s*KUBELET_KUBEADM_ARGS=(?:"[^"]*"|[^"])""", text, re.MULTILINE) is not None


class Credentials(NamedTuple):
    """The PEM that a kubeconfig embeds or names."""

    authority: str | None
    certificate: str | None
    key: str | None
    files: frozenset[str]
    """The paths of certificate and key, unless they are embedded."""


def credentials(text: str, root: Path, directory: Path) -> Credentials | None:
    """Return those of a kubeconfig's current context; None if it is not whole. A user with a token or a plugin has no certificate."""
    config = document(text)

    def named(kind: str, name: str) -> Any:
        return {entry["name"]: entry for entry in config[f"{kind}s"]}[name][kind]

    def pem(fields: Any, name: str) -> str | None:
        if fields.get(f"{name}-data"):
            return decoded(fields[f"{name}-data"])
        path = fields.get(name)
        return text_of(root / path[1:] if path.startswith("/") else directory / path) if path else None

    try:
        context = named("context", config["current-context"])
        cluster, user = named("cluster", context["cluster"]), named("user", context["user"])
        files = frozenset(user[name] for name in ("client-certificate", "client-key") if user.get(name))
        found = Credentials(pem(cluster, "certificate-authority"), pem(user, "client-certificate"), pem(user, "client-key"), files)
        return found if cluster["server"] and any(user.values()) and (found.certificate is None) == (found.key is None) else None
    except _MALFORMED:
        return None
