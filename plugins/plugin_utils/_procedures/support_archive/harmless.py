# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which names and values are known to be harmless, and which names announce a secret."""

from __future__ import annotations

import functools
import re

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.release_output import SECRET_NAME
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas import tables

_ALSO_SECRET = re.compile(
    r"(?:(?:^|[-_.])(?:pass|auth|authorization|cookie)|[-_]pwd|key-data|access_key_id|(?:certificate|encryption)[-_]?key)$", re.IGNORECASE
)
# Of crictl, kubectl, klog, CoreDNS and earlier kubelets, which the tables lack.
_OTHER_FLAGS = ("v", "conf", "namespace", "output", "server", "runtime-endpoint", "pod-infra-container-image")
# The components' flags that can carry a credential, though their names do not say so.
_OPEN_ENDED_FLAGS = ("manifest-url", "manifest-url-header", "discovery", "discovery-user", "oidc-client-id", "oidc-required-claim")

# Variables whose values are words of any log. They are dropped like all others, but not searched for.
COMMON_VARIABLE = re.compile(
    r"PATH|LANG\w*|LC_\w+|USER|LOGNAME|INVOCATION_ID|JOURNAL_STREAM|MEMORY_PRESSURE_\w+|OTEL_SERVICE_NAME|(?i:no_proxy)|GO(?:MEMLIMIT|DEBUG)|HAPROXY_\w+"
    r"|\w*(?:HOST_?NAME|NODE_?NAME|POD_NAME|NAMESPACE|SERVICE_HOST)|(?:DATASTORE|CLUSTER)_TYPE|IP6?(?:_AUTODETECTION_METHOD)?|(?:FELIX|CALICO|CNI)_\w+"
    r"|ENABLED_CONTROLLERS|Host"
)
PATH = re.compile(r"(?:unix://)?/(?:etc|var|run|usr|opt|bin|sbin|lib|proc|sys|dev|host|home|root|tmp)(?:/[\w.@-]*)*")
_ADDRESS = r"(?:\d+(?:\.\d+){3}|\[?(?=[\da-f:]*::|(?:\w+:){7})[\da-f:]+\]?)(?:[:/]\d+)?"
# The same for values: paths, addresses, versions, references to variables, and Kubernetes' own names.
COMMON_VALUE = re.compile(
    rf"{PATH.pattern}|{_ADDRESS}(?:,{_ADDRESS})*|v?\d+\.\d+\.\d+|\$[({{]?[A-Z_]+[)}}]?|(?:apiVersion|kind): \S+|[a-z.]*(?:k8s|kubernetes)\.io\b[\w./:-]*"
    r"|kubernetes|containerd|keepalived|(?:kube|calico|cilium)-[a-z-]+|cluster\.local|localhost|disabled"
)
# Below a key such as `secret` or `credentials`, these only refer to a secret or describe it.
REFERENCES = ("name", "secretName", "namespace", "items", "defaultMode", "kind", "mark", "user", "username")
# Of health checks.
PARAMETERS = ("exclude", "serializable", "verbose", "timeout")
ANNOTATION = re.compile(
    r"(?:(?:kubeadm\.|kubeadm\.alpha\.|node\.alpha\.|volumes\.)?kubernetes\.io|projectcalico\.org|cni\.projectcalico\.org|quorum\.kubeadm)/"
)


def names_secret(name: str) -> bool:
    """Whether the name of a key, a flag or a variable says that its value is secret."""
    return bool(SECRET_NAME.search(name) or _ALSO_SECRET.search(name))


def names_secrets(name: str) -> bool:
    """The same for a list or a mapping. Those of service account tokens and bootstrap tokens have their settings."""
    return bool(SECRET_NAME.search(name.removesuffix("s"))) and not name.startswith(("serviceAccount", "bootstrap"))


@functools.cache
def _flags() -> frozenset[str]:
    kinds = (kind for release in tables.newest_first() for program in release["flags"].values() for kind in program.items())
    known = {name for kind, names in kinds for name in names if kind != "string" or not names_secret(name)}
    return frozenset(known.union(_OTHER_FLAGS).difference(_OPEN_ENDED_FLAGS))


def is_harmless_flag(name: str) -> bool:
    """Whether Kubernetes or etcd has this flag, and its value is no credential."""
    return name.lstrip("-") in _flags()
