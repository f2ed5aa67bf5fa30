# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When `site` uploads an archive, and what it says if that fails."""

import json
import os
from pathlib import Path

import pytest
import yaml

from builders.ansible_programs import run_in
from builders.task_files import ROOT

pytestmark = pytest.mark.slow

UPLOADED = {"found": {"node": {"uploads": {"last": "2027-01-01T00:00:00Z", "problem": ""}}}}
# By host: its variables, and whether it uploads.
CASES = {
    "first": ({"found": {"node": {"uploads": {"last": None, "problem": ""}}}}, True),
    "again": ({}, False),
    "changed": ({"__snapshot_uploads_written": {"changed": True}}, True),
    "unusable": ({"__snapshot_uploads_written": {"changed": True}, "__snapshot_uploads_tested": {"rc": 1}}, False),
    "failing": ({"found": {"node": {"uploads": {"last": "2027-01-01T00:00:00Z", "problem": "AccessDenied"}}}}, True),
    "joined": ({"step": "join"}, True),
    "slow": ({"step": "join"}, True),
    "restored": ({"step": "join", "words": {"restore": "newest"}}, False),
    "worker": ({"step": "join", "control_plane": False}, False),
}
TIMEOUT = '#!/bin/sh\necho "$HOST" >> "$LOG"\ncase $HOST in failing) exit 1;; slow) exit 124;; esac\n'


def test_a_new_or_failing_upload_is_made_at_once(tmp_path: Path) -> None:
    (tmp_path / "timeout").write_text(TIMEOUT)
    (tmp_path / "timeout").chmod(0o755)
    (tmp_path / "status.json").write_text(json.dumps({"problem": "AccessDenied"}))
    text = (ROOT / "playbooks/tasks/nodes/first_upload.yml").read_text().replace("/var/lib/quorum-kubeadm/snapshot-uploads", str(tmp_path))
    hosts = {}
    for host, (own, _uploads) in CASES.items():
        nodes = {host: {"control_plane": own.get("control_plane", True), "step": own.get("step", "none")}}
        # As in a restore that is continued.
        plan = {"restore": None, "words": own.get("words", {}), "nodes": nodes}
        hosts[host] = {**UPLOADED, **own, "plan": plan, "ansible_connection": "local", "ansible_python_interpreter": "{{ ansible_playbook_python }}"}
    environment = {"PATH": f"{tmp_path}:{os.environ['PATH']}", "HOST": "{{ inventory_hostname }}", "LOG": str(tmp_path / "log")}
    (tmp_path / "hosts.json").write_text(json.dumps({"all": {"hosts": hosts}}))
    (tmp_path / "play.yml").write_text(yaml.safe_dump([{"hosts": "all", "gather_facts": False, "environment": environment, "tasks": yaml.safe_load(text)}]))
    done = run_in(tmp_path, "ansible-playbook", "-i", "hosts.json", "play.yml")
    assert done.returncode == 0, done.stdout + done.stderr
    assert set((tmp_path / "log").read_text().split()) == {host for host, (_own, uploads) in CASES.items() if uploads}
    assert done.stdout.count("Warning:") == 2
    assert "on failing has failed: AccessDenied" in done.stdout and "on slow is still running" in done.stdout
