# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of edits."""

from __future__ import annotations

import json
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits import addon_edits, fields
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits.kubeadm_objects import DEPLOYMENT, IMAGES, name_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, as_list

from builders.machines import objects

MEMORY = (*IMAGES[DEPLOYMENT][:-1], *fields.dotted("resources.limits.memory"))


def stage(name: str) -> dict[str, Any]:
    return {name_of(one): one for one in objects(f"edits/{name}.json")}


def changed(document: Any, path: fields.FieldPath, value: Any, manager: str = "") -> Any:
    """With a manager, that one owns this field and nobody any other."""
    fields.put(document, [fields.Edit(path, value)])
    tree: dict[str, Any] = {}
    for step in reversed(path):
        tree = {step: tree}
    if manager:
        document["metadata"]["managedFields"] = [{"manager": manager, "fieldsV1": tree}]
    return document


class Cluster:
    """Answers with captured objects, and records patches."""

    def __init__(self, name: str) -> None:
        self.live, self.denies = stage(name), False
        self.patches: dict[str, Any] = {}
        self.pods: list[Any] = []
        self.secrets: list[Any] = []
        self.deleted: list[str] = []
        self.kubectl = Kubectl("admin.conf", Deadline(1), self.ask)

    def ask(self, argv: Sequence[str], stdin: str | None, _seconds: float) -> Result:
        if "pods" in argv:
            self.deleted += [word for word in argv[5:] if "delete" in argv and not word.startswith("--")]
            return Result(0, as_list(self.pods), "")
        if "secrets" in argv:
            return Result(0, as_list(self.secrets), "")
        if "--raw" in argv:
            items = [one for one in self.live.values() if f"/{one['kind'].lower()}s?" in argv[5]]
            return Result(0, json.dumps({"kind": "List", "items": items}), "")
        if "--local" in argv:
            return Result(0, "\n".join(map(json.dumps, stage("rendered").values())), "")
        if "--dry-run=server" in argv:
            given = json.loads(stdin or "")
            return Result(0, json.dumps(stage("untouched")[name_of(given.get("items", [given])[0])]), "")
        if "patch" in argv:
            self.patches[argv[4]] = json.loads(stdin or "")
            return Result(int(self.denies), "", "denied")
        return Result(0, as_list(list(self.live.values())), "")

    @staticmethod
    def kubeadm(argv: Sequence[str], stdin: str | None = None) -> Result:
        return Result(0, "kind: List", "")

    def report(self) -> dict[str, Any]:
        return addon_edits.report(self.live, addon_edits.find(self.live, None, self.kubeadm, self.kubectl, Path("/nonexistent"), earlier=True))

    def keeping(self, root: Path) -> Any:
        return addon_edits.keeping(["coredns", "kube-proxy"], None, self.kubeadm, self.kubectl, root)
