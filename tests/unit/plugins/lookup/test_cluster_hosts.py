# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Playbooks in Ansible's own hands, started by the collection's name and without its ansible.cfg: what would do nothing fails, and says why once."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.lookup import _cluster_hosts

from builders.ansible_programs import run_in

ROOT = Path(__file__).parents[4]
SITE = "quorum.kubeadm.site"
INPUTS = "{cluster_endpoint_name: api.lab.test, cluster_endpoint_address: 192.0.2.10, cluster_statistics_password: x}"
FILES = {
    "masters.yml": "masters: {hosts: {cp1: }}\nworker: {hosts: {w1: }}\n",
    "broken.yml": "control_planes: {hosts: {cp1: ]\n",
    # Nothing is sent to these hosts, and nothing could be.
    "silent.yml": f"control_planes: {{hosts: {{cp1: , cp2: , cp3: }}, vars: {INPUTS}}}\n" + "all: {vars: {ansible_ssh_executable: ./ssh}}\n",
    "group_vars/control-planes.yml": "cluster_name: lab\n",
    "listed.yml": "control_planes: {children: {rack: {hosts: {cp1: }}}}\n",
    "group_vars/rack.yml": "- ansible_user: ops\n",
    "ssh": "#!/bin/sh\necho 'Host key verification failed.' >&2\nexit 255\n",
    "own.yml": f"- ansible.builtin.import_playbook: {SITE}\n- {{hosts: localhost, gather_facts: false, tags: backup, tasks: [{{ansible.builtin.debug: }}]}}\n",
}

# How it is started, whether it ends well, and the line that says why not.
STARTED = {
    "no inventory": ([SITE], False, "- the inventory: was not given; write it after -i, such as -i inventories/onprem"),
    "other groups": (["-i", "masters.yml", SITE], False, "rename masters to control_planes, worker to workers"),
    "not parsed": (["-i", "broken.yml", SITE], False, "has no hosts; put the hosts into the groups"),
    "a tag": (["-i", "silent.yml", SITE, "--tags", "kubernetes"], False, "- --tags kubernetes: would leave out every task"),
    "a later task": (["-i", "silent.yml", SITE, "--start-at-task", "Install Kubernetes"], False, "- --start-at-task 'Install Kubernetes': would pass over"),
    "no answer": (["-i", "silent.yml", SITE], False, "- cp1, cp2 and cp3: could not be reached or read (Host key verification failed); connect once"),
    "variables of no group": (["-i", "silent.yml", SITE], False, "that nobody reads: the inventory has no group control-planes. Is control_planes meant?"),
    "variables in a list": (["-i", "listed.yml", SITE], False, "group_vars/rack.yml: holds no variables by name; write such as `cluster_name: lab`"),
    "only shown": (["quorum.kubeadm.upgrade", "--list-tasks"], True, "Plan"),
    "a tag of the user's own playbook": (["-i", "silent.yml", "own.yml", "--tags", "backup"], True, "Hello world!"),
}


class Ended(NamedTuple):
    """What became of a run."""

    status: int
    output: str


@pytest.fixture(name="runs", scope="module")
def fixture_runs(tmp_path_factory: pytest.TempPathFactory) -> dict[str, Ended]:
    """All of them side by side: each takes a second or two to start."""
    directory = tmp_path_factory.mktemp("runs")
    (directory / "group_vars").mkdir()
    for name, text in FILES.items():
        (directory / name).write_text(text, encoding="utf-8")
    (directory / "ssh").chmod(0o755)
    with ThreadPoolExecutor(len(STARTED)) as pool:
        ended = pool.map(lambda name: run_in(directory, "ansible-playbook", *STARTED[name][0]), STARTED)
    return {name: Ended(done.returncode, done.stdout + done.stderr) for name, done in zip(STARTED, ended)}


@pytest.mark.parametrize(("name", "well", "line"), [(name, well, line) for name, (_arguments, well, line) in STARTED.items()], ids=STARTED)
def test_how_it_ends(runs: dict[str, Ended], name: str, well: bool, line: str) -> None:
    status, output = runs[name]
    assert (status == 0) is well, output
    assert output.count(line) == 1 or well, output
    assert line in output
    assert "is undefined" not in output and "PLAY [Prepare the nodes]" not in output or well


def test_an_older_ansible_is_refused() -> None:
    required = yaml.safe_load((ROOT / "meta" / "runtime.yml").read_text(encoding="utf-8"))["requires_ansible"]
    assert required == f">={'.'.join(map(str, _cluster_hosts.OLDEST_CORE))}.0"
    assert [problem.subject for problem in _cluster_hosts.version_problems("2.21.4", "3.14.2")] == ["ansible-core 2.21.4", "Python 3.14.2"]
    assert not list(_cluster_hosts.version_problems("2.23.0rc1", "3.15.0"))


def test_whose_playbook_it_is() -> None:
    """Tags are refused where no task has one."""
    ours = (SITE, str(ROOT / "site.yml"), str(ROOT / "collections/ansible_collections/quorum/kubeadm/playbooks/upgrade.yml"))
    assert all(map(_cluster_hosts.is_ours, ours)) and not any(map(_cluster_hosts.is_ours, (str(ROOT / "mine.yml"), "/srv/site.yml", "other.collection.site")))
