# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Read manifests the way kubectl does. PyYAML is needed, so this runs on the controller only."""

from __future__ import annotations

import re
import string
from pathlib import Path
from typing import Any, List, Tuple
from urllib.error import HTTPError
from urllib.parse import quote, urlsplit

import yaml
from ansible.module_utils.urls import ConnectionError as UrlConnectionError
from ansible.module_utils.urls import SSLValidationError, open_url
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.manifests import ManifestError, flatten
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import DOWNLOAD_FAILURES
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.files import read_file, read_stream
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.values import FILE, SMALLER
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls.logins import logged_in, login_of, masked_message, without_login
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls.redirects import opened
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.containers import containers_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.encodings import decoded
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.yaml_limits import yaml_excess
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle.mentioned_images import mentioned_images

# The C parser reads a manifest of 10,000 lines in a fraction of the pure one's seconds.
_Base: Any = getattr(yaml, "CSafeLoader", yaml.SafeLoader)


class ManifestLoader(_Base):  # type: ignore[misc]
    """YAML as Kubernetes reads it: no dates, no base-60 numbers, and `=` is a string."""

    yaml_implicit_resolvers = {
        first: [(tag, pattern) for tag, pattern in resolvers if tag.rpartition(":")[2] not in ("timestamp", "value", "int", "float")]
        for first, resolvers in _Base.yaml_implicit_resolvers.items()
    }


ManifestLoader.add_implicit_resolver("tag:yaml.org,2002:int", re.compile(r"^[-+]?(?:0b[01]+|0x[0-9a-fA-F]+|0[0-7]*|[1-9][0-9]*)$"), list("-+0123456789"))
ManifestLoader.add_implicit_resolver(
    "tag:yaml.org,2002:float",
    re.compile(r"^[-+]?(?:[0-9]+\.[0-9]*(?:[eE][-+]?[0-9]+)?|\.[0-9]+(?:[eE][-+]?[0-9]+)?|[0-9]+[eE][-+]?[0-9]+|\.inf)$|^\.nan$"),
    list("-+.0123456789"),
)


SUFFIXES = (".yaml", ".yml", ".json")


class Unreadable(ManifestError):
    """A URL that does not lead to a manifest."""


def is_url(source: str) -> bool:
    """Whether a manifest is not read from a path of the controller."""
    return source.startswith(("http://", "https://", "file://"))


def _encoded(url: str) -> str:
    """A browser shows spaces and letters outside ASCII, which a request cannot have."""
    parts = urlsplit(url.strip())
    return parts._replace(path=quote(parts.path, string.punctuation), query=quote(parts.query, string.punctuation)).geturl()


def download(url: str, timeout: float) -> str:
    """The text behind a URL, within so many seconds; raises Unreadable."""
    login, url = login_of(url), without_login(url)
    try:
        with opened(open_url, logged_in(_encoded(url), **login) if login else _encoded(url), timeout=timeout, http_agent="quorum.kubeadm") as answer:
            return decoded(read_stream(answer))
    except HTTPError as error:
        raise Unreadable(f"{masked_message(url)} answered {error.code} {error.reason}: write a URL or path the controller can read") from error
    except (*DOWNLOAD_FAILURES, SSLValidationError, UrlConnectionError, ValueError) as error:
        reason = getattr(error, "reason", None) or error
        raise Unreadable(masked_message(f"{url} cannot be read from the controller: {reason}; a path or a mirror's URL can be used instead")) from None


def texts(path: Path, source: str) -> List[Tuple[str, str]]:
    """The manifests in a file or in a directory, by name, each with what to call it; raises ManifestError."""
    try:
        if not path.is_dir():
            return [(source, decoded(read_file(path)))]
        files = sorted(entry for entry in path.iterdir() if entry.suffix in SUFFIXES)
        if not files:
            raise ManifestError(f"The directory {source} on the controller holds no manifest (*.yaml, *.yml, *.json)")
        if sum(entry.stat().st_size for entry in files) > FILE.size:
            raise ManifestError(f"The directory {source} on the controller {FILE.too_large}")
        return [(str(entry), decoded(read_file(entry))) for entry in files]
    except (OSError, UnicodeDecodeError) as error:
        raise ManifestError(f"{source} cannot be read on the controller: {error}") from error


def documents(source: str, timeout: float = 30) -> List[KubernetesObject]:
    """The objects behind a URL or an absolute path; raises ManifestError."""
    found = [(masked_message(without_login(source)), download(source, timeout))] if is_url(source) else texts(Path(source), source)
    return [document for name, text in found for document in parse_manifest(text, name)]


def parse_manifest(text: str, source: str) -> List[KubernetesObject]:
    """The objects of a manifest's text; errors name the source."""
    if found := yaml_excess(text):
        raise ManifestError(f"{source} {found.wrong}; {SMALLER}")
    try:
        return flatten(yaml.load_all(text, Loader=ManifestLoader), source)
    except yaml.YAMLError as error:
        raise ManifestError(f"{source} is not YAML: {error}") from error


def images_of(objects: List[KubernetesObject]) -> List[str]:
    """Those of containers, and those that an operator may start; each once."""
    return sorted({container["image"] for container in containers_of(objects)} | mentioned_images(objects))
