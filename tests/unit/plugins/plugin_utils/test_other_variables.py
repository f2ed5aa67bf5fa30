# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Variables that are taken for inputs, and those that are nobody's business."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import INPUT_NAMES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import PREFIX
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.other_variables import GIVEN_TO_ROLES, MEANT, differs, meant, unread

ROOT = Path(__file__).parents[4]


def given_by_playbooks() -> dict[str, str]:
    """The variables of roles that are an input as it was read."""
    options = {
        option
        for specs in ROOT.glob("roles/*/meta/argument_specs.yml")
        for entry in yaml.safe_load(specs.read_text(encoding="utf-8"))["argument_specs"].values()
        for option in entry.get("options", {})
    }
    texts = [path.read_text(encoding="utf-8") for path in ROOT.glob("playbooks/**/*.yml")]
    lines = [line for text in texts for line in re.findall(r'^\s+(\w+): "\{\{ (?:plan|node)\.inputs\.(\w+) \}\}"$', text, re.MULTILINE)]
    return {name: PREFIX + of_input for name, of_input in lines if name in options and not name.startswith(("measured_", "drill_"))}


def test_what_playbooks_give_to_roles_is_known() -> None:
    given = given_by_playbooks()
    assert len(given) > 20 and {name: GIVEN_TO_ROLES.get(name) for name in given} == given


def test_every_input_that_is_meant_exists() -> None:
    assert set(MEANT.values()) <= set(INPUT_NAMES)


@pytest.mark.parametrize(
    ("name", "input_name"),
    [
        ("kubernetes_version", "cluster_kubernetes_version"),
        ("kube_service_addresses", "cluster_service_subnets"),
        ("pod_subnets", "cluster_pod_subnets"),
        ("service_cidr", "cluster_service_subnets"),
        ("k8s_pod_cidr", "cluster_pod_subnets"),
        ("containerd_registry_mirrors", "cluster_registry_mirrors"),
        ("clster_endpoint_name", "cluster_endpoint_name"),
        ("lcuster_endpoint_name", "cluster_endpoint_name"),
        ("Cluster_endpoint_name", "cluster_endpoint_name"),
        ("cluster-endpoint-name", "cluster_endpoint_name"),
        ("clusterEndpointName", "cluster_endpoint_name"),
    ],
)
def test_what_is_meant(name: str, input_name: str) -> None:
    assert meant(name) == input_name


@pytest.mark.parametrize(
    "name",
    (
        "cluster_endpoint_name cluster_colour ansible_host domain vip lan clusters eks_cluster_name my_cluster_name log_level lab_state endpoint_port api_port "
        "service pod name"
    ).split(),
)
def test_what_is_the_users_own(name: str) -> None:
    assert meant(name) is None


def test_a_variable_that_a_template_uses_is_read() -> None:
    own = {"kube_version": "1.36.5", "cluster_kubernetes_version": "{{ kube_version }}"}
    variables = {**own, "kube_pods_subnet": "10.1.0.0/16", "text": "the kube_pods_subnet"}
    assert unread(variables) == {"kube_pods_subnet": "cluster_pod_subnets"}
    assert unread({**variables, "nested": [{"a": "{% if kube_pods_subnet %}b{% endif %}"}]}) == {}


@pytest.mark.parametrize(
    ("value", "of_input", "choices", "expected"),
    [
        ("v1.37.2", "1.37.2", (), False),
        ("v1.37", "1.37.2", (), False),
        ("1.3", "1.37.2", (), True),
        ("1.37.20", "1.37.2", (), True),
        ("10.244.0.0/16", ["10.244.0.0/16"], (), False),
        ("10.233.64.0/18", ["10.244.0.0/16"], (), True),
        ("https://api.lab.test:6443", "api.lab.test", (), False),
        ("lab.test", "api.lab.test", (), True),
        (6443, 16443, (), True),
        ({"a": "b"}, {}, (), True),
        # Nobody can tell.
        (True, "/root/.kube/config", (), False),
        (200, {"maxPods": 100}, (), False),
        ("Always", "vxlan", ("vxlan", "ipip"), False),
        ("ipip", "vxlan", ("vxlan", "ipip"), True),
        ("1.36.5", None, (), False),
    ],
)
def test_whether_it_says_something_else_than_the_input(value: object, of_input: object, choices: tuple[str, ...], expected: bool) -> None:
    assert differs(value, of_input, choices) is expected


def test_on_the_command_line_nobody_means_anything_else() -> None:
    words, given = ("reboot_all", "reboot_timeout"), {"version": "1.37.3", "all": "yes", "measure": "no", "colour": "red", "domain": "lab.test"}
    assert unread(given, given, words) == {
        "version": "cluster_kubernetes_version",
        "all": "reboot_all",
        "measure": "cluster_measure",
        "domain": "cluster_dns_domain",
    }
    assert unread({**given, "cluster_endpoint_name": "api.{{ domain }}"}, ["domain"], words) == unread(given) == {}
