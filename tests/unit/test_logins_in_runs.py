# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""In a real run, no module logs or shows the login of a URL, whichever option has it."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
import yaml

from builders.ansible_programs import run_without_modules

pytestmark = pytest.mark.interfaces

URL = "https://zq1:zq2@mirror.example.org/a"
# In place of ssh: a module that repeats its arguments, as all do before ansible-core 2.22.
SSH = f"""#!/bin/sh\ncat >> sent\necho '{{"changed": true, "invocation": {{"module_args": "{URL}"}}, "diff": {{"before": "a = {URL}", "after": ""}}}}'\n"""
HOST = {"ansible_ssh_executable": "./ssh", "ansible_python_interpreter": "python3", "ansible_pipelining": True}


@pytest.mark.parametrize("url", [URL, "https://zq1:zq2/zq3@mirror.example.org/a"])
def test_a_module_is_told_not_to_log_and_nothing_is_shown(tmp_path: Path, url: str) -> None:
    (tmp_path / "ssh").write_text(SSH)
    (tmp_path / "ssh").chmod(0o755)
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump({"all": {"hosts": {"cp1": {**HOST, "url": url}}}}))
    tasks = [{"quorum.kubeadm._repository_probe": {"repositories": [{"url": "{{ url }}"}]}}]
    (tmp_path / "own.yml").write_text(yaml.safe_dump([{"hosts": "all", "gather_facts": False, "tasks": tasks}]))
    done = run_without_modules(tmp_path, "-i", "hosts.yml", "own.yml", "-vvvv", "--diff")
    output = done.stdout + done.stderr
    assert done.returncode == 0 and "a = https://***@mirror" in output and not re.search("zq1:|:zq2|zq3@", output), output
    sent = (tmp_path / "sent").read_text()
    assert url in sent and re.search('"_ansible_no_log": ?true', sent)
