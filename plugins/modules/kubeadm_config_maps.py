#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replace the documents in kubeadm's ConfigMaps."""

from __future__ import annotations

DOCUMENTATION = r"""
module: kubeadm_config_maps
short_description: Replace the documents in kubeadm's ConfigMaps
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Writes documents unchanged to the ConfigMaps C(kubeadm-config) and C(kubelet-config), from which C(kubeadm upgrade) generates the files of nodes.
  - Unlike M(quorum.kubeadm.kubeadm_upload), it does not run kubeadm, so it also works while versions are mixed.
  - Runs on a control plane, and requires C(become).
extends_documentation_fragment:
  - quorum.kubeadm.attributes.changes
  - quorum.kubeadm.internal
attributes: {diff_mode: {support: none}}
options:
  cluster:
    description: The complete ClusterConfiguration, YAML. It stays as it is when this is not given.
    type: str
  kubelet:
    description: The complete KubeletConfiguration, YAML. It stays as it is when this is not given.
    type: str
"""

EXAMPLES = r"""
- name: Store the settings that the upgrade has to keep
  quorum.kubeadm.kubeadm_config_maps:
    cluster: "{{ preserved.documents.cluster | default(omit) }}"
    kubelet: "{{ preserved.documents.kubelet | default(omit) }}"
"""

RETURN = r"""
config_maps:
  description: The ConfigMaps that were written, or would be.
  returned: success
  type: list
  elements: str
  sample: [kubeadm-config]
"""

import json
from typing import Any, Mapping

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import SilentModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import RESTART, Kubectl

# The ConfigMap and its key, by option.
PLACES = {"cluster": ("kubeadm-config", "ClusterConfiguration"), "kubelet": ("kubelet-config", "kubelet")}


def store(params: Mapping[str, Any], check_mode: bool, kubectl: Kubectl) -> list[str]:
    """Write the documents that differ, and return the names of their ConfigMaps."""
    written = []
    for option, (name, key) in PLACES.items():
        if params[option] and kubectl.objects("--namespace", "kube-system", "get", "configmap", name)[0]["data"].get(key) != params[option]:
            written.append(name)
            if not check_mode:
                # Not as an argument: environment variables in it can be secrets.
                patch = json.dumps({"data": {key: params[option]}})
                kubectl("--namespace", "kube-system", "patch", "configmap", name, "--type=merge", "--patch-file=/dev/stdin", stdin=patch)
    return written


def main() -> None:
    """Entry point."""
    module = SilentModule(argument_spec={"cluster": {"type": "str"}, "kubelet": {"type": "str"}}, supports_check_mode=True)
    with failing(module):
        written = store(module.params, module.check_mode, local_kubectl(Deadline(RESTART)))
    module.exit_json(changed=bool(written), config_maps=written)


if __name__ == "__main__":
    main()
