# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The generated lists of `-e` variables and of the checks of `verify` are current and complete."""

from __future__ import annotations

import ast
import importlib
import re
from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify import verification
from ansible_collections.quorum.kubeadm.tests import reference_pages

ROOT = Path(__file__).parents[2]
# Their first argument is the name of a check.
NAMING = ("Check", "_judge", "_judge_role", "_needs_cluster", "_warning", "_connections")
# The local variables on which names depend.
VARIANTS = [
    {"topology": {"stacked": stacked, "ours": ours}, "daemons": daemons, "names": {"haproxy": "HAProxy", "keepalived": "keepalived"}}
    for stacked, ours in ((True, True), (False, True), (False, False))
    for daemons in (["haproxy"], ["haproxy", "keepalived"])
]


def first_column(page):
    return set(re.findall(r"^\| `?(.+?)`? \|", (ROOT / "docs/reference" / page).read_text(encoding="utf-8"), re.MULTILINE)) - {"Check", "Variable"}


def test_the_pages_are_current():
    for path, text in reference_pages.pages().items():
        assert (ROOT / path).read_text(encoding="utf-8") == text, "run `make tables`"


def test_every_playbook_is_covered():
    texts = {path.stem: path.read_text(encoding="utf-8") for path in ROOT.glob("playbooks/*.yml")}
    assert set(reference_pages.playbooks()) == {name for name, text in texts.items() if "# A building block" not in text}


def test_every_variable_that_a_page_or_a_message_advises_is_listed():
    files = [path for pattern in ("docs/operations/*.md", "docs/configuration/*.md", "plugins/plugin_utils/**/*.py") for path in ROOT.glob(pattern)]
    advised = {name for path in files for name in re.findall(r"-e (?!cluster_|ansible_|measured_|name=value)([a-z_]+)=", path.read_text(encoding="utf-8"))}
    assert "restore_over" in advised
    assert advised | set(reference_pages.MEANINGS) <= first_column("playbook-variables.md")


def test_a_variable_needs_a_description(monkeypatch):
    monkeypatch.delitem(reference_pages.MEANINGS, "reboot_all")
    with pytest.raises(SystemExit, match="reboot_all has no description"):
        reference_pages.pages()


def names_in(function):
    """The expressions by which a function names checks. A name that it gets as an argument is found in its caller."""
    assigned = {}
    for node in ast.walk(function):
        if isinstance(node, ast.Assign):
            targets, values = (getattr(side, "elts", [side]) for side in (node.targets[0], node.value))
            assigned.update(zip(map(ast.unparse, targets), values, strict=False))
    given = [node.args[0] for node in ast.walk(function) if isinstance(node, ast.Call) and ast.unparse(node.func) in NAMING]
    return {ast.unparse(assigned.get(ast.unparse(one), one)) for one in given} - {"name"}


def test_the_listed_checks_are_those_in_the_code():
    names = set()
    for path in Path(verification.__file__).parent.glob("*.py"):
        # Its lines are those of the role balancer_test, one for each backend.
        if path.stem != "balancer_verdict":
            module = vars(importlib.import_module(f"{verification.__package__}.{path.stem}"))
            expressions = {one for function in ast.parse(path.read_text(encoding="utf-8")).body for one in names_in(function)}
            names |= {eval(one, module | variant) for one in expressions for variant in VARIANTS}  # pylint: disable=eval-used
    assert names == first_column("verify-checks.md")
