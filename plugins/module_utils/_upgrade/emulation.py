# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An upgrade on trial in a static pod manifest: a newer image, the flag --emulated-version, and a label with the version to return to.

The label tells a trial from an owner's own use of that flag. Nothing else records a trial.
"""

from __future__ import annotations

import re
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused

COMPONENTS = ("kube-apiserver", "kube-controller-manager", "kube-scheduler")
LABEL = "quorum.kubeadm/trial-from"
FLAG = "--emulated-version"
# With the others, an API server may store what the old version cannot read.
CONFLICTING_FLAGS = (FLAG, "--min-compatibility-version", "--emulation-forward-compatible", "--runtime-config-emulation-forward-compatible")
_LABELS = ("metadata", "labels")
_CONTAINER = ("spec", "containers", yaml_reader.ITEM)
_IMAGE = re.compile(rf"(?:^|/)(?:{'|'.join(COMPONENTS)})[\w-]*:v(\d+\.\d+\.\d+)$")


class Emulation(NamedTuple):
    """The version of the cluster, and that of the program which emulates it."""

    old: str
    new: str


def _image(manifest: str) -> yaml_reader.Entry | None:
    return next((one for one in yaml_reader.scalars(manifest) if one.path == (*_CONTAINER, "image") and _IMAGE.search(one.value)), None)


def image(manifest: str) -> str:
    """Return the component's image; empty unless its tag is a release of Kubernetes."""
    found = _image(manifest)
    return found.value if found else ""


def _tag(manifest: str) -> str:
    return image(manifest).rpartition(":v")[2]


def read(manifest: str) -> Emulation | None:
    """Return the trial that a manifest is on. Without the flag it is on none, since the new version has then been in effect."""
    old = re.fullmatch(r"v((\d+\.\d+)\.\d+)", yaml_reader.first(manifest, LABEL) or "") if LABEL in manifest else None
    if old and _tag(manifest) and f"{FLAG}={old[2]}" in yaml_reader.values(manifest, yaml_reader.ITEM):
        return Emulation(old[1], _tag(manifest))
    return None


def version(manifest: str) -> str:
    """Return the release that the component behaves as; empty if its image does not tell."""
    trial = read(manifest)
    return trial.old if trial else _tag(manifest)


def _plain(manifest: str, release: str) -> str:
    """Return the manifest with the image of a release, and without label and flag."""
    for one in reversed(yaml_reader.scalars(manifest)):
        if one.path == (*_LABELS, LABEL) or one.value.startswith(f"{FLAG}="):
            manifest = yaml_reader.remove(manifest, one)
    found = _image(manifest)
    if found is None:
        raise Refused("its image has a digest, or a tag that is not a release of Kubernetes")
    written = manifest[found.node.start : found.node.end]
    return yaml_reader.replace(manifest, [(found.node.start, found.node.end, written.replace(f":v{_tag(manifest)}", f":v{release}"))])


def _line_after(manifest: str, entry: yaml_reader.Entry | None, text: str) -> tuple[int, int, str]:
    """Return the change that adds a line with the indentation of an entry."""
    if entry is None or entry.flow:
        raise Refused("its labels and its command are not written one to a line, as kubeadm writes them")
    start, end = (entry.key or entry.node).start, manifest.find("\n", entry.node.end) + 1
    return end, end, f"{manifest[yaml_reader.line_start(manifest, start) : start]}{text}\n"


def applied(manifest: str, trial: Emulation | None) -> str:
    """Return the manifest on this trial, or unchanged for None. Raises Refused."""
    if trial is None or read(manifest) == trial:
        return manifest
    plain = _plain(manifest, trial.new)
    entries = yaml_reader.scalars(plain)
    label = next((one for one in entries if one.path == (*_LABELS, "component")), None)
    program = next((one for one in entries if one.path == (*_CONTAINER, "command", yaml_reader.ITEM) and one.value.endswith(COMPONENTS)), None)
    flag = f"{FLAG}={trial.old.rpartition('.')[0]}"
    return yaml_reader.replace(plain, [_line_after(plain, label, f"{LABEL}: v{trial.old}"), _line_after(plain, program, flag)])


def reverted(manifest: str) -> str:
    """Return the manifest without its trial; what else has changed in it meanwhile stays."""
    trial = read(manifest)
    return _plain(manifest, trial.old) if trial else manifest
