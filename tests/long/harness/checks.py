# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What must be true of a cluster or of a run, whatever the test."""

from __future__ import annotations

import json
import re
from typing import NamedTuple

from . import client, wording
from .commands import report
from .inventory import VERSION
from .machines import CONTROL_PLANES, NODES
from .runs import hosts_of_play, recap


def assert_idle(nodes=NODES):
    """No procedure has left anything behind."""
    client.wait_for_pods()
    assert client.cordoned() == []
    assert client.lease_holder() == ""
    assert "drain-pending" not in client.kubectl("get", "nodes", "--output=jsonpath={..taints}")
    assert [node for node in nodes if node.exists("/etc/kubernetes/pki/quorum.kubeadm.unfinished")] == []


def assert_healthy(cluster, nodes=NODES, *words):
    assert_idle(nodes)
    verdict = cluster.run("verify", *words)
    assert verdict.lines("^✗") == []
    # A probe that could not run fails no line.
    verdict.says("^✓ A pod runs on every node", "^[✓!] DNS and Services work in a pod")
    # Drift is only a warning, with another sign.
    return verdict.says(f"^✓ {wording.NO_DRIFT}")


def assert_changed_nothing(run):
    changed = recap(run.output)
    assert changed, f"{run.log} has no recap"
    assert changed == dict.fromkeys(changed, 0)


def assert_converged(cluster, nodes=NODES, *words):
    """Healthy, and site has nothing to do."""
    assert_healthy(cluster, nodes, *words)
    run = cluster.run("site", *words)
    assert_changed_nothing(run)
    assert hosts_of_play(run.output, "Prepare the nodes") == set()


def assert_corrects(cluster, host, damage, probe, plan):
    """One run of site undoes what a command has done to the output of another, and no other host takes part."""
    before = host.shell(probe)
    host.shell(damage)
    # The damage may make it fail.
    assert host.shell(f"{probe} || true") != before
    run = cluster.run("site").says(f"^  {host.name}  .*{plan}")
    assert host.shell(probe) == before
    assert {name for name, changed in recap(run.output).items() if changed} == {host.name}
    assert hosts_of_play(run.output, "Prepare the nodes") == {host.name}


def assert_version(version, nodes=NODES):
    assert client.kubelet_versions() == {node.name: version for node in nodes}


def assert_upgraded(cluster, nodes=NODES):
    assert_version(VERSION, nodes)
    for node in CONTROL_PLANES:
        # Its own API server's port, not the endpoint's.
        assert re.findall(r"server: \w+://.*:(\d+)$", node.read("/etc/kubernetes/kubelet.conf"), re.MULTILINE) == ["6443"], node
    assert_converged(cluster, nodes)


class Tally(NamedTuple):
    sent: int
    failed: int
    twice: int
    late: int


class Totals(NamedTuple):
    reads: Tally
    writes: Tally
    service: Tally
    line: str


def totals(run):
    """The figures of each report of a run. One of two steps has two."""

    def tally(line, start, noun):
        found = re.search(rf"{start} (\d+) {noun}s?, (none|\d+) failed(?: \((\d+) {wording.RETRIED}\))?(?:, (\d+) late)?[;.]", line)
        assert found or start not in line, f"{run}: the {noun}s of this line cannot be read: {line}"
        return Tally(*(int(text) if text and text != "none" else 0 for text in (found.groups() if found else [0] * 4)))

    lines = run.lines(f"^{wording.TOTALS}")
    assert lines, f"{run} has measured nothing"
    return [Totals(tally(line, ":", "read"), tally(line, ";", "write"), tally(line, "Test Service:", "request"), line) for line in lines]


def assert_no_request_lost(run, drained=False):
    """Of the clients that have used the cluster during a procedure, however slow the machine.

    A request may fail once: those in flight are reset when the VIP moves. `drained`: the clients must have seen HAProxy close their connections.
    """
    report(*run.lines(f"^ +node  |^[✓?~!✗]  |^Service|^Failed (reads|writes)|{wording.UNDRAINED}|^{wording.TOTALS}"))
    sums = totals(run)
    for one in sums:
        assert one.reads.twice == 0, f"{run}: {one.reads.twice} reads failed twice"
        assert wording.NO_WRITE_LOST in one.line, f"{run}: {one.line}"
    assert not run.lines(wording.NOT_READ_BACK), f"{run}: writes {wording.NOT_READ_BACK}"
    assert not run.lines(wording.UNDRAINED), f"{run}: {run.lines(wording.UNDRAINED)}"
    assert run.lines(wording.DRAINED) or not drained, f"{run}: no client saw its connection closed"
    sent = sum(one.reads.sent for one in sums)
    answered = sent - sum(one.reads.failed + one.reads.late for one in sums)
    assert answered >= max(20, sent / 2), f"{run}: only {answered} of {sent} requests were answered at the first attempt"
    return run


def assert_service_answered(run, at_least=10):
    """In a report, so many requests went to the test Service, and none failed twice."""
    assert any(one.service.sent >= at_least and one.service.twice == 0 for one in totals(run)), f"{run}: {run.lines(wording.TOTALS)}"
    return run


def assert_drill_holds(cluster, *words, **variables):
    """Every fault keeps its bounds. Returns the faults of the drill's report."""
    output = cluster.logs / f"drill-{len(cluster.runs) + 1:02}"
    run = cluster.start("drill", *words, drill_confirm="yes", drill_output=output, **variables)
    status = run.wait()
    report(*run.lines(r"^ *[✓✗]|connections cut"))
    assert status == 0
    (file,) = output.glob("*/drill.json")
    faults = json.loads(file.read_text())["faults"]
    held = [fault["fault"] for fault in faults if fault["held"]]
    assert held
    assert sorted(held) == sorted(variables.get("drill_faults") or [fault["fault"] for fault in faults])
    return faults


def assert_finds_no_file(machine, search, sample):
    """`search` prints files with a secret such as `sample`. It meets files that it cannot read, so a planted one shows that it works, not its exit status."""
    planted = "/var/log/planted"
    machine.write(planted, sample)
    machine.run("chmod", "0644", planted)
    found = machine.shell('"$@" 2> /dev/null || true', *search, seconds=600).splitlines()
    machine.run("rm", planted)
    assert found == [planted], machine
