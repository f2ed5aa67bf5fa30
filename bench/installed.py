"""The lab's cluster under an installed collection, and what one of its runs costs."""

from __future__ import annotations

import json
import os
import resource
import sys
import time
from pathlib import Path
from typing import Any, NamedTuple

from runs import ROOT

sys.path.insert(0, str(ROOT / "tests/long"))

from harness.cluster import Cluster
from harness.commands import command
from harness.lab import Lab

# Seconds for one run.
LIMIT = 3600
TICKS = os.sysconf("SC_CLK_TCK")


class Cost(NamedTuple):
    """The seconds of a run, and those that the machine's processors have spent meanwhile, for each processor."""

    seconds: float
    controller: float
    """In Ansible and the collection's plugins."""
    idle: float
    result: dict[str, Any]
    """The run's result file."""

    @property
    def hosts(self) -> float:
        """In everything else: the modules, the programs that they start, and the cluster itself."""
        return self.seconds - self.controller - self.idle

    def visits(self, hosts: str) -> list[float]:
        """The seconds of each visit to a host whose name begins so."""
        return [visit["took"] for cost in self.result["costs"] for visit in cost["visits"] if visit["hosts"][0].startswith(hosts)]


def _idle() -> float:
    idle, waiting_for_disks = Path("/proc/stat").read_text().split()[4:6]
    return (int(idle) + int(waiting_for_disks)) / TICKS


def _controller() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


class Bench:
    """Installs the tarball of the work tree beside the logs."""

    def __init__(self, name: str) -> None:
        self.lab = Lab(ROOT / "lab/.state/long", running=False)
        self.logs = ROOT / "lab/.state/bench" / name / time.strftime("%Y%m%dT%H%M%S")
        self.logs.mkdir(parents=True)
        print(f"bench: the logs are in {self.logs}", flush=True)
        tarball = command(sys.executable, "tests/build_collection.py", self.logs, seconds=900).strip()
        command("ansible-galaxy", "collection", "install", "--offline", "--force", f"--collections-path={self.logs}", tarball, seconds=900)
        self.cluster = Cluster(self.lab.inventory, self.logs)
        self.use()

    def use(self, checkout: Path | None = None) -> None:
        """Run the installed collection from now on, or the playbooks of a checkout."""
        self.cluster.use(checkout or ROOT)
        if not checkout:
            self.cluster.playbooks = "quorum.kubeadm.{}"
            self.cluster.environment["ANSIBLE_COLLECTIONS_PATH"] = str(self.logs)
        self.cluster.environment |= {"ANSIBLE_STDOUT_CALLBACK": "quorum.kubeadm.terminal", "QUORUM_RESULT_FILE": str(self.logs / "result.json")}

    def run(self, playbook: str, *words: str, **variables: object) -> Cost:
        """A run that fails ends the benchmark."""
        controller, idle, began = _controller(), _idle(), time.monotonic()
        self.cluster.start(playbook, *words, **variables).succeeds(LIMIT)
        seconds, controller, idle = time.monotonic() - began, _controller() - controller, _idle() - idle
        processors = os.cpu_count() or 1
        result = json.loads((self.logs / "result.json").read_text())
        return Cost(seconds, controller / processors, idle / processors, result)

    def failed_requests(self) -> str:
        """What the last run has reported about the requests to the API, if it has measured them."""
        return " ".join(self.cluster.runs[-1].lines("^Kubernetes API, from"))
