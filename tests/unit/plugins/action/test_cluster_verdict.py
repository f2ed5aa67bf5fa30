# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdict is printed line by line, and a line that is not true fails the task."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify import verdict_action

from builders.actions import run_action

PLAN: dict[str, Any] = {
    "primary": "cp1",
    "encryption": {"described": {}},
    "containerd": {"version": ""},
    "inputs": {
        **{"endpoint_name": "api.lab.test", "endpoint_address": "198.18.64.10", "kubernetes_version": "1.37.2", "snapshot_schedule": ""},
        "kubelet_serving_certificates": False,
    },
    "endpoint": {"host_port": "api.lab.test:16443", "floating": True, "mover": "keepalived"},
    "nodes": {
        "cp1": {"name": "cp1", "control_plane": True, "inputs": {"node_labels": {}}, "init_configuration": {"nodeRegistration": {"taints": []}}},
    },
    "protections": [{"name": "backups", "is_on": True, "text": "hourly"}],
    "proxies": {"cp1": {"address": "198.18.64.11", "priority": 200}},
    "backends": [{"name": "cp1", "address": "198.18.64.11", "port": 6443}],
}
CLUSTER: dict[str, Any] = {
    "reachable": True,
    "version": "1.37.2",
    "pod_subnets": ["10.244.0.0/16"],
    "nodes": [{"name": "cp1", "ready": True, "control_plane": True, "version": "1.37.2", "labels": {}, "annotations": {}, "taints": []}],
    "etcd_members": [{"name": "cp1", "id": "1a", "peer_urls": [], "learner": False, "healthy": True, "alarms": [], "db_size": None}],
    "etcd_problem": None,
    "bootstrap_tokens": [],
}
CERTIFICATES = [{"name": "ca", "path": "/ca", "not_before": "2026-11-28T16:13:55Z", "not_after": "2126-11-28T16:13:55Z", "names": []}]
REGISTERED: dict[str, Any] = {
    "found": {
        "changed": False,
        "node": {
            "state": "control_plane",
            "api_ready": True,
            "api_problem": None,
            "listening": [],
            "certificates": CERTIFICATES,
            "kubelet": {"version": "1.37.2"},
            "containerd": {"version": "2.3.7"},
        },
    },
    "proxy": {
        "changed": False,
        "proxy": {
            "holds_vip": True,
            "heard": None,
            "worth": 1,
            "haproxy": {"active": True, "backends": [{"name": "cp1", "up": True, "check_status": "L7OK"}]},
            "keepalived": {"active": True},
        },
    },
    "ports": {"changed": False, "closed": [], "tried": 6},
    "endpoint": {"changed": False, "verified": True, "status": 200, "seconds": 0.01, "error": "", "body": "ok"},
}
PODS: dict[str, Any] = {
    "changed": False,
    "pods": [{"node": "cp1", "name": "probe-0", "address": "10.244.0.2", "addresses": ["10.244.0.2"], "error": ""}],
    "connections": [],
    "dns": [{"node": "cp1", "ok": True, "error": ""}],
    "error": "",
}


def judge(registered: dict[str, Any], **arguments: Any) -> dict[str, Any]:
    """Run the action as the playbook does, and return its result."""
    return run_action(verdict_action, {"plan": PLAN, "cluster": CLUSTER, "pods": PODS, **arguments}, {"hostvars": {"cp1": registered, "other": {}}})


def test_a_healthy_cluster_passes(printed: list[str]) -> None:
    result = judge(REGISTERED)
    assert (result["failed"], result["changed"], result["msg"]) == (False, False, f"{len(printed)} checks, none failed")
    assert len(printed) == len(result["checks"]) > 0
    assert all(line.startswith("✓ ") for line in printed)


def test_a_host_that_is_lost_during_the_checks_has_no_tick_for_its_files(printed: list[str]) -> None:
    result = judge({**REGISTERED, "kubeadm_files": {"unreachable": True, "msg": "Connection reset"}})
    assert result["failed"] and "✗ Everything could be inspected: cp1: Connection reset" in printed
    assert "! The cluster is what the inventory describes:\n    cp1 could not be compared: its files were not read" in printed


def test_what_is_wrong_fails_and_is_named(printed: list[str]) -> None:
    result = judge(REGISTERED, cluster={**CLUSTER, "etcd_problem": "connection refused"})
    assert result["failed"]
    assert result["msg"] == f"1 of {len(printed)} checks failed, the lines above say why: etcd has a voter on every control plane"
    assert [line for line in printed if line.startswith("✗")] == ["✗ etcd has a voter on every control plane: etcd was not queried: connection refused"]


@pytest.mark.parametrize(
    ("registered", "name"),
    [
        ({**REGISTERED, "found": {"unreachable": True, "msg": "ssh"}}, "Every host is reachable"),
        ({**REGISTERED, "proxy": {"skipped": True}}, "HAProxy and keepalived run on every proxy"),
        ({**REGISTERED, "endpoint": {"failed": True, "msg": "x"}}, "The endpoint answers, with a certificate for its name"),
        ({}, "Every host is reachable"),
    ],
)
def test_what_a_host_did_not_tell_is_no_pass(registered: dict[str, Any], name: str) -> None:
    result = judge(registered)
    assert name in [check["name"] for check in result["checks"] if check["passed"] is False]


def test_a_probe_that_was_skipped_is_not_checked(printed: list[str]) -> None:
    result = judge(REGISTERED, pods={"skipped": True, "msg": "remote module does not support check mode"})
    assert not result["failed"]
    assert len([line for line in printed if line.startswith("– ")]) == 4


def test_the_variables_can_have_other_names() -> None:
    renamed = {"a": REGISTERED["found"], "b": REGISTERED["proxy"], "c": REGISTERED["endpoint"]}
    result = judge(renamed, found_variable="a", proxy_variable="b", endpoint_variable="c")
    assert not result["failed"]


@pytest.mark.parametrize("how", ["failed", "unreachable"])
@pytest.mark.parametrize(("option", "subject"), verdict_action.SUBJECTS.items())
def test_a_task_that_failed_is_a_line_among_the_others(printed, option, subject, how):
    assert judge(REGISTERED, **{option: {how: True, "msg": "broken"}})["failed"]
    assert [line for line in printed if line.startswith("✗")] == [f"✗ Everything could be inspected: {subject}: broken"]
    assert "check mode" not in "".join(printed)
