# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One rotation to a CA with name constraints, which meets a kept endpoint, a repair and a lost control plane.

The tests are steps, in this order; continue after a failure with --running -k.
"""

from __future__ import annotations

import pytest
from harness import authorities, client, in_use, machines, repair, rotation, together
from harness.authorities import PKI
from harness.checks import assert_healthy, assert_no_request_lost
from harness.commands import CommandFailed, report
from harness.lab import Needs
from harness.machines import CONTROL_PLANES, CP1, CP2, CP3, W1
from harness.waiting import wait_for

OLD_PORT, NEW_PORT = 16443, 8443
# On cp2. It knows only the old CA and the old port.
ORIGINAL = "/root/original.conf"
ALLOWED = ("kubernetes", "kubernetes.default", "svc", "cluster.local", "lab.test", *(node.name for node in together.NODES))
CONSTRAINTS = "nameConstraints=critical," + ",".join(f"permitted;DNS:{name}" for name in ALLOWED)
ADD_NAME = f"""
cd {PKI}
names=$(openssl x509 -in apiserver.crt -noout -ext subjectAltName | tail -1 | sed 's/IP Address/IP/g')
openssl req -new -key apiserver.key -subj /CN=kube-apiserver |
    openssl x509 -req -CA ca.crt -CAkey ca.key -set_serial 7 -days 300 -extfile <(echo "subjectAltName=$names, DNS:$1") -out planted
mv planted apiserver.crt
"""
CREDENTIALS = "grep -rlE 'PRIVATE KEY-----|client-key-data' /var/lib/quorum.kubeadm /etc/kubernetes /etc/haproxy /root/.kube --exclude-dir=snapshots || true"


@pytest.fixture
def cluster(lab, bare_cluster):
    if lab.must_build(__name__):
        lab.build(bare_cluster, Needs(together.INPUTS, together.NODES))
    return bare_cluster


def follow(cluster, run, playbook, *more):
    """Run the last command for a playbook that a run has printed."""
    return cluster.follow(run, playbook, *more).succeeds()


def assert_old_client_works(*options):
    assert "w1" in CP2.run("kubectl", f"--kubeconfig={ORIGINAL}", "--request-timeout=20s", *options, "get", "nodes")


def listens(machine, port):
    return bool(machine.run("ss", "-Hltn", f"sport = :{port}").strip())


def certificates():
    return [machine.checksum(f"{PKI}/apiserver.crt") for machine in CONTROL_PLANES]


def is_rejected(machine):
    try:
        client.kubectl_at(machine, "get", "--raw=/readyz")
    except CommandFailed as error:
        return "not authorized to sign for this name" in str(error)
    return False


def test_an_old_port_is_kept(cluster):
    in_use.furnish(W1)
    CP2.run("cp", "/etc/kubernetes/admin.conf", ORIGINAL)
    cluster.inventory.update(cluster_endpoint_port=NEW_PORT)
    cluster.run("change_endpoint", keep_old_endpoint="yes")
    assert_old_client_works()


def test_two_stages_keep_that_port(cluster):
    own = authorities.Company(cluster.logs.parent / "company").issue("constrained", None, extensions=(*authorities.CA, CONSTRAINTS))
    assert_no_request_lost(cluster.run("rotate_ca", rotate="all", cluster_certificate_authorities={"cluster": own.entry}).says("rotate_finish=yes"))
    assert all(listens(machine, OLD_PORT) for machine in CONTROL_PLANES)
    assert_old_client_works()


def test_repair_signs_with_the_old_ca(cluster):
    CP3.run("rm", f"{PKI}/apiserver.crt")
    repair.repaired(cluster, "apiserver.crt is missing")
    assert_old_client_works(f"--server=https://{CP3.address}:6443")


def test_a_lost_control_plane_is_removed_and_the_rotation_ends(cluster):
    machines.disconnect()
    machines.power_off(CP1)
    client.wait_for_readiness(CP1, "Unknown")
    removal = follow(cluster, cluster.refuses("rotate_ca", rotate_finish="yes"), "remove_node")
    assert_old_client_works()
    # The inventory keeps the host, for the next test.
    report(*follow(cluster, removal, "rotate_ca", "-e", "restart_pods=yes", "--limit=all:!cp1").says("The old credentials no longer work").lines("^[✓?~!✗]  "))
    assert [len(rotation.trusted(machine)) for machine in (CP2, CP3, W1)] == [1, 1, 1]
    assert listens(CP2, OLD_PORT) and listens(CP3, OLD_PORT)


def test_the_removed_host_keeps_no_credential(cluster):
    machines.power_on(CP1)
    assert "backups/etc/kubernetes/super-admin.conf" in CP1.shell(CREDENTIALS)
    cluster.run("remove_node", remove="cp1")
    assert CP1.shell(CREDENTIALS) == ""


def test_the_machine_joins_again(cluster):
    follow(cluster, cluster.refuses("site"), "change_endpoint")
    assert not listens(CP2, OLD_PORT)
    cluster.run("site")
    assert rotation.trusted(CP1) == rotation.trusted(CP2)
    in_use.assert_intact(W1)


def test_a_name_outside_the_constraints_is_refused(cluster):
    before = certificates()
    cluster.refuses("change_endpoint", cluster_endpoint_name="api.other.test").says("name constraints do not allow api.other.test")
    cluster.refuses("reconfigure", cluster_extra_sans=["api.other.test"]).says("name constraints do not allow api.other.test")
    assert certificates() == before


def test_repair_mends_certificates_that_every_client_rejects(cluster):
    for machine in CONTROL_PLANES:
        machine.shell(ADD_NAME, "api.other.test")
    wait_for("the rejected certificates", lambda: all(map(is_rejected, CONTROL_PLANES)), seconds=90)
    repair.repaired(cluster, "clients reject certificates", "has names that its CA may not sign: api.other.test")


def test_a_renewal_is_verified_and_served(cluster):
    before = certificates()
    assert_no_request_lost(cluster.run("renew_certificates", "--limit=cp3", renew_all="yes"))
    assert [old == new for old, new in zip(before, certificates())] == [True, True, False]
    assert_healthy(cluster, together.NODES)
