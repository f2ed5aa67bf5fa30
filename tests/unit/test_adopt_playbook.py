# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook adopt in Ansible's own hands. In the place of ssh, a script returns what the modules answered on a cluster that was built by hand."""

from __future__ import annotations

import json
import sys

import pytest
import yaml

from builders.ansible_programs import run_in
from builders.machines import FIXTURES

pytestmark = pytest.mark.slow

SSH = r"""
import json, re, sys
line = " ".join(sys.argv)
open("connections", "a").write(line + "\n")
host = {"11": "cp1", "21": "w1", "22": "worker-two"}[re.search(r" 198\.18\.64\.(\d+) ", line)[1]]
answers = json.load(open("answers.json"))
if host not in answers["node_info"]:
    print("ssh: connect to host x port 22: No route to host", file=sys.stderr)
    sys.exit(255)
print(*re.findall(r"BECOME-SUCCESS-\w+", line), flush=True)
sent = sys.stdin.read()
module = re.search(r"module_fqn='.*\.(\w+)'", sent)[1].removeprefix("_")
answer = answers[module] if module == "cluster_info" else answers["defaults"] if "cgroupfs" not in sent and module == "kubeadm_files" else answers[module][host]
print(json.dumps(answer))
"""
PASSWORD = "sudo {{ says }} nobody"
INVENTORY = f"""
masters:
  hosts:
    first:
      ansible_host: 198.18.64.11
      ansible_port: 2222
      ansible_become_password: !unsafe "{PASSWORD}"
"""


@pytest.fixture
def adopt(tmp_path, monkeypatch):
    (tmp_path / "ssh").write_text(f"#!{sys.executable} -S{SSH}")
    (tmp_path / "ssh").chmod(0o755)
    (tmp_path / "password").write_text("a password\n")
    (tmp_path / "old.yml").write_text(INVENTORY)
    for name, value in {"SSH_EXECUTABLE": str(tmp_path / "ssh"), "PYTHON_INTERPRETER": "python3", "PIPELINING": "1"}.items():
        monkeypatch.setenv(f"ANSIBLE_{name}", value)

    def run(*words, silent=""):
        answers = json.loads((FIXTURES / "adopt/single.json").read_text(encoding="utf-8"))
        answers["node_info"].pop(silent, None)
        (tmp_path / "answers.json").write_text(json.dumps(answers))
        return run_in(tmp_path, "ansible-playbook", "quorum.kubeadm.adopt", *words)

    return run


def test_an_inventory_keeps_its_names_and_connections(adopt, tmp_path):
    words = ("-i", "old.yml", "-u", "deploy", "-e", "adopt_to=new", "-vvv")
    refused = adopt(*words)
    assert refused.returncode and "this run has no vault password" in refused.stdout and not (tmp_path / "new").exists()

    done = adopt(*words, "--vault-password-file=password", silent="w1")
    assert done.returncode == 0 and "w1: in the inventory without its own settings" in done.stdout, done.stdout[-3000:]
    written = "".join(path.read_text() for path in (tmp_path / "new").rglob("*.yml"))
    assert "says" not in written + done.stdout + done.stderr
    assert all("Port=2222" in line and 'User="deploy"' in line for line in (tmp_path / "connections").read_text().splitlines())

    shown = "{{ inventory_hostname }} {{ group_names[0] }} {{ ansible_host }}:{{ ansible_port }} {{ ansible_user }} "
    # ansible-core 2.22 prints no value of a vault.
    shown += "{{ ansible_become_password | reverse }}"
    read = run_in(tmp_path, "ansible", "all", "-i", "new", "--vault-password-file=password", "-m", "debug", "-a", json.dumps({"msg": shown}))
    for host in ("first control_planes 198.18.64.11", "w1 workers 198.18.64.21", "worker-two workers 198.18.64.22"):
        assert f"{host}:2222 deploy {PASSWORD[::-1]}" in read.stdout, read.stdout + read.stderr


def test_connection_variables_may_use_the_directory_of_the_inventory(adopt, tmp_path):
    (tmp_path / "old/group_vars").mkdir(parents=True)
    (tmp_path / "old/hosts").write_text("first ansible_host=198.18.64.11\n")
    (tmp_path / "old/group_vars/all.yml").write_text(
        'ansible_ssh_private_key_file: "{{ inventory_dir }}/.key"\nansible_sftp_extra_args: "-F {{ inventory_dir }}/.config"\n'
    )
    done = adopt("-i", "old", "-e", "adopt_to=new")
    assert done.returncode == 0, done.stdout[-3000:]
    # All hosts share them, also those that the run has added.
    shared = yaml.safe_load((tmp_path / "new/group_vars/all/connection.yml").read_text())
    assert (shared["ansible_ssh_private_key_file"], shared["ansible_sftp_extra_args"]) == (f"{tmp_path}/old/.key", f"-F {tmp_path}/old/.config")


def test_check_mode_prints_the_inventory_and_writes_nothing(adopt, tmp_path):
    done = adopt("-i", "198.18.64.11,", "-e", "adopt_to=new", "--check")
    assert done.returncode == 0 and "control_planes:\n  hosts:\n    cp1:\n      ansible_host: 198.18.64.11\n" in done.stdout, done.stdout[-3000:]
    assert "Drift" not in done.stdout and not (tmp_path / "new").exists()


@pytest.mark.parametrize(
    ("words", "said"),
    [
        (("-e", "adopt_to=new"), "-i: names no host"),
        (("-i", "old.yml"), "-e adopt_to: is missing"),
        (("-i", "old.yml", "--limit=first"), "--limit: would hide"),
    ],
)
def test_wrong_options_are_refused_before_any_connection(adopt, tmp_path, words, said):
    done = adopt(*words)
    assert done.returncode and said in done.stdout and not (tmp_path / "connections").exists()
