#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find nodes that can be out of service together."""

from __future__ import annotations

DOCUMENTATION = r"""
module: wave_info
short_description: Find nodes that can be out of service together
version_added: 0.16.0
author: Quorum contributors (@quorum)
description:
  - Reads the cluster's workloads, and chooses nodes of one zone whose pods have room elsewhere. Pods that cannot move stay within what their workloads and
    PodDisruptionBudgets tolerate, unless a single node exceeds that.
  - Runs on a working control plane and uses the local API server.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.internal
options:
  nodes:
    description: The Nodes to choose from. The first one decides the zone.
    type: list
    elements: str
    required: true
  limit:
    description: The largest number of nodes to choose.
    type: int
    required: true
  later:
    description: Further Nodes that have yet to be drained.
    type: list
    elements: str
    default: []
  out:
    description: Nodes that are out of service already. They take no pods, and are chosen before the other O(nodes).
    type: list
    elements: str
    default: []
  drain:
    description: Whether pods are evicted. Otherwise all are interrupted where they are.
    type: bool
    default: true
"""

EXAMPLES = r"""
- name: Find two workers to drain together
  quorum.kubeadm.wave_info:
    nodes: [w1, w2, w3, w4]
    limit: 2
  become: true
  delegate_to: cp1
"""

RETURN = r"""
wave:
  description: At least one of the O(nodes).
  returned: success
  type: list
  elements: str
  sample: [w1, w3]
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import Api, local_transport
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.survey import read_survey
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.waves import next_wave


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "nodes": {"type": "list", "elements": "str", "required": True},
            "limit": {"type": "int", "required": True},
            "later": {"type": "list", "elements": "str", "default": []},
            "out": {"type": "list", "elements": "str", "default": []},
            "drain": {"type": "bool", "default": True},
        },
        supports_check_mode=True,
    )
    given = module.params
    with failing(module):
        survey = read_survey(Api(local_transport()).pages)
    module.exit_json(changed=False, wave=next_wave(survey, given["nodes"], given["limit"], later=given["later"], out=given["out"], drain=given["drain"]))


if __name__ == "__main__":
    main()
