# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which hosts get their package manager prepared, and what `verify` says of daemons and keys."""

from __future__ import annotations

import pytest

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.verification import lines

from builders.cluster_plan import at, plan
from builders.verification import healthy

KEY = {"repository": "kubernetes", "expires": "2026-12-29", "expired": False}


def test_a_new_cluster_exempts_what_each_host_runs():
    planned = plan()["package_managers"]
    assert (planned["cp1"], planned["w1"]) == (["containerd", "kubelet", "haproxy", "keepalived"], ["containerd", "kubelet"])


@pytest.mark.parametrize(("procedure", "hosts"), [("site", ["cp2", "w1"]), ("reboot", ["cp2", "w1"]), ("upgrade", ["cp2", "w1"]), ("etcd_defragment", [])])
def test_only_hosts_with_work_are_prepared(procedure, hosts):
    cluster = at("1.37.2")
    for found in cluster["found"].values():
        found["exempt_daemons"] = ["containerd", "haproxy", "keepalived", "kubelet"]
    cluster["found"]["cp2"]["exempt_daemons"] = ["containerd", "kubelet"]
    cluster["found"]["w1"]["expiring_keys"] = [KEY]
    assert list(plan(**cluster, procedure=procedure)["package_managers"]) == hosts


def warning(world):
    checks = world.verdict()
    assert all(check.passed for check in checks)
    (line,) = [line for line in lines(checks) if line.startswith("!")]
    return [row.strip() for row in line.splitlines()]


def test_verify_warns_of_outdated_daemons():
    world = healthy()
    world.found["lb1"] = {**world.found["w1"], "state": "clean", "ca_certificate": None}
    for host in ("cp1", "lb1"):
        world.found[host]["outdated_daemons"] = {"haproxy.service": ["libssl.so.3"]}
    assert warning(world)[1:] == [
        "cp1, lb1: haproxy.service runs with an old libssl.so.3",
        "run `ansible-playbook quorum.kubeadm.reboot`, which drains and reboots cp1 in turn",
        "reboot lb1 yourself, one at a time: quorum.kubeadm.reboot visits only nodes of the cluster",
    ]


def test_verify_warns_of_pending_updates():
    world = healthy()
    world.found["lb1"] = {**world.found["w1"], "state": "clean", "ca_certificate": None, "pending_updates": {"haproxy": "2.6.12-1+deb12u3"}}
    world.found["cp1"]["containerd"] = {"version": "2.3.7"}
    world.found["cp1"]["pending_updates"] = {"haproxy": "2.6.12-1+deb12u3", "containerd.io": "2.9.1-1~debian.12~bookworm"}
    assert warning(world)[1:] == [
        "cp1, lb1: haproxy 2.6.12-1+deb12u3 is available",
        "run `ansible-playbook quorum.kubeadm.reboot -e reboot_update=yes`, which drains and updates the nodes in turn",
        "update lb1 yourself, one at a time: quorum.kubeadm.reboot visits only nodes of the cluster",
        "cp1: containerd.io 2.9.1-1~debian.12~bookworm is available",
        "write 2.9.1 into cluster_containerd_version and run `ansible-playbook quorum.kubeadm.upgrade`, which drains one node at a time",
    ]


def test_verify_does_not_advise_an_upgrade_that_would_do_nothing():
    world = healthy()
    world.found["w1"]["containerd"] = {"version": "1.7.24"}
    world.found["w1"]["system"] = {"packages": "deb"}
    world.found["w1"]["pending_updates"] = {"containerd": "1.7.24~ds1-6+deb13u1"}
    assert "`apt-get install --allow-change-held-packages containerd && apt-mark hold containerd`" in warning(world)[-1]


def test_verify_warns_of_a_key_near_its_end():
    world = healthy()
    world.found["w1"]["expiring_keys"] = [KEY]
    name, key, advice = warning(world)
    assert (name, key) == ("! No repository key expires within 30 days:", "w1: the key of kubernetes expires on 2026-12-29")
    assert "quorum.kubeadm.apply" in advice and advice.endswith("cluster_repository_key_url")
