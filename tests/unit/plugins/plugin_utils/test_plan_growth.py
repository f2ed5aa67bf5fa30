# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The size of a plan, and the work of making it, grow in proportion to the number of nodes."""

from __future__ import annotations

import cProfile
import json
import pstats

import pytest

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import make_plan

from builders.cluster_plan import CONTROL_PLANES, at, request
from builders.samples import clean_machine

NODE_LOCAL = {"cluster_endpoint_type": "node_local", "cluster_endpoint_address": ""}
MEMBER = ("state", "ca_hash", "listening", "kubelet", "upgrade", "containerd")


def cost(count, procedure, inputs):
    """The function calls and the bytes of a plan with that many workers."""
    there = at("1.36.5" if procedure == "upgrade" else "1.37.2")
    addresses = {f"s{number:03}": f"198.18.64.{100 + number}" for number in range(count)}
    member = {name: there["found"]["w1"][name] for name in MEMBER}
    found = {host: there["found"][host] for host in CONTROL_PLANES}
    found |= {host: clean_machine(host, address, **member, node_name=host) for host, address in addresses.items()}
    nodes = there["cluster"]["nodes"]
    nodes[3:] = [{**nodes[3], "name": host, "addresses": [address]} for host, address in addresses.items()]
    state = {"found": found, "cluster": there["cluster"], "procedure": procedure}
    new = {"found": {host: clean_machine(host, address) for host, address in addresses.items()}}
    asked = request(workers=tuple(addresses), inputs=inputs, **(state if procedure else new))
    with cProfile.Profile() as profile:
        made = make_plan(asked)
    return pstats.Stats(profile).total_calls, len(json.dumps(made))


@pytest.mark.parametrize("inputs", [{}, NODE_LOCAL], ids=["vip", "node_local"])
@pytest.mark.parametrize("procedure", ["", "site", "verify", "upgrade"], ids=lambda name: name or "first run")
def test_further_workers_cost_the_same(procedure, inputs):
    # The first plan also fills caches.
    _first, *costs = (cost(count, procedure, inputs) for count in (2, 30, 90, 150))
    for few, more, many in zip(*costs):
        assert many - more < 1.02 * (more - few)
