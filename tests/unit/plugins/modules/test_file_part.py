# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A part of a snapshot reaches the file, and neither the host's log nor the controller."""

from __future__ import annotations

import base64
import gzip
import syslog

import pytest
from ansible.module_utils.testing import patch_module_args

from ansible_collections.quorum.kubeadm.plugins.modules import _file_part as file_part

from builders.modules import SHOWS_ARGUMENTS

CONTENT = base64.b64encode(gzip.compress(b"all Secrets of the cluster")).decode()


@pytest.mark.parametrize(
    ("arguments", "outcome"),
    [({}, '"changed": true'), ({"number": "first"}, "'number'"), ({"path": "/dev/null/part"}, "part 0 of"), ({"_ansible_check_mode": True}, "check mode")],
)
def test_a_written_part_is_neither_returned_nor_logged(tmp_path, capsys, monkeypatch, arguments, outcome):
    logged = []
    monkeypatch.setattr(syslog, "syslog", lambda *message: logged.append(message))
    monkeypatch.setattr("ansible.module_utils.basic.has_journal", False)
    with patch_module_args({"path": str(tmp_path / "part"), "number": 0, "content": CONTENT, **SHOWS_ARGUMENTS, **arguments}), pytest.raises(SystemExit):
        file_part.main()
    printed = capsys.readouterr().out
    assert outcome in printed
    assert CONTENT not in printed + str(logged)
    assert [file.read_bytes() for file in tmp_path.iterdir()] == ([] if arguments else [b"all Secrets of the cluster"])


@pytest.mark.parametrize("damaged", [gzip.compress(b"a part")[:-10], gzip.compress(b"a part")[:10] + b"\xff" * 20], ids=["cut short", "corrupt"])
def test_a_damaged_part_fails_with_its_number(tmp_path, run_module, damaged):
    result = run_module("_file_part", path=str(tmp_path / "part"), number=3, content=base64.b64encode(damaged).decode())
    assert result["failed"]
    assert result["msg"].startswith(f"part 3 of {tmp_path / 'part'}: ")
