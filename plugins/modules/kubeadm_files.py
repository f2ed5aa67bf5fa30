#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare the files that kubeadm wrote on a node with those that it would write by the described documents."""

from __future__ import annotations

DOCUMENTATION = r"""
module: kubeadm_files
short_description: Compare a node's files with those that kubeadm would write
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Runs C(kubeadm init phase --dry-run) on a node of a cluster, and returns the files that differ. It covers the static pod manifests of a control plane, and
    the kubelet's configuration and flags.
  - kubeadm applies its defaults and the patches, so the comparison includes everything that it derives from the documents. It contacts neither the API server
    nor the container runtime.
  - Uses the Kubernetes version of the node's kubeadm, regardless of the documents.
  - Takes etcd's bootstrap flags, such as C(--initial-cluster), from the node.
  - Compares the files as text. M(quorum.kubeadm.cluster_reconfiguration) parses them and decides whether a difference matters.
  - Requires C(become), to read the files.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.described
  - quorum.kubeadm.described.node
  - quorum.kubeadm.internal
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
    version_added: 0.14.0
seealso:
  - module: quorum.kubeadm.cluster_reconfiguration
  - module: quorum.kubeadm.cluster_info
"""

EXAMPLES = r"""
- name: Compare the node with what is described
  quorum.kubeadm.kubeadm_files:
    cluster_configuration: "{{ plan.kubeadm.cluster_configuration }}"
    init_configuration: "{{ plan.nodes[inventory_hostname].init_configuration }}"
    kubelet_configuration: "{{ plan.kubeadm.kubelet_configuration }}"
    patches: "{{ plan.nodes[inventory_hostname].patches }}"
    control_plane: "{{ plan.nodes[inventory_hostname].control_plane }}"
  register: files
"""

RETURN = r"""
kubeadm:
  description: The version of the kubeadm that was asked, None where there is none.
  returned: success
  type: str
  sample: 1.37.2
problem:
  description: Why nothing could be compared, kubeadm's own words where it refuses the documents; None when it could.
  returned: success
  type: str
files:
  description: The files that kubeadm would write otherwise, and those of O(files) that are not as they are to be.
  returned: success
  type: list
  elements: dict
  contains:
    path:
      description: The path.
      type: str
      sample: /etc/kubernetes/manifests/kube-apiserver.yaml
    there:
      description: What is in the file, None where there is none.
      type: str
    wanted:
      description: What is to be in it.
      type: str
needs_drain:
  description: Whether the kubelet is to get settings that running pods cannot follow, such as another C(cpuManagerPolicy).
  returned: success
  type: bool
  version_added: 0.25.0
served_names:
  description: The names and addresses of the certificate that a control plane's API server shows; None on a worker, and where it shows none.
  returned: success
  type: list
  elements: str
  sample: [api.example.com, cp1, kubernetes, 10.96.0.1, 192.0.2.11]
addon_edits:
  description:
    - C(objects) has, for each edited object, the edits that are C(kept), those C(overridden) by O(patches) with the C(patch) that keeps them, and an
      C(image) from another repository. C(directives) are the plugins and options of the Corefile. Only C(problem) if the objects could not be compared.
  returned: if O(addon_edits) is true
  type: dict
  version_added: 0.14.0
shared:
  description:
    - What kubeadm would keep in the cluster - C(cluster), the ClusterConfiguration, and C(kubelet), the KubeletConfiguration without this node's patches,
      both with kubeadm's defaults, and C(addons), the manifests of kube-proxy and CoreDNS. YAML. None when O(shared) is false.
  returned: success
  type: dict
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
