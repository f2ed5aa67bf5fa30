# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab's machines, which are containers."""

from __future__ import annotations

import contextlib
import json
import os
from dataclasses import dataclass
from typing import NamedTuple

from .commands import AS_ROOT, CONNECTIONS, ROOT, CommandFailed, command, environment, report
from .waiting import wait_for

SUITE = "bookworm"


class Network(NamedTuple):
    name: str
    containers: str
    """The beginning of the containers' names."""
    addresses: str
    """The beginning of their addresses."""


DEMO = Network("lab", "quorum-", "198.18.64.")
# `make test` has machines of its own, so that the demo's cluster survives it.
NETWORK = {"lab": DEMO, "test": Network("test", "quorum-test-", "198.18.79.")}[os.environ.get("LAB_NETWORK", "lab")]


class Process(NamedTuple):
    pid: int
    unit: str
    command: str

    @property
    def program(self):
        return self.command.split()[0].rpartition("/")[2]


def docker(*words, **options):
    return command(AS_ROOT, "docker", *words, **options)


@dataclass(frozen=True)
class Machine:
    name: str
    address: str
    families: str = "ipv4"
    """Or dual, or ipv6."""

    def __repr__(self):
        return self.name

    @property
    def container(self):
        return NETWORK.containers + self.name

    @property
    def is_etcd_host(self):
        return self.name.startswith("etcd")

    @property
    def ipv6(self):
        return "fd00:{}:{}:{}::{}".format(*self.address.split("."))

    @property
    def loopback(self):
        """As in a URL. etcd listens only on that of the cluster's first family."""
        return "[::1]" if self.families != "ipv4" and "https://[::1]:2379" in self.read("/etc/kubernetes/manifests/etcd.yaml") else "127.0.0.1"

    @property
    def ansible_host(self):
        return self.ipv6 if self.families == "ipv6" else self.address

    def run(self, *words, **options):
        """The output of a command that runs there as root."""
        return docker("exec", "--interactive", self.container, *words, **options)

    def shell(self, script, *arguments, **options):
        return self.run("bash", "-e", "-o", "pipefail", "-c", script, "bash", *arguments, **options)

    def python(self, program, *arguments, **options):
        return self.run("python3", "-", *arguments, stdin=program, **options)

    def status(self, *words):
        """The exit status of the command itself: a machine that cannot be asked raises."""
        return int(self.run("sh", "-c", '"$@" > /dev/null; echo $?', "sh", *words))

    def exists(self, path):
        return self.status("test", "-e", path) == 0

    def read(self, path):
        return self.run("cat", path)

    def write(self, path, content):
        self.shell('umask 077; mkdir -p "${1%/*}"; cat > "$1"', path, stdin=content)

    def checksum(self, path):
        return self.run("sha256sum", path).split()[0]

    def processes(self):
        rows = (line.split(None, 2) for line in self.run("ps", "-e", "-ww", "-o", "pid=,unit:64=,args=").splitlines())
        return [Process(int(pid), unit, words) for pid, unit, words in rows]

    def running(self, program):
        """The command lines of the processes of this program."""
        return [process.command for process in self.processes() if process.program == program]

    def has_process(self, pattern):
        """Quicker than `processes`, for a moment that is short."""
        # In brackets, the pattern does not match the shell that has it as an argument.
        status = self.status("pgrep", "--full", f"[{pattern[0]}]{pattern[1:]}")
        if status > 1:
            raise CommandFailed(f"pgrep on {self} has exit status {status}")
        return status == 0

    def process_ids(self):
        """What a restart changes. That of a daemon is its first process, which a reload leaves."""
        daemons = self.run("systemctl", "show", "--property=Id,MainPID", "kubelet", "containerd", "haproxy", "keepalived")
        return (daemons + self.run("pgrep", "--list-name", "^(etcd|kube-)")).split()

    def booted_at(self):
        return int(self.run("systemctl", "show", "--property=UserspaceTimestampMonotonic", "--value"))

    def install(self, *packages):
        """From what lab/image/build has fetched: the machines cannot reach Debian's archive."""
        self.run("env", "DEBIAN_FRONTEND=noninteractive", "apt-get", "-qq", "install", "--yes", "--no-install-recommends", *packages, seconds=600)


CP1, CP2, CP3 = CONTROL_PLANES = tuple(Machine(f"cp{number}", f"{NETWORK.addresses}1{number}") for number in (1, 2, 3))
W1, W2, W3 = WORKERS = tuple(Machine(f"w{number}", f"{NETWORK.addresses}2{number}") for number in (1, 2, 3))
NODES = CONTROL_PLANES + WORKERS
ETCD1, ETCD2, ETCD3 = ETCD_HOSTS = tuple(Machine(f"etcd{number}", f"{NETWORK.addresses}5{number}") for number in (1, 2, 3))


def with_families(families, *machines):
    return tuple(Machine(machine.name, machine.address, families) for machine in machines)


def disconnect():
    """End the persistent connections: through one to a machine that is gone, SSH would wait for two minutes."""
    for socket in CONNECTIONS.glob("*"):
        # It may have ended by itself.
        with contextlib.suppress(CommandFailed):
            command("ssh", "-O", "exit", "-o", f"ControlPath={socket}", "lab")


def _playbook(name, suite=SUITE, **variables):
    variables["lab_network"] = {"name": f"quorum-{NETWORK.name}", "subnet": f"{NETWORK.addresses}0/24", "bridge": f"qk-{NETWORK.name}"}
    command(AS_ROOT, ROOT / ".venv/bin/ansible-playbook", f"lab/{name}.yml", "-e", json.dumps(variables), seconds=600, env=environment(LAB_SUITE=suite))


def create(*machines, suite=SUITE, images=None):
    """With `images`, those of saved machines, they are not started."""
    nodes = [{"name": machine.container, "hostname": machine.name, "address": machine.address, "families": machine.families} for machine in machines]
    if images:
        nodes = [{**node, "saved": images[machine]} for node, machine in zip(nodes, machines, strict=True)]
    _playbook("create", suite, lab_nodes=nodes)


def destroy(*machines):
    """With their disks."""
    disconnect()
    docker("rm", "--force", "--volumes", *(machine.container for machine in machines))


def replace(*machines):
    destroy(*machines)
    create(*machines)


def existing(network=NETWORK, *filters):
    return docker("ps", "--all", "--format={{.Names}}", f"--filter=label=quorum.lab=quorum-{network.name}", *filters).split()


@contextlib.contextmanager
def demo_paused():
    """On another network than the demo's, whose six idle nodes would use up to a whole processor."""
    if NETWORK == DEMO:
        yield
        return
    try:
        if running := existing(DEMO, "--filter=status=running"):
            report("the demo's machines are paused until the tests end; `make demo` also resumes them")
            docker("pause", *running)
        yield
    finally:
        if paused := existing(DEMO, "--filter=status=paused"):
            docker("unpause", *paused)


def destroy_all():
    disconnect()
    _playbook("destroy")


def power_off(*machines):
    docker("kill", *(machine.container for machine in machines))


def power_on(*machines):
    docker("start", *(machine.container for machine in machines))
    for machine in machines:
        wait_for(f"SSH on {machine}", lambda machine=machine: machine.run("systemctl", "is-active", "ssh.service"), seconds=60, pause=0.5)


def reboot(machine):
    disconnect()
    docker("restart", "--time=10", machine.container)
    power_on(machine)
