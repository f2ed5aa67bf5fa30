# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tasks call modules that exist, with options that these take. Otherwise only a run on a cluster would show a wrong name."""

from __future__ import annotations

import importlib
from functools import cache
from unittest import mock

import pytest
import yaml
from ansible.module_utils.basic import AnsibleModule

from builders.task_files import ROOT

PREFIX = "quorum.kubeadm."
DIRECTORIES = ("playbooks", "roles", "molecule", "lab", "bench", "tests/long")
MODULES, ACTIONS = ({path.stem for path in ROOT.glob(f"plugins/{kind}/*.py")} for kind in ("modules", "action"))


def calls_in(value):
    """Each module with its arguments, also in `module_defaults`."""
    if isinstance(value, list):
        for item in value:
            yield from calls_in(item)
    elif isinstance(value, dict):
        for key, item in value.items():
            if str(key).startswith(PREFIX):
                yield key.removeprefix(PREFIX), item
            else:
                yield from calls_in(item)


@pytest.fixture(scope="module")
def calls():
    texts = {path.relative_to(ROOT): path.read_text(encoding="utf-8") for name in DIRECTORIES for path in (ROOT / name).rglob("*.yml")}
    # BaseLoader accepts Ansible's tags, and leaves every scalar a string.
    return [(str(path), *call) for path, text in texts.items() if PREFIX in text for call in calls_in(list(yaml.load_all(text, yaml.CBaseLoader)))]


@cache
def specification(name):
    """A module's options and rules, in the form of an option with suboptions."""
    with mock.patch.object(AnsibleModule, "__init__", side_effect=SystemExit) as made, pytest.raises(SystemExit):
        importlib.import_module(f"ansible_collections.quorum.kubeadm.plugins.modules.{name}").main()
    return {**made.call_args.kwargs, "options": made.call_args.kwargs["argument_spec"]}


def problems(given, option):
    """What is wrong with a value, as far as it is not a template."""
    if isinstance(given, str) and "{{" in given:
        return
    if "choices" in option and isinstance(given, str) and given not in map(str, option["choices"]):
        yield f"{given} is not a choice"
    if option.get("type", "dict") != "dict" or "options" not in option:
        return
    given, options = given or {}, option["options"]
    required = {name for name, one in options.items() if one.get("required")}
    required.update(name for key, value, names, *one_of in option.get("required_if", ()) if not one_of and given.get(key) == value for name in names)
    yield from (f"{name} is missing" for name in required - set(given))
    for name, value in given.items():
        yield from problems(value, options[name]) if name in options else [f"{name} is unknown"]


def test_every_module_exists(calls):
    assert calls and [(path, name) for path, name, _given in calls if name not in MODULES] == []


def test_arguments_fit_the_module(calls):
    """An action may take other options than its module."""
    found = [(path, name, problem) for path, name, given in calls if name in MODULES - ACTIONS for problem in problems(given, specification(name))]
    assert found == []


def test_a_task_names_one_step_and_gives_it_a_mapping(calls):
    with_steps = {name for name in MODULES if "run_step(" in (ROOT / f"plugins/modules/{name}.py").read_text(encoding="utf-8")}
    # Without a step, the action of _undelete does the work.
    calls = [(path, name, given) for path, name, given in calls if given or name != "_undelete"]
    assert with_steps and [(path, name) for path, name, given in calls if name in with_steps and (len(given) != 1 or "" in given.values())] == []
