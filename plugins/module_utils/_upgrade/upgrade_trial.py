# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Put the components of a control plane on trial, take them back, and tell how they are."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Failed, Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import old_manifests, static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import Check
from ansible_collections.quorum.kubeadm.plugins.module_utils._upgrade import emulation


class ComponentTrial(TypedDict):
    """The facts about a component that is on trial."""

    old: str
    new: str
    healthy: bool


def manifests(root: Path) -> dict[str, str]:
    """Return the manifests by component; a missing one is empty."""
    return {name: text_of(root / static_pods.manifest_of(name)) for name in emulation.COMPONENTS}


def read_trial(root: Path) -> dict[str, ComponentTrial]:
    """Return the components that are on trial."""
    trials = {name: trial for name, text in manifests(root).items() if (trial := emulation.read(text))}
    return {name: ComponentTrial(old=old, new=new, healthy=static_pods.why_unhealthy(name, root) is None) for name, (old, new) in trials.items()}


def on_trial(component: str, manifest: str, version: str) -> str:
    """Return the manifest on trial of a version, or raise Refused."""
    old, flags = emulation.version(manifest), yaml_reader.values(emulation.reverted(manifest), yaml_reader.ITEM)
    try:
        if not manifest:
            raise Refused("it is missing")
        if own := [flag for flag in flags if flag.startswith(emulation.CONFLICTING_FLAGS)]:
            raise Refused(f"it already has the flag {own[0]}")
        if old and not version.startswith(f"1.{int(old.split('.')[1]) + 1}."):
            raise Refused(f"it has {old}, and {version} is not a release of the next minor version")
        return emulation.applied(manifest, emulation.Emulation(old, version))
    except Refused as error:
        raise Refused(f"/{static_pods.manifest_of(component)} cannot be put on trial: {error}. Correct that, or upgrade without a trial") from None


def _run(wanted: Mapping[str, str], timeout: float, root: Path) -> None:
    """All at once, as at a boot: the others cannot work while their API server restarts anyway."""
    there, stale = manifests(root), {}
    for name, text in wanted.items():
        running = static_pods.processes(name, root)
        emulates = any(flag.startswith(emulation.FLAG) for flag in yaml_reader.values(text, yaml_reader.ITEM))
        # A killed run may have written the manifest, and the kubelet not have acted yet.
        stale[name] = [one.pid for one in running if text != there[name] or any(flag.startswith(emulation.FLAG) for flag in one.command) != emulates]
        if text != there[name]:
            old_manifests.replace_manifest(root, name, text)
    for name, pids in stale.items():
        static_pods.wait_up(name, pids, timeout, root)


def replace_components(
    wanted: Mapping[str, str], fallback: Mapping[str, str], timeout: float, root: Path, keep_slow: bool = False, check: Check = lambda: None
) -> None:
    """Run these manifests. If a component does not start or the check fails, run the fallback, and raise Failed. With `keep_slow`, a slow one keeps them."""
    try:
        _run(wanted, timeout, root)
        check()
    except static_pods.NotUp as error:
        if keep_slow and isinstance(error, static_pods.StillStarting):
            raise Failed(f"{error}\nThe node keeps the old version. When it is ready, run the same command again.", restored=False) from None
        if fallback == wanted:
            raise Failed(str(error), restored=False) from None
        try:
            _run(fallback, timeout, root)
        except static_pods.NotUp as again:
            raise Failed(f"{error}\nThe previous manifests are back, but the control plane is not healthy with them either: {again}", restored=False) from None
        raise Failed(f"{error}\nThe previous manifests are back on this node, and its control plane is healthy again.", restored=True) from None
