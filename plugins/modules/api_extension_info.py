#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the state of a cluster's APIServices and admission webhooks."""

from __future__ import annotations

DOCUMENTATION = r"""
module: api_extension_info
short_description: Read the state of a cluster's APIServices and admission webhooks
version_added: 0.14.0
author: Quorum contributors (@quorum)
description:
  - Reports which APIs are available, and which webhooks have ready endpoints. It calls no webhook.
  - Runs on a control plane and uses the local API server.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.cluster.timeout
  - quorum.kubeadm.internal
"""

EXAMPLES = r"""
- name: Read the APIServices and webhooks
  quorum.kubeadm.api_extension_info:
  register: extensions
"""

RETURN = r"""
api_services:
  description: Each APIService, with its C(name), its C(service) if it is aggregated, and a C(problem) if it is unavailable.
  returned: success
  type: list
  elements: dict
exempted:
  description: The webhook configurations and policies that still have the match condition of M(quorum.kubeadm.recovery_exemptions).
  returned: success
  type: list
  elements: str
webhooks:
  description: >-
    Each webhook, with its C(name), the C(kind) and name of its C(configuration), whether it C(fails_closed), its C(service), and a C(state): V(ready),
    V(no_endpoint), V(no_service), or V(external) for a URL or a Service of type ExternalName.
  returned: success
  type: list
  elements: dict
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.exemptions import set_condition
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.webhook_states import read_states
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.probe_namespace import read_api_services


def main() -> None:
    """Read and report."""
    module = AnsibleModule(argument_spec={"timeout": {"type": "float", "default": 60}}, supports_check_mode=True)
    with failing(module):
        kubectl = local_kubectl(Deadline(module.params["timeout"]))
        exempted = set_condition(kubectl, "", check_mode=True).changed
        module.exit_json(changed=False, api_services=read_api_services(kubectl), webhooks=read_states(kubectl.within()), exempted=exempted)


if __name__ == "__main__":
    main()
