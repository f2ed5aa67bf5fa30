#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Change kubeadm's ConfigMaps without kubeadm."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _config_maps
short_description: Internal. Change kubeadm's ConfigMaps without kubeadm
author: Quorum contributors (@quorum)
description: Runs on a control plane, and uses the local API server. A task names one step.
options:
  endpoint_config_maps:
    description: Point the ConfigMaps kube-proxy and cluster-info at the control plane endpoint.
    type: dict
    suboptions:
      server:
        description: The URL of the endpoint.
        type: str
        required: true
      change:
        description: >-
          Identifies this change of the endpoint. It is written into an annotation of C(kube-proxy), so that the pods count as older than the ConfigMap also
          where only the address behind the name changes.
        type: str
        default: ""
      daemon_sets:
        description: DaemonSets of C(kube-system) that read kube-proxy's ConfigMap. Each is rolled out once for each C(change), and waited for.
        type: list
        elements: str
        default: []
  kubeadm_config_maps:
    description: Replace the documents in kubeadm's ConfigMaps.
    type: dict
    suboptions:
      cluster:
        description: The complete ClusterConfiguration, YAML. It stays as it is when this is not given.
        type: str
      kubelet:
        description: The complete KubeletConfiguration, YAML. It stays as it is when this is not given.
        type: str
"""

EXAMPLES = r"""
# See playbooks/tasks/change_endpoint/config_maps.yml.
"""

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import run_step
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.steps import endpoint_config_maps
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import SilentModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.steps import kubeadm_config_maps


def main() -> None:
    """Entry point."""
    run_step(SilentModule, endpoint_config_maps=endpoint_config_maps.STEP, kubeadm_config_maps=kubeadm_config_maps.STEP)


if __name__ == "__main__":
    main()
