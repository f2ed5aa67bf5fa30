# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""repair replaces damaged manifests, certificates, keys and kubeconfigs on all nodes, while no API server runs."""

from __future__ import annotations

from harness import renewal, repair
from harness.machines import CONTROL_PLANES, CP1, CP2, CP3, W1
from harness.waiting import wait_for

pytestmark = repair.NEEDS

MANIFESTS, PKI = "/etc/kubernetes/manifests", "/etc/kubernetes/pki"
API_SERVER, SCHEDULER, CONFIG = f"{MANIFESTS}/kube-apiserver.yaml", f"{MANIFESTS}/kube-scheduler.yaml", "/var/lib/kubelet/config.yaml"
GONE, EMPTY, CUT, GARBAGE = "rm {}", ": > {}", "truncate --size=-60 {}", "head -c 900 /dev/urandom > {}"
# The host, the file, the command that damages it, and the evidence. These come back as they were.
RESTORED = (
    (CP1, API_SERVER, GONE, "is missing"),
    (CP2, API_SERVER, GARBAGE, "contains binary data"),
    (CP3, API_SERVER, EMPTY, "is empty"),
    (CP1, SCHEDULER, CUT, "is cut short"),
    (CP1, f"{PKI}/sa.key", EMPTY, "is empty"),
    (CP2, f"{PKI}/ca.crt", GARBAGE, "contains binary data"),
    (W1, f"{PKI}/ca.crt", GONE, "is missing"),
    (W1, CONFIG, CUT, "is cut short"),
)
MADE_AGAIN = (
    (CP2, f"{MANIFESTS}/etcd.yaml", GONE, "is missing"),
    (CP2, "/etc/kubernetes/admin.conf", CUT, "is cut short"),
    (CP2, "/var/lib/kubelet/pki/kubelet-client-current.pem", EMPTY, "is empty"),
    (CP1, f"{PKI}/apiserver.crt", GONE, "is missing"),
    (CP3, f"{PKI}/etcd/server.crt", f"cp {PKI}/etcd/peer.crt {{}}", "does not match its key"),
    (W1, "/etc/kubernetes/kubelet.conf", GONE, "is missing"),
)


def checksums():
    return {(str(machine), path): machine.checksum(path) for machine, path, *_rest in RESTORED}


def test_damaged_files_on_every_node(cluster):
    repair.furnish()
    # A change by hand that only the peers can show, and that leaves no drift for the next test.
    for machine in CONTROL_PLANES:
        machine.shell(f"grep -q 'by hand' {SCHEDULER} || echo '# by hand' >> {SCHEDULER}")
    before = checksums()
    with repair.nothing_lost():
        renewal.issue(CP3, 1, "scheduler.conf")
        for machine, path, command, _evidence in (*RESTORED, *MADE_AGAIN):
            machine.shell(command.format(path))
        W1.status("systemctl", "restart", "kubelet")
        wait_for("the end of all API servers", lambda: not any(machine.running("kube-apiserver") for machine in CONTROL_PLANES), seconds=120)
        cluster.fails("site").says(r"quorum\.kubeadm\.repair")
        evidence = [f"{path} {problem}" for _machine, path, _command, problem in (*RESTORED, *MADE_AGAIN)]
        run = repair.repaired(cluster, *evidence, "scheduler.conf expired on", "the changes on cp2 and cp3", "restarted etcd")
    assert checksums() == before
    assert "PRIVATE KEY" not in run.output
    assert not W1.exists(f"{PKI}/ca.key")
