# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The model computes with what the roles configure: their defaults and templates are read as the drill reads a host's files."""

from __future__ import annotations

import re
from dataclasses import asdict

from ansible.parsing.dataloader import DataLoader
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill import drill_timings
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint import state_file
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.failover import SET_BY, Timings, worst_cases
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs

from builders.timings import ROLES, configured, program_of

MODEL = asdict(Timings())


def test_haproxy() -> None:
    found = drill_timings.of_haproxy(configured("haproxy", "haproxy.cfg.j2", haproxy_health_port=16445))
    assert found == {name: MODEL[name] for name in found} and len(found) == 12


def test_keepalived() -> None:
    given = {"keepalived_vip": "192.0.2.10/24", "keepalived_interface": "eth0", "keepalived_address": "192.0.2.11", "keepalived_router_id": 10}
    text = configured("keepalived", "keepalived.conf.j2", **given, keepalived_priority=200, keepalived_state_file=state_file.PATH)
    found = drill_timings.of_keepalived(text)
    assert found.pop("priority") == MODEL["priorities"][0]
    assert found == {name: MODEL[name] for name in found} and set(found) == {"vrrp_version", "advertisement", "announce_again"}
    (restart,) = re.findall(r"^RestartSec=(\S+)$", configured("keepalived", "keepalived.service.conf.j2", keepalived_state_file=""), re.MULTILINE)
    assert drill_timings.systemd_milliseconds(restart) == MODEL["keepalived_restart"]


def test_the_watcher() -> None:
    program = program_of("proxy_state")
    silent = program_of("api_health").SILENT + program.SILENT + program.PAUSE + 3 * program.COMMAND_TIMEOUT
    seconds = {"watch_pause": program.PAUSE, "watch_timeout": program.TIMEOUT, "watch_command": program.COMMAND_TIMEOUT, "watch_silent": silent}
    assert {name: round(1000 * value) for name, value in seconds.items()} == {name: MODEL[name] for name in seconds}
    (settling,) = re.findall(rf"{re.escape(state_file.PATH)} (\S+)", configured("haproxy", "proxy-state.service.j2", haproxy_state_file=state_file.PATH))
    assert 1000 * float(settling) == MODEL["settling"]


def test_the_reporter_checks_etcd_as_often_as_the_model_says() -> None:
    (case,) = (case for case in worst_cases(Timings(etcd_election=0)) if case.fault == "etcd_leader_frozen")
    assert program_of("api_health").ETCD_ROUNDS * drill_timings.REPORT_WAIT in {term.milliseconds for term in case.terms}


def test_variables_that_set_them_are_of_the_roles() -> None:
    known = {
        name: value
        for role in ("haproxy", "keepalived")
        for name, value in DataLoader().load_from_file(str(ROLES / role / "defaults" / "main.yml")).items()
    }
    defaults = {name: known[variable] for name, variable in SET_BY.items() if variable in known and variable != "haproxy_health_port"}
    assert defaults == {name: MODEL[name] for name in defaults} and len(defaults) == 7


def test_inputs_of_the_cluster_have_the_same_defaults() -> None:
    inputs = ClusterInputs()
    assert inputs.vrrp_advert_interval == MODEL["advertisement"]
    for name in ("check_timeout", "dead_timeout", "dead_fall", "connect_timeout"):
        assert getattr(inputs, f"proxy_{name}") == MODEL[name]
