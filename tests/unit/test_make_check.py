# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `make check` rests on: the installer of the tools, the linters' choice of files, and skips."""

from __future__ import annotations

import hashlib
import os
import shutil
import subprocess
import sys
from importlib.machinery import SourceFileLoader
from types import ModuleType

import pytest

from builders.needs import ROOT


@pytest.fixture(name="tools")
def installer(tmp_path, monkeypatch):
    """The installer of an empty clone, for which PyPI is a directory."""
    module = ModuleType("install_tools")
    module.__file__ = str(tmp_path / "tests/install_tools")
    SourceFileLoader(module.__name__, str(ROOT / "tests/install_tools")).exec_module(module)
    monkeypatch.setenv("QUORUM_CACHE", str(tmp_path / "cache"))
    monkeypatch.delenv("QUORUM_PYTHON", raising=False)
    monkeypatch.setenv("PIP_INDEX_URL", (tmp_path / "index").as_uri())
    monkeypatch.setattr(sys, "argv", ["install_tools"])
    return module


def program(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(0o755)


def test_only_what_is_missing_is_installed(tools, tmp_path):
    venv, installed = tmp_path / "venv", []
    for name in ("python", "shellcheck"):
        program(venv / "bin" / name, "#!/bin/sh\n")
    tools.install = lambda _venv, _option, file, *_more: installed.append(file)
    for group in ("check", "check", "dev", "check", "dev"):
        tools.provide(venv, group)
    (tmp_path / "requirements.txt").write_text("changed")
    tools.provide(venv, "dev")
    assert installed == ["requirements-check.txt", "requirements-dev.txt", "requirements-dev.txt"]


@pytest.mark.parametrize("head", ["#!{}/bin/python\n", "#!/bin/sh\n'''exec' '{}/bin/python' \"$0\" \"$@\"\n"])
def test_tools_that_have_moved_are_not_used(tools, tmp_path, head):
    venv = tmp_path / "my venv"
    program(venv / "bin/python", "#!/bin/sh\n")
    program(venv / "bin/pytest", head.format(venv))
    assert tools.is_usable(venv)
    assert not tools.is_usable(venv.rename(tmp_path / "moved"))


def test_without_a_suitable_python_the_version_is_named(tools):
    tools.PYTHONS = ("false", "no-such-python")
    with pytest.raises(SystemExit, match="needs Python 3.15 or later"):
        tools.main()


@pytest.mark.parametrize("name", ["venv", "venv-{}.{}".format(*sys.version_info)])
def test_a_clone_keeps_its_tools_until_another_python_is_chosen(tools, tmp_path, monkeypatch, name):
    tools.PYTHONS = ("python3",)
    program(tmp_path / name / "bin/python", f'#!/bin/sh\nexec "{sys.executable}" "$@"\n')
    (tmp_path / ".venv").symlink_to(name)
    assert tools.venv_name() == name
    monkeypatch.setenv("QUORUM_PYTHON", sys.executable)
    assert tools.venv_name() == "venv-{}.{}".format(*sys.version_info)
    monkeypatch.setenv("QUORUM_PYTHON", "false")
    with pytest.raises(SystemExit, match="QUORUM_PYTHON is false"):
        tools.main()


def test_a_users_own_environment_is_left_alone(tools, tmp_path):
    (tmp_path / ".venv").mkdir()
    with pytest.raises(SystemExit, match="Move it out of this directory"):
        tools.main()


def test_pip_is_taken_only_with_its_checksum(tools, tmp_path, monkeypatch):
    program(tmp_path / "index/pip/page", f'<a href="../{tools.PIP}#sha256=0">')
    program(tmp_path / "index" / tools.PIP, "wheel")
    urlopen = tools.urllib.request.urlopen
    monkeypatch.setattr("urllib.request.urlopen", lambda url, timeout: urlopen(url + "page" * url.endswith("/")))
    with pytest.raises(tools.Refused, match="wrong checksum"):
        tools.download_pip(tmp_path)
    tools.PIP_SHA256 = hashlib.sha256(b"wheel").hexdigest()
    assert tools.download_pip(tmp_path).read_text() == "wheel"


def test_the_linters_find_their_files_without_git(tmp_path):
    files = {".gitignore": "/bin/\n", "tests/unlinted.txt": "old.py\ntests/run_linters\n", "old.py": "", "env/pyvenv.cfg": "", "env/theirs.py": ""}
    files |= {"a/new.py": "", "a/tool": "#!/usr/bin/env python3\n", ".ci/run": "#!/bin/bash\n"}
    files |= {"bin/ruff": '#!/bin/sh\necho "$@"\n', "bin/shellcheck": '#!/bin/sh\necho "$@"\nexit 1\n'}
    for name, text in files.items():
        program(tmp_path / name, text)
    script = shutil.copy(ROOT / "tests/run_linters", tmp_path / "tests")
    done = subprocess.run([sys.executable, script], env={"PATH": str(tmp_path / "bin")}, capture_output=True, text=True, check=False)
    assert done.stdout.splitlines() == ["check --no-cache a/new.py a/tool", "format --no-cache --check a/new.py a/tool", "--external-sources .ci/run"]
    assert done.returncode == 1


SKIPS = """
import pytest
@pytest.mark.needs("sh")
def test_runs(): pass
@pytest.mark.needs("sh", "no-such-program")
def test_program(): pass
@pytest.mark.parametrize("case", [])
def test_no_cases(case): pass
"""


@pytest.mark.parametrize(
    ("no_skips", "status", "said"),
    [
        ("", 0, ["SKIPPED tests/unit/test_some.py::test_program: needs the program no-such-program\n", "1 passed, 3 skipped"]),
        ("1", 1, ["needs the program no-such-program. `make unit` and `make test` allow no skips", "1 passed, 3 errors"]),
    ],
)
def test_a_skip_is_named_or_is_a_failure(tmp_path, no_skips, status, said):
    program(tmp_path / "tests/unit/test_some.py", SKIPS)
    program(tmp_path / "tests/unit/test_whole_file.py", "import pytest\npytest.importorskip('no_such_module')")
    for name in ("pyproject.toml", "tests/unit/conftest.py", "tests/unit/builders/needs.py"):
        program(tmp_path / name, (ROOT / name).read_text())
    (tmp_path / "collections").symlink_to(ROOT / "collections")
    command = [sys.executable, "-m", "pytest", "--continue-on-collection-errors", "--color=no", "--basetemp=temporary"]
    environment = {**os.environ, "QUORUM_NO_SKIPS": no_skips, "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    done = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False)
    assert (done.returncode, [words for words in said if words not in done.stdout]) == (status, []), done.stdout
