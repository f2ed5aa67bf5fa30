# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What Ansible's SSH connection shows of a module that returns a secret."""

import os
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).parents[4]


def test_no_verbosity_shows_what_a_secret_module_returns(tmp_path):
    # In place of ssh: it prints a module's result, and connects to nothing.
    ssh = tmp_path / "ssh"
    ssh.write_text("""#!/bin/sh\ncat > /dev/null\necho '{"releases": [], "values": "hunter2"}'\n""")
    ssh.chmod(0o755)
    variables = {"SSH_EXECUTABLE": ssh, "PIPELINING": 1, "PYTHON_INTERPRETER": sys.executable, "COLLECTIONS_PATH": ROOT / "collections"}
    command = [
        "-m",
        "ansible",
        "adhoc",
        "all",
        "-i",
        "node,",
        "-vvvv",
        "-m",
        "quorum.kubeadm.helm_releases",
        "-a",
        '{"releases": [], "kubernetes_version": "1"}',
    ]
    environment = {**os.environ, **{f"ANSIBLE_{name}": str(value) for name, value in variables.items()}}
    ran = subprocess.run(
        [sys.executable, *command], cwd=tmp_path, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=900, check=False
    )
    assert "node | SUCCESS" in ran.stdout
    assert "hunter2" not in ran.stdout + ran.stderr
