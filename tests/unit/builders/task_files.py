# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads playbooks and task files, and follows their includes and imports."""

from __future__ import annotations

import itertools
import re
from collections.abc import Iterator
from dataclasses import fields
from functools import cache
from pathlib import Path
from typing import Any

import yaml

from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.pod_network_chart import VALUES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs

ROOT = Path(__file__).parents[3]
FILES = [ROOT / "site.yml", *sorted(ROOT.glob("playbooks/**/*.yml")), *sorted(ROOT.glob("roles/*/tasks/*.yml"))]


@cache
def read(path: Path) -> list[dict[str, Any]]:
    return yaml.load(path.read_text(encoding="utf-8"), yaml.CSafeLoader)


def plays_of(playbook: str) -> list[dict[str, Any]]:
    """The plays of a file in playbooks/, with those of the playbooks that it imports."""
    entries, folder = read(ROOT / "playbooks" / playbook), Path(playbook).parent
    return [play for entry in entries for play in ([entry] if "hosts" in entry else plays_of(str(folder / arguments(entry, "import_playbook"))))]


def tasks(entries: list[dict[str, Any]]) -> Iterator[dict[str, Any]]:
    """All entries, also those within plays and blocks."""
    for entry in entries:
        yield entry
        yield from tasks([task for name in ("tasks", "block", "rescue", "always") for task in entry.get(name, [])])


def arguments(task: dict[str, Any], *actions: str) -> Any:
    """What a task gives to the one of these built-in actions that it has, or None."""
    return next((task[f"ansible.builtin.{action}"] for action in actions if f"ansible.builtin.{action}" in task), None)


def passed(variable: str, to: str) -> list[str]:
    """The values of a variable wherever a file of that name is included or imported with it."""
    every = [task for path in FILES for task in tasks(read(path)) if variable in task.get("vars", {})]
    return sorted({task["vars"][variable] for task in every if str(arguments(task, "import_playbook", "include_tasks", "import_tasks")).endswith(to)})


def work_files() -> list[str]:
    """Some depend on whether the plan is that of a trial."""
    templates = [trust_as_template(value) for file in ("visits.yml", "visit.yml", "preparation.yml") for value in passed("work", file)]
    return sorted({Templar(loader=DataLoader(), variables={"plan": plan}).template(one) for one in templates for plan in ({}, {"trial": {}})})


@cache
def choices() -> dict[str, list[Any]]:
    """The variables from which paths are computed, with every value that each can have."""
    inputs = {field.name: field.metadata["choices"] for field in fields(ClusterInputs)}
    remedies = re.findall(r'"(\w+\.yml)"', "".join(path.read_text(encoding="utf-8") for path in ROOT.glob("plugins/plugin_utils/_repair/**/*.py")))
    systems = [{"system": {"packages": kind}} for kind in ("deb", "rpm")]
    return {
        "plan": [
            {"inputs": {"endpoint_type": kind, "pod_network": network}, "etcd_hosts": ["etcd1"], "charts": {"pod_network": network in VALUES}}
            for kind in inputs["endpoint_type"]
            for network in inputs["pod_network"]
        ],
        "inventory_hostname": ["cp1", "etcd1"],
        "ansible_play_batch": [["w1"], ["w1", "w2"]],
        "__wave_tasks": ["visit.yml", "wave.yml"],
        "__round": [{"next": action, "step": {"tasks": name}} for action in ("apply", "verify") for name in ["remedy.yml", *remedies]],
        "etcd_work": passed("etcd_work", "visits.yml"),
        "node": [{"control_plane": True}, {"control_plane": False}],
        "part": passed("part", "all_hosts.yml"),
        "work": work_files(),
        # The user's own.
        "__hook_file": [],
        "stage": passed("stage", "stage.yml"),
        "step": passed("step", "measure.yml"),
        "entry_point": ["main", *passed("entry_point", "kubernetes.yml")],
        "containerd_source": ["bundle", "repository"],
        "kubernetes_existing": [False, True],
        "kubernetes_source": ["bundle", "packages"],
        "visit": [{}, {"standbys": []}],
        "__containerd_node": systems,
        "__kubernetes_node": systems,
    }


def rendered(template: str) -> list[str]:
    """Everything that a template can become. A variable that `choices` lacks is an error."""
    used = {name: values for name, values in choices().items() if "{{" in template and re.search(rf"\b{name}\b", template)}
    combinations = [dict(zip(used, values)) for values in itertools.product(*used.values())]
    return sorted({Templar(loader=DataLoader(), variables=variables).template(trust_as_template(template)) for variables in combinations})


def included(path: Path, task: dict[str, Any]) -> list[Path]:
    """The files that a task of a file can include or import."""
    if role := arguments(task, "include_role", "import_role"):
        directory = ROOT / "roles" / role["name"].removeprefix("quorum.kubeadm.") / "tasks"
        return [(directory / name).with_suffix(".yml") for name in rendered(role.get("tasks_from", "main"))]
    if file := arguments(task, "import_playbook", "include_tasks", "import_tasks"):
        return [(path.parent / name).resolve() for name in rendered(file if isinstance(file, str) else file["file"])]
    return []
