# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A fault during a procedure, after which only the commands that the messages name are run. The options --rounds and --seed choose the rounds.

A fault lasts 20 to 50 seconds. A round requires:

- a linearizable history. Four clients read a ConfigMap through the endpoint, and write it on condition of its resourceVersion; during a restore they only
  read. porcupine must accept history.jsonl, and reject it with its last write lost.
- no quorum lost by a step of the procedure. Every member is polled (etcd.log). No stop and no change of the voters may leave a minority, without the members
  that have been out for ten seconds. `restore` is exempt.
- a healthy cluster: `verify` passes, there is no cordon and no Lease, and the applications work.
"""

from __future__ import annotations

import base64
import contextlib
import hashlib
import subprocess
import time

import pytest
from harness import checks, client, in_use, repair
from harness.commands import report
from harness.faults import advice, history, kinds, quorum, rounds
from harness.faults.advice import Command
from harness.faults.history import INITIAL, Operation
from harness.inventory import PREVIOUS, VERSION
from harness.machines import CONTROL_PLANES, W1
from harness.repair import NODES
from harness.waiting import wait_for


def inputs_after(procedure, inputs):
    """Inputs that give the procedure something to do, however often it has run."""
    if procedure == "upgrade":
        return {name: value for name, value in inputs.items() if name not in PREVIOUS}
    if procedure == "reconfigure":
        flag = {"etcd": {"local": {"extraArgs": [{"name": "max-wals", "value": "7" if "'6'" in str(inputs) else "6"}]}}}
        return {**inputs, "cluster_kubeadm_config": flag}
    if procedure == "change_endpoint":
        usual, other = history.PORTS
        return {**inputs, "cluster_endpoint_port": usual if inputs.get("cluster_endpoint_port") == other else other}
    if procedure == "rotate_encryption_key":
        keys = inputs.get("cluster_encryption_keys", [])
        name = f"key-{len(keys)}"
        return {**inputs, "cluster_encryption_keys": [{"name": name, "secret": base64.b64encode(hashlib.sha256(name.encode()).digest()).decode()}, *keys]}
    return inputs


def pytest_generate_tests(metafunc):
    if "drawn" not in metafunc.fixturenames:
        return
    option, inputs, cases = metafunc.config.option, {}, []
    for one in rounds.dealt(option.seed, option.rounds or len(rounds.PROCEDURES)):
        # What the round before has left.
        needs = pytest.mark.needs(PREVIOUS if one.procedure == "upgrade" else inputs, NODES, reusable=True)
        cases.append(pytest.param(one, id=f"seed-{one.seed}-{one.procedure}-{one.fault}", marks=needs))
        inputs = {} if option.running else inputs_after(one.procedure, inputs)
    metafunc.parametrize("drawn", cases)


def prepare(cluster, drawn, register, vault, archives):
    """Give the procedure something to do, and return its command."""
    node, before = drawn.node, cluster.inventory.inputs
    cluster.inventory.describe(inputs_after(drawn.procedure, before))
    if drawn.procedure == "renew_certificates":
        return Command("renew_certificates", ("--limit", node.name, "-e", "renew_all=yes"))
    if drawn.procedure in ("reboot", "reboot_worker"):
        return Command("reboot", ("--limit", node.name, "-e", "reboot_all=yes"))
    if drawn.procedure == "etcd_defragment":
        client.waste_space(node)
        return Command("etcd_defragment", ("--limit", node.name, "-e", "etcd_defragment_above=2"))
    if drawn.procedure == "remove_node":
        return Command("remove_node", ("-e", f"remove={node.name}"))
    if drawn.procedure == "join":
        cluster.run("remove_node", remove=node.name, cluster_measure=False)
        return Command("site")
    if drawn.procedure == "repair":
        with kinds.hung(node, "etcd"):
            node.run("truncate", "--size=20000", "/var/lib/etcd/member/snap/db")
            kinds.signal(node, "etcd", "KILL")
        return Command("repair", ("-e", f"repair={repair.name(cluster)}"))
    if drawn.procedure == "restore":
        # A restore announces that it discards later writes. Reads go on.
        register.writing.clear()
        cluster.run("snapshot", vault, cluster_snapshot_directory=archives)
        return Command("restore", (vault, "-e", f"restore={max(archives.glob('*.tar'))}", "-e", f"restore_over={repair.name(cluster)}"))
    return Command(drawn.procedure)


def has_begun(drawn, run, samples):
    """Whether the run has come to its changes of the cluster."""
    if drawn.procedure == "join":
        return drawn.node.exists("/etc/kubernetes/pki/quorum.kubeadm.unfinished")
    if drawn.procedure == "repair":
        return run.lines("^Repairing: ")
    if drawn.procedure == "restore":
        return not all(own[-1].voters for own in samples.values())
    return run.lines("✓ Start the procedure")


def wait_until_over(machine):
    """As an operator would, who corrects the fault first. The procedure itself may have left the node down, so the next run is the judge."""

    def is_back():
        return client.current_readiness(machine) == "True" and (machine not in CONTROL_PLANES or client.kubectl_at(machine, "get", "--raw=/readyz"))

    with contextlib.suppress(AssertionError):
        wait_for(f"{machine} to serve", lambda: not machine.exists("/etc/kubernetes/kubelet.conf") or is_back(), seconds=120, pause=2)


def disturb(cluster, drawn, command, samples, delay):
    """Run the command to its end. Returns when the fault began and ended, or None if the run was over before it."""
    run = command.start(cluster)
    run.wait_for("its first change", lambda: has_begun(drawn, run, samples), pause=0.5)
    with contextlib.suppress(subprocess.TimeoutExpired):
        run.process.wait(delay)
    period = None
    if run.active:
        began = time.time()
        with kinds.FAULTS[drawn.fault](drawn.machine, drawn.daemon):
            in_time = run.active
            report(f"the fault begins, {time.monotonic() - run.began:.0f} s into the run")
            time.sleep(drawn.seconds)
        report("the fault has ended")
        assert in_time, "the run has ended while the fault was being made"
        period = began, time.time()
        wait_until_over(drawn.machine)
        advice.follow(cluster, command, run)
    else:
        run.succeeds()
    if drawn.procedure == "remove_node":
        assert drawn.node.name not in client.nodes()
        cluster.run("site")
    return period


@pytest.mark.parametrize(
    ("operations", "verdict"),
    [
        pytest.param([("written", 1, 4, "a", INITIAL), ("read", 2, 3, INITIAL), ("read", 5, 6, "a")], "Ok", id="concurrent"),
        pytest.param([("unknown", 1, 2, "a", INITIAL), ("read", 3, 4, INITIAL), ("read", 5, 6, "a")], "Ok", id="late"),
        pytest.param([("unknown", 1, 2, "a", INITIAL), ("read", 3, 4, INITIAL)], "Ok", id="never"),
        pytest.param([("unknown", 1, 2, "a", INITIAL), ("read", 3, 4, "a"), ("read", 5, 6, INITIAL)], "Illegal", id="undone"),
        pytest.param([("written", 1, 2, "a", INITIAL), ("read", 3, 4, INITIAL), ("read", 5, 6, "a")], "Illegal", id="stale"),
        pytest.param([("written", 1, 3, "a", INITIAL), ("written", 2, 4, "b", INITIAL), ("read", 5, 6, "b")], "Illegal", id="two-winners"),
        pytest.param([("conflict", 1, 2, "a", INITIAL), ("read", 3, 4, INITIAL)], "Illegal", id="false-conflict"),
    ],
)
def test_porcupine_judges(operations, verdict):
    assert history.verdict([Operation(*one) for one in operations]) == verdict


def test_the_named_commands_complete_it(cluster, vault, tmp_path, drawn):
    report(str(drawn), f"to repeat it: tests/long/run faults --rounds=1 --seed={drawn.seed}")
    repair.furnish()
    delay = drawn.moment * rounds.PROCEDURES[drawn.procedure]
    with history.recorded(cluster.logs / "history.jsonl") as register:
        disk = kinds.small_disk(drawn.machine) if drawn.fault == "full_disk" else contextlib.nullcontext()
        with disk, quorum.observed(cluster.logs / "etcd.log") as samples:
            wait_until_over(drawn.machine)
            # A run that ends before its moment proves nothing: then there is another, with an earlier one.
            for seconds in (delay, delay / 4):
                if period := disturb(cluster, drawn, prepare(cluster, drawn, register, vault, tmp_path / "archives"), samples, seconds):
                    break
            assert period, "every run has ended before its moment"
        register.writing.set()
        wait_until_over(drawn.machine)
        checks.assert_healthy(cluster, NODES)
    in_use.assert_intact(W1)
    checks.assert_version(VERSION, NODES)
    history.assert_linearizable(register.history)

    def is_hit(member, at):
        # A sample has the time at which its request began.
        return drawn.stops_etcd and member == drawn.machine.name and period[0] - 2 <= at <= period[1]

    # A restore stops every member, as it says.
    if drawn.procedure != "restore":
        assert list(quorum.losses(samples, is_hit)) == []
