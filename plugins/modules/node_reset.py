#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Take Kubernetes off a host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: node_reset
short_description: Remove Kubernetes from a host
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Reverts a host to its state before this collection made it a node, so that it can join a cluster again without a reboot.
  - Runs C(kubeadm reset) and removes what that leaves behind. That is etcd's data, the pod network's interfaces, routes, packet filter rules and files, this
    collection's units, files and lines in C(/etc/hosts), and copies of the administrator's kubeconfig. Stops HAProxy and keepalived if this collection's
    roles configured them.
  - Deletes the cluster's keys and kubeconfigs from the backups in C(/var/lib/quorum.kubeadm), and those that are still valid from what a restore has replaced.
    Backups of other files stay, also those of O(files) and of encryption keys; a warning names those that may contain secrets.
  - Keeps installed programs, containerd and its images, the logs in C(/var/log/pods), etcd snapshots, and the swap settings.
  - Copies static pods that are not kubeadm's, the files that they mount, and the registry logins, credential providers and seccomp profiles in
    C(/var/lib/kubelet) to C(/var/lib/quorum.kubeadm/removed-static-pods). Your files that an interrupted restore or join had set aside
    are moved there too.
  - Does not remove the node from the cluster. M(quorum.kubeadm.etcd_member) and C(kubectl delete node) do that on a remaining control plane.
  - The next run completes an interrupted one. Until then, M(quorum.kubeadm.node_info) reports the host as half joined.
extends_documentation_fragment: [quorum.kubeadm.attributes.changes, quorum.kubeadm.cluster.pod_subnets]
options:
  state:
    description:
      - V(stopped) stops the kubelet, and lets a control plane's API server leave in order, so that clients lose nothing; etcd goes on. V(clean) takes all away.
    type: str
    choices: [stopped, clean]
    default: clean
  files:
    description: Further files that are there for the node alone, such as keys that its API server reads.
    type: list
    elements: path
    default: []
  handed_over:
    description: Whether the backups and copies that stay will be moved to another host. No warning then names them.
    type: bool
    default: false
    version_added: 0.25.0
  timeout:
    description: Seconds that an API server may take to leave. After that it is ended with its connections.
    type: float
    default: 30
seealso:
  - module: quorum.kubeadm.node_info
"""

EXAMPLES = r"""
- name: Take Kubernetes off the host
  quorum.kubeadm.node_reset:
    pod_subnets: [10.244.0.0/16]
  become: true
"""

RETURN = r"""
changes:
  description: What was stopped and removed, or would be in check mode.
  returned: success
  type: list
  elements: str
  sample: [stop kubelet.service, run kubeadm reset, remove interface flannel.1]
proxies:
  description: The packages that served the endpoint here by the roles of this collection, until now.
  returned: success
  type: list
  elements: str
  sample: [haproxy, keepalived]
software_files:
  description: The paths that belong to Kubernetes' programs and containerd, whether they exist or not. The module keeps them.
  returned: success
  type: list
  elements: str
  sample: [/usr/bin/kubelet, /var/lib/containerd]
  version_added: 0.20.0
"""

import contextlib
import socket
from pathlib import Path
from typing import Any, Callable, Mapping

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import answer, empty, unfinished
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import node_remains
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_cleaning import HOSTS_FILE, ROOT, Cleaning
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import KUBERNETES


def clean(params: Mapping[str, Any], check_mode: bool, runner: Runner, root: Path = ROOT, *, warn: Callable[[str], None] = lambda _: None) -> dict[str, Any]:
    """Take off the host what the parameters say."""
    cleaning = Cleaning(check_mode, runner, root)
    served = [unit.partition(".")[0] for unit in node_remains.own_proxies(root)]
    if params["state"] == "stopped":
        cleaning.leave(params["timeout"])
        return {"changed": bool(cleaning.changes), "changes": cleaning.changes, "proxies": served}
    if (notice := cleaning.keep_static_pods()) and not params.get("handed_over"):
        # With the host's name, since Ansible prints equal warnings once.
        warn(f"{socket.gethostname()}: {notice}")
    is_node = node_remains.has_node(root) and not check_mode
    # Whoever looks at the host after this was killed takes it for what it is.
    with unfinished("join", root) if is_node else contextlib.nullcontext():
        cleaning.proxies()
        if (notice := cleaning.credentials()) and not params.get("handed_over"):
            warn(f"{socket.gethostname()}: {notice}")
        if notice := cleaning.kubeconfigs():
            warn(f"{socket.gethostname()}: {notice}")
        cleaning.kubernetes()
        cleaning.network(params["pod_subnets"])
        cleaning.files(params["files"])
    if is_node:
        empty(root / KUBERNETES)
    return {"changed": bool(cleaning.changes), "changes": cleaning.changes, "proxies": served}


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": ["stopped", "clean"], "default": "clean"},
            "pod_subnets": {"type": "list", "elements": "str", "default": []},
            "files": {"type": "list", "elements": "path", "default": []},
            "handed_over": {"type": "bool", "default": False},
            "timeout": {"type": "float", "default": 30},
        },
        supports_check_mode=True,
    )

    def work(params: Mapping[str, Any], check_mode: bool, runner: Runner) -> dict[str, Any]:
        done = clean(params, check_mode, runner, warn=module.warn)
        if done["changed"] and not check_mode:
            module.set_default_selinux_context(f"/{HOSTS_FILE}", False)
        return {**done, "software_files": [f"/{path}" for path in node_remains.removed_by("software")]}

    answer(module, work, Refused, ValueError)


if __name__ == "__main__":
    main()
