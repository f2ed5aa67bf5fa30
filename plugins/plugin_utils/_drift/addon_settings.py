# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The owner's edits of CoreDNS and kube-proxy: those that are kept, and those that kubeadm would undo."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits.kubeadm_objects import DAEMON_SET, DEPLOYMENT, OBJECTS, PATCH_TARGETS, split_image
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import abridged
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.inventory_lines import Findings, Template
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.upgrade import minor

SHOWN = 8
# The first minor whose kubeadm takes patches for kube-proxy.
PROXY_PATCHES_SINCE = 37
CLUSTER = "kube-system"
Report = Mapping[str, Any]


def report_in(files: Mapping[str, Mapping[str, Any]]) -> Report:
    """What kubeadm_files returned as `addon_edits`, if possible on a host that could compare them."""
    reports = [answer["addon_edits"] for answer in files.values() if answer.get("addon_edits")]
    return min(reports, key=lambda one: "problem" in one, default={})


def _objects(report: Report, addons: Iterable[str]) -> list[tuple[str, Mapping[str, Any]]]:
    return [(name, report["objects"][name]) for addon in addons for name in OBJECTS[addon] if name in report.get("objects", ())]


def kept(report: Report, addons: Iterable[str] = tuple(OBJECTS)) -> list[str]:
    return [f"{name} has {abridged(one['kept'], SHOWN)}" for name, one in _objects(report, addons) if one["kept"]]


def lost(report: Report, addons: Iterable[str] = tuple(OBJECTS), images: bool = True) -> Iterator[str]:
    if "problem" in report:
        yield f"CoreDNS and kube-proxy could not be compared with what kubeadm would write: {report['problem']}"
    for name, one in _objects(report, addons):
        if one["overridden"]:
            yield f"{name} has {', '.join(one['overridden'])}, which kubeadm would not write with the inventory's cluster_kubeadm_patches"
        if one["image"] and images:
            registry = split_image(one["image"])[0].rpartition("/")[0]
            line = f"dns: {{imageRepository: {registry}}} into cluster_kubeadm_config" if name == DEPLOYMENT else f"cluster_image_repository: {registry}"
            advice = f"write {line}, and run quorum.kubeadm.reconfigure before an upgrade"
            yield f"{name} has the image {one['image']}, and kubeadm would use another repository; {advice}"


def patch_name(name: str, taken: Iterable[str]) -> str:
    """A new file that comes after the other patches of a workload: kubeadm applies them in the order of their names."""
    target = PATCH_TARGETS[name]
    last = max((re.split("[.+]", file)[0] for file in taken if file.startswith(target)), default=target)
    return f"{last}_kept+strategic.yaml"


def check(plan: Mapping[str, Any], report: Report, addons: list[str], discards: bool, findings: Findings, images: bool = True) -> None:
    """Note what becomes of the edits if kubeadm writes these add-ons."""
    findings.kept += kept(report, addons)
    if discards or not addons:
        return
    for problem in lost(report, addons, images):
        findings.add(CLUSTER, problem)
    directory = plan["inputs"]["kubeadm_patches"]
    taken = {os.path.basename(patch["path"]) for patch in plan["nodes"][plan["primary"]]["patches"]}
    for name, one in _objects(report, addons):
        if name == DAEMON_SET and one["scheduling"] and minor(plan["nodes"][plan["primary"]]["version"]) < PROXY_PATCHES_SINCE:
            findings.add(
                CLUSTER,
                f"{name} has {', '.join(one['scheduling'])}, and this kubeadm would start it on every node for a moment, where its rules would stay; "
                "write proxy: {disabled: true} into cluster_kubeadm_config and run quorum.kubeadm.reconfigure first, which leaves kube-proxy to you",
            )
        if one["overridden"]:
            if not directory:
                findings.variables()["cluster_kubeadm_patches"] = Template("{{ inventory_dir }}/.patches")
            findings.files[f"{directory or '.patches'}/{patch_name(name, taken)}"] = one["patch"]
