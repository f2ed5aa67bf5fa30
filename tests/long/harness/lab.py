# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Provides the cluster that a test needs: the one that is there if it fits, or a new one."""

from __future__ import annotations

import json
import shutil
from collections import Counter
from dataclasses import dataclass, field
from itertools import pairwise

from . import by_hand, checks, client, guests, machines
from .commands import AS_ROOT, STATE, CommandFailed, command, environment, report
from .inventory import PREVIOUS, PREVIOUS_VERSION, VERSION, Inventory
from .machines import NODES, Machine
from .saved import KUBECONFIG, Saved

BALANCER = Machine("lb", "198.18.64.30")
BALANCED = {
    "cluster_endpoint_type": "load_balancer",
    "cluster_endpoint_address": BALANCER.address,
    "cluster_statistics_password": "",
    "cluster_fetch_kubeconfig_to": "",
}
# The inputs and the load balancer's check with which an upgrade loses no request.
REPORTING = {**BALANCED, "cluster_balancer_check": "reporter"}
REPORTER = {"check_port": 16445, "path": "/"}


@dataclass(frozen=True)
class Needs:
    inputs: dict = field(default_factory=dict)
    """What the inventory says besides the lab's. With BALANCED there is a load balancer, too."""
    nodes: tuple = NODES
    suite: str = machines.SUITE
    """The release of Debian."""
    built: bool = True
    """False for new machines without a cluster."""
    reusable: bool = False
    """Whether the test leaves the same machines, with a cluster that its last inputs describe completely."""
    by_hand: str = ""
    """One of by_hand.NODES, for a cluster that the collection has not built. Of `inputs`, only the version counts. A test gets its inventory by adopting it."""

    @property
    def version(self):
        return self.inputs.get("cluster_kubernetes_version", VERSION)

    @property
    def members(self):
        """The machines that the cluster has as nodes."""
        return tuple(node for node in self.nodes if not node.is_etcd_host)

    @property
    def is_balanced(self):
        return self.inputs.get("cluster_endpoint_address") == BALANCER.address

    @property
    def build(self):
        """The same for all tests that get the same new cluster from `site`; None for others, and where more than its nodes would have to be saved."""
        if not self.built or self.by_hand or self.is_balanced:
            return None
        return json.dumps([self.inputs, repr(self.nodes), self.nodes[0].families, self.suite], sort_keys=True)

    def is_met_by(self, left):
        """`left` is what Lab.release has recorded."""
        if not (self.built and left.get("reusable")):
            return False
        if self.by_hand or left.get("by_hand"):
            return self.by_hand == left.get("by_hand") and set(left["identity"]["versions"].values()) == {self.version}
        return (left["inputs"], left["suite"], set(left["identity"]["versions"])) == (self.inputs, self.suite, {node.name for node in self.members})


def built_repeatedly(sequence):
    """The builds that these tests would need more than once, given each one's Needs or None. A reusable cluster serves the next test."""
    builds = Counter(needs.build for before, needs in pairwise([None, *sequence]) if needs and not (before and before.reusable and before.nodes == needs.nodes))
    return {build for build, count in builds.items() if build and count > 1}


def identity():
    """What tells the cluster that is up from others; None where none answers."""
    try:
        return {"uid": client.get("namespace", "kube-system")["metadata"]["uid"], "versions": client.kubelet_versions()}
    except CommandFailed:
        return None


def add_balancer(cluster, balancer=BALANCER, **settings):
    machines.create(balancer)
    cluster.run("tests/long/files/balancer.yml", "-i", f"{balancer.ansible_host},", lab_state=STATE, settings=settings)


class Lab:
    def __init__(self, directory, running, to_save=()):
        self.inventory = Inventory(directory / "inventory")
        self.record = directory / "cluster.json"
        self.running = running
        self._user = ""
        self._to_save, self._saved = to_save, {}

    def must_build(self, user):
        """In place of `provide`, for tests that share one cluster in whatever state: true for the first of them, unless with --running."""
        first, self._user = self._user != user, user
        self.record.unlink(missing_ok=True)
        return first and not self.running

    def provide(self, cluster, needs):
        guests.destroy()
        now = identity()
        left = json.loads(self.record.read_text()) if self.record.exists() else {}
        left = left if now and left.get("identity") == now else {}
        self.record.write_text(json.dumps({**left, "reusable": False}))
        if needs.by_hand:
            self._provide_by_hand(needs, now, left)
        elif self.running and needs.built:
            self._take_running(needs, now, known=bool(left))
        elif needs.is_met_by(left) and self._is_healthy(needs.members):
            report("the cluster that is there fits")
            self.inventory.reset(needs.inputs, needs.nodes)
        elif needs.build in self._saved:
            self.clear()
            self._saved[needs.build].start()
            self.inventory.reset(needs.inputs, needs.nodes)
        else:
            self.build(cluster, needs)
            if needs.build in self._to_save:
                self._saved[needs.build] = Saved(needs.nodes)

    def release(self, needs, passed):
        reusable = passed and needs.reusable and not self.running
        inputs = self.inventory.inputs if passed and not needs.by_hand else {}
        self.record.write_text(json.dumps({"identity": identity(), "inputs": inputs, "suite": needs.suite, "reusable": reusable, "by_hand": needs.by_hand}))

    def _provide_by_hand(self, needs, now, left):
        """With --running, any cluster that is up will do, and the inventory stays."""
        if self.running and now:
            return
        if needs.is_met_by(left):
            report("the cluster that is there fits")
            client.wait_for_pods()
        else:
            self.clear()
            report("creating machines")
            machines.create(*by_hand.NODES[needs.by_hand])
            by_hand.build(needs.by_hand, needs.version)
        shutil.rmtree(self.inventory.path, ignore_errors=True)

    def clear(self):
        self.remove_containers()
        guests.destroy()
        # The next cluster may have another endpoint. The demo's cluster survives `make test`.
        for path in (*STATE.glob(f"kubeconfig-*-{machines.NETWORK.name}"), *([KUBECONFIG] if machines.NETWORK == machines.DEMO else ())):
            path.unlink(missing_ok=True)

    def remove_containers(self):
        if self.running:
            raise AssertionError("this test needs new machines, and --running forbids that")
        machines.destroy_all()

    def _take_running(self, needs, now, known):
        """With the inventory that the last test on it has left. Any other cluster is taken to have the lab's inputs, or PREVIOUS."""
        if not now:
            raise AssertionError("--running: no cluster answers")
        if not known:
            self.inventory.reset(PREVIOUS if PREVIOUS_VERSION in now["versions"].values() else {})
        inputs = self.inventory.inputs
        if {**inputs, **needs.inputs} != inputs or ({node.name for node in needs.nodes}, needs.suite) != (set(now["versions"]), machines.SUITE):
            raise AssertionError(f"--running: this test needs {needs}, and the cluster has the inputs {inputs}")
        checks.assert_version(inputs.get("cluster_kubernetes_version", VERSION), needs.nodes)

    @staticmethod
    def _is_healthy(nodes):
        try:
            checks.assert_idle(nodes)
            assert client.readiness() == {node.name: "True" for node in nodes}
        except (AssertionError, CommandFailed) as error:
            report(f"the cluster that is there is not healthy: {error}")
            return False
        return True

    def build(self, cluster, needs):
        self.clear()
        report("creating machines")
        if needs.suite != machines.SUITE:
            command(AS_ROOT, "lab/image/build", (STATE / "ssh").resolve().parent, seconds=900, env=environment(LAB_SUITE=needs.suite))
        machines.create(*needs.nodes, suite=needs.suite)
        self.inventory.reset(needs.inputs, needs.nodes)
        if needs.is_balanced:
            add_balancer(cluster)
        if needs.built:
            cluster.run("site")
            client.wait_for_pods()
