# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Machines behind a bastion, and machines on which cloud-init still runs."""

from __future__ import annotations

import itertools
import time
from unittest.mock import MagicMock

import pytest
from ansible.errors import AnsibleConnectionFailure
from ansible.utils.display import Display

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan import look_action
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.modules import node_info
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.connections import THROUGH_BASTION, explain
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host import cloud_init

from builders.actions import run_action

FAILED = "Failed to connect to the host via ssh: "
CLOSED = "kex_exchange_identification: Connection closed by remote host\r\nConnection closed by UNKNOWN port 65535"


# From OpenSSH 9.2. The first is all that it says of a bastion that is down, denies the key or drops a burst, and of a host that refuses the connection.
@pytest.mark.parametrize("said", [CLOSED, "Connection timed out during banner exchange\r\nConnection to UNKNOWN port 65535 timed out"])
def test_a_failure_behind_a_bastion_is_not_blamed_on_the_host(said):
    assert explain(FAILED + said) == THROUGH_BASTION
    assert explain(FAILED + said.replace("UNKNOWN port 65535", "192.0.2.11 port 22")) != THROUGH_BASTION


@pytest.mark.parametrize(
    ("said", "advice"),
    [
        ("Host key verification failed.\r\n" + CLOSED, "connect once with `ssh`"),
        ('"System is booting up. Unprivileged users are not permitted to log in yet."\nConnection closed by UNKNOWN port 65535', "wait until the machine has"),
    ],
)
def test_a_cause_that_is_known_comes_first(said, advice):
    assert explain(FAILED + said).write.startswith(advice)


@pytest.mark.parametrize(
    ("jobs", "running"),
    [
        ("120 cloud-init.target   start waiting\n124 cloud-final.service start running\n", True),
        ("1   multi-user.target    start waiting\n123 cloud-config.service start waiting\n", True),
        ("122 cloud-init-network.service start running\n", True),
        ("124 cloud-final.service stop running\n", False),
        ("90 my-cloud-config.service start running\n", False),
        ("", False),
    ],
)
def test_cloud_init_runs_while_systemd_has_a_job_for_it(tmp_path, jobs, running):
    runner = MagicMock(return_value=Result(0, jobs, ""))
    assert not node_info.cloud_init_running(runner, tmp_path) and not runner.called
    (tmp_path / "run/cloud-init").mkdir(parents=True)
    assert node_info.cloud_init_running(runner, tmp_path) is running


def answer(**facts):
    return {"node": {"state": "clean", "own_proxies": [], "clock": 0.0, **facts}}


BOOTING = answer(cloud_init_running=True)


@pytest.fixture
def look(monkeypatch):
    """Runs the action on a host that gives these answers. Returns its result, what it has printed, and how long it has waited."""
    slept, lines = [], []
    monkeypatch.setattr(time, "sleep", slept.append)
    monkeypatch.setattr(time, "monotonic", lambda: sum(slept))
    for method in ("display", "warning"):
        monkeypatch.setattr(Display, method, lambda _self, line, **_more: lines.append(line))

    def run(answers, procedure="site", delegate=None):
        task = MagicMock(args={}, delegate_to=delegate, async_val=0)
        variables = {"inventory_hostname": "w1", "procedure": procedure}
        return run_action(look_action, {}, variables, _execute_module=MagicMock(side_effect=answers), _task=task), lines, sum(slept)

    return run


@pytest.mark.parametrize("procedure", ["site", "restore", "change_endpoint"])
def test_a_new_machine_is_read_after_cloud_init_has_finished_and_rebooted_it(look, procedure):
    result, lines, _waited = look([BOOTING, BOOTING, AnsibleConnectionFailure("Connection refused"), BOOTING, answer(hostname="new")], procedure)
    assert result["node"]["hostname"] == "new" and lines == [f"w1: {cloud_init.WAITING}"]


def test_the_wait_ends_with_a_warning(look):
    result, lines, waited = look(itertools.repeat(BOOTING))
    assert "node" in result and waited == 600 and lines[1:] == [f"w1: {cloud_init.UNFINISHED}"]


def test_a_machine_that_does_not_come_back_is_left_to_the_plan(look):
    result, lines, waited = look(itertools.chain([BOOTING], itertools.repeat(AnsibleConnectionFailure("Connection refused"))))
    assert result["problem"] == "Connection refused" and waited == 600 and len(lines) == 1


@pytest.mark.parametrize(
    ("facts", "procedure", "delegate"),
    [({"state": "worker"}, "site", None), ({"own_proxies": ["haproxy.service"]}, "site", None), ({}, "repair", None), ({}, "site", "cp2")],
    ids=["a member", "a proxy", "nothing is set up", "outside --limit"],
)
def test_no_other_host_is_waited_for(look, facts, procedure, delegate):
    result, lines, _waited = look([answer(cloud_init_running=True, **facts)], procedure, delegate)
    assert "node" in result and lines == []
