# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ansible's own programs, for tests of what only they can show."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

COLLECTIONS = Path(__file__).parents[3] / "collections"
# By default Ansible looks for results a thousand times a second.
CONFIGURATION = "[defaults]\ninternal_poll_interval = 0.01\n"
# For a test's own action, which Ansible's main process imports. Otherwise the fork of each task and host loads these anew.
PRELOAD = """
from ansible.plugins.loader import filter_loader, test_loader

test_loader.get("defined")
for name in ("default", "quorum.kubeadm.containerd_config", "quorum.kubeadm._encryption_files"):
    filter_loader.get(name)
"""


def run_in(directory: Path, program: str, *arguments: str, stdin: str = "", collections: Path = COLLECTIONS) -> subprocess.CompletedProcess[str]:
    """Run a program of the ansible-core that is tested, with this collection and without its ansible.cfg."""
    if not (directory / "ansible.cfg").exists():
        (directory / "ansible.cfg").write_text(CONFIGURATION, encoding="utf-8")
    environment = {**os.environ, "ANSIBLE_CONFIG": "ansible.cfg", "ANSIBLE_COLLECTIONS_PATH": str(collections), "ANSIBLE_NOCOLOR": "1"}
    environment["ANSIBLE_ACTION_PLUGINS"] = str(Path(__file__).parents[1] / "action_plugins")
    command = [sys.executable, str(Path(sys.executable).with_name(program)), *arguments]
    return subprocess.run(command, input=stdin, capture_output=True, text=True, env=environment, cwd=directory, check=False)


def run_without_modules(directory: Path, *arguments: str) -> subprocess.CompletedProcess[str]:
    """Run ansible-playbook where a script answers in place of ssh. It gets only each module's name and arguments: packing the code takes a third of a run."""
    collection = directory / "collections/ansible_collections/quorum/kubeadm"
    if not collection.exists():
        (collection / "plugins/modules").mkdir(parents=True)
        root = COLLECTIONS.parent
        for path in (root / "meta", root / "playbooks", root / "roles", *root.glob("plugins/*")):
            if path.name != "modules":
                (collection / path.relative_to(root)).symlink_to(path)
        for path in root.glob("plugins/modules/*.py"):
            # A step goes by its own name, with which the arguments begin.
            name = "step=" if "run_step(" in path.read_text(encoding="utf-8") else f"module_fqn='quorum.kubeadm.{path.stem}'\n# "
            text = f"#!/usr/bin/python\n# {name}<<INCLUDE_ANSIBLE_MODULE_JSON_ARGS>>\n"
            (collection / path.relative_to(root)).write_text(text, encoding="utf-8")
    return run_in(directory, "ansible-playbook", *arguments, collections=directory / "collections")
