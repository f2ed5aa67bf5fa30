# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A procedure owns its code: shared code serves one that it has never heard of, and asks for none by its name."""

from __future__ import annotations

import ast
from dataclasses import replace

import pytest

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance import visits_action
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.host_checks import check_reached
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_questions import questions
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import TAKEOVER, WALKS, Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.registry import PROCEDURES

from builders.actions import run_action
from builders.cluster_plan import LEASE, at, plan
from builders.layout import PLUGINS, imported_by

PACKAGES = PLUGINS / "plugin_utils" / "_procedures"


def check_workers(situation):
    if situation.said("paint_control_planes"):
        yield Problem("-e paint_control_planes", "is not possible", "leave it out")


PAINT = Procedure(
    name="paint",
    playbook="example.toys.paint",
    aspects=WALKS,
    walks=True,
    words=(TAKEOVER, "paint_control_planes"),
    switches=("paint_control_planes",),
    checks=(check_workers,),
    questions=lambda host, _words: {"reboot_hint": host == "w1"},
    todo=lambda situation: [host.host for host in situation.members if not host.control_plane and host.host != "w2"],
    planned=lambda _situation: {"colour": "blue"},
    notes=lambda _situation: {"w3": "gets two coats"},
    warnings=lambda _situation: ["Wet paint."],
    summary=lambda situation: [f"Plan: paint {situation.inputs.kubernetes_version}."],
    closing=lambda _situation: ["Done: painted."],
)


@pytest.fixture(name="toy")
def registered_toy(monkeypatch):
    monkeypatch.setitem(PROCEDURES, PAINT.name, PAINT)


def refusal(**arguments):
    with pytest.raises(Refused) as refused:
        plan(**{**at("1.37.2"), **arguments})
    return str(refused.value).splitlines()


@pytest.mark.usefixtures("toy")
def test_a_new_procedure_is_planned_by_its_row_alone():
    made = plan(**at("1.37.2"), procedure="paint")
    assert (made["todo"], made["colour"], made["summary"], made["closing"]) == (["w1", "w3"], "blue", ["Plan: paint 1.37.2."], ["Done: painted."])
    assert "Wet paint." in made["warnings"]
    assert [questions({}, "paint", host)["reboot_hint"] for host in ("w1", "w2")] == [True, False]
    assert run_action(visits_action, {"plan": dict(made), "procedure": "paint", "todo": made["todo"]})["lines"] == [
        "Plan: paint visits 2 nodes, in this order.",
        "  w1  worker, not drained",
        "  w3  worker, not drained; w3 gets two coats",
    ]


@pytest.mark.usefixtures("toy")
def test_a_new_procedure_has_shared_checks_and_its_own(monkeypatch):
    arguments = {"procedure": "paint", "words": {"paint_control_planes": True}, "inputs": {"cluster_name": "other"}}
    assert [line.partition(":")[0] for line in refusal(**arguments)[1:]] == ["- cluster_name", "- -e paint_control_planes"]
    monkeypatch.setitem(PROCEDURES, PAINT.name, replace(PAINT, checks=(), checks_after=((check_reached, check_workers),)))
    assert [line.partition(":")[0] for line in refusal(**arguments)[1:]] == ["- -e paint_control_planes", "- cluster_name"]
    assert "write yes or no" in refusal(procedure="paint", words={"paint_control_planes": "blue"})[1]


@pytest.mark.usefixtures("toy")
def test_other_procedures_know_a_new_one():
    assert "run `ansible-playbook example.toys.paint`" in refusal(procedure="reboot", said=["paint_control_planes"])[1]
    cluster = {**at("1.37.2")["cluster"], "lease": {**LEASE, "procedure": "paint"}}
    assert "run `ansible-playbook example.toys.paint`" in refusal(procedure="reboot", cluster=cluster, lease_verdict="dead")[1]


def test_the_packages_are_the_registered_procedures():
    assert {path.parent.name for path in PACKAGES.glob("*/procedure.py")} == set(PROCEDURES)


def shared_files():
    files = [path for folder in ("plugin_utils", "action", "filter", "lookup", "callback") for path in (PLUGINS / folder).rglob("*.py")]
    return [path for path in files if path.parent.parent != PACKAGES and "states" not in path.parts]


def names_in(nodes):
    """Return the names of procedures and of their playbooks that stand as texts in expressions, but for keys that are looked up."""
    parts = [part for node in nodes if node for part in getattr(node, "elts", [node])]
    return [part.value for part in parts if isinstance(part, ast.Constant) and str(part.value).removeprefix("quorum.kubeadm.") in PROCEDURES]


def asks_for_a_procedure(node):
    if isinstance(node, ast.Compare):
        return bool(names_in([node.left, *node.comparators])) and any(word in ast.unparse(node) for word in ("procedure", ".name", ".playbook"))
    if isinstance(node, ast.Subscript):
        return ast.unparse(node.value) == "PROCEDURES" and bool(names_in([node.slice]))
    if isinstance(node, ast.MatchValue):
        return bool(names_in([node.value]))
    return isinstance(node, ast.Dict) and len(names_in(node.keys)) == len(node.keys) > 1


@pytest.mark.parametrize(
    "text",
    ['procedure.name == "site"', 'lease["procedure"] in ("reboot", "reset")', 'row is PROCEDURES["site"]', '{"site": 1, "upgrade": 2}[name]'],
)
def test_a_question_for_a_procedure_is_recognised(text):
    assert any(map(asks_for_a_procedure, ast.walk(ast.parse(text))))


def test_shared_code_compares_with_no_procedure():
    found = [
        (path.name, node.lineno) for path in shared_files() for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))) if asks_for_a_procedure(node)
    ]
    assert found == []


def test_shared_code_reaches_procedures_through_the_registry():
    """An action or a filter may be one procedure's own, and import its steps; it has no use for the row."""
    imported = [(path, name.split(".")) for path in shared_files() if path != PACKAGES / "registry.py" for name in imported_by(path)]
    of_packages = [
        (path, parts) for path, parts in imported if parts[1] == "_procedures" and parts[2:] not in (["registry", "PROCEDURES"], ["registry", "refused_words"])
    ]
    assert [(path.name, ".".join(parts)) for path, parts in of_packages if "plugin_utils" in path.parts or parts[2] == "registry" or "procedure" in parts] == []
