# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What has to be asked of a host so that a plan can be made: what some of the inputs make worth asking, before all of them are checked."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.inventory.node_files import named_files
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_endpoint import ENDPOINT_TYPES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read_inputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import PREFIX
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.procedures import PROCEDURES, REBOOT, RESTORE, UPGRADE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restoration import place

# The inputs that count here.
NAMES = tuple(
    PREFIX + name for name in "endpoint_name endpoint_address endpoint_type containerd_source kernel_modules sysctls kubelet_config kubeadm_config".split()
)


def questions(variables: Mapping[str, Any], procedure: str, host: str = "", restore: str = "") -> dict[str, Any]:
    """The arguments of module `node_info` for a procedure, out of the variables of a host by these names.

    restore: what the user wants a cluster to be restored from, which may be a file on this host.

    An input that is refused stands at its default here; it is the plan that says so, for all hosts at once.
    """
    read = read_inputs({"": variables})
    inputs, sysctls = read.cluster, read.hosts[""].sysctls
    joins = procedure in PROCEDURES and PROCEDURES[procedure].gives_steps
    builds = procedure in PROCEDURES and "building" in PROCEDURES[procedure].aspects
    files = sorted({file.path for file in named_files(inputs, read.hosts[""])}) if builds or procedure == UPGRADE.name else []
    holder, path = place(restore)
    return {
        **({"sysctls": sorted(sysctls)} if sysctls else {}),
        **({"files": files} if files else {}),
        "containerd_candidate": inputs.containerd_source == "distribution",
        "resolve": inputs.endpoint_name or None,
        # Whoever writes the address has no need for the name in DNS.
        "ask_dns": not inputs.endpoint_address,
        "reboot_hint": procedure == REBOOT.name,
        "upgrade": procedure == UPGRADE.name,
        "kernel_modules": read.hosts[""].kernel_modules if joins else [],
        "unused_address": (joins and ENDPOINT_TYPES[inputs.endpoint_type].floating and inputs.endpoint_address) or None,
        "snapshot": path if procedure == RESTORE.name and holder == host else None,
        "etcd_revision": procedure == RESTORE.name,
    }
