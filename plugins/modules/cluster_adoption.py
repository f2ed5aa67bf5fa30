#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin cluster_adoption, which does the work on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_adoption
short_description: Describe a running cluster as an inventory
version_added: 0.4.0
author: Quorum contributors (@quorum)
description:
  - The steps of the playbook C(quorum.kubeadm.adopt) that run on the controller. Each reads what the playbook's earlier tasks have registered.
  - Refuses a cluster that it cannot describe, with the cause, and never overwrites a file.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.changes
  - quorum.kubeadm.internal
attributes:
  idempotent:
    support: none
    details: A second run is refused, because the directory is no longer empty.
options:
  step:
    description: What to do.
    type: str
    required: true
    choices:
      check: Check O(dest) and the options of the run.
      discover: List the nodes that are not among the hosts of the run.
      draft: Describe the cluster by its ConfigMaps, and by the files that this collection has written.
      refine: Add what the nodes' files have besides.
      write: Write the inventory, and print what it describes.
  dest:
    description: The directory on the controller for the inventory. It must be empty or not exist. Required by V(check) and V(write).
    type: raw
seealso:
  - module: quorum.kubeadm.adoption_info
"""

EXAMPLES = r"""
- name: Write the inventory
  quorum.kubeadm.cluster_adoption:
    step: write
    dest: inventories/mine
  run_once: true
"""

RETURN = r"""
hosts:
  description: The hosts to add to the run, each with C(name), C(address) and C(like), the host whose connection variables it gets.
  returned: by V(discover)
  type: list
  elements: dict
configuration:
  description: The fields of the ClusterConfiguration on which kubeadm's defaults depend.
  returned: by V(discover)
  type: dict
description:
  description: The inventory so far, with its secrets.
  returned: by V(draft) and V(refine)
  type: dict
plan:
  description: The plan for that inventory, as M(quorum.kubeadm.cluster_plan) returns it.
  returned: by V(draft) and V(refine)
  type: dict
files:
  description: The files on control planes that the described flags name. For V(write), the files of the inventory.
  returned: by V(draft), V(refine) and V(write)
  type: list
  elements: str
"""
