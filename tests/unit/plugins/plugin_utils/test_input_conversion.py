# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Values as people type them in YAML, in INI inventories and after -e."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import DEFINITIONS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read, read_inputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_questions import questions
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_conversion import CONVERSIONS

ACCEPTED = [
    ("drain_timeout", "900", 900),
    ("endpoint_port", " 8443 ", 8443),
    ("endpoint_port", 16443.0, 16443),
    ("failover_budget", "0.8", 0.8),
    ("workers_at_once", "2", 2),
    ("workers_at_once", " 20% ", "20%"),
    *(("audit_log", text, True) for text in ("yes", "True", " ON ", "y", "1", 1)),
    *(("measure", text, False) for text in ("no", "false", "Off", "0", 0)),
    ("name", 2024, "2024"),
    ("endpoint_address", "192.0.2.10\n", "192.0.2.10"),
    ("node_address", " 192.0.2.11", "192.0.2.11"),
    ("kubernetes_version", "v1.37.2", "1.37.2"),
    ("calico_version", "v3.33.0", "3.33.0"),
    ("containerd_version", " V2.3.7", "2.3.7"),
    ("upgrade_path", "v1.36.5, v1.37.2", ["1.36.5", "1.37.2"]),
    ("calico_encapsulation", "IPIP", "ipip"),
    ("endpoint_type", " Node_Local", "node_local"),
    ("swap", False, "off"),
    ("swap", "Keep", "keep"),
    ("pod_subnets", "10.32.0.0/16", ["10.32.0.0/16"]),
    ("pod_subnets", "[10.32.0.0/16]", ["10.32.0.0/16"]),
    ("pod_subnets", ["10.32.0.0/16 "], ["10.32.0.0/16"]),
    ("service_subnets", "10.96.0.0/12,fd00:1::/112", ["10.96.0.0/12", "fd00:1::/112"]),
    ("no_proxy", "example.org, 192.0.2.1,", ["example.org", "192.0.2.1"]),
    ("kernel_modules", "", []),
    ("ignore_preflight_errors", "all", ["all"]),
    ("node_taints", "a=b:NoSchedule,c:NoExecute", ["a=b:NoSchedule", "c:NoExecute"]),
    ("node_labels", "rack=05, zone=a", {"rack": "05", "zone": "a"}),
    ("node_labels", "{rack: 1.10}", {"rack": "1.10"}),
    ("sysctls", "vm.max_map_count=262144", {"vm.max_map_count": "262144"}),
    ("kubelet_config", "{maxPods: 200}", {"maxPods": 200}),
    ("kubelet_config", '{"failSwapOn": false}', {"failSwapOn": False}),
    ("firewall_ports", {"port": "8472/udp"}, [{"port": "8472/udp"}]),
    ("statistics_password", " v1, Yes ", " v1, Yes "),
]

REFUSED = [
    ("containerd_version", 2.30, "Ansible reads 2.3 and 2.30 as the same number; write major.minor.patch, such as 2.3.7"),
    ("upgrade_path", [1.36, "1.37.2"], "Ansible reads 1.36 and 1.360 as the same number; write major.minor.patch"),
    ("name", 1.10, "Ansible reads 1.1 and 1.10 as the same number; write a text, in quotes"),
    ("node_labels", {"rack": 1.10}, "Ansible reads 1.1 and 1.10 as the same number; write a mapping of strings, in quotes"),
    ("drain_timeout", "10m", 'is the text "10m"; the unit is seconds: write 600'),
    ("drain_timeout", True, "is the boolean true; write a whole number"),
    ("proxy_maxconn", "20.000", "write a whole number"),
    ("endpoint_port", 8443.5, "write a whole number"),
    ("failover_budget", "0,8", "write a number"),
    ("failover_budget", "nan", "write a number"),
    ("audit_log", "maybe", "write true or false"),
    ("swap", True, "write off or keep"),
    ("pod_subnets", "[10.32.0.0/16", "write a list of strings"),
    ("kubelet_config", "maxPods=200", "write a mapping"),
    ("kubelet_config", {"maxPods": "many"}, "write a whole number"),
    ("node_labels", "rack=1,rack=2", "write a mapping"),
    ("statistics_password", 4711, "is not a text"),
    ("http_proxy", " http://proxy.example.org", "is not the URL of a proxy"),
    ("encryption_keys", "[{name: a, secret: b}]", "write it in a YAML file"),
]


@pytest.mark.parametrize(("name", "typed", "expected"), ACCEPTED)
def test_an_unambiguous_value_is_converted(name: str, typed: Any, expected: Any) -> None:
    value, faults = read(DEFINITIONS[f"cluster_{name}"], typed)
    assert (value, type(value), faults) == (expected, type(expected), [])


@pytest.mark.parametrize(("name", "typed", "words"), REFUSED)
def test_any_other_is_refused_without_blaming_quotes(name: str, typed: Any, words: str) -> None:
    (problem,) = read_inputs({"cp1": {f"cluster_{name}": typed}}).problems
    assert words in str(problem) and "without quotes" not in str(problem)


def test_a_quoted_field_may_come_from_a_template() -> None:
    (problem,) = read_inputs({"cp1": {"cluster_kubelet_config": {"maxPods": "200"}}}).problems
    assert problem.write == "write a whole number without quotes, or end its template with `| int`"


def test_every_input_has_a_conversion() -> None:
    assert {str(definition.type) for definition in DEFINITIONS.values()} <= set(CONVERSIONS)


def test_two_spellings_of_one_value_do_not_differ() -> None:
    typed = {"cluster_endpoint_port": "8443", "cluster_kubernetes_version": "v1.36.5", "cluster_failover_budget": "2"}
    inputs = read_inputs({"cp1": typed, "cp2": {"cluster_endpoint_port": 8443, "cluster_kubernetes_version": "1.36.5", "cluster_failover_budget": 2}})
    assert (inputs.problems, inputs.cluster.endpoint_port, inputs.cluster.kubernetes_version) == ([], 8443, "1.36.5")


def test_hosts_are_asked_about_the_converted_values() -> None:
    typed = {"cluster_endpoint_address": "192.0.2.10 ", "cluster_kernel_modules": "overlay,ip_vs", "cluster_containerd_source": "Distribution"}
    asked = questions(typed, "site")
    assert (asked["unused_address"], asked["kernel_modules"][:2], asked["containerd_candidate"]) == ("192.0.2.10", ["overlay", "ip_vs"], True)
