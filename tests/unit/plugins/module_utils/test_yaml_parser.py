# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The YAML parser of the targets reads what PyYAML reads."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
import yaml
from hypothesis import given, settings
from hypothesis import strategies as st

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.yaml_parser import YamlError, parse

ROOT = Path(__file__).parents[4]
FIXTURES = ROOT / "tests/unit/fixtures"
SEEDED = settings(derandomize=True, max_examples=400)

TEXTS = st.text(st.sampled_from("ab1 \n\t-:#'\"\\,[]{}|>&*!%?@`./=é"), max_size=24)
TREES = st.recursive(TEXTS, lambda inner: st.lists(inner, max_size=3) | st.dictionaries(TEXTS, inner, max_size=3), max_leaves=8)
STYLES = st.fixed_dictionaries(
    {
        "default_style": st.sampled_from([None, None, "'", '"', "|", ">"]),
        "default_flow_style": st.sampled_from([False, True, None]),
        "canonical": st.sampled_from([False, False, False, True]),
        "indent": st.integers(2, 5),
        "width": st.sampled_from([12, 80]),
        "allow_unicode": st.booleans(),
        "line_break": st.sampled_from(["\n", "\r\n"]),
        "explicit_end": st.booleans(),
    }
)
PIECES = [
    "a",
    "b c",
    "a:",
    "k: ",
    "- ",
    "-",
    "? ",
    ": ",
    "\n",
    "\n",
    "\n ",
    "\n  ",
    "\n    ",
    " ",
    " # c",
    "'",
    '"',
    "[",
    "]",
    "{",
    "}",
    ", ",
    "|",
    ">-",
    "|+",
    "---",
]


def data(node):
    if node.value is not None:
        return node.value
    if node.children and node.children[0][0] is None:
        return [data(item) for _key, item in node.children]
    return {key.value: data(value) for key, value in node.children} or []


def comparable(value):
    """A node does not tell an empty mapping from an empty sequence."""
    if isinstance(value, dict):
        return {key: comparable(item) for key, item in value.items()} or []
    return [comparable(item) for item in value] if isinstance(value, list) else value


def assert_as_pyyaml(text):
    assert [data(root) for root in parse(text)] == comparable(list(yaml.load_all(text, yaml.BaseLoader)))


def strings(value):
    if isinstance(value, str):
        yield value
    elif isinstance(value, (dict, list)):
        for item in value.values() if isinstance(value, dict) else value:
            yield from strings(item)


@SEEDED
@given(st.lists(TREES, min_size=1, max_size=2), STYLES)
def test_what_pyyaml_writes_in_any_style(documents, style):
    assert_as_pyyaml(yaml.safe_dump_all(documents, **style))


@SEEDED
@given(TREES, st.sampled_from([None, 2, "\t"]), st.sampled_from([(",", ":"), (", ", ": ")]))
def test_json(tree, indent, separators):
    assert [data(root) for root in parse(json.dumps(tree, indent=indent, separators=separators))] == [comparable(tree)]


@SEEDED
@given(st.lists(st.sampled_from(PIECES), max_size=14).map("".join))
def test_any_text_is_an_error_or_has_nodes_inside_it(text):
    try:
        waiting = parse(text)
    except YamlError:
        return
    while waiting:
        node = waiting.pop()
        assert 0 <= node.start <= node.end <= len(text)
        waiting += [value for _key, value in node.children]


@pytest.mark.parametrize(
    "path", sorted(path for pattern in ("*.yaml", "node/*.conf", "*.json") for path in FIXTURES.rglob(pattern)), ids=lambda path: path.name
)
def test_captured_files_and_the_documents_in_them(path):
    text = path.read_text(encoding="utf-8")
    assert_as_pyyaml(text)
    for document in {one for one in strings(yaml.load(text, yaml.CSafeLoader)) if "apiVersion: " in one}:
        assert_as_pyyaml(document)


@pytest.mark.parametrize(
    "text",
    [
        "",
        "# only a comment",
        "\ufeffa: 1\nb: 2",
        "%YAML 1.1\n---\na: 1\n...\n---\n---\n- b\n",
        "a:   # why\n\n    # more\n    - x # y\n    -   k: v\n        l:\n    -\n      - z#z\nb:\nc: 'it''s'\n",
        "a: one\n  two\n\n  three\nb: https://[::1]:6443\nc: ::1\n",
        "a: {b: [1, 2,], # c\n  'd':e, f, g: }\nh: [i: j]\n",
        "a: &x\n  b: !!str 1\nc: *x\nd: &y [*x]\n",
        "a: |\n  x\n   # y\n\n# z\nb: >+\n\n  x\n  y\n\nc: |2-\n    x\nd: |\ne: |\n  x",
        'a: "x\\\n   y\\u00e9\\x41 \n  z"\n',
    ],
)
def test_what_people_write(text):
    assert_as_pyyaml(text)


@pytest.mark.parametrize(
    "text",
    [
        "a: hunter2: b",
        "a: 'hunter2",
        "a: [hunter2",
        "a:\n\t- hunter2",
        "a:\n  b: 1\n c: hunter2",
        "a: 1\nhunter2",
        "a: *hunter2",
        'a: "\\qhunter2"',
        "{{ hunter2 }}",
    ],
)
def test_errors_name_the_line_and_quote_nothing(text):
    with pytest.raises(yaml.YAMLError):
        yaml.safe_load(text)
    with pytest.raises(YamlError, match=r"^line \d: ") as error:
        parse(text)
    assert "hunter2" not in str(error.value) and error.value.__context__ is None


@pytest.mark.parametrize(
    "text", ["[" * 5000, "- &a0 x\n" + "".join(f"- &a{level + 1} [*a{level}, *a{level}]\n" for level in range(40))], ids=["nested", "aliases"]
)
def test_work_is_bounded(text):
    with pytest.raises(YamlError, match="too deeply|too many aliases"):
        parse(text)
