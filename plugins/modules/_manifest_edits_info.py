#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare a manifest with the edits in the cluster."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _manifest_edits_info
short_description: Internal. Compare a manifest with the edits in the cluster
author: Quorum contributors (@quorum)
description: Finds what M(quorum.kubeadm.apply_manifests) would keep, or fail at. Runs on a control plane, and asks its own API server.
options:
  definitions:
    description: The objects of the manifest.
    type: list
    elements: dict
    required: true
  stage:
    description: V(check) fails if edits are in the way of the manifest, and looks for them only if it has other images. V(inspect) lists all edits.
    type: str
    choices: [check, inspect]
    default: inspect
"""

EXAMPLES = r"""
# See playbooks/tasks/drift/pod_network_edits.yml.
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits.applied_edits import (
    ADVICE,
    MANAGER,
    MixedVersions,
    brings_other_images,
    without_edited,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import NoControlPlane, local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubectlError, KubernetesObject

SECONDS = 30


def compare(documents: list[KubernetesObject], stage: str) -> dict[str, Any]:
    try:
        kubectl = local_kubectl(Deadline(SECONDS))
        if stage == "check" and not brings_other_images(kubectl, documents, MANAGER):
            return {"kept": [], "problem": "", "same_images": True}
        return {"kept": without_edited(kubectl, documents, MANAGER)[1], "problem": ""}
    except MixedVersions as error:
        problem = f"The pod network's manifest has other images, and would undo edits: {error}. {ADVICE}"
        return {"failed": True, "msg": f"{problem} Nothing on any host was changed."} if stage == "check" else {"kept": [], "problem": problem}
    except (KubectlError, NoControlPlane) as error:
        # No refusal: the run may repair the cause, and apply_manifests compares again.
        return {"kept": [], "problem": f"The pod network could not be compared with its manifest: {error}"}


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "definitions": {"type": "list", "elements": "dict", "required": True},
            "stage": {"type": "str", "choices": ["check", "inspect"], "default": "inspect"},
        },
        supports_check_mode=True,
        # Objects can be Secrets.
        no_log=True,
    )
    stage = module.params["stage"]
    module.exit_json(changed=False, invocation={"module_args": {"stage": stage}}, **compare(module.params["definitions"], stage))


if __name__ == "__main__":
    main()
