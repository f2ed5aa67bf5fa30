# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Lease between two controllers, and a `site` that fails or is killed."""

from __future__ import annotations

import contextlib
import json
import signal
import time

import yaml
from harness import client, together, wording
from harness.commands import command, report
from harness.machines import CP2, CP3, W1
from harness.runs import changed_tasks
from harness.waiting import wait_for

pytestmark = together.NEEDS
LEASE = ("lease", "quorum.kubeadm", "--namespace=kube-system")
DNS = ("pods", "--namespace=kube-system", "--selector=k8s-app=kube-dns,!quorum.kubeadm/dns")
UNKNOWN = "is running, .* this controller cannot tell whether that run is alive"


def start_elsewhere(cluster, playbook, **variables):
    """Like a container of a CI job: it sees no other process, and all of its own end with the playbook."""
    words = ("ansible-playbook", cluster.playbooks.format(playbook), "-i", cluster.inventory.path, f"--extra-vars={json.dumps(variables)}")
    return cluster.start_command(playbook, "unshare", "-pf", "--mount-proc", *words)


@contextlib.contextmanager
def stopped_with_the_lease(run, pid=None):
    run.wait_for("the Lease", client.lease_holder, pause=0.5)
    pid = pid or command("pgrep", "-P", run.process.pid).strip()
    command("kill", f"-{signal.SIGSTOP}", pid)
    try:
        yield
    finally:
        if run.active:
            command("kill", f"-{signal.SIGCONT}", pid)


def wait_for_release():
    began = time.monotonic()
    wait_for("the Lease to go", lambda: not client.kubectl("get", *LEASE, "--ignore-not-found"), seconds=30, pause=0.3)
    report(f"the Lease was gone {time.monotonic() - began:.1f} s after the run")


def dns_nodes():
    pods = client.not_terminating(*DNS)
    return sorted(pod["spec"]["nodeName"] for pod in pods if all(one["ready"] for one in pod["status"].get("containerStatuses", [{"ready": False}])))


def test_a_procedure_keeps_site_and_reset_of_another_controller_out(cluster):
    reboot = cluster.start("reboot", "--limit=w1", reboot_all="yes")
    with stopped_with_the_lease(reboot, reboot.process.pid):
        name = yaml.safe_load(client.get("configmap", "kubeadm-config", "--namespace=kube-system")["data"]["ClusterConfiguration"])["clusterName"]
        for run in (start_elsewhere(cluster, "site"), start_elsewhere(cluster, "reset", reset=name)):
            run.fails().says(wording.REFUSED, f"reboot {UNKNOWN}")
        reboot.kill()
    # Its own controller sees that it is dead. site gives the Lease back with the record.
    assert [task for task in changed_tasks(cluster.run("site").output) if "Lease" in task] == []
    lease = client.get(*LEASE)
    assert (lease["metadata"]["annotations"]["quorum.kubeadm/procedure"], client.lease_holder()) == ("reboot", "")
    cluster.run("reboot")
    wait_for_release()


def test_site_keeps_a_procedure_out_and_leaves_no_lease_when_it_fails(cluster):
    site = start_elsewhere(cluster, "site")
    try:
        with stopped_with_the_lease(site):
            cluster.refuses("etcd_defragment").says(f"site {UNKNOWN}")
            # Open connections would outlive a stop.
            W1.run("systemctl", "kill", "ssh")
            W1.run("systemctl", "stop", "ssh")
        site.fails()
    finally:
        W1.run("systemctl", "start", "ssh")
    wait_for_release()


def test_site_spreads_coredns_after_a_run_that_was_killed(cluster):
    others = [machine.name for machine in (CP2, CP3, W1)]
    client.kubectl("cordon", *others)
    try:
        client.kubectl("delete", *DNS, "--wait=false")
        wait_for("CoreDNS on cp1", lambda: dns_nodes() == ["cp1", "cp1"], seconds=120)
    finally:
        client.kubectl("uncordon", *others)
    killed = cluster.start("site")
    killed.wait_for("the Lease", client.lease_holder, pause=0.5)
    killed.kill()
    wait_for_release()
    assert dns_nodes() == ["cp1", "cp1"]
    run = start_elsewhere(cluster, "site").succeeds().says("spread CoreDNS over two nodes")
    assert list(changed_tasks(run.output)) == ["Spread CoreDNS over two nodes"]
    assert len(set(dns_nodes())) == 2
    assert not client.kubectl("get", *LEASE, "--ignore-not-found")
