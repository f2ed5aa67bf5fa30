#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: apply_manifests
short_description: Apply Kubernetes objects with server-side apply, and report which changed
version_added: 0.1.0
author: Quorum contributors (@quorum)
description:
  - Passes the objects to C(kubectl apply --server-side --force-conflicts) on standard input. The host needs C(kubectl) and a kubeconfig.
  - Applies namespaces and CustomResourceDefinitions first, and waits for the definitions before it applies objects that need them.
  - An object counts as changed if the API server records a change by this field manager. Status updates and other writers do not count.
  - Retries a refused, lost or timed-out connection until O(timeout), and the refusals of an API server that has just started for 90 seconds. Any other error
    fails at once, with kubectl's message.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.changes
  - quorum.kubeadm.cluster.kubeconfig
  - quorum.kubeadm.cluster.wait
attributes:
  check_mode:
    description:
      - The API server is asked to apply without storing. Objects in a namespace or of a kind that does not exist yet are reported as created
        without asking, and so is everything when there is no kubeconfig yet.
  diff_mode:
    description: Shows the objects without status, managed fields and the values of Secrets.
    support: full
options:
  definitions:
    description:
      - The objects. Documents that are empty are left out, and lists (C(kind) V(List)) are opened.
      - P(quorum.kubeadm.manifest_documents#lookup) reads them from files, directories and URLs.
    type: list
    elements: dict
    required: true
  field_manager:
    description: The name under which the API server notes which fields were set here.
    type: str
    default: quorum.kubeadm
  edits:
    description:
      - What becomes of fields that someone else has set to another value. V(keep) and V(defer) leave them as they are, with a warning.
      - If the objects bring another image, and an image, the rules of a role or the versions of a CustomResourceDefinition would have to stay, these two apply
        nothing. V(keep) then fails, and V(defer) warns.
    type: str
    choices: [overwrite, keep, defer]
    default: overwrite
    version_added: 0.14.0
"""

EXAMPLES = r"""
- name: Apply two manifests of the controller
  quorum.kubeadm.apply_manifests:
    definitions: "{{ lookup('quorum.kubeadm.manifest_documents', 'files/network.yaml', 'https://manifests.example.org/storage.yaml') }}"

- name: Make a namespace
  quorum.kubeadm.apply_manifests:
    definitions:
      - apiVersion: v1
        kind: Namespace
        metadata:
          name: observability
"""

RETURN = r"""
objects:
  description: What became of each object, in the order they were applied.
  returned: success
  type: list
  elements: dict
  contains:
    kind:
      description: The object's kind.
      type: str
      sample: DaemonSet
    namespace:
      description: The object's namespace; empty for objects of the whole cluster.
      type: str
      sample: kube-system
    name:
      description: The object's name.
      type: str
      sample: calico-node
    result:
      description: V(created), V(changed) or V(unchanged).
      type: str
      sample: created
workloads:
  description: The DaemonSets and Deployments among the objects, as M(quorum.kubeadm.wait_for_cluster) takes them.
  returned: success
  type: list
  elements: dict
  sample: [{"kind": "DaemonSet", "namespace": "kube-system", "name": "calico-node"}]
"""

import os

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits.applied_edits import ADVICE, MANAGER, MixedVersions, without_edited
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.manifests import ManifestError, absent, apply, difference, flatten, workloads
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError


def main() -> None:
    """Read the options, apply, report."""
    module = AnsibleModule(
        argument_spec={
            "definitions": {"type": "list", "elements": "dict", "required": True},
            "kubeconfig": {"type": "path", "default": "/etc/kubernetes/admin.conf"},
            "field_manager": {"type": "str", "default": MANAGER},
            "edits": {"type": "str", "choices": ["overwrite", "keep", "defer"], "default": "overwrite"},
            "timeout": {"type": "float", "default": 300},
        },
        supports_check_mode=True,
        # Objects can be Secrets, and a manifest of 10,000 lines is of no use in the system's log.
        no_log=True,
    )
    parameters = module.params
    invocation = {"module_args": {**parameters, "definitions": f"{len(parameters['definitions'])} objects"}}
    kubectl = Kubectl(parameters["kubeconfig"], Deadline(parameters["timeout"]))
    try:
        documents = flatten(parameters["definitions"], "definitions")
        if module.check_mode and not os.path.exists(parameters["kubeconfig"]):
            changes = absent(documents)
        else:
            applied, kept = without_edited(kubectl, documents, parameters["field_manager"]) if parameters["edits"] != "overwrite" else (documents, [])
            for line in kept:
                module.warn(f"{line}. The manifest differs there, and the cluster's values are kept. {ADVICE}")
            changes = apply(kubectl, applied, parameters["field_manager"], dry_run=module.check_mode)
    except MixedVersions as error:
        message = f"Nothing of the manifest was applied: it has other images, and would undo edits. {error}. {ADVICE}"
        if parameters["edits"] == "keep":
            module.fail_json(msg=message, invocation=invocation)
        module.warn(message)
        changes = []
    except (KubectlError, ManifestError) as error:
        module.fail_json(msg=str(error), invocation=invocation)
    module.exit_json(
        invocation=invocation,
        changed=any(change.result != "unchanged" for change in changes),
        objects=[{"kind": name.kind, "namespace": name.namespace, "name": name.name, "result": result} for name, result, _before, _after in changes],
        workloads=workloads(documents),
        **({"diff": difference(changes)} if getattr(module, "_diff", False) else {}),
    )


if __name__ == "__main__":
    main()
