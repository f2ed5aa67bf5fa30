# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a host is asked before the plan is made."""

from __future__ import annotations

from typing import Any

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.modules import node_info
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import Untemplated
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import PREFIX
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_questions import NAMES, questions
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.registry import PROCEDURES

from builders.cluster_questions import NOTHING

OF_VERIFY = {**NOTHING, "pending_updates": True, "thorough": True, "stored_secrets": True}


@pytest.mark.parametrize(
    ("given", "asked"),
    [
        ({}, {}),
        ({"sysctls": {"vm.swappiness": 1, "fs.file-max": 9}}, {"sysctls": ["fs.file-max", "vm.swappiness"]}),
        ({"endpoint_name": "api.lab.test"}, {"resolve": "api.lab.test"}),
        ({"endpoint_name": "api.lab.test", "endpoint_address": "198.18.64.10"}, {"resolve": "api.lab.test", "ask_dns": False}),
        ({"containerd_source": "distribution"}, {"containerd_candidate": True}),
        ({"containerd_source": "repository"}, {}),
        ({"kernel_modules": ["br_netfilter"]}, {}),
        ({"sysctls": {"vm.swappiness": 1, "fs.file-max": 9}}, {"sysctls": ["fs.file-max", "vm.swappiness"]}),
    ],
)
def test_what_is_worth_asking(given: dict[str, Any], asked: dict[str, Any]) -> None:
    assert questions({PREFIX + name: value for name, value in given.items()}, "verify") == {**OF_VERIFY, **asked}


def test_what_matters_to_machines_that_join() -> None:
    """Whether they lack a kernel module, and whether somebody has the address that is to be taken."""
    given = {"cluster_endpoint_address": "198.18.64.10", "cluster_kernel_modules": ["br_netfilter"]}
    asked = questions(given, "site")
    assert (asked["kernel_modules"][:2], asked["unused_address"]) == (["br_netfilter", "nf_conntrack"], "198.18.64.10")
    assert questions({**given, "cluster_endpoint_type": "load_balancer"}, "site")["unused_address"] is None


def test_the_revision_of_etcd_matters_to_a_restore_alone() -> None:
    assert [name for name in PROCEDURES if questions({}, name)["etcd_revision"]] == ["restore"]


def test_stored_secrets_matter_to_those_that_print_the_protections() -> None:
    assert {name for name in PROCEDURES if questions({}, name).get("stored_secrets")} == {"apply", "site", "status", "verify"}


def test_files_that_a_component_needs() -> None:
    api_server = {
        "extraArgs": [
            {"name": "audit-policy-file", "value": "/policies/audit.yaml"},
            {"name": "audit-log-path", "value": "/var/log/audit.log"},
            {"name": "oidc-ca-file", "value": "/etc/ssl/certs/id.pem"},
            {"name": "client-ca-file", "value": "/etc/kubernetes/pki/ca.crt"},
        ],
        "extraVolumes": [{"name": "files", "hostPath": "/etc/audit/", "mountPath": "/policies"}],
    }
    given = {
        "cluster_kubelet_config": {"resolvConf": "/etc/resolv.pods.conf"},
        "cluster_kubeadm_config": {"apiServer": api_server},
    }
    assert questions(given, "site")["files"] == ["/etc/audit/audit.yaml", "/etc/resolv.pods.conf", "/etc/ssl/certs/id.pem"]
    assert "files" not in questions(given, "verify")


@pytest.mark.parametrize("bad", [7, "none of these", Untemplated("undefined")])
@pytest.mark.parametrize("name", NAMES)
def test_what_is_refused_stands_at_its_default(name: str, bad: Any) -> None:
    assert questions({name: bad}, "verify") == OF_VERIFY


def test_node_info_understands_it() -> None:
    # What it is to wait for, the action says; kernel parameters and files are asked for only where there are some.
    others = {"glance", "patience", "sysctls", "files", "endpoint_use", "unused_second_address", "unused_addresses"}
    assert {*OF_VERIFY, *others} == set(yaml.safe_load(node_info.DOCUMENTATION)["options"])
