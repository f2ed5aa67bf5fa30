# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replace the documents in kubeadm's ConfigMaps.

Unlike `kubeadm_upload`, it does not run kubeadm, so it also works while versions are mixed.
"""

from __future__ import annotations

import json
from typing import Any, Mapping

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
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


def main(module: AnsibleModule) -> None:
    with failing(module):
        written = store(module.params, module.check_mode, local_kubectl(Deadline(RESTART)))
    module.exit_json(changed=bool(written), config_maps=written)


STEP = ModuleStep(main, argument_spec={"cluster": {"type": "str"}, "kubelet": {"type": "str"}}, supports_check_mode=True)
