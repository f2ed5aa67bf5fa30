# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of causes objects."""

from __future__ import annotations

from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts, Machine

INPUTS = {"kubernetes_version": "1.38.0", "kubeadm_config": {}, "kubeadm_defaults": False, "service_subnets": ["fd00::/108"]}


def facts(*missing: str, stored: str = "", skipped: Any = (), **inputs: Any) -> Any:
    found = {
        host: {
            "state": "control_plane",
            "kubeadm": {"version": version},
            "images": {"kube-apiserver": f"192.0.2.1:5000/kube-apiserver:v{version}"},
            "damage": {"objects": {"missing": list(missing), "exempt": False, "in_force": {"service_subnets": "fd00:0::/108"}}},
        }
        for host, version in (("cp1", "1.37.10"), ("cp2", "1.37.2"))
    }
    hosts = {host: Machine(host, host, "", control_plane=host in found, skipped_phases=skipped) for host in (*found, "w1")}
    return Facts(hosts, found, cluster={"documents": {"cluster": stored}, "lease": None}, inputs={**INPUTS, **inputs})
