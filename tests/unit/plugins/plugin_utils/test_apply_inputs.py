# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""For every input: which step of `apply` applies a change of it to an existing cluster, or which command its refusal names."""

from __future__ import annotations

import re
from dataclasses import fields
from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import FILE
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.dns_and_api import state
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs, HostInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss import dns_and_api
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import RefusedPlan, make_plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.apply import route
from builders.cluster_plan import CONTROL_PLANES, at, request
from builders.uploads import RECIPIENT

PLAYBOOKS = Path(__file__).parents[4] / "playbooks"
KEY = {"name": "own", "secret": "A" * 43 + "="}
UPLOADS = {"snapshot_destination": "/srv/archives", "snapshot_recipients": [RECIPIENT]}
DNS = {**state({}), "dns": "current"}
PORTS = {"forwarded_ports": [{"port": 80, "target_port": 30080}]}


class Sample:
    """A value that needs other inputs, which the cluster has already."""

    def __init__(self, value, **besides):
        self.value, self.besides = value, besides


STEPS = {
    "change_endpoint": {"endpoint_name": "new.lab.test", "endpoint_port": 8443, "endpoint_type": "load_balancer"},
    "upgrade": {"kubernetes_version": "1.37.3", "containerd_version": "2.3.8"},
    "rotate_encryption_key": {
        "encryption_keys": [KEY],
        "encryption_provider": "aescbc",
        "encryption_resources": ["secrets", "configmaps"],
        "encryption_kms_socket": Sample("/run/kms.sock", encryption_provider="kms"),
    },
    "reconfigure": {
        "endpoint_address": "198.18.64.9",
        "extra_sans": ["k8s.lab.test"],
        "image_repository": "registry.example.org",
        "node_loss_budget": 40,
        "reserve_resources": False,
        "dns_on_every_node": False,
        "pods_use_endpoint": True,
        "etcd_election_timeout": 2000,
        "security_profile": "hardened",
        "audit_log": True,
        "audit_policy": Sample({"rules": [{"level": "Metadata"}]}, audit_log=True),
        "authentication_config": {"anonymous": {"enabled": True}},
        "authorization_config": {"authorizers": [{"type": "Node", "name": "node"}, {"type": "RBAC", "name": "rbac"}]},
        "admission_config": {"plugins": [{"name": "EventRateLimit", "path": "/etc/kubernetes/api-server/limits.yaml"}]},
        "kubelet_serving_certificates": False,
        "kubeadm_config": {"apiServer": {"extraArgs": [{"name": "event-ttl", "value": "2h"}]}},
        "kubeadm_defaults": True,
        "kube_proxy_config": {"mode": "nftables"},
        "node_labels": {"example.org/rack": "a"},
        "node_taints": ["example.org/own=yes:NoSchedule"],
        "kubelet_config": {"maxPods": 50},
        "kubeadm_node_config": {"nodeRegistration": {"kubeletExtraArgs": [{"name": "v", "value": "3"}]}},
        "swap": "keep",
        "cloud_controller": "external",
        "provider_id": "example://w1",
        "kubeadm_patches": str(Path(__file__).parents[2] / "fixtures/apply_patches"),
    },
    "site": {
        "forwarded_max_connections": Sample(500, **PORTS),
        "kernel_modules": ["overlay", "br_netfilter", "nf_nat"],
        "metrics_networks": ["198.18.64.1"],
        "container_runtime": "existing",
        "proxy_check_interval": 110,
        "proxy_check_timeout": 110,
        "proxy_dead_interval": 900,
        "proxy_dead_timeout": 240,
        "proxy_dead_fall": 1,
        "proxy_connect_timeout": 190,
        "vrrp_router_id": 77,
        "statistics_address": "127.0.0.1",
        "forwarded_ports": PORTS["forwarded_ports"],
        "snapshot_keep": 3,
        "snapshot_destination_keep": Sample(3, **UPLOADS),
        "firewall_ports": Sample([{"port": "80/tcp"}], firewall="nftables"),
        "sysctls": {"vm.swappiness": 1},
        "no_proxy": Sample(["example.org"], http_proxy="http://proxy.example.org:3128"),
        "calico_version": "3.33.1",
    },
}
REFUSED = {
    "name": ("other", "cannot be changed"),
    "dns_domain": ("other.local", "cannot be changed"),
    "pod_subnets": (["10.245.0.0/16"], "cannot be changed"),
    "service_subnets": (["10.112.0.0/12"], "cannot be changed"),
    "cgroup_driver": ("cgroupfs", "cannot change"),
    "etcd_topology": ("dedicated", "etcd"),
    "node_address": ("198.18.64.99", "cluster_node_address"),
    "vrrp_interface": ("eth7", "eth7"),
    "failover_budget": (0.2, "cluster_failover_budget"),
    "pod_network": ("cilium", "cluster_pod_network"),
    "calico_encapsulation": ("ipip", "cluster_calico_encapsulation"),
}
# These steer a run or the next installation, and leave nothing on a cluster that could differ.
STEERING = re.compile(
    r"balancer_(test|wait)|upgrade_path|install_source|bundle_\w+|(containerd_)?repository_\w+|containerd_source|allow_old_containerd|port_test|helm_\w+|"
    r"pod_network_timeout|drain_\w+|gates|hook_\w+|measure\w*|snapshot_directory|ignore_preflight_errors|workers_at_once|probe_\w+|bytecode_cache"
)


def planned(inputs):
    there = at("1.37.2")
    there["cluster"]["dns_and_api"] = DNS
    layout = {"secrets": [{"kind": "secretbox", "name": "generated-1", "mark": "m"}, {"kind": "identity", "name": "", "mark": ""}]}
    for host in CONTROL_PLANES:
        there["found"][host]["encryption"].update(flag=FILE, layout=layout, has_plain_secret=False)
    given = {f"cluster_{name}": value for name, value in inputs.items()}
    own = {"cluster_provider_id": given.pop("cluster_provider_id", None)}
    return route.first_plan(request(procedure="apply", inputs=given, hosts={"w1": own}, **there), check_mode=False)


def compared_by_reconfigure(plan):
    settings = plan.get("settings", plan)
    nodes = [[node[part] for part in ("init_configuration", "patches", "files", "marks")] for node in settings["nodes"].values()]
    return settings["kubeadm"], nodes, list(dns_and_api.differences(settings["inputs"], {**at("1.37.2")["cluster"], "dns_and_api": DNS}))


def step_of(before, after):
    if after["apply"]["new_endpoint"]:
        return "change_endpoint"
    if needed := after["apply"]["needed"]:
        return needed[0]
    if compared_by_reconfigure(before) != compared_by_reconfigure(after):
        return "reconfigure"

    def given_to_roles(plan):
        nodes = {host: {**node, "inputs": None} for host, node in plan["nodes"].items()}
        return {**plan, "nodes": nodes, "inputs": None, "settings": None, "apply": None, "warnings": None, "protections": None}

    return "site" if given_to_roles(before) != given_to_roles(after) else ""


@pytest.mark.parametrize(("step", "name"), [(step, name) for step, samples in STEPS.items() for name in samples])
def test_a_step_applies_it(step, name):
    given = STEPS[step][name]
    given = given if isinstance(given, Sample) else Sample(given)
    before = {} if step in ("change_endpoint", "rotate_encryption_key") else given.besides
    assert step_of(planned(before), planned({**given.besides, name: given.value})) == step


@pytest.mark.parametrize("name", REFUSED)
def test_it_is_refused(name):
    value, reason = REFUSED[name]
    with pytest.raises(RefusedPlan, match=reason):
        planned({name: value})


@pytest.mark.parametrize(("name", "value"), [("pod_network_version", "1.19.0"), ("pod_network_image_registry", "registry.example.org")])
def test_site_upgrades_the_pod_networks_release(name, value):
    releases = [
        make_plan(request(procedure="apply", inputs={"cluster_pod_network": "cilium", **given}))["charts"] for given in ({}, {f"cluster_{name}": value})
    ]
    assert releases[0] != releases[1]


def test_every_other_input_goes_to_a_task_as_it_is():
    """Such a task runs or is compared in every run."""
    files = [
        *PLAYBOOKS.glob("site*.yml"),
        *(file for part in "site nodes endpoint pod_network charts shutdown drift".split() for file in PLAYBOOKS.glob(f"tasks/{part}/*")),
    ]
    read = set(re.findall(r"(?:\binputs\.|\bcluster_)(\w+)", "\n".join(file.read_text() for file in files)))
    names = {definition.name for kind in (ClusterInputs, HostInputs) for definition in fields(kind)}
    shown = {*REFUSED, *(name for samples in STEPS.values() for name in samples)}
    # test_own_authorities.py has the command for another CA.
    shown |= {"certificate_authorities", "pod_network_version", "pod_network_image_registry"}
    assert shown <= names
    assert " ".join(sorted(name for name in names - shown - read if not STEERING.fullmatch(name))) == ""
