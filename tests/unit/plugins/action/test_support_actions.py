# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The tasks of support_archive in their order, with a refused plan, no API server and an unreachable host."""

from __future__ import annotations

import tarfile
from unittest.mock import Mock

import pytest
from ansible.errors import AnsibleConnectionFailure

from ansible_collections.quorum.kubeadm.plugins.action import _support_info
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.support_archive import support_action
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.secret_modules import is_hidden

from builders.actions import run_action

LOG = {"name": "logs/kubelet.log", "kind": "log", "content": "before of-w1 of-prompt after\n"}


def run_tasks(monkeypatch, words, check_mode=False):
    monkeypatch.setattr(support_action, "load_extra_vars", lambda _loader: words)
    hostvars = {"cp1": {"found": {"problem": "no ip"}}, "w1": {"found": {"problem": "no route"}, "ansible_password": "of-w1"}}
    shared = {"hostvars": hostvars, "ansible_play_hosts_all": list(hostvars), "groups": {}, "procedure": "support_archive", **words}
    shared["planned"] = {"refusal": ["cluster_name: is of-w1"]}
    modules = {"cp1": Mock(return_value={"parts": [LOG]}), "w1": Mock(side_effect=AnsibleConnectionFailure("no route"))}

    def on_host(host, arguments):
        prompted = {"get_connection_option": {}.get, "get_become_option": {"become_pass": b"of-prompt"}.get}
        result = run_action(_support_info, arguments, {**shared, **hostvars[host], "inventory_hostname": host}, secretly=modules[host], **prompted)
        assert is_hidden(result)
        return result

    for host, variables in hostvars.items():
        variables["__support_secrets"] = on_host(host, {})
    shared["__support"] = run_action(support_action, {"stage": "prepare"}, shared)
    if not shared["__support"].get("failed"):
        assert is_hidden(shared["__support"])
        hostvars["cp1"]["__support_collected"] = on_host("cp1", {"log_size": 100})
        run_action(support_action, {"stage": "write"}, shared, check_mode)


def test_what_can_be_read_is_archived(monkeypatch, tmp_path, printed):
    run_tasks(monkeypatch, {"support_archive_output": str(tmp_path)})
    with tarfile.open(*tmp_path.glob("support-*Z.tar.gz")) as archive:
        texts = {member.name.partition("/")[2]: archive.extractfile(member).read().decode() for member in archive}
    assert texts["hosts/cp1/logs/kubelet.log"] == "before <redacted> <redacted> after\n"
    assert texts["plan-refused.txt"] == "cluster_name: is <redacted>\n"
    assert "cluster.json  (no API server is ready)" in texts["index.txt"] and "hosts/w1/logs  (no route)" in texts["index.txt"]
    assert "1 of 2 hosts).\nNo logs from w1;" in printed[-1]


@pytest.mark.parametrize(
    ("words", "check_mode", "said"),
    [({}, True, "Would write"), ({"support_archive_hour": 1}, False, "did you mean support_archive_hours?"), ({"support_archive_hours": -1}, False, "is -1")],
)
def test_check_mode_and_wrong_variables_write_nothing(monkeypatch, tmp_path, printed, words, check_mode, said):
    run_tasks(monkeypatch, {"support_archive_output": str(tmp_path), **words}, check_mode)
    assert said in printed[-1] and not list(tmp_path.iterdir())
