# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Forwarded ports in the drill, and under the load of wrk."""

from __future__ import annotations

import contextlib
import re
import shlex
import signal
import subprocess

from . import forwarded, machines
from .checks import assert_drill_holds
from .commands import report
from .node_loss import NODES, POWER_OFF
from .waiting import meanwhile, wait_for


@contextlib.contextmanager
def booting_last():
    """A command to power off, after which that machine has a low CPU weight until the next round.

    A real machine boots on processors of its own. In the lab, its boot would keep the forwarder from running for up to a second.
    """
    restore = ["docker", "update", "--cpu-shares=1024", *(node.container for node in NODES)]
    shell, option, script, *words = POWER_OFF
    try:
        yield [shell, option, f'{shlex.join(restore)} && {script} && docker update --cpu-shares=128 "$1"', *words]
    finally:
        machines.docker(*restore[1:])


def assert_ports_recover(cluster, fault, rounds):
    """For the drill's client, which runs on a node and asks Traefik, and for one outside, which asks the application."""
    with booting_last() as power_off, forwarded.requesting(forwarded.SMALL, "files-") as requests:
        (row,) = assert_drill_holds(cluster, drill_faults=[fault], drill_repeats=rounds, drill_pod_view="never", drill_power_off_command=power_off)
    outside = list(forwarded.outages(requests))
    assert not [one.error for one in requests if "status 404" in one.error], "a worker got requests before Traefik had loaded the Ingresses"
    assert len(outside) >= rounds and max(outside) <= 1
    assert {name: one["rounds"] for name, one in row["ports"].items()} == {f"{forwarded.VIP}:{one['port']}": rounds for one in forwarded.PORTS}
    assert max(one["worst"] for one in row["ports"].values()) <= 1
    assert all(one["failed"] or one["slowest"] > 0.2 for one in row["ports"].values()), "no connection has met the fault"


def connections(proxy):
    """How many the forwarder has, and its limit."""
    info = dict(re.findall(r"^(\w+): (\d+)$", forwarded.ask_haproxy(proxy, "show info"), re.MULTILINE))
    return int(info["CurrConns"]), int(info["Maxconn"])


@contextlib.contextmanager
def applications_limited():
    """To a fifth of a core on each worker. Real workers have processors of their own; the lab's would take those of the API servers."""

    def limit(v1, v2):
        for node in forwarded.WORKERS:
            node.shell(f"cd /sys/fs/cgroup; echo {v1} > cpu/kubepods/besteffort/cpu.cfs_quota_us || echo {v2} > kubepods/besteffort/cpu.max")

    limit(20000, 20000)
    try:
        yield
    finally:
        limit(-1, "max")


@contextlib.contextmanager
def saturated(url):
    """Twice as many clients as the forwarder admits ask as fast as they can. The VIP must stay. If the test is killed, they end after 15 minutes."""
    (holder,) = forwarded.holders()
    limit = connections(holder)[1]

    def sample(ended):
        return [connections(holder)[0] for _ in iter(lambda: ended.wait(5), True)]

    words = ["wrk", "--threads=1", f"--connections={2 * limit}", "--duration=15m", "--timeout=30s", url]
    with subprocess.Popen(words, stdout=subprocess.PIPE, text=True) as wrk:
        try:
            wait_for("a full forwarder", lambda: connections(holder)[0], accept=lambda seen: seen >= limit, seconds=60)
            with meanwhile(sample) as samples:
                yield
            assert wrk.poll() is None
        finally:
            wrk.send_signal(signal.SIGINT)
            report(*wrk.communicate(timeout=30)[0].splitlines())
    report(f"the forwarder had at least {min(samples.result())} of {limit} connections in {len(samples.result())} samples")
    assert min(samples.result()) >= 0.95 * limit
    assert forwarded.holders() == [holder]


def assert_api_is_unharmed(cluster, url):
    """With faults that are no reason for the VIP to move. The full ports have no room for the drill's client."""
    faults = ["haproxy_reloaded", "api_server_hung", "api_server_killed"]
    with applications_limited(), saturated(url):
        rows = assert_drill_holds(cluster, drill_faults=faults, drill_repeats=1, drill_pod_view="never", drill_http_ports=[], drill_tls_ports=[])
    assert [row["moves"] for row in rows] == [0] * len(faults)
