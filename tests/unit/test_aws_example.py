# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""inventories/aws agrees with the collection. OpenTofu itself runs in tests/long/test_cloud_example.py."""

from __future__ import annotations

import re
import shutil

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._host import ports
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.firewall import EVERYBODY
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import make_plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Request
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.site.procedure import SITE

from builders.inventories import COPIED, ROOT, load
from builders.samples import clean_machine

EXAMPLE = COPIED / "aws"
# As `tofu apply` has written it against moto.
HOSTS = ROOT / "tests/unit/fixtures/aws/hosts.yml"


@pytest.fixture
def inventory(tmp_path):
    shutil.copytree(EXAMPLE / "inventory/group_vars", tmp_path / "group_vars")
    shutil.copy(HOSTS, tmp_path)
    return tmp_path


def planned(inventory, **inputs):
    groups, variables = load(inventory)
    resolved = {"addresses": ["10.0.0.200"], "hosts_file": [], "stale_copies": []}
    found = {host: clean_machine(f"ip-10-0-0-{last}", f"10.0.0.{last}") | {"resolved": resolved} for last, host in enumerate(variables, 11)}
    variables = {host: values | inputs for host, values in variables.items()}
    return make_plan(Request(groups=groups, run=frozenset(variables), variables=variables, found=found, procedure=SITE))


def test_its_output_is_a_plan_with_the_machines_own_addresses(inventory):
    plan = planned(inventory)
    assert plan["warnings"] == [] and plan["joining"] == ["cp2", "cp3", "w1", "w2", "w3"]
    assert [node["address"] for node in plan["nodes"].values()] == [f"10.0.0.{last}" for last in range(11, 17)]
    assert plan["endpoint"]["host_port"] == "kubernetes-1.eu-west-1.elb.amazonaws.com:6443"


def test_the_security_groups_admit_what_the_firewalls_would(inventory):
    openings = planned(inventory, cluster_firewall="nftables")["firewall"]["openings"]
    # Pods reach other hosts from their node's address. What is open to everybody is reached directly by nodes, and by others through the load balancer.
    groups = {"control planes": ["control_plane"], "nodes": ["node"], "pods": ["node"], EVERYBODY: ["node", "balancer"]}
    # A host's firewall does not know the load balancer's address, and is ready for options of Calico that the example does not use.
    spare = {(f"{ports.API_HEALTH}/tcp", "node"), *((f"{one.port}/{one.protocol}", "node") for one in ports.CALICO_OPTIONS)}
    rows = yaml.safe_load((EXAMPLE / "ports.yml").read_text())

    def reduced(pairs):
        """Control planes are nodes too."""
        return {(port, source) for port, source in pairs if source != "control_plane" or (port, "node") not in pairs}

    for host, member_of in (("cp1", ("control_plane", "node")), ("w1", ("node",))):
        needed = {(f"{one['port']}/{one['protocol']}", group) for one in openings[host] for source in one["sources"] for group in groups[source]}
        admitted = {(row["port"], source) for row in rows if row["to"] in member_of for source in row["from"]}
        own = {(f"{ports.API_HEALTH}/tcp", "control_plane")} if "control_plane" in member_of else set()
        assert reduced(admitted) == reduced(needed - spare) | own | {("22/tcp", "bastion")}, host


def test_the_load_balancer_has_the_collections_ports():
    numbers = re.findall(r"^ +port += (\d+)$", (EXAMPLE / "balancer.tf").read_text(), re.MULTILINE)
    assert list(map(int, numbers)) == [ports.API_SERVER, ports.API_SERVER, ports.API_HEALTH]


def test_a_group_of_a_dynamic_inventory_becomes_workers_as_the_manual_shows(inventory):
    (children,) = re.findall(r"^```yaml\n(workers:.*?)^```", (ROOT / "docs/install/cloud-machines.md").read_text(), re.MULTILINE | re.DOTALL)
    (inventory / "groups.yml").write_text(children)
    script = inventory / "scaled"
    script.write_text("""#!/bin/sh\necho '{"tag_role_worker": {"hosts": ["i-1"]}, "_meta": {"hostvars": {"i-1": {"zone": "eu-west-1a"}}}}'\n""")
    script.chmod(0o755)
    assert set(planned(inventory)["joining"]) == {"cp2", "cp3", "w1", "w2", "w3", "i-1"}
