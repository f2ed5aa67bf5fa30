# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of forwarded ports."""

from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.forwarding import forwarder_facts

from builders.cluster_plan import CONTROL_PLANES, living, plan
from builders.machines import FIXTURES
from builders.timings import configured

PORTS, ADDRESSES = "cluster_forwarded_ports", "cluster_forwarded_addresses"
VIP, OWN = "198.18.64.10", "198.18.64.9"
WEB = {PORTS: [{"port": 80, "target_port": 30080}]}
# Of HAProxy 2.6 with WEB; nothing listened on w3.
STATISTICS = (FIXTURES / "proxy/forwarder_stat.csv").read_text(encoding="utf-8")


def forwarder(forwarding):
    variables = {f"port_forwarder_{key}": value for key, value in forwarding.items()}
    router = {"vip": VIP, "interface": "eth0", "router_id": 1, "priority": 1, "peers": [], "further_addresses": list({*forwarding["addresses"]} - {VIP})}
    keepalived = configured("keepalived", "keepalived.conf.j2", **{f"keepalived_{key}": value for key, value in router.items()})
    return forwarder_facts.parse(configured("port_forwarder", "forwarder.cfg.j2", **variables), STATISTICS, keepalived)


def forwarding_already(inputs):
    found, forwarding = living(), plan(inputs=inputs)["forwarding"]
    for host in CONTROL_PLANES:
        found[host]["forwarder"] = forwarder(forwarding)
        found[host]["listening"].append({"port": 80, "address": forwarding["addresses"][0], "process": "haproxy"})
    return found
