# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""PostgreSQL under a writing client, beside a webhook that fails closed: through the playbooks, and through plain `kubectl drain` for comparison."""

from __future__ import annotations

import contextlib
import re
import time
from types import SimpleNamespace

import pytest
from harness import addons, applications, client, machines, postgresql, shop
from harness.applications import NEEDS, NEEDS_UPGRADED, NODES
from harness.checks import assert_idle, assert_version
from harness.commands import report
from harness.inventory import CONTAINERS, VERSION
from harness.lab import identity
from harness.machines import WORKERS
from harness.waiting import meanwhile, wait_for

# As in docs/operations/gates.md.
CONDITION = "clusters.postgresql.cnpg.io/postgres -n database --for=jsonpath="
GATES = [
    {"name": "postgres-instances", "wait": CONDITION + "'{.status.readyInstances}'=3", "timeout": 900},
    {"name": "postgres-healthy", "wait": CONDITION + "'{.status.phase}'='Cluster in healthy state'"},
]


@pytest.fixture(scope="module", autouse=True)
def shared_applications(lab, application_bundles, pytestconfig):
    """Installing them takes minutes, so they stay until the last test has ended, and with --keep beyond that."""
    yield
    if identity() and not pytestconfig.option.keep:
        applications.remove_webhook()
        applications.remove_postgresql()


@pytest.fixture(autouse=True)
def installed(request, cluster):
    request.addfinalizer(lambda: applications.dump(cluster.logs))
    applications.install_postgresql()
    applications.install_webhook(cluster)


@contextlib.contextmanager
def measured():
    """Clients run through the block and until all pods are ready again. What this yields has their figures afterwards."""
    seen = SimpleNamespace()
    wait_for("the table", lambda: postgresql.query("DROP TABLE IF EXISTS ledger; CREATE TABLE ledger (number int); SELECT 1"), seconds=30)
    timeline = applications.database_status()["timelineID"]
    with shop.deployed(replicas=2), meanwhile(postgresql.watch_instances) as watch, meanwhile(postgresql.write_rows) as writer, shop.Customer() as customer:
        began = time.monotonic()
        yield seen
        seconds = time.monotonic() - began
        # While the operator is down, the status of its Cluster is stale.
        client.wait_for_pods()
        applications.wait_for_postgresql()
        client.wait_for_pods()
        recovered = time.monotonic() - began
    (committed, pause), history = writer.result(), watch.result()
    seen.lost = committed - set(postgresql.query("SELECT number FROM ledger"))
    seen.fewest, seen.failed = min(map(len, history)), customer.failed
    promotions = applications.database_status()["timelineID"] - timeline
    report(
        f"PostgreSQL: {len(seen.lost)} of {len(committed)} committed rows lost; writes paused for at most {pause:.1f} s; {promotions} changes of the primary",
        f"fewest ready instances: {seen.fewest} ({', '.join('+'.join(ready) or 'none' for ready in history)})",
        f"duration: {seconds:.0f} s, and {recovered:.0f} s until all pods were ready",
    )
    # Without these, the figures would mean nothing.
    assert len(committed) > seconds
    assert promotions > 0
    assert [node for node in WORKERS if all(node.name in ready for ready in history)] == []


def assert_stayed_up(run, seen):
    report(*run.lines("^ +node  |^[✓?~!✗]  |^Service"))
    assert seen.lost == set()
    assert seen.fewest >= 2
    assert seen.failed == 0
    assert run.lines("^Service cert-manager/cert-manager-webhook ") == []
    assert applications.webhook_denies()
    assert_idle(NODES)


def is_back(node):
    """A Node stays Ready through a short restart, so the new kubelet must also have renewed its Lease."""
    started = node.shell('systemctl is-active --quiet kubelet; date +%s -d "$(systemctl show --value -p ExecMainStartTimestamp kubelet)"').strip()
    return client.last_heartbeat(node) > int(started) and client.readiness()[node.name] == "True"


@contextlib.contextmanager
def drained(node):
    try:
        client.kubectl("drain", node.name, "--ignore-daemonsets", "--delete-emptydir-data", "--timeout=300s", seconds=330)
        yield
        wait_for(f"the Node {node}", lambda: is_back(node), seconds=120)
    finally:
        client.kubectl("uncordon", node.name)


def install(node, *programs):
    for program in programs:
        machines.docker("cp", addons.bundle() / "bin" / program, f"{node.container}:/usr/bin/{program}.new")
        node.run("mv", f"/usr/bin/{program}.new", f"/usr/bin/{program}")


@NEEDS
def test_reboot_by_the_playbook(cluster):
    before = {node: node.booted_at() for node in WORKERS}
    with measured() as seen:
        run = cluster.run("reboot", "--limit=w1,w2,w3", reboot_all=True, cluster_workers_at_once=3, cluster_gates=GATES)
    run.says("postgres-instances", "postgres-healthy")
    assert [node for node in WORKERS if node.booted_at() == before[node]] == []
    assert_stayed_up(run, seen)


@NEEDS
def test_reboot_by_kubectl():
    with measured():
        for node in WORKERS:
            with drained(node):
                machines.reboot(node)


@NEEDS
def test_upgrade_by_the_playbook(cluster):
    with measured() as seen:
        cluster.inventory.describe(applications.UPGRADED)
        try:
            run = cluster.run("upgrade", cluster_gates=GATES)
        finally:
            if VERSION not in client.kubelet_versions().values():
                cluster.inventory.describe(applications.INPUTS)
    assert_version(VERSION, NODES)
    assert re.search(r"time to reconnect\].*\nok: \[cp1\]", run.output)
    assert_stayed_up(run, seen)


@NEEDS_UPGRADED
def test_upgrade_by_kubectl(cluster):
    """The workers' part, repeated as by `bench/pairs worker`: the commands copy, drain and restart the same, whichever version is there."""
    ignored = ",".join(CONTAINERS["cluster_ignore_preflight_errors"])
    with measured():
        for node in WORKERS:
            install(node, "kubeadm")
            node.run("kubeadm", "upgrade", "node", f"--ignore-preflight-errors={ignored}")
            with drained(node):
                install(node, "kubelet", "kubectl")
                node.shell("systemctl daemon-reload; systemctl restart kubelet")
