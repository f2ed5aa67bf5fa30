#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Set labels and taints of a node."""

from __future__ import annotations

DOCUMENTATION = r"""
module: node_marks
short_description: Set the labels and taints of a node
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Sets and removes labels and taints of a node, through the control plane on which the module runs. Labels and taints that are not named are kept.
  - Requires C(become), to read the administrator's kubeconfig.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.changes
  - quorum.kubeadm.cluster.node
  - quorum.kubeadm.cluster.timeout
attributes: {diff_mode: {support: full}}
options:
  labels:
    description: Labels by their names; a label without a value is removed.
    type: dict
    default: {}
  taints:
    description: Taints to set, as C(kubectl taint) writes them.
    type: list
    elements: str
    default: []
  absent_taints:
    description: Taints to remove, written the same way.
    type: list
    elements: str
    default: []
  ours:
    description:
      - What of the node's labels and taints the caller answers for, labels by their names and taints as C(key:effect). An annotation of the node remembers it,
        so that the next caller knows what to remove. It stays as it is when not given.
    type: list
    elements: str
  timeout:
    default: 240
"""

EXAMPLES = r"""
- name: Mark a node with a GPU
  quorum.kubeadm.node_marks:
    node: w1
    labels: {example.org/gpu: "true", example.org/spare: null}
    taints: [example.org/gpu:NoSchedule]
"""

RETURN = r"""
set:
  description: The labels and taints that were set, or would be.
  returned: success
  type: list
  elements: str
  sample: ["label example.org/gpu=true"]
removed:
  description: Those that were removed, or would be.
  returned: success
  type: list
  elements: str
"""

from typing import Any, Mapping, NamedTuple, Sequence

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import MARKS, remembered_marks
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubernetesObject
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render import taint_kind, taint_text


class Marks(NamedTuple):
    """What is to be set and removed, as words for kubectl."""

    labels: list[str]
    absent_labels: list[str]
    taints: list[str]
    absent_taints: list[str]


def missing(params: Mapping[str, Any], node: KubernetesObject) -> Marks:
    """Return what is not yet as it is wanted."""
    labels = node["metadata"].get("labels", {})
    taints = [taint_text(taint) for taint in node.get("spec", {}).get("taints", [])]
    return Marks(
        labels=[f"{name}={value}" for name, value in params["labels"].items() if value is not None and labels.get(name) != value],
        absent_labels=[name for name, value in params["labels"].items() if value is None and name in labels],
        taints=[taint for taint in params["taints"] if taint not in taints],
        absent_taints=[taint for taint in params["absent_taints"] if taint in taints],
    )


def apply(name: str, marks: Marks, kubectl: Kubectl) -> None:
    """Set and remove them."""
    labels = [*marks.labels, *(f"{label}-" for label in marks.absent_labels)]
    if labels:
        kubectl("label", "node", name, "--overwrite", *labels)
    # kubectl removes a taint by its key and effect, and refuses one that it both sets and removes.
    kinds = {taint_kind(taint) for taint in marks.taints}
    taints = [*marks.taints, *(f"{kind}-" for kind in map(taint_kind, marks.absent_taints) if kind not in kinds)]
    if taints:
        kubectl("taint", "node", name, "--overwrite", *taints)


def memories(ours: Sequence[str] | None, node: KubernetesObject) -> list[str]:
    """Return what the annotation has to say one after the other: all of both while the node is changed, so that a run which is killed forgets nothing."""
    there = remembered_marks(node["metadata"].get("annotations", {}))
    if ours is None or sorted(there) == sorted(ours):
        return []
    return list(dict.fromkeys([",".join(dict.fromkeys([*there, *ours])), ",".join(ours)]))


def remember(name: str, memory: str, kubectl: Kubectl) -> None:
    """Write the annotation, or remove it."""
    kubectl("annotate", "node", name, "--overwrite", f"{MARKS}={memory}" if memory else f"{MARKS}-")


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "node": {"type": "str", "required": True},
            "labels": {"type": "dict", "default": {}},
            "taints": {"type": "list", "elements": "str", "default": []},
            "absent_taints": {"type": "list", "elements": "str", "default": []},
            "ours": {"type": "list", "elements": "str"},
            "timeout": {"type": "float", "default": 240},
        },
        supports_check_mode=True,
    )
    name = module.params["node"]
    with failing(module):
        kubectl = local_kubectl(Deadline(module.params["timeout"]))
        node = kubectl.objects("get", "node", name)[0]
        marks, memory = missing(module.params, node), memories(module.params["ours"], node)
        if not module.check_mode:
            for text in memory[:1]:
                remember(name, text, kubectl)
            apply(name, marks, kubectl)
            for text in memory[1:]:
                remember(name, text, kubectl)
    added = [*(f"label {label}" for label in marks.labels), *(f"taint {taint}" for taint in marks.taints)]
    removed = [*(f"label {label}" for label in marks.absent_labels), *(f"taint {taint}" for taint in marks.absent_taints)]
    before, after = ("".join(f"{name}: {mark}\n" for mark in marked) for marked in (removed, added))
    module.exit_json(changed=any(marks) or bool(memory), set=added, removed=removed, diff={"before": before, "after": after} if any(marks) else {})


if __name__ == "__main__":
    main()
