"""The feature gates of a release, from its sources: `--help` omits those that are GA or locked."""

from __future__ import annotations

import re
from collections.abc import Iterable

import yaml

from ..bundle.progress import BundleError

Gates = dict[str, bool | None]
"""The value that each gate is locked to, or None if it can be set."""

LIFECYCLE_LIST = "k8s.io/kubernetes/test/compatibility_lifecycle/reference/versioned_feature_list.yaml"
# What the minors have in its place that are older than that list.
BEFORE_THE_LIST = {
    31: [f"k8s.io/{package}/features/kube_features.go" for package in ("kubernetes/pkg", "apiserver/pkg", "controller-manager/pkg", "component-base/metrics")],
    32: ["k8s.io/kubernetes/test/featuregates_linter/test_data/versioned_feature_list.yaml"],
}
# The gates that the list lacks.
GO_FILES = ("k8s.io/client-go/features/known_features.go", "k8s.io/component-base/logs/api/v1/kube_features.go")
CONSTANTS = "k8s.io/kubernetes/pkg/features/kube_features.go"
KUBEADM_FILE = "k8s.io/kubernetes/cmd/kubeadm/app/features/features.go"
# k8s.io/component-base/featuregate adds them to every component.
GROUPS: Gates = {"AllAlpha": None, "AllBeta": None}


def _current(stages: Iterable[tuple[str, bool, bool]], minor: int) -> list[bool | None]:
    """Given version, default and lock of each stage, return the locked value of the stage that applies; nothing if all stages are later ones."""
    reached = [(int(version.split(".")[1]), default if locked else None) for version, default, locked in stages if int(version.split(".")[1]) <= minor]
    return [max(reached, key=lambda stage: stage[0])[1]] if reached else []


def of_lifecycle_list(text: str, minor: int) -> Gates:
    return {
        gate["name"]: value
        for gate in yaml.safe_load(text)
        for value in _current(((spec["version"], spec["default"], spec["lockToDefault"]) for spec in gate["versionedSpecs"]), minor)
    }


def of_go_file(text: str, minor: int) -> Gates:
    """Read the map of a Go file whose entries are `Name: {Default: ...}`, or `Name: {{Version: ..., Default: ...}, ...}`."""
    code = re.sub(r"(?m)^\s*//.*$", "", text)
    gates: Gates = {}
    for name, body in re.findall(r"(\w+):\s*\{((?:\s*\{[^{}]*\},?)+\s*|[^{}]*)\}", code):
        specs = [spec for spec in re.findall(r"[^{}]+", body) if "Default:" in spec]
        stages = [
            ((re.findall(r'"(1\.\d+)"', spec) or ["1.0"])[0], bool(re.search(r"\bDefault:\s*true", spec)), "LockToDefault: true" in spec) for spec in specs
        ]
        gates.update((name, value) for value in _current(stages, minor))
    if not gates:
        raise BundleError("a file of GO_FILES in lab/schemas/gates.py defines no feature gate in a form that is known there")
    return gates


def by_their_names(gates: Gates, constants: str) -> Gates:
    """Before Kubernetes 1.35, the sources list a gate by its constant, and a few have another name."""
    names = dict(re.findall(r'(\w+)\s+featuregate\.Feature\s+=\s+"(\w+)"', constants))
    return {names.get(name, name): lock for name, lock in gates.items()}


def of_kubeadm(text: str) -> list[str]:
    found = re.search(r"(?ms)^var InitFeatureGates = FeatureList\{(\}$|.*?^\})", text)
    if not found:
        raise BundleError(f"{KUBEADM_FILE} has no InitFeatureGates: correct lab/schemas/gates.py")
    return sorted(re.findall(r"(?m)^\t(\w+):", found[1]))


def check_against_help(gates: Gates, program: str, text: str) -> None:
    """Fail if a program offers a gate that the sources that were read lack, or lock."""
    wrong = sorted(name for name in re.findall(r"(\w+)=true\|false \(", text) if name not in gates or gates[name] is not None)
    if wrong:
        raise BundleError(f"{program} offers the feature gates {', '.join(wrong)}: add the file that defines them to GO_FILES in lab/schemas/gates.py")
