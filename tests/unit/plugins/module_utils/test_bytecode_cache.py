# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The bytecode cache, with this interpreter's own zipimport."""

from __future__ import annotations

import os
import traceback
import zipfile
import zipimport

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.bytecode_cache import enable

SOURCE = "def answer():\n    return 42\n"


@pytest.fixture(name="compiled", autouse=True)
def count_compilations(monkeypatch):
    calls = []
    monkeypatch.setattr(zipimport, "_compile_source", zipimport._compile_source)
    monkeypatch.setattr(zipimport, "compile", lambda *given, **named: calls.append(given) or compile(*given, **named), raising=False)
    return calls


def answer_of(archive, source=SOURCE):
    with zipfile.ZipFile(archive, "w") as file:
        file.writestr("sent.py", source)
    names = {}
    exec(zipimport.zipimporter(str(archive)).get_code("sent"), names)  # pylint: disable=exec-used
    return names["answer"]()


def test_a_source_is_compiled_once_and_again_when_it_changes(tmp_path, compiled):
    enable(str(tmp_path / "cache"))
    assert [answer_of(tmp_path / "1.zip"), answer_of(tmp_path / "2.zip"), len(compiled)] == [42, 42, 1]
    assert answer_of(tmp_path / "3.zip", SOURCE.replace("42", "43")) == 43


def test_a_run_that_only_reads_uses_entries_and_adds_none(tmp_path, compiled):
    original = zipimport._compile_source
    enable(str(tmp_path / "cache"))
    answer_of(tmp_path / "1.zip")
    zipimport._compile_source = original
    enable(str(tmp_path / "cache"), writes=False)
    assert [answer_of(tmp_path / "2.zip"), len(compiled)] == [42, 1]
    assert answer_of(tmp_path / "3.zip", SOURCE.replace("42", "43")) == 43
    assert len(list((tmp_path / "cache").iterdir())) == 1


def test_another_interpreter_compiles_for_itself(tmp_path, compiled, monkeypatch):
    enable(str(tmp_path / "cache"))
    answer_of(tmp_path / "1.zip")
    monkeypatch.setattr("sys.version", "3.99.0")
    assert [answer_of(tmp_path / "2.zip"), len(compiled)] == [42, 2]


def test_a_traceback_names_the_file_of_this_task(tmp_path):
    enable(str(tmp_path / "cache"))
    for name in ("1.zip", "2.zip"):
        with pytest.raises(ZeroDivisionError) as raised:
            answer_of(tmp_path / name, SOURCE.replace("42", "1 / 0"))
        assert traceback.extract_tb(raised.tb)[-1].filename == str(tmp_path / name / "sent.py")


@pytest.mark.parametrize("length", [0, 10, 32, -1])
def test_an_incomplete_entry_is_written_again(tmp_path, compiled, length):
    enable(str(tmp_path / "cache"))
    answer_of(tmp_path / "1.zip")
    (entry,) = (tmp_path / "cache").iterdir()
    entry.write_bytes(entry.read_bytes()[:length])
    assert [answer_of(tmp_path / "2.zip"), answer_of(tmp_path / "3.zip"), len(compiled)] == [42, 42, 2]


def test_the_directory_may_be_deleted_at_any_time(tmp_path):
    enable(str(tmp_path / "cache"))
    (tmp_path / "cache").rmdir()
    assert answer_of(tmp_path / "1.zip") == 42


@pytest.mark.parametrize("kind", ["shared", "foreign", "link", "file", "missing/parent"])
def test_only_a_private_directory_is_used(tmp_path, monkeypatch, kind):
    (tmp_path / "foreign").mkdir(0o700)
    (tmp_path / "shared").mkdir()
    (tmp_path / "shared").chmod(0o770)
    (tmp_path / "link").symlink_to("foreign")
    (tmp_path / "file").touch(0o600)
    if kind == "foreign":
        monkeypatch.setattr(os, "geteuid", lambda: os.getuid() + 1)
    before = zipimport._compile_source
    enable(str(tmp_path / kind))
    assert zipimport._compile_source is before


@pytest.mark.parametrize("other", [None, len, lambda source, pathname: None])
def test_an_unknown_zipimport_is_left_alone(tmp_path, monkeypatch, other):
    monkeypatch.setattr(zipimport, "_compile_source", other)
    enable(str(tmp_path / "cache"))
    assert zipimport._compile_source is other
