# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The summary in Ansible's own hands: printed whatever the configuration, with the command that the user would type."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
import yaml

from builders.ansible_programs import run_in

PLAN: dict[str, Any] = {
    "inputs": {"name": "kubernetes", "kubernetes_version": "1.37.2", "fetch_kubeconfig_to": "", "pod_network": "calico"},
    "primary": "cp1",
    "containerd": {"version": ""},
    "initialise": True,
    "restore": None,
    "nodes": {"cp1": {"control_plane": True}},
    "joining": [],
    "joining_control_planes": [],
    "joining_workers": [],
    "registering": [],
    "closing": [],
}


@pytest.mark.parametrize(
    ("options", "line"),
    [
        (["-i", "cp1,"], "  to verify it  ansible-playbook quorum.kubeadm.verify -i cp1,"),
        (["-i", "hosts"], "  to verify it  ansible-playbook quorum.kubeadm.verify -i hosts"),
        (["-i", "hosts", "--vault-pass-file=hosts"], "  to verify it  ansible-playbook quorum.kubeadm.verify -i hosts --vault-password-file hosts"),
        (
            ["-i", "hosts", "--check"],
            "Checked: nothing was changed. The same command without --check does what the plan says, and makes the changes shown above.",
        ),
    ],
    ids=["a host", "a file", "a vault", "check mode"],
)
def test_the_last_line(tmp_path: Path, options: list[str], line: str) -> None:
    task = {"name": "Say what was done", "quorum.kubeadm._plan": {"step": "summary", "plan": PLAN}, "run_once": True}
    (tmp_path / "play.yml").write_text(yaml.safe_dump([{"name": "End", "hosts": "all", "gather_facts": False, "tasks": [task]}]), encoding="utf-8")
    (tmp_path / "hosts").write_text("cp1\n", encoding="utf-8")
    done = run_in(tmp_path, "ansible-playbook", "play.yml", *options)
    assert done.returncode == 0, done.stdout + done.stderr
    assert line in done.stdout.splitlines()
