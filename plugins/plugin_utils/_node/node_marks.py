# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Labels and taints of nodes: what Kubernetes takes for them, and with which of them a node registers."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import CONTROL_PLANE_LABEL
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render import taint_kind, taint_text
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import Fault
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.lists import repeated
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.kubeadm_fields import LABEL_NAME, TAINT_EFFECTS, is_kubelets_label

CONTROL_PLANE_TAINT = {"key": CONTROL_PLANE_LABEL, "effect": "NoSchedule"}
# The flag by which a kubelet labels its node when it registers.
FLAG = "node-labels"

# IsQualifiedName and IsValidLabelValue in staging/src/k8s.io/apimachinery/pkg/util/validation/validation.go of k8s.io/kubernetes.
_WORD = re.compile(LABEL_NAME)
_PREFIX = re.compile(r"[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*")
# What a kubelet sets by itself, again at every start (updateDefaultLabels in pkg/kubelet/kubelet_node_status.go), and what makes a control plane of a node.
_KUBERNETES_OWN = (*(f"{prefix}kubernetes.io/{name}" for prefix in ("", "beta.") for name in ("os", "arch")), "kubernetes.io/hostname", CONTROL_PLANE_LABEL)
# Taints that the node lifecycle controller sets and takes away by what a node does (pkg/controller/nodelifecycle).
_OF_CONDITIONS = re.compile("node[.]kubernetes[.]io/(not-ready|unreachable|unschedulable|network-unavailable|(memory|disk|pid)-pressure)")

# With them a node begins, until whoever it has to wait for takes them away: the agent of a pod network or of a storage driver, the controller of a cloud.
_OF_BEGINNERS = re.compile("[^=:]+/(agent-not-ready|uninitialized)[=:]")


def is_passing(taint: str) -> bool:
    """Whether a taint is meant for new nodes alone, and is not set again where it is gone."""
    return _OF_BEGINNERS.match(taint) is not None


def _key_faults(key: str) -> Iterator[Fault]:
    prefix, slash, name = key.rpartition("/")
    if not _WORD.fullmatch(name) or (slash and (len(prefix) > 253 or not _PREFIX.fullmatch(prefix))):
        yield f"has {key!r}, which cannot be a key", "write up to 63 letters, digits, -, _ and ., after a DNS name and a slash where wanted: example.org/gpu"


def _value_faults(key: str, value: str) -> Iterator[Fault]:
    if value and not _WORD.fullmatch(value):
        yield f"has {key} with {value!r}, which cannot be its value", "write up to 63 letters, digits, -, _ and ., with a letter or digit at both ends"


def label_faults(value: Mapping[str, str]) -> Iterator[Fault]:
    """What Kubernetes would refuse of labels."""
    for key, text in value.items():
        yield from _key_faults(str(key))
        yield from _value_faults(str(key), text)
        if key in _KUBERNETES_OWN:
            yield f"has {key}, which Kubernetes sets itself", "leave it out"


def taint_faults(value: Sequence[str]) -> Iterator[Fault]:
    """What Kubernetes would refuse of taints, and of two that exclude each other."""
    for text in value:
        if re.search(r":[A-Za-z]+[,\s]", text):
            yield f"has {text!r}, which is more than one", "write each taint as an item of the list"
            continue
        marked, colon, effect = text.rpartition(":")
        if not colon or effect not in TAINT_EFFECTS:
            yield f"has {text!r}, which has no effect", f"write key=value:effect, with one of {', '.join(TAINT_EFFECTS)}"
            continue
        key, _equals, word = marked.partition("=")
        yield from _key_faults(key)
        yield from _value_faults(key, word)
        if _OF_CONDITIONS.fullmatch(key):
            yield f"has {key}, which Kubernetes sets itself", "leave it out"
    kinds = [taint_kind(text) for text in value]
    for kind in repeated(kinds):
        yield f"has {kind} more than once", "write it once; a key has one value for each effect"


def provider_id_faults(value: str) -> Iterator[Fault]:
    """Each provider has its own form. systemd splits the kubelet's flags at spaces, and takes quotes and backslashes out of them."""
    if not value.isprintable() or re.search(r"""[\s"'\\`$]""", value):
        yield f"{value!r} has a space, a quote or another character that no provider ID has", "write one such as aws:///eu-west-1a/i-0123456789abcdef0"


def as_taint(text: str) -> dict[str, str]:
    """A taint as kubeadm's documents have it."""
    marked, _colon, effect = text.rpartition(":")
    key, _equals, value = marked.partition("=")
    return {"key": key, **({"value": value} if value else {}), "effect": effect}


def canonical_taints(value: Sequence[str]) -> list[str]:
    """Taints as `kubectl taint` writes them: without `=` where there is no value."""
    return [taint_text(as_taint(text)) for text in value]


def named_twice(node_config: Mapping[str, Any], labels: Mapping[str, str], taints: Sequence[str]) -> list[str]:
    """The labels and taints that kubeadm's own document of a node has as well."""
    registration = node_config.get("nodeRegistration") or {}
    values = [flag["value"] for flag in registration.get("kubeletExtraArgs") or [] if flag["name"] == FLAG]
    there = marks(
        {text.partition("=")[0]: "" for value in values for text in value.split(",")},
        [taint_text(taint) for taint in registration.get("taints") or []],
    )
    return [mark for mark in marks(labels, taints) if mark in there]


def marks(labels: Mapping[str, str], taints: Sequence[str]) -> list[str]:
    """What a node's annotation remembers as the inventory's: labels by their keys, taints by key and effect."""
    return [*labels, *map(taint_kind, taints)]


def registered(registration: dict[str, Any], labels: Mapping[str, str], taints: Sequence[str], control_plane: bool) -> dict[str, Any]:
    """kubeadm's nodeRegistration with labels and taints beside those that it has; without the labels that only an administrator may set."""
    flags = registration["kubeletExtraArgs"]
    given = [flag["value"] for flag in flags if flag["name"] == FLAG and flag["value"]]
    own = [f"{key}={value}" for key, value in labels.items() if is_kubelets_label(key)]
    if own:
        flags = [*(flag for flag in flags if flag["name"] != FLAG), {"name": FLAG, "value": ",".join([*given, *own])}]
    # Where kubeadm is told of any, it leaves its own out.
    default = [CONTROL_PLANE_TAINT] if control_plane else []
    told = registration.get("taints")
    others = [taint for taint in (default if told is None else told) if taint_kind(taint_text(taint)) not in map(taint_kind, taints)]
    beside = {"taints": [*others, *map(as_taint, taints)]} if taints else {}
    return {**registration, "kubeletExtraArgs": flags, **beside}
