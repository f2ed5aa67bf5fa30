# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab's virtual machines, and the cluster on them."""

from __future__ import annotations

import json
import shlex
import shutil

from .client import ready_condition
from .commands import CONNECTIONS, ROOT, STATE, CommandFailed, command, report
from .machines import DEMO, NETWORK, Machine, disconnect
from .waiting import in_parallel, wait_for

MACHINES = ROOT / "lab/vm/machines"
DIRECTORY = STATE / "vm"
INVENTORY = DIRECTORY / "inventory"
# Ansible passes hidden files over.
BUILT = INVENTORY / ".built"
KUBECONFIG = INVENTORY / ".kubeconfig"
SSH = ("ssh", "-F", "none", "-i", STATE / "ssh/id_ed25519", "-o", f"UserKnownHostsFile={STATE / 'ssh/known_hosts'}", "-o", "BatchMode=yes")
VIP = "198.18.65.10"


class Guest(Machine):
    def ssh(self, *words):
        """The command line that runs a command there as root. A new connection costs an emulated machine seconds."""
        CONNECTIONS.mkdir(parents=True, exist_ok=True)
        options = ("ConnectTimeout=60", "ControlMaster=auto", "ControlPersist=60", f"ControlPath={CONNECTIONS / self.address}", "ServerAliveInterval=20")
        return [*SSH, *(f"-o{option}" for option in options), f"deploy@{self.address}", shlex.join(["sudo", *map(str, words)])]

    def run(self, *words, seconds=600, **options):
        return command(*self.ssh(*words), seconds=seconds, **options)

    def boot_id(self):
        return self.read("/proc/sys/kernel/random/boot_id")

    def swap(self):
        return [line.split()[0] for line in self.read("/proc/swaps").splitlines()[1:]]

    def start_times(self, *patterns):
        """Of the main process of each running unit that matches."""
        shown = self.run("systemctl", "show", "--property=Id,SubState,ExecMainStartTimestampMonotonic", *patterns)
        units = [dict(line.split("=", 1) for line in block.splitlines()) for block in shown.strip().split("\n\n")]
        return {unit["Id"]: int(unit["ExecMainStartTimestampMonotonic"]) for unit in units if unit["SubState"] == "running"}


CP1, W1 = GUESTS = Guest("cp1", "198.18.65.11"), Guest("w1", "198.18.65.21")


def create(cluster, image, source, guests=GUESTS):
    """Unless they are running."""
    cluster.start_command("guests", MACHINES, "up", f"--image={image}", f"--source={source}", "--guests", *(guest.name for guest in guests)).succeeds()


def running_kind():
    """The image and the source of the cluster that is there; None without one."""
    if not BUILT.exists():
        return None
    record = json.loads((DIRECTORY / "guests.json").read_text())
    return record["image"], record["source"]


def destroy():
    if NETWORK == DEMO and DIRECTORY.exists():
        disconnect()
        command(MACHINES, "down")


def publish_key(days):
    command(MACHINES, "key", f"--days={days}")


def kubectl_command(*words):
    """On this machine, where it is not emulated."""
    if not KUBECONFIG.exists():
        text = CP1.read("/etc/kubernetes/admin.conf")
        KUBECONFIG.touch(mode=0o600)
        KUBECONFIG.write_text(text)
    endpoint = (f"--server=https://{VIP}:16443", "--tls-server-name=api.lab.test")
    return [STATE / "bundle/bin/kubectl", f"--kubeconfig={KUBECONFIG}", f"--cache-dir={INVENTORY / '.kubectl'}", *endpoint, *words]


def kubectl(*words, **options):
    return command(*kubectl_command(*words), **options)


def items(*words):
    return json.loads(kubectl("get", *words, "--output=json"))["items"]


def wait_until_ready(seconds=600):
    """Both nodes, in their present boot, and every pod."""

    def unready():
        nodes, pods = items("nodes"), items("pods", "--all-namespaces")
        waiting = [one["metadata"]["name"] for one in nodes + pods if ready_condition(one).get("status") != "True" or one["spec"].get("unschedulable")]
        return waiting + sorted(boots - {node["status"]["nodeInfo"]["bootID"] for node in nodes}) + ([] if pods else ["no pod exists"])

    boots = {guest.boot_id().strip() for guest in GUESTS}
    wait_for("every node and pod to be Ready", unready, accept=lambda names: not names, seconds=seconds, pause=5)


def save_evidence(directory):
    """What shows why a test has failed, after the guests are gone."""

    def save(name, probe, *words):
        try:
            text = probe(*words, seconds=90)
        except CommandFailed as error:
            text = str(error)
        (directory / f"{name}.txt").write_text(text)

    def of_guest(guest):
        shutil.copy(DIRECTORY / guest.name / "console.log", directory / f"{guest}-console.txt")
        save(f"{guest}-journal", guest.run, "journalctl", "--merge", "--no-hostname", "--lines=20000")
        save(f"{guest}-state", guest.shell, "uptime; free -m; ip address; systemctl --failed; ps -eo pid,etimes,time,args --sort=-time")
        save(f"{guest}-pod-logs", guest.shell, "tail -n 200 /var/log/pods/*/*/*.log")

    in_parallel(of_guest, [guest for guest in GUESTS if (DIRECTORY / guest.name / "console.log").exists()])
    for log in DIRECTORY.glob("*.log"):
        shutil.copy(log, directory)
    save("cluster", kubectl, "get", "nodes,pods,events", "--all-namespaces", "--output=wide")
    report(f"consoles, journals and the logs of pods are in {directory}")
