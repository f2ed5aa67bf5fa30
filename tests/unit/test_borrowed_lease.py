# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module that returns a borrowed Lease runs as long as `ansible-playbook`, and no longer."""

from __future__ import annotations

import sys
import time
from pathlib import Path

import pytest
import yaml

from builders.ansible_programs import run_in

# Notes the end of each module. Like sshd, it survives the hangup.
PYTHON = '#!/bin/sh\ntrap "" HUP\n{python} "$@"\necho >> {log}\n'


@pytest.mark.skipif(Path("/etc/kubernetes/admin.conf").exists(), reason="this machine is a control plane")
@pytest.mark.parametrize("pipelining", [True, False])
def test_the_host_sees_the_end_of_a_run_that_fails(tmp_path, pipelining):
    log, python = tmp_path / "ended", tmp_path / "python"
    python.write_text(PYTHON.format(python=sys.executable, log=log))
    python.chmod(0o755)
    host = {"ansible_connection": "local", "ansible_python_interpreter": str(python), "ansible_pipelining": pipelining}
    tasks = [
        {"quorum.kubeadm._procedure_lease": {"state": "borrowed", "run": "x", "procedure": "site", "until_exit": True}},
        {"pause": {"seconds": 2}},
        {"fail": {"msg": f"ended: {{{{ lookup('file', '{log}', rstrip=false) | length }}}}"}},
    ]
    variables = {**host, "ansible_remote_tmp": str(tmp_path / "remote")}
    (tmp_path / "play.yml").write_text(yaml.safe_dump([{"hosts": "all", "gather_facts": False, "vars": variables, "tasks": tasks}]))
    done = run_in(tmp_path, "ansible-playbook", "-i", "cp1,", "play.yml")
    output = done.stdout + done.stderr
    assert "ended: 1" in output and "The Lease was not taken" in output and "changed=0" in output, output
    deadline = time.monotonic() + 50
    while len(log.read_text()) < 2 and time.monotonic() < deadline:
        time.sleep(0.1)
    assert len(log.read_text()) == 2
    assert not list(tmp_path.glob("remote/*"))
