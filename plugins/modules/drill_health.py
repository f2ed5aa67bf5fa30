#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wait until a cluster is well enough to break something in it."""

from __future__ import annotations

DOCUMENTATION = r"""
module: drill_health
short_description: Wait until a cluster is healthy enough for a drill
version_added: 0.1.0
author: Quorum contributors (@quorum)
description:
  - Waits until every node is Ready and every etcd member is a healthy voter, and returns etcd's leader.
  - Runs on a control plane and uses the local API server and etcd. An external etcd is not checked.
  - Changes nothing.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.cluster.wait
  - quorum.kubeadm.internal
options:
  nodes:
    description: The names of the nodes that must be Ready.
    type: list
    elements: str
    required: true
  voters:
    description: How many voters etcd must have.
    type: int
    required: true
"""

EXAMPLES = r"""
- name: Wait until all is well
  quorum.kubeadm.drill_health:
    nodes: [cp1, cp2, cp3, w1]
    voters: 3
  register: health
"""

RETURN = r"""
etcd_leader:
  description: The name of etcd's leader; empty when etcd is not on the control planes.
  returned: success
  type: str
  sample: cp2
"""

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_health import LOCAL, look_at_etcd, node_problems
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd import CLIENT_CERTIFICATE, asker, local_endpoints
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubectlError

PAUSE = 0.5


def main() -> None:
    """Look until all is well."""
    module = AnsibleModule(
        argument_spec={
            "nodes": {"type": "list", "elements": "str", "required": True},
            "voters": {"type": "int", "required": True},
            "timeout": {"type": "float", "default": 300},
        },
        supports_check_mode=True,
    )
    deadline = Deadline(module.params["timeout"])
    with failing(module):
        kubectl = local_kubectl(deadline)
        ask = asker() if (Path("/") / CLIENT_CERTIFICATE).exists() else None
    for _attempt in attempts(deadline, PAUSE):
        try:
            problems = node_problems(kubectl.objects("get", "nodes"), module.params["nodes"])
        except KubectlError as error:
            problems = [str(error)]
        more, leader = look_at_etcd(ask, module.params["voters"], local_endpoints() or LOCAL) if ask else ([], "")
        if not problems and not more:
            module.exit_json(changed=False, etcd_leader=leader)
    module.fail_json(msg=f"after {module.params['timeout']:g} s the cluster is not healthy: {'; '.join([*problems, *more])}")


if __name__ == "__main__":
    main()
