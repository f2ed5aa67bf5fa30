# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The conditions of tasks that guard a key or delete files, as Ansible evaluates them."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path

import yaml

from builders.ansible_programs import run_in

TASKS = Path(__file__).parents[2] / "playbooks/tasks"
GUARD = "quorum.kubeadm.stored_encryption"
WITHOUT_FLAG = {"files": [{"path": "/etc/kubernetes/manifests/kube-apiserver.yaml", "wanted": "command: [kube-apiserver]"}]}
ENCRYPTS = {"node": {"state": "control_plane", "encryption": {"flag": "/etc/own.yaml"}}}


def run(directory, tasks, groups, *words):
    (directory / "play.yml").write_text(json.dumps([{"hosts": "all", "connection": "local", "gather_facts": False, "tasks": tasks}]))
    (directory / "hosts.yml").write_text(json.dumps({group: {"hosts": hosts} for group, hosts in groups.items()}))
    done = run_in(directory, "ansible-playbook", "-i", "hosts.yml", "play.yml", *words)
    assert done.returncode == 0 and "ok=" in done.stdout, done.stdout + done.stderr


def test_etcd_is_asked_before_the_encryption_flag_is_dropped(tmp_path):
    tasks = []
    for procedure, file in {"upgrade": "drift/preserve.yml", "reconfigure": "reconfigure/one_step.yml"}.items():
        (task,) = [task for play in yaml.safe_load((TASKS / file).read_text()) for task in play.get("tasks", []) if GUARD in task]
        tasks.append({"set_fact": task.pop(GUARD), **task, "register": "asked"})
        tasks.append({"assert": {"that": f"asked.ansible_facts | default(none) == ({{'layout': expected}} if '{procedure}' in guarded else none)"}})
    plain = {"preserved_before": "upgrade", "preserved": {"documents": {}}, "expected": {}, "guarded": []}
    drops = {**plain, "found": ENCRYPTS, "stored_files": WITHOUT_FLAG, "kubeadm_files": WITHOUT_FLAG, "guarded": ["upgrade", "reconfigure"]}
    hosts = {
        "proxy": plain,
        "drops": drops,
        "unchanged": {**drops, "stored_files": {"files": []}, "kubeadm_files": {"files": []}, "guarded": []},
        "uploaded_first": {**drops, "preserved": {"documents": {"cluster": "value: /etc/own.yaml"}}, "guarded": ["reconfigure"]},
    }
    (tmp_path / "password").write_text("test")
    (tmp_path / "own.yaml").write_text("{kind: EncryptionConfiguration, resources: [{resources: [secrets], providers: [identity: {}]}]}")
    subprocess.run(["ansible-vault", "encrypt", "--vault-id=password", "own.yaml"], cwd=tmp_path, input=b"", capture_output=True, check=True)
    files = [{"path": "/etc/other", "content": ""}, {"path": "/etc/own.yaml", "source": "own.yaml"}]
    expected = {"secrets": [{"kind": "identity", "name": "", "mark": ""}]}
    hosts["vaulted"] = {**hosts["unchanged"], "cluster_files": files, "expected": expected, "guarded": ["reconfigure"]}
    run(tmp_path, tasks, {"all": hosts}, "--vault-id=password")


def test_cluster_files_are_deleted_only_where_they_were_written(tmp_path):
    def host(state, *deleted):
        return {"cluster_files": [{"path": "/etc/ca.pem"}], "found": {"node": {"state": state}}, "deleted": deleted}

    task = {"assert": {"that": "node_reset_files == deleted"}, "vars": yaml.safe_load((TASKS / "nodes/reset.yml").read_text())[0]["vars"]}
    run(tmp_path, [task], {"control_planes": {"cp1": host("half_joined", "/etc/ca.pem")}, "workers": {"w1": host("worker")}})
