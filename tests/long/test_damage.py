# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Damage by hand is corrected by one run of site, in which the other hosts take no part."""

from __future__ import annotations

import pytest
from harness import client
from harness.checks import assert_converged, assert_corrects
from harness.machines import CP1, CP2, CP3, W1, W2, W3

HAPROXY = "/etc/haproxy/haproxy.cfg"
SYSCTLS = "/etc/sysctl.d/99-zz-quorum-kubeadm.conf"
IMAGES = "ctr --namespace k8s.io images"
# The host, the damage, a command whose output it changes, and what the plan says.
DAMAGES = {
    "an edited file": (CP2, f"sed -i 's/maxconn 400/maxconn 300/' {HAPROXY}", f"sha256sum {HAPROXY}", f"rewrite {HAPROXY}"),
    "a deleted file": (W1, f"rm {SYSCTLS}", f"cat {SYSCTLS}", f"write {SYSCTLS}"),
    "a readable secret": (CP1, f"chmod 0644 {HAPROXY}", f"stat --format=%a {HAPROXY}", f"rewrite {HAPROXY}"),
    "a stopped unit": (CP3, "systemctl stop keepalived", "systemctl is-active keepalived", "start and enable keepalived.service"),
    "a disabled unit": (W2, "systemctl disable kubelet", "systemctl is-enabled kubelet", "start and enable kubelet.service"),
    "a kernel parameter": (W3, "echo 0 > /proc/sys/net/ipv4/ip_forward", "cat /proc/sys/net/ipv4/ip_forward", "set net.ipv4.ip_forward = 1"),
    "a missing image": (W1, f"{IMAGES} rm $({IMAGES} ls -q | grep /coredns:)", f"{IMAGES} ls -q | grep /coredns:", "load .*/coredns:"),
    "a replaced program": (W2, "echo > /usr/bin/kubectl", "sha256sum /usr/bin/kubectl", "install /usr/bin/kubectl"),
    "a deleted name": (W3, 'lines=$(grep -vw cp2 /etc/hosts); echo "$lines" > /etc/hosts', "grep -cw cp2 /etc/hosts", "write /etc/hosts"),
    "an edited runtime": (W1, "echo '# mine' >> /etc/containerd/config.toml", "cat /etc/containerd/config.toml", "rewrite /etc/containerd/config.toml"),
}


@pytest.mark.needs(reusable=True)
def test_ten_kinds_are_corrected(cluster):
    for host, damage, probe, plan in DAMAGES.values():
        assert_corrects(cluster, host, damage, probe, plan)
        client.wait_for_pods()
    assert_converged(cluster)
