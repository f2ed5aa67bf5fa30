#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let a drill's probes into the cluster for a short time."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _drill_access
short_description: Internal. Create or delete temporary credentials for the clients of a drill
author: Quorum contributors (@quorum)
description: >-
  Creates a namespace with a ServiceAccount that may use only the ConfigMaps in it, and returns a short-lived token. Or deletes the ServiceAccount, which
  revokes the token, and the namespace. It only warns if the namespace is not gone within C(timeout).
extends_documentation_fragment:
  - quorum.kubeadm.cluster.timeout
options:
  state:
    description: Whether there is such access.
    type: str
    choices: [present, absent]
    default: present
  namespace:
    description: The namespace, which belongs to the drill alone.
    type: str
    default: quorum-drill
  fallback:
    description: >-
      Whether the account is created in C(kube-node-lease) if C(namespace) is not admitted, or if an unavailable APIService would block its deletion. The
      clients must then use C(namespace).
    type: bool
    default: false
  existing_namespace:
    description: >-
      A namespace to use instead, which is neither created nor deleted; C(namespace) is then the name of the account. V(kube-system) and V(kube-public) are
      ignored, because the account could change the cluster's configuration there.
    type: str
    default: ""
  labels:
    description: Further labels for every object that is created. A dry run tests that a ConfigMap with them is admitted.
    type: dict
    default: {}
  services:
    description: Whether to create, or delete, also a ClusterRole and its binding that let the account list and watch all EndpointSlices.
    type: bool
    default: false
  seconds:
    description: How long the token is good. The API server may make it longer or shorter; it takes no less than 600.
    type: int
    default: 3600
"""

EXAMPLES = r"""
# See roles/drill/tasks/main.yml.
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_access import grant, grant_slices, revoke, revoke_slices
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import NoControlPlane, local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.probe_namespace import ADVICE, NotAdmitted, request


def main() -> None:
    """Make the access, or remove it."""
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
            "namespace": {"type": "str", "default": "quorum-drill"},
            "fallback": {"type": "bool", "default": False},
            "existing_namespace": {"type": "str", "default": ""},
            "labels": {"type": "dict", "default": {}},
            "services": {"type": "bool", "default": False},
            "seconds": {"type": "int", "default": 3600},
            "timeout": {"type": "float", "default": 60},
        },
        supports_check_mode=False,
    )
    namespace, existing = module.params["namespace"], module.params["existing_namespace"]
    try:
        kubectl = local_kubectl(Deadline(module.params["timeout"]))
        if module.params["state"] == "absent":
            bound, kept = revoke_slices(kubectl, namespace) if module.params["services"] else (False, "")
            existed, problem = revoke(kubectl.within(), namespace, existing)
            for warning in filter(None, (kept, problem)):
                module.warn(warning)
            module.exit_json(changed=existed or bound)
        place = grant(kubectl, namespace, existing, module.params["fallback"], module.params["labels"])
        denied = grant_slices(kubectl.within(), place._replace(labels=module.params["labels"])) if module.params["services"] else ""
        duration = f"--duration={max(600, module.params['seconds'])}s"
        token = request(kubectl.within(), "--namespace", place.namespace, "create", "token", place.name, duration).strip()
    except NotAdmitted as error:
        module.fail_json(msg=f"{error}. {ADVICE}" if module.params["state"] == "present" else f"The probes' objects could not be deleted: {error}")
    except (KubectlError, NoControlPlane) as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=True, token=token, namespace=place.namespace, services_problem=denied)


if __name__ == "__main__":
    main()
