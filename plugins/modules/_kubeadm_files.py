#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare the files that kubeadm wrote on a node with those that it would write by the described documents."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _kubeadm_files
short_description: Internal. Compare a node's files with those that kubeadm would write
author: Quorum contributors (@quorum)
description:
  - Runs C(kubeadm init phase --dry-run) on a node of a cluster, and returns the files that differ. It covers the static pod manifests of a control plane, and
    the kubelet's configuration and flags.
  - kubeadm applies its defaults and the patches, so the comparison includes everything that it derives from the documents. It contacts neither the API server
    nor the container runtime.
  - Uses the Kubernetes version of the node's kubeadm, regardless of the documents.
  - Takes etcd's bootstrap flags, such as C(--initial-cluster), from the node.
  - Compares the files as text. C(_plan:reconfiguration) parses them and decides whether a difference matters.
  - Requires C(become), to read the files.
extends_documentation_fragment:
  - quorum.kubeadm.described
  - quorum.kubeadm.described.node
options:
  files:
    description: Other files to compare, such as an audit policy that the API server reads.
    type: list
    elements: dict
    default: []
    suboptions:
      path:
        description: The path.
        type: str
        required: true
      content:
        description: What is to be in the file.
        type: str
        required: true
  shared:
    description: Whether to return also what kubeadm would keep in the cluster. That is the same on each control plane; one is enough.
    type: bool
    default: false
  addon_edits:
    description: Whether to ask this control plane's API server for edits of the objects of CoreDNS and kube-proxy.
    type: bool
    default: false
"""

EXAMPLES = r"""
# See playbooks/tasks/drift/files.yml.
"""

from ansible_collections.quorum.kubeadm.plugins.module_utils._drift.kubeadm_files import answer_for, edits_for
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import SilentModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render import ARGUMENTS, NODE_ARGUMENTS


def main() -> None:
    """Entry point."""
    module = SilentModule(
        argument_spec={
            **ARGUMENTS,
            **NODE_ARGUMENTS,
            # A patch has the same two.
            "files": NODE_ARGUMENTS["patches"],
            "addon_edits": {"type": "bool", "default": False},
            "shared": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    edits = {"addon_edits": edits_for(module.params)} if module.params["addon_edits"] else {}
    module.exit_json(changed=False, **answer_for(module.params), **edits)


if __name__ == "__main__":
    main()
