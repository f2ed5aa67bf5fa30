# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fields of the kubelet's and kube-proxy's documents, compared with upstream's own types."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._schemas.component_fields import (
    CFS_PERIOD,
    KUBE_PROXY_CONFIGURATION,
    KUBELET_CONFIGURATION,
    kube_proxy_faults,
    kubelet_faults,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._schemas.kubeadm_fields import DURATION, TAINTS, ListOf, Number, OneOf, Pattern, Shape

FIXTURES = Path(__file__).parents[2] / "fixtures" / "components"
STRUCTS = {
    name: fields for file in sorted(FIXTURES.glob("*.txt")) for name, *fields in (line.split() for line in file.read_text(encoding="utf-8").splitlines())
}
# By Go's type, what a value is expected to be in the tables; a Duration of the logging configuration may also be nanoseconds.
EXPECTED: dict[str, tuple[Any, ...]] = {
    "bool": ("bool",),
    "string": ("str", OneOf, Pattern),
    "int32": ("int", Number),
    "int64": ("int", Number),
    "float32": ("float",),
    "float64": ("float",),
    "VerbosityLevel": (Number,),
    "Duration": (DURATION, CFS_PERIOD),
    "TimeOrMetaDuration": ("int | str",),
    "QuantityValue": ("int | str",),
    "ResourceList": ("dict[str, Any]",),
    "[]string": ("list[str]",),
    "[]int32": ("list[int]",),
    "map[string]string": ("dict[str, str]", dict),
    "map[string]bool": ("dict[str, bool]",),
    "map[string][]string": ("dict[str, Any]",),
    "[]Taint": (TAINTS,),
}


def fields_of(struct: str) -> dict[str, str]:
    found: dict[str, str] = {}
    for field in STRUCTS[struct]:
        name, _colon, kind = field.partition(":")
        found.update(fields_of(name[1:]) if name.startswith("+") else {name: kind})
    return found


def differences(shape: Mapping[str, Shape], struct: str, path: str = "") -> Iterator[str]:
    """The fields that one side has alone, or that are of another type there."""
    upstream = fields_of(struct)
    yield from (f"{path}{name}" for name in (set(shape) ^ set(upstream)) - {"apiVersion", "kind"})
    for name in set(shape) & set(upstream):
        kind, expected = upstream[name], shape[name]
        inner = {"VModuleConfiguration": "VModuleItem"}.get(kind, kind.removeprefix("[]"))
        if inner in STRUCTS:
            nested = expected.fields if isinstance(expected, ListOf) else expected
            assert isinstance(nested, Mapping), f"{path}{name}"
            yield from differences(nested, inner, f"{path}{name}.")
        elif not any(expected == one or (isinstance(one, type) and isinstance(expected, one)) for one in EXPECTED.get(kind, (OneOf,))):
            yield f"{path}{name}: {kind}"


@pytest.mark.parametrize(
    ("shape", "struct"),
    [(KUBELET_CONFIGURATION, "KubeletConfiguration"), (KUBE_PROXY_CONFIGURATION, "KubeProxyConfiguration")],
    ids=["kubelet", "kube-proxy"],
)
def test_they_are_upstreams(shape: Mapping[str, Shape], struct: str) -> None:
    assert sorted(differences(shape, struct)) == []


def test_what_people_write_is_accepted() -> None:
    """Examples of upstream's documentation, and of the manual."""
    kubelet = {
        "apiVersion": "kubelet.config.k8s.io/v1beta1",
        "kind": "KubeletConfiguration",
        "maxPods": 200,
        "evictionHard": {"memory.available": "500Mi", "nodefs.available": "10%"},
        "evictionSoftGracePeriod": {"memory.available": "1m30s"},
        "kubeReserved": {"cpu": "500m", "memory": "1Gi", "ephemeral-storage": "1.5Gi", "pid": "1000"},
        "shutdownGracePeriod": "30s",
        "featureGates": {"NodeSwap": True},
        "memorySwap": {"swapBehavior": "LimitedSwap"},
        "registerWithTaints": [{"key": "dedicated", "value": "db", "effect": "NoSchedule"}],
        "logging": {"format": "json", "flushFrequency": "5s", "verbosity": 3},
        "reservedMemory": [{"numaNode": 0, "limits": {"memory": "1100Mi"}}],
        "podPidsLimit": -1,
        "memoryThrottlingFactor": 0.9,
    }
    assert list(kubelet_faults(kubelet)) == []
    assert list(kube_proxy_faults({"mode": "ipvs", "ipvs": {"strictARP": True, "tcpTimeout": "0s"}, "conntrack": {"maxPerCore": 0}})) == []
