# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The example inventory on a control plane and a worker that have kernels of their own.

A test with `is_built` in its name boots new guests. The others take over those that are running if they fit, also from an earlier run with --keep.
"""

from __future__ import annotations

import contextlib
import json
import re
import subprocess
import time

import pytest
import yaml
from harness import guests, ingress, machines, wording
from harness.checks import assert_changed_nothing
from harness.client import ready_condition
from harness.commands import AS_ROOT, ROOT, command, report
from harness.guests import CP1, GUESTS, VIP, W1, items, kubectl
from harness.inventory import Inventory
from harness.waiting import in_parallel, wait_for

UBUNTU_LIKE, PLAIN = ("ubuntu-like", "packages"), ("plain", "bundle")
pytestmark = pytest.mark.alone

DAEMONS = ("containerd.service", "kubelet.service", "haproxy.service", "keepalived.service", "quorum-*.service")
INOTIFY = "fs.inotify.max_user_instances"
FULL_NODE = 110
# Seconds for a build or a reboot. Emulated guests need longer than containers, and the playbooks' fixed waits follow their slow clocks.
EMULATED_LIMIT = 45 * 60

# The same files under a later version, as unattended-upgrades would install them: by apt, after which needrestart runs.
UPGRADE_LIBSSL = """
cd "$(mktemp -d -p /var/tmp)"
apt-get -qq download libssl3t64="$(apt-cache madison libssl3t64 | awk '{ print $3; exit }')"
dpkg-deb --raw-extract libssl3t64_*.deb root
sed -i "s/^Version: .*/Version: $(dpkg-query --show --showformat='${Version}' libssl3t64)+1/" root/DEBIAN/control
dpkg-deb -Znone --build root later.deb
DEBIAN_FRONTEND=noninteractive apt-get --yes install ./later.deb
"""
# As snapd does.
ENABLE_WITHOUT_RELOAD = """
unit=other-$(date +%s).service
printf '[Service]\\nExecStart=/bin/true\\n[Install]\\nWantedBy=multi-user.target\\n' > "/etc/systemd/system/$unit"
systemctl enable --no-reload "$unit"
"""
HOLD_DPKG_LOCKS = """
import fcntl, sys
locks = [open(f"/var/lib/dpkg/{name}", "a") for name in ("lock-frontend", "lock")]
for lock in locks:
    fcntl.lockf(lock, fcntl.LOCK_EX)
print("locked", flush=True)
sys.stdin.read()
"""


@pytest.fixture
def cluster(request, lab, bare_cluster):
    """In the place of the cluster on containers."""
    lab.remove_containers()
    cluster, failures = bare_cluster, request.session.testsfailed
    cluster.inventory = Inventory(guests.INVENTORY)
    yield cluster
    if request.session.testsfailed > failures and guests.INVENTORY.exists():
        guests.save_evidence(cluster.logs)


def build(cluster):
    cluster.start("site").succeeds(EMULATED_LIMIT)
    guests.BUILT.touch()


def take_over(cluster, kind):
    guests.create(cluster, *kind)
    if not guests.BUILT.exists():
        build(cluster)
    guests.wait_until_ready()


def assert_prepared():
    guests.wait_until_ready()
    for guest in GUESTS:
        assert guest.swap() == [], guest
        assert {"overlay", "br_netfilter", "nf_conntrack"} <= set(guest.run("ls", "/sys/module").split()), guest
        # Only the cgroup driver systemd makes slices, and only cgroup v2 has this file.
        assert guest.exists("/sys/fs/cgroup/kubepods.slice/cgroup.controllers"), guest


def add_swap(guest):
    guest.shell("fallocate -l 256M /swapfile; chmod 600 /swapfile; mkswap /swapfile; echo '/swapfile none swap sw 0 0' >> /etc/fstab; swapon --all")


def assert_is_like_ubuntu(guest):
    guest.shell("for unit in systemd-resolved systemd-networkd apparmor unattended-upgrades cloud-final; do systemctl is-active $unit; done")
    assert "noexec" in guest.run("findmnt", "--noheadings", "--output=OPTIONS", "/tmp")


def build_anew(cluster, kind, prepare):
    guests.destroy()
    guests.create(cluster, *kind)
    in_parallel(prepare, GUESTS)
    assert all(guest.swap() for guest in GUESTS)
    build(cluster)
    assert_prepared()


def assert_converged(cluster, kind):
    take_over(cluster, kind)
    verdict = cluster.run("verify")
    assert verdict.lines("^✗") == []
    verdict.says(f"^✓ {wording.NO_DRIFT}")
    assert_changed_nothing(cluster.run("site"))


@contextlib.contextmanager
def rebooted(cluster, kind):
    take_over(cluster, kind)
    boots = {guest.boot_id() for guest in GUESTS}
    machines.disconnect()
    yield
    assert boots & {guest.boot_id() for guest in GUESTS} == set()
    assert_prepared()


def test_ubuntu_like_is_built_from_packages(cluster):
    build_anew(cluster, UBUNTU_LIKE, assert_is_like_ubuntu)


def test_ubuntu_like_is_verified_and_unchanged(cluster):
    assert_converged(cluster, UBUNTU_LIKE)


def test_ubuntu_like_reboots(cluster):
    """By the steps of the scheduled workflow, with the lab's image and repositories in the place of upstream's."""
    job = yaml.safe_load((ROOT / ".github/workflows/cloud-images.yml").read_text())["jobs"]["cluster"]
    image, source = UBUNTU_LIKE
    scripts = [step["run"].replace("$RUNNER_TEMP/image", image) for step in job["steps"] if "run" in step and "if" not in step and "$URL" not in step["run"]]
    with rebooted(cluster, UBUNTU_LIKE):
        for script in scripts:
            cluster.start_command("workflow", "bash", "-ec", script, **{**job["env"], "SOURCE": source}).succeeds(EMULATED_LIMIT)


def daemons():
    found = {guest: guest.start_times(*DAEMONS) for guest in GUESTS}
    assert set(DAEMONS[:4]) < set(found[CP1])
    assert set(DAEMONS[:2]) <= set(found[W1])
    return found


def test_ubuntu_like_restarts_no_daemon_for_libssl_or_a_pending_reload(cluster):
    take_over(cluster, UBUNTU_LIKE)
    before, sshd = daemons(), CP1.start_times("ssh.service")
    for guest, output in zip(GUESTS, in_parallel(lambda guest: guest.shell(UPGRADE_LIBSSL), GUESTS)):
        (cluster.logs / f"{guest}-libssl.log").write_text(output)
    assert CP1.start_times("ssh.service")["ssh.service"] > sshd["ssh.service"], "needrestart has not restarted anything"
    assert daemons() == before

    for guest in GUESTS:
        guest.shell(ENABLE_WITHOUT_RELOAD)
        assert guest.run("systemctl", "show", "--property=NeedDaemonReload", "--value", "containerd.service") == "yes\n"
    cluster.run("site")
    assert daemons() == before


@contextlib.contextmanager
def dpkg_locked(guest):
    words = [str(word) for word in guest.ssh("python3", "-c", HOLD_DPKG_LOCKS)]
    with subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as holder:
        assert holder.stdout.readline() == "locked\n"
        yield


def waits_in_a_hold(run, seconds=45):
    """Whether the run has printed nothing for that long, in a task that holds packages."""
    return bool(re.search("hold", "".join(run.lines("^TASK ")[-1:]), re.IGNORECASE)) and time.time() - run.log.stat().st_mtime > seconds


def test_ubuntu_like_waits_for_the_dpkg_lock(cluster):
    take_over(cluster, UBUNTU_LIKE)
    W1.run("apt-mark", "unhold", "kubeadm")
    with dpkg_locked(W1):
        run = cluster.start("site", "--limit=w1")
        run.wait_for("it has waited for the lock", lambda: waits_in_a_hold(run), pause=2)
    run.succeeds()
    assert "kubeadm" in W1.run("apt-mark", "showhold").split()


def test_ubuntu_like_is_updated_after_a_repository_key_has_expired(cluster):
    take_over(cluster, UBUNTU_LIKE)
    update = ("apt-get", "--quiet", "--error-on=any", "update")
    keys = re.findall(r"^Signed-By: (\S+)$", W1.shell("cat /etc/apt/sources.list.d/*.sources"), re.MULTILINE)
    assert len(keys) == 2
    # The node has the key as it was published a long time ago. The repositories' owner has extended it since.
    guests.publish_key(days=-1)
    expired = (guests.DIRECTORY / "served/docker/debian/gpg").read_text()
    guests.publish_key(days=730)
    for key in keys:
        W1.run("tee", key, stdin=expired)
    # apt does not verify a list again that has not changed.
    W1.shell("rm -f /var/lib/apt/lists/*_*")
    assert W1.status(*update) != 0

    cluster.run("reboot", "--limit=w1", reboot_update="yes")
    W1.run(*update)
    guests.wait_until_ready()


def test_plain_is_built_from_a_bundle(cluster):
    build_anew(cluster, PLAIN, add_swap)


def test_plain_is_verified_and_unchanged(cluster):
    assert_converged(cluster, PLAIN)


def test_plain_reboots(cluster):
    with rebooted(cluster, PLAIN):
        cluster.start("reboot", reboot_all="yes").succeeds(EMULATED_LIMIT)


def crowd(count):
    """Pods on the control plane, because keepalived is there. The first one writes a line every second."""
    served = list(yaml.safe_load_all((ROOT / "molecule/served_pods/files/served.yaml").read_text()))
    (agnhost,) = [one["spec"]["template"]["spec"]["containers"][0]["image"] for one in served if one["kind"] == "Deployment"]
    pause = next(image for image in CP1.run("kubeadm", "config", "images", "list", "--kubernetes-version", version()).split() if "/pause:" in image)
    talker = {"image": agnhost, "args": ["logs-generator", "--log-lines-total=86400", "--run-duration=24h"]}
    spec = {"nodeName": "cp1", "automountServiceAccountToken": False, "terminationGracePeriodSeconds": 1}
    pods = [
        {
            "apiVersion": "v1",
            "kind": "Pod",
            "metadata": {"name": f"crowd-{number}", "labels": {"app": "crowd"}},
            "spec": {**spec, "containers": [{"name": "main", "imagePullPolicy": "IfNotPresent", **({"image": pause} if number else talker)}]},
        }
        for number in range(count)
    ]
    return json.dumps({"apiVersion": "v1", "kind": "List", "items": pods})


def version():
    return items("nodes")[0]["status"]["nodeInfo"]["kubeletVersion"]


def test_a_shutdown_outside_the_playbooks_loses_no_request(cluster):
    take_over(cluster, guests.running_kind() or PLAIN)
    with ingress.installed(kubectl, CP1), ingress.losing_no_request(CP1):
        # systemd runs this when all processes are gone, so the machine serves nothing for a minute.
        delay = "/usr/lib/systemd/system-shutdown/stay-off"
        W1.write(delay, "#!/bin/sh\nsleep 60\n")
        W1.run("chmod", "+x", delay)
        before = W1.boot_id()
        W1.run("systemd-run", "--on-active=2", "--timer-property=AccuracySec=1s", "systemctl", "reboot")
        wait_for("another boot", lambda: W1.boot_id() != before, seconds=900, pause=10)
        W1.run("rm", delay)
        report(*W1.run("journalctl", "--unit=quorum-shutdown.service", "--no-hostname").splitlines())
        guests.wait_until_ready()


def test_a_pod_that_takes_all_memory_leaves_its_node_ready(cluster):
    def ready():
        (condition,) = map(ready_condition, items("nodes", "--field-selector=metadata.name=w1"))
        return condition["status"], condition["lastTransitionTime"]

    def ran_out_of_memory():
        status = kubectl("get", "pod/hungry", "--output=jsonpath={.status.phase} {.status.reason} {.status.containerStatuses[0].state.terminated.reason}")
        # containerd reports only an Error if systemd has removed the container's scope before the kill was counted.
        return re.search("Evicted|OOMKilled", status) or ("Failed" in status and re.search(r"Killed process \d+ \(agnhost\)", W1.run("dmesg")))

    take_over(cluster, guests.running_kind() or PLAIN)
    # Not quorum-shutdown.service, whose process ends by itself some time after a boot.
    before, daemons = ready(), W1.start_times(*DAEMONS[:2])
    hungry = ("/agnhost", "stress", "--mem-total=64Gi", "--mem-alloc-size=16Mi", "--mem-alloc-sleep=10ms")
    kubectl("run", "hungry", f"--image={ingress.IMAGE}", "--restart=Never", '--overrides={"spec": {"nodeName": "w1"}}', "--command", "--", *hungry)
    try:
        report(wait_for("its end", ran_out_of_memory, seconds=900, pause=5)[0])
        # Twice the example's budget, by the guests' clock, which is slow when they are emulated.
        CP1.run("sleep", "40")
        assert (ready(), W1.start_times(*DAEMONS[:2])) == (before, daemons)
    finally:
        kubectl("delete", "pod/hungry")


def pods_of_cp1():
    return items("pods", "--all-namespaces", "--field-selector=spec.nodeName=cp1")


def wait_for_pods_of_cp1(count):
    def ready():
        return sum(ready_condition(pod).get("status") == "True" for pod in pods_of_cp1())

    wait_for(f"{count} pods to be Ready", ready, accept=lambda seen: seen == count, seconds=900, pause=10)


def has_vip():
    return f" {VIP}/" in CP1.run("ip", "-4", "address")


def test_a_full_node_has_inotify_instances_left(cluster, pytestconfig):
    take_over(cluster, guests.running_kind() or PLAIN)
    emulated = CP1.run("systemd-detect-virt").strip() != "kvm"
    count = pytestconfig.option.pods or (25 if emulated else FULL_NODE)
    kubectl("delete", "pods", "--selector=app=crowd", seconds=900)
    limit = int(CP1.run("sysctl", "--values", INOTIFY))
    try:
        CP1.run("sysctl", "--write", f"{INOTIFY}={limit * count // FULL_NODE}")
        kubectl("apply", "--filename=-", stdin=crowd(count - len(pods_of_cp1())), seconds=600)
        wait_for_pods_of_cp1(count)
        used = len(CP1.shell("find /proc/[0-9]*/fd -lname anon_inode:inotify 2> /dev/null || true").split())
        report(f"{count} pods: {used} inotify instances of {limit * count // FULL_NODE}; the limit for {FULL_NODE} pods is {limit}")

        CP1.run("systemctl", "restart", "kubelet.service")
        restarted = CP1.start_times("kubelet.service")
        wait_for("the kubelet to serve logs", lambda: kubectl("logs", "crowd-0", "--tail=1"), seconds=300, pause=5)
        follower = cluster.start_command("logs", *guests.kubectl_command("logs", "--follow", "--tail=0", "crowd-0"))
        follower.wait_for("five new lines", lambda: len(follower.lines("logs_generator")) >= 5, pause=1)
        follower.kill()
        assert CP1.start_times("kubelet.service") == restarted

        # It takes its instance when it starts.
        CP1.run("systemctl", "restart", "keepalived.service")
        wait_for("the VIP", has_vip, seconds=120)
        CP1.run("systemctl", "stop", "haproxy.service")
        wait_for("keepalived to give the VIP up", lambda: not has_vip(), seconds=120)
        CP1.run("systemctl", "is-active", "keepalived.service")
        CP1.run("systemctl", "start", "haproxy.service")
        wait_for("the VIP to return", has_vip, seconds=120)
        wait_for_pods_of_cp1(count)
    finally:
        CP1.shell(f"sysctl --write {INOTIFY}={limit}; systemctl start haproxy.service")
    kubectl("delete", "pods", "--selector=app=crowd", "--wait=false")


def test_a_node_container_runs_pods_on_a_host_with_cgroup_v2(cluster, lab):
    guests.destroy()
    guests.create(cluster, *PLAIN, guests=[CP1])
    CP1.run("apt-get", "--quiet", "update")
    CP1.install("docker.io", "docker-cli", "iptables", "python3-requests")
    assert CP1.run("docker", "info", "--format={{.CgroupVersion}}") == "2\n"
    image = f"quorum-lab-node:{machines.SUITE}"
    command("bash", "-o", "pipefail", "-c", '"$0" docker save "$1" | "${@:2}"', AS_ROOT, image, *CP1.ssh("docker", "load"), seconds=900)
    node = machines.CP1
    nodes = [{"name": node.container, "hostname": node.name, "address": node.address}]
    cluster.run("tests/long/files/container_host.yml", lab_nodes=nodes)
    inside = ("docker", "exec", node.container)
    assert CP1.run(*inside, "systemctl", "is-system-running", "--wait") == "running\n"
    report("the container has booted")

    jump = " ".join(map(str, [*guests.SSH, "-W", "%h:%p", f"deploy@{CP1.address}"]))
    cluster.inventory = lab.inventory
    cluster.inventory.reset({"ansible_ssh_extra_args": f"-o ProxyCommand='{jump}'", "cluster_fetch_kubeconfig_to": ""}, [node])
    cluster.run("site")
    admin = (*inside, "kubectl", "--kubeconfig=/etc/kubernetes/admin.conf", "--namespace=kube-system")
    CP1.run(*admin, "wait", "pods", "--selector=k8s-app=kube-dns", "--for=condition=Ready", "--timeout=300s")
