#!/usr/bin/env python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that programs can use in a release of the collection.

Each numbered file beside this one lists what a release added, as lines of `kind subject: name name ...`. To begin the next release, create an empty one.

    names.py list [CHECKOUT]     print the names of a checkout
    names.py missing             print the listed names that do not work in this checkout
    names.py unlisted            print the names of this checkout that are in no list
    names.py update [CHECKOUT]   add those to the newest list
"""

from __future__ import annotations

import argparse
import ast
import importlib
import inspect
import re
from collections.abc import Iterable, Iterator, Mapping
from itertools import groupby
from operator import attrgetter
from pathlib import Path
from typing import Any

import yaml
from ansible.errors import AnsibleError
from ansible.plugins.loader import init_plugin_loader

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
PACKAGE = "ansible_collections.quorum.kubeadm.plugins"
PAGES = ("DOCUMENTATION", "EXAMPLES", "RETURN")

# The kind with its subject, and a name.
Name = tuple[str, str]


def load(text: str) -> Any:
    return yaml.load(text, Loader=yaml.CSafeLoader) or {}


def pages(statements: Iterable[ast.stmt]) -> dict[str, str]:
    """Return the string constants among the statements of a file."""
    return {
        node.targets[0].id: node.value.value
        for node in statements
        if isinstance(node, ast.Assign) and isinstance(node.targets[0], ast.Name) and isinstance(node.value, ast.Constant) and isinstance(node.value.value, str)
    }


def statements_of(path: Path) -> list[ast.stmt]:
    return ast.parse(path.read_text(encoding="utf-8")).body


def defined(statements: Iterable[ast.stmt]) -> Iterator[str]:
    for node in statements:
        if isinstance(node, (ast.FunctionDef, ast.ClassDef)):
            yield node.name
        elif isinstance(node, (ast.Assign, ast.AnnAssign)):
            for target in node.targets if isinstance(node, ast.Assign) else [node.target]:
                yield from (part.id for part in ast.walk(target) if isinstance(part, ast.Name) and isinstance(part.ctx, ast.Store))


def call(name: str, positional: list[str], required: int, keywords: Iterable[str] = ()) -> str:
    """Write a call as `name(required,optional=,*,keyword)`."""
    written = [word if place < required else f"{word}=" for place, word in enumerate(positional)]
    return f"{name}({','.join([*written, '*', *keywords] if keywords else written)})"


def function_call(name: str, node: ast.FunctionDef, skip: int = 0) -> str:
    positional = [one.arg for one in node.args.args[skip:]]
    keywords = [one.arg if default is None else f"{one.arg}=" for one, default in zip(node.args.kwonlyargs, node.args.kw_defaults)]
    return call(name, positional, len(positional) - len(node.args.defaults), keywords)


def class_calls(node: ast.ClassDef) -> Iterator[str]:
    """List the constructor and the methods of a class. A property is listed without parentheses."""
    marks = " ".join(ast.unparse(part) for part in (*node.bases, *node.decorator_list))
    if "NamedTuple" in marks or "dataclass" in marks:
        fields = [(ast.unparse(one.target), one.value is None) for one in node.body if isinstance(one, ast.AnnAssign)]
        # The tables of inputs are in the order of their page, and are only ever filled by keyword.
        if "kw_only" in marks or node.name.endswith("Inputs"):
            yield call(node.name, [], 0, [name if required else f"{name}=" for name, required in fields])
        else:
            yield call(node.name, [name for name, required in fields], sum(required for name, required in fields))
    for method in node.body:
        if isinstance(method, ast.FunctionDef) and method.name == "__init__":
            yield function_call(node.name, method, 1)
        elif isinstance(method, ast.FunctionDef) and not method.name.startswith("_"):
            name = f"{node.name}.{method.name}"
            yield name if method.decorator_list else function_call(name, method)


def calls(statements: Iterable[ast.stmt]) -> Iterator[str]:
    for node in statements:
        if isinstance(node, ast.FunctionDef) and not node.name.startswith("_"):
            yield function_call(node.name, node)
        elif isinstance(node, ast.ClassDef) and not node.name.startswith("_"):
            yield from class_calls(node)


def python_names(root: Path) -> Iterator[Name]:
    """List the public definitions of the files that are outside the private packages, and how they are called."""
    for folder in ("module_utils", "plugin_utils", "filter"):
        for path in (root / "plugins" / folder).glob("[!_]*.py"):
            statements = statements_of(path)
            yield from ((f"python {folder}.{path.stem}", name) for name in defined(statements) if not name.startswith("_") and name not in PAGES)
            yield from ((f"calls {folder}.{path.stem}", written) for written in calls(statements))


def keys(entries: Mapping[str, Any], prefix: str = "") -> Iterator[str]:
    """List options or results as `name`, `name.nested` and `name=choice`. An alias counts as a name."""
    for key, entry in entries.items():
        for name in (key, *entry.get("aliases", ())):
            yield prefix + name
            yield from (f"{prefix}{name}={choice}".replace(" ", "%20") for choice in entry.get("choices", ()))
            for nested in ("suboptions", "options", "contains"):
                yield from keys(entry.get(nested) or {}, f"{prefix}{name}.")


def fragments_of(root: Path) -> dict[str, Any]:
    return {
        path.stem if name == "DOCUMENTATION" else f"{path.stem}.{name.lower()}": load(text)
        for path in root.glob("plugins/doc_fragments/[!_]*.py")
        for name, text in vars(importlib.import_module(f"{PACKAGE}.doc_fragments.{path.stem}").ModuleDocFragment).items()
        if name.isupper()
    }


def plugin_names(root: Path) -> Iterator[Name]:
    fragments = fragments_of(root)
    yield from (("plugins doc_fragments", name) for name in fragments)
    for path in root.glob("plugins/filter/[!_]*.py"):
        yield from (("plugins filter", name) for name in importlib.import_module(f"{PACKAGE}.filter.{path.stem}").FilterModule().filters())
    for kind in ("modules", "lookup", "callback", "filter"):
        for path in (root / "plugins" / kind).glob("[!_]*.*"):
            if path.suffix == ".py":
                texts = {name: load(text) for name, text in pages(statements_of(path)).items() if name in ("DOCUMENTATION", "RETURN")}
            else:
                texts = load(path.read_text(encoding="utf-8"))
            if "DOCUMENTATION" not in texts:
                continue
            page = texts["DOCUMENTATION"]
            name = page.get("name", path.stem)
            if kind != "filter":
                yield f"plugins {kind}", name
            extended = page.get("extends_documentation_fragment", [])
            own = [fragments.get(fragment.removeprefix("quorum.kubeadm."), {}) for fragment in ([extended] if isinstance(extended, str) else extended)]
            yield from ((f"options {kind}.{name}", key) for part in (page, *own) for key in keys(part.get("options") or {}))
            yield from ((f"results {kind}.{name}", key) for key in keys(texts.get("RETURN") or {}))
            # Results have no aliases, and ansible-test rejects some released names as entries.
            yield from ((f"results {kind}.{name}", key) for key in re.findall(r"Also returned as C\((\w+)\)", str(texts.get("RETURN"))))


def role_names(root: Path) -> Iterator[Name]:
    for path in root.glob("roles/*/meta/argument_specs.yml"):
        role = path.parents[1].name
        for entry_point, spec in load(path.read_text(encoding="utf-8"))["argument_specs"].items():
            yield f"role {role}", entry_point
            yield from ((f"variables {role}.{entry_point}", key) for key in keys(spec.get("options") or {}))


def role_parts(root: Path) -> Iterator[Name]:
    """List what a play can use of a role besides its inputs: defaults, handlers, task files for tasks_from, and registered variables."""
    for role in root.glob("roles/*/"):
        for path in role.glob("defaults/*.yml"):
            yield from ((f"defaults {role.name}", name) for name in load(path.read_text(encoding="utf-8")))
        for path in role.glob("handlers/*.yml"):
            for handler in load(path.read_text(encoding="utf-8")):
                yield from ((f"handlers {role.name}", handler[key].replace(" ", "%20")) for key in ("name", "listen") if key in handler)
        for path in role.glob("tasks/*.yml"):
            yield f"tasks {role.name}", path.stem
            yield from ((f"registers {role.name}", name) for name in re.findall(r"(?m)^ +register: ([a-z]\w*)", path.read_text(encoding="utf-8")))


def input_names(root: Path) -> Iterator[Name]:
    folder = "plugin_utils" if (root / "plugins" / "plugin_utils").is_dir() else "module_utils"
    inputs = importlib.import_module(f"{PACKAGE}.{folder}.cluster_inputs")
    for kind in (inputs.ClusterInputs, inputs.HostInputs):
        choices = {inputs.PREFIX + name: {"choices": field.metadata.get("choices") or ()} for name, field in kind.__dataclass_fields__.items()}
        yield from (("inputs inventory", key) for key in keys(choices))


def fault_names() -> Iterator[Name]:
    yield from (("faults drill", name) for name in importlib.import_module(f"{PACKAGE}.module_utils.drill_faults").FAULTS)


def playbook_names(root: Path) -> Iterator[Name]:
    """List the playbooks as they follow `quorum.kubeadm.`; one in a folder has a dotted name."""
    for path in root.glob("playbooks/**/*.yml"):
        if any("hosts" in entry or "ansible.builtin.import_playbook" in entry for entry in load(path.read_text(encoding="utf-8"))):
            yield "commands playbooks", ".".join(path.relative_to(root / "playbooks").with_suffix("").parts)


def command_names(root: Path) -> Iterator[Name]:
    yield from playbook_names(root)
    yield from (("commands make", name) for name in re.findall(r"^([a-z][a-z-]*):(?!=)", (root / "Makefile").read_text(encoding="utf-8"), re.MULTILINE))


def names_of(root: Path) -> set[Name]:
    return {*python_names(root), *plugin_names(root), *role_names(root), *role_parts(root), *input_names(root), *fault_names(), *command_names(root)}


def importable(path: str, name: str) -> bool:
    """Try a Python name at its old path, which the collection loader may redirect."""
    try:
        return hasattr(importlib.import_module(f"{PACKAGE}.{path}"), name)
    except ImportError:
        return False


def is_callable(path: str, written: str) -> bool:
    """Try the shortest and the longest call of a release on today's signature, by position and by keyword."""
    name, parenthesis, rest = written.partition("(")
    try:
        target = attrgetter(name)(importlib.import_module(f"{PACKAGE}.{path}"))
    except (ImportError, AttributeError):
        return False
    if not parenthesis:
        return True
    positional, keywords = ([word for word in part.split(",") if word] for part in rest.rstrip(")").partition("*")[::2])
    signature = inspect.signature(target)
    try:
        for kept in (lambda word: not word.endswith("="), lambda word: True):
            first, named = ({word.rstrip("="): word.rstrip("=") for word in words if kept(word)} for words in (positional, keywords))
            signature.bind(**first, **named)
            if any(isinstance(value, str) and value != key for key, value in signature.bind(*first, **named).arguments.items()):
                return False
    except TypeError:
        return False
    return True


def is_fault(name: str) -> bool:
    """Try a name as the role drill does with its variable drill_faults."""
    try:
        return bool(importlib.import_module(f"{PACKAGE}.filter.drill_rounds").drill_rounds([name]))
    except AnsibleError:
        return False


def missing(listed: set[Name], present: set[Name]) -> Iterator[Name]:
    """List what does not work. An option that has no choices any more takes every value."""
    unrestricted = present - {(subject, name.partition("=")[0]) for subject, name in present if "=" in name}
    for subject, name in listed:
        if subject.startswith("python "):
            works = importable(subject.split()[1], name)
        elif subject.startswith("calls "):
            works = is_callable(subject.split()[1], name)
        elif subject == "faults drill":
            works = is_fault(name)
        else:
            works = (subject, name) in present or (subject, name.partition("=")[0]) in unrestricted
        if not works:
            yield subject, name


def read(path: Path) -> set[Name]:
    lines = (line.split(": ") for line in path.read_text(encoding="utf-8").splitlines() if line and not line.startswith("#"))
    return {(subject, name) for subject, names in lines for name in names.split()}


def written(names: Iterable[Name]) -> str:
    return "".join(f"{subject}: {' '.join(name[1] for name in group)}\n" for subject, group in groupby(sorted(names), key=lambda name: name[0]))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("command", choices=("list", "missing", "unlisted", "update"))
    parser.add_argument("checkout", nargs="?", type=Path, default=ROOT)
    arguments = parser.parse_args()
    root = arguments.checkout.resolve()
    init_plugin_loader([str(root / "collections")])
    lists = sorted(HERE.glob("[0-9]*.txt"))
    listed = {name for path in lists for name in read(path)}
    present = names_of(root)
    if arguments.command == "update":
        lists[-1].write_text(written(read(lists[-1]) | (present - listed)), encoding="utf-8")
    elif arguments.command == "missing":
        print(written(missing(listed, present)), end="")
    else:
        print(written(present - listed if arguments.command == "unlisted" else present), end="")


if __name__ == "__main__":
    main()
