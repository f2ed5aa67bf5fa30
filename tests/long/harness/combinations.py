# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clusters in which every pair of features occurs. The two clusters of an endpoint type differ in everything else."""

from __future__ import annotations

import base64
from typing import NamedTuple

from . import own_ca
from .lab import BALANCER, REPORTING
from .machines import CONTROL_PLANES, ETCD_HOSTS, W1, with_families

DEDICATED, OWN_CA, HARDENED, ADOPTED, BUDGET = FEATURES = "dedicated", "own_ca", "hardened", "adopted", "budget"
SUBNETS = {
    "ipv4": {},
    "ipv6": {"cluster_pod_subnets": ["fd00:10:244::/56"], "cluster_service_subnets": ["fd00:10:96::/112"]},
    "dual": {"cluster_pod_subnets": ["fd00:10:244::/56", "10.244.0.0/16"], "cluster_service_subnets": ["fd00:10:96::/112", "10.96.0.0/12"]},
}
FIREWALL = {"cluster_firewall": "nftables", "cluster_firewall_default": "drop"}
KEY = {"name": "first", "secret": base64.b64encode(b"not a secret: the lab is only he").decode()}


class Combination(NamedTuple):
    endpoint: str
    families: str
    features: tuple = ()

    def __str__(self):
        return "-".join([self.endpoint, self.families, *self.features])

    @property
    def control_planes(self):
        """The fewest of which one can be lost."""
        return with_families(self.families, *CONTROL_PLANES[: 2 if DEDICATED in self.features else 3])

    @property
    def nodes(self):
        return (*self.control_planes, *with_families(self.families, W1))

    @property
    def etcd(self):
        return with_families(self.families, *ETCD_HOSTS) if DEDICATED in self.features else self.control_planes

    @property
    def machines(self):
        return tuple(dict.fromkeys([*self.nodes, *self.etcd]))

    @property
    def balancer(self):
        return with_families(self.families, BALANCER)[0] if self.endpoint in ("load_balancer", "external") else None

    @property
    def budget(self):
        return 40 if self.balancer else 20

    @property
    def inputs(self):
        endpoint = {
            "vip": {} if self.families == "ipv4" else {"cluster_endpoint_address": "fd00:198:18:64::10"},
            "node_local": {"cluster_endpoint_address": ""},
            "load_balancer": {**REPORTING, "cluster_endpoint_address": self.balancer and self.balancer.ansible_host},
            "external": {**REPORTING, "cluster_endpoint_address": ""},
        }
        features = {
            DEDICATED: {"cluster_etcd_topology": "dedicated"},
            OWN_CA: {own_ca.INPUT: own_ca.OWN},
            HARDENED: {"cluster_security_profile": "hardened", "cluster_encryption_keys": [KEY]},
            ADOPTED: {},
            BUDGET: {"cluster_node_loss_budget": self.budget},
        }
        chosen = {name: value for feature in self.features for name, value in features[feature].items()}
        # With both families, it needs rules for each.
        firewall = FIREWALL if self.families == "dual" else {}
        return {**endpoint[self.endpoint], "cluster_endpoint_type": self.endpoint, **SUBNETS[self.families], **firewall, **chosen}


# An adopted cluster has no dedicated etcd: adopt takes that for someone else's.
COMBINATIONS = (
    Combination("vip", "ipv4", (DEDICATED, BUDGET)),
    Combination("vip", "ipv6", (ADOPTED, OWN_CA, HARDENED)),
    Combination("node_local", "ipv4", (ADOPTED, HARDENED, BUDGET)),
    Combination("node_local", "dual", (DEDICATED, OWN_CA)),
    Combination("load_balancer", "ipv4", (ADOPTED, OWN_CA)),
    Combination("load_balancer", "ipv6", (DEDICATED, HARDENED, BUDGET)),
    Combination("external", "ipv4", (DEDICATED, OWN_CA, HARDENED, BUDGET)),
    Combination("external", "ipv6", (ADOPTED,)),
)
