# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A starved control plane keeps its connections, and one that has stopped loses them."""

from __future__ import annotations

import contextlib
import json
import time

import pytest
from harness import client, in_use
from harness.checks import assert_drill_holds
from harness.commands import AS_ROOT, ROOT, command, report
from harness.machines import CONTROL_PLANES, CP1, CP2, CP3, docker
from harness.waiting import wait_for

pytestmark = in_use.NEEDS


def processor_limits():
    script = r"find /sys/fs/cgroup \( -name cpu.max -o -name cpu.cfs_quota_us \) -exec grep -h '^[0-9]' {} + || true"
    return {machine: sorted(machine.shell(script).splitlines()) for machine in CONTROL_PLANES}


def closed_since(moment, proxy):
    log = proxy.run("journalctl", "--unit=quorum-proxy-state", f"--since=@{moment:.3f}", "--output=cat")
    return [line for line in log.splitlines() if "connections are shut" in line]


def wait_until_ready():
    for machine in CONTROL_PLANES:
        wait_for(f"the API server of {machine}", lambda machine=machine: client.kubectl_at(machine, "get", "--raw=/readyz"), seconds=60, pause=1)
    # HAProxy's slower checks.
    time.sleep(3)


def test_a_starved_control_plane_keeps_its_watches(cluster):
    in_use.furnish()
    limits, began = processor_limits(), time.time()
    try:
        assert_drill_holds(cluster, drill_faults=["control_plane_starved"], drill_repeats=1)
    finally:
        client.etcd("kv/compaction", {"revision": client.etcd("maintenance/status", {})["header"]["revision"]})
    (file,) = cluster.logs.glob("drill-*/*/rounds/control_plane_starved-01.json")
    measured = json.loads(file.read_text())
    assert (measured["connections"]["cut"], measured["connections"]["broken_directly"]) == (0, 0)
    assert max(one[4] for one in measured["load"] if one[0] == "list") > 5, "it was not starved"
    assert [line for proxy in CONTROL_PLANES for line in closed_since(began, proxy)] == []
    assert processor_limits() == limits


@contextlib.contextmanager
def frozen(machine, program):
    (process,) = (one.pid for one in machine.processes() if one.program == program)
    machine.shell(f"kill -STOP {process}")
    try:
        yield
    finally:
        machine.shell(f"kill -CONT {process}")


@contextlib.contextmanager
def paused(machine):
    docker("pause", machine.container)
    try:
        yield
    finally:
        docker("unpause", machine.container)


@contextlib.contextmanager
def cut_off(machine):
    command(AS_ROOT, ROOT / "lab/cable", "off", machine.container)
    try:
        yield
    finally:
        command(AS_ROOT, ROOT / "lab/cable", "on", machine.container)


@pytest.mark.parametrize(
    ("fault", "reason"),
    [
        pytest.param(lambda: frozen(CP3, "etcd"), "has lost its etcd", id="etcd_frozen"),
        pytest.param(lambda: frozen(CP3, "kube-apiserver"), "has stopped answering", id="api_server_frozen"),
        pytest.param(lambda: paused(CP3), "has stopped answering", id="machine_frozen"),
        pytest.param(lambda: cut_off(CP3), "has stopped answering", id="cut_off"),
    ],
)
@pytest.mark.usefixtures("cluster")
def test_a_stopped_control_plane_loses_its_connections(fault, reason):
    wait_until_ready()
    with fault():
        began = time.time()
        closed = wait_for("cp1 to close connections", lambda: closed_since(began, CP1), seconds=20, pause=0.3)
        report(f"after {time.time() - began:.1f} s: {closed[0]}")
    wait_until_ready()
    assert closed[0] == f"cp3 {reason}: its connections are shut"


@pytest.mark.usefixtures("cluster")
def test_a_member_without_a_leader_says_so_and_without_quorum_connections_stay():
    ask = f"import http.client as h; c = h.HTTPConnection('{CP1.address}', 16445); c.request('GET', '/usable'); print(c.getresponse().reason)"
    wait_until_ready()
    with frozen(CP2, "etcd"), frozen(CP3, "etcd"):
        began = time.time()
        wait_for("cp1 to report it", lambda: CP1.python(ask), accept=lambda reason: "has no leader" in reason, seconds=15, pause=0.3)
        report(f"no leader after {time.time() - began:.1f} s")
        time.sleep(6)
        closed = closed_since(began, CP1)
    wait_until_ready()
    assert closed == []
