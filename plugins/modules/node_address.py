#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Move a host to another address."""

from __future__ import annotations

DOCUMENTATION = r"""
module: node_address
short_description: Move a node or an etcd host to the address that it has now
version_added: 0.17.0
author: Quorum contributors (@quorum)
description:
  - Runs one stage of a move. Each can be repeated, and always reports a change. The old files are copied to C(/var/lib/quorum.kubeadm/backups).
  - Requires C(become).
extends_documentation_fragment:
  - quorum.kubeadm.attributes.changes
  - quorum.kubeadm.internal
options:
  stage:
    description: What to do.
    type: str
    required: true
    choices:
      files: Change the host's files and certificates, restart what reads them, and update its etcd member if that is possible yet.
      member: Update the host's etcd member, and wait until it is healthy.
      cluster: On a control plane, change the stored ClusterConfiguration, and wait for O(nodes).
      network: Restart the containers of kube-proxy and the pod network.
      finish: Wait for the static pods and the kubelet's serving certificate, and delete the record of the move.
  moves:
    description: The new address for each former one.
    type: dict
    required: true
  etcd_endpoints:
    description: The client URLs of all etcd members, if this host has one. Without them, etcd's files are left alone.
    type: list
    elements: str
    default: []
  nodes:
    description: The former addresses of each Node.
    type: dict
    default: {}
  cluster_configuration:
    description: The fields of kubeadm's ClusterConfiguration, for the certificates.
    type: dict
    default: {}
  init_configuration:
    description: The fields of kubeadm's InitConfiguration, with the new address.
    type: dict
    default: {}
"""

EXAMPLES = r"""
- name: Give a worker's kubelet its new address
  quorum.kubeadm.node_address:
    stage: files
    moves: {192.0.2.21: 192.0.2.121}
"""

RETURN = r"""
note:
  description: Why the control plane or the etcd member does not serve yet after the stage V(files); otherwise empty.
  returned: success
  type: str
"""

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import step_records
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import SilentModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import NoControlPlane, local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import RESTART, KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair import address_move
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.address import RECORD


def run_stage(params: Mapping[str, Any], runner: Runner, root: Path) -> str:
    """Run a stage, and return the result `note`."""
    stage, moves, endpoints = params["stage"], params["moves"], params["etcd_endpoints"]
    components = [one for one in static_pods.COMPONENTS if endpoints or one != static_pods.ETCD]

    def wait_for(*awaited: str) -> None:
        for component in (one for one in awaited if static_pods.has(one, root)):
            static_pods.wait_up(component, [], static_pods.RESTARTING, root)

    if stage == "files":
        address_move.move_files(moves, components, params["cluster_configuration"], params["init_configuration"], runner, root)
        try:
            if endpoints:
                address_move.update_member(moves, etcd.asker(root), endpoints, root)
                wait_for(*components)
        except (Refused, static_pods.NotUp, OSError) as error:
            # The host may have other damage, which can be repaired only now. The later stages insist.
            return f"Not serving yet: {error}"
    elif stage == "member":
        address_move.update_member(moves, etcd.asker(root), endpoints, root)
        wait_for(static_pods.ETCD)
    elif stage == "cluster":
        address_move.update_cluster(moves, params["nodes"], local_kubectl(Deadline(RESTART), root))
    elif stage == "network":
        address_move.restart_network(moves, root)
    else:
        wait_for(*components)
        address_move.wait_for_serving_certificate(moves, root)
        step_records.clear(root / RECORD)
    return ""


def work(params: Mapping[str, Any], check_mode: bool, runner: Runner) -> dict[str, Any]:
    """Return the module's result."""
    return {"changed": True, "note": "" if check_mode else run_stage(params, runner, Path("/"))}


def main() -> None:
    """Entry point."""
    module = SilentModule(
        argument_spec={
            "stage": {"type": "str", "required": True, "choices": ["cluster", "files", "finish", "member", "network"]},
            "moves": {"type": "dict", "required": True},
            "etcd_endpoints": {"type": "list", "elements": "str", "default": []},
            **{name: {"type": "dict", "default": {}} for name in ("nodes", "cluster_configuration", "init_configuration")},
        },
        supports_check_mode=True,
    )
    answer(module, work, Refused, static_pods.NotUp, KubectlError, NoControlPlane)


if __name__ == "__main__":
    main()
