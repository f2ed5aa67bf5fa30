# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The faults. Each is a context manager for a machine and one of its daemons, and may find that the procedure has rebooted or reset the machine."""

from __future__ import annotations

import contextlib

from .. import machines
from ..commands import AS_ROOT, ROOT, CommandFailed, command
from ..machines import CONTROL_PLANES, W1
from ..waiting import wait_for

SMALL = "/run/small-disk"

# etcd allocates 64 MB of its log in advance, and would notice a full disk only hours later. A file system that copies on write gives no such reserve.
RELEASE_RESERVE = """
import pathlib, subprocess, sys
for log in pathlib.Path(sys.argv[1]).glob("data/member/wal/*.wal"):
    used = len(log.read_bytes().rstrip(bytes(1)))
    subprocess.run(["fallocate", "--punch-hole", f"--offset={used}", "--length=64M", log], check=True)
"""


def daemons(machine):
    return ("kubelet", "containerd", *(("etcd", "etcd", "etcd", "kube-apiserver", "haproxy", "keepalived") if machine in CONTROL_PLANES else ()))


def _once_up(action):
    return wait_for("the machine to run", action, accept=lambda _: True, seconds=90, pause=0.5)


def signal(machine, daemon, name):
    """Returns the processes."""
    pids = [one.pid for one in machine.processes() if one.program == daemon]
    if pids:
        machine.status("kill", f"-{name}", *pids)
    return pids


def _hit(machine, daemon, name):
    """The procedure may have stopped the daemon. Then it is hit when it is back."""
    wait_for(f"{daemon} on {machine}", lambda: signal(machine, daemon, name), seconds=240, pause=0.5)


@contextlib.contextmanager
def power(machine, _daemon):
    _once_up(lambda: machines.power_off(machine))
    try:
        yield
    finally:
        machines.power_on(machine)


@contextlib.contextmanager
def cable(machine, _daemon):
    """Cut off from everybody, including the controller."""
    _once_up(lambda: command(AS_ROOT, ROOT / "lab/cable", "off", machine.container))
    try:
        yield
    finally:
        _once_up(lambda: command(AS_ROOT, ROOT / "lab/cable", "on", machine.container))


@contextlib.contextmanager
def partition(machine, _daemon):
    """Cut off from the other nodes, while the controller and the clients reach both sides."""
    others = [one.address for one in (*CONTROL_PLANES, W1) if one != machine]
    # Packets to a hardware address that nobody has vanish without an error.
    _once_up(lambda: machine.shell('for to; do ip neighbour replace "$to" lladdr 02:00:00:00:00:01 nud permanent dev eth0; done', *others))
    try:
        yield
    finally:
        _once_up(lambda: machine.run("ip", "neighbour", "flush", "dev", "eth0", "nud", "permanent"))


@contextlib.contextmanager
def hung(machine, daemon):
    _hit(machine, daemon, "STOP")
    try:
        yield
    finally:
        _once_up(lambda: signal(machine, daemon, "CONT"))


@contextlib.contextmanager
def killed(machine, daemon):
    """systemd or the kubelet starts it again."""
    _hit(machine, daemon, "KILL")
    yield


@contextlib.contextmanager
def full_disk(machine, _daemon):
    """Within `small_disk`."""
    machine.run("mountpoint", SMALL)
    try:
        signal(machine, "etcd", "STOP")
        try:
            machine.python(RELEASE_RESERVE, SMALL)
            with contextlib.suppress(CommandFailed):
                machine.run("dd", "if=/dev/zero", f"of={SMALL}/ballast", "bs=1M", "count=512")
            assert machine.run("stat", "--file-system", "--format=%a", SMALL).strip() == "0"
        finally:
            signal(machine, "etcd", "CONT")
        yield
    finally:
        machine.run("rm", "-f", f"{SMALL}/ballast")


@contextlib.contextmanager
def small_disk(machine):
    """etcd's data, or a worker's configuration, are on a file system of their own. It is in memory, so the machine must not reboot."""

    def move(script):
        # A restarted kubelet would wait for two minutes for its API server, which waits for etcd.
        with hung(machine, "kubelet"):
            wait_for("etcd to stop", lambda: not signal(machine, "etcd", "KILL"), seconds=30, pause=0.2)
            machine.shell(script, "/var/lib/etcd" if machine in CONTROL_PLANES else "/etc/kubernetes", SMALL)
        wait_for("etcd to start", lambda: machine not in CONTROL_PLANES or machine.running("etcd"), seconds=180)

    move('mkdir -p "$2"; mount -t tmpfs -o size=512m small "$2"; cp -a "$1" "$2/data"; mount --bind "$2/data" "$1"')
    try:
        yield
    finally:
        move('umount --lazy "$1"; find "$1" -mindepth 1 -delete; cp -a "$2/data/." "$1"; umount --lazy "$2"')


FAULTS = {fault.__name__: fault for fault in (power, hung, partition, full_disk, cable, killed)}
