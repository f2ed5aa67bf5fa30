# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One attempt of a gate, with a real bash."""

from __future__ import annotations

import os
import time
from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.gate_command import attempt, check_syntax, with_server


def has_ended(pid):
    try:
        return Path(f"/proc/{pid}/cmdline").read_bytes() == b""
    except OSError:
        return True


@pytest.mark.parametrize(
    ("script", "result"),
    [
        ("echo '{{ ä }}' \"b'c\"; echo d >&2; exit 3", (3, "{{ ä }} b'c\nd")),
        ("false | cat\ntrue", (1, "")),
        ("cat\ncat $KUBECONFIG $KUBECONFIG", (0, "accessaccess")),
        ("--version", (127, "line 1: --version: command not found")),
        ("! kubectll get pods | grep X", (127, "line 1: kubectll: command not found")),
        ('#!/bin/bash\ntest -z "$(kubectll 2>&1 | tail -n0)"', (127, "line 2: kubectll: command not found")),
        ("command -v kubectll || true", (0, "")),
        ("grep -c hunter2 /proc/$$/cmdline", (1, "0")),
        ("seq 100000", (0, "\n".join(["[...]", *map(str, range(99981, 100001))]))),
    ],
)
def test_status_and_output(script, result):
    assert attempt(script, "access", 60) == result


@pytest.mark.parametrize(("script", "seconds", "status"), [("sleep 100 & echo $!; wait", 2, 124), ("sleep 100 & echo $!", 60, 0)])
def test_no_child_outlives_an_attempt(script, seconds, status):
    seen, pid = attempt(script, "", seconds)
    assert seen == status and wait_until(lambda: has_ended(int(pid)), Deadline(10), 0.05)


def test_an_attempt_ends_with_its_caller():
    reader, writer = os.pipe()
    os.close(reader)
    began = time.monotonic()
    status = attempt("sleep 30", "", 60, writer)[0]
    os.close(writer)
    assert status == 124 and time.monotonic() - began < 20


def test_a_syntax_error_does_not_quote_the_script():
    check_syntax("exit 1")
    with pytest.raises(Refused, match="^bash finds a syntax error in line 2 of the command$"):
        check_syntax("true\nlogin hunter2 )")


def test_the_kubeconfig_names_the_local_server():
    assert with_server("- cluster:\n    server: https://api:8443\n  name: a\n", "https://[fd00::1]:6443").split("\n")[1] == "    server: https://[fd00::1]:6443"
