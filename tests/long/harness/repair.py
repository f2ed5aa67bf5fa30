# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the tests of repair share: their cluster, the two runs, and what no remedy may cost."""

from __future__ import annotations

import contextlib
import itertools
import json
import uuid

import pytest

from . import client, in_use
from .checks import assert_changed_nothing
from .commands import CommandFailed, report
from .machines import CONTROL_PLANES, W1
from .waiting import meanwhile, wait_for

NODES = (*CONTROL_PLANES, W1)
NEEDS = pytest.mark.needs(nodes=NODES, reusable=True)
NO_CAUSE = "^Found nothing to repair"


def furnish():
    in_use.furnish(W1)
    client.wait_for_pods()


def name(cluster):
    return cluster.inventory.inputs.get("cluster_name", "kubernetes")


def diagnosed(cluster, *patterns, **variables):
    """An unconfirmed run, which fails because it finds a cause, and changes nothing."""
    run = cluster.fails("repair", **variables).says("^Cause: ", *patterns)
    assert_changed_nothing(run)
    return run


def start(cluster, *words, **variables):
    """A confirmed run, to be killed or to fail."""
    return cluster.start("repair", *words, repair=name(cluster), **variables)


def repaired(cluster, *patterns, **variables):
    """A confirmed run whose closing verify is green."""
    run = start(cluster, **variables).succeeds().says("^✓ A pod runs on every node", *patterns)
    report(*run.lines("^Repaired"))
    return run


def tear_database(machine):
    """Cut etcd's database short while the member is down, as a power loss can."""
    machine.shell("""
        systemctl stop kubelet
        crictl stop --timeout=0 $(crictl ps --quiet --name='^etcd$')
        truncate --size=64K /var/lib/etcd/member/snap/db
        systemctl start kubelet
    """)


def member_ids():
    return {one["name"]: one["ID"] for one in client.etcd("cluster/member/list", {})["members"] if not one.get("isLearner")}


def assert_rebuilt(before, machine):
    now = member_ids()
    assert set(now) == set(before)
    assert [name for name in now if now[name] != before[name]] == [machine.name]


def application_containers(nodes=NODES):
    """The running containers outside kube-system, according to the runtimes: a pod's status may be out of date."""
    running = [one for node in nodes for one in json.loads(node.run("crictl", "ps", "--output=json"))["containers"]]
    pods = {one["id"]: "/".join(one["labels"][f"io.kubernetes.pod.{key}"] for key in ("namespace", "name")) for one in running}
    return {(pod, container) for container, pod in pods.items() if not pod.startswith("kube-system/") and "verify" not in pod}


@contextlib.contextmanager
def nothing_lost(nodes=NODES):
    """No write is lost that was acknowledged before or during the block, and no application's container on `nodes` restarts. Yields the writes' names."""
    label, acknowledged, numbers = f"written-{uuid.uuid4().hex[:8]}", [], itertools.count()

    def write():
        number = next(numbers)
        written = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": f"{label}-{number}", "labels": {label: ""}}}
        words = ("create", "--raw=/api/v1/namespaces/default/configmaps", "--filename=-", "--request-timeout=3s")
        CONTROL_PLANES[number % len(CONTROL_PLANES)].run(*client.KUBECTL, *words, stdin=json.dumps(written))
        acknowledged.append(written["metadata"]["name"])
        return True

    def keep_writing(ended):
        while not ended.wait(2):
            with contextlib.suppress(CommandFailed):
                write()

    before = application_containers(nodes)
    assert before or W1 not in nodes, "no application runs: call furnish() first"
    wait_for("a first write", write, seconds=30)
    with meanwhile(keep_writing):
        yield acknowledged
    assert set(acknowledged) - set(client.names("configmaps", f"--selector={label}")) == set()
    assert before - application_containers(nodes) == set()
    report(f"{len(acknowledged)} acknowledged writes and {len(before)} containers of applications are still there")
    client.kubectl("delete", f"--raw=/api/v1/namespaces/default/configmaps?labelSelector={label}")


def run_etcd_with(machine, manifest):
    before = machine.running("etcd")
    machine.shell("umask 077; cat > /etc/kubernetes/etcd.new; mv /etc/kubernetes/etcd.new /etc/kubernetes/manifests/etcd.yaml", stdin=manifest)
    wait_for("etcd with other flags", lambda: machine.running("etcd") not in ([], before) and client.etcd("maintenance/status", {}, machine), seconds=180)
