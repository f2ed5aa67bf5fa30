#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of the playbook undelete on hosts."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _undelete
short_description: Internal. Bring objects back from a backup
author: Quorum contributors (@quorum)
description: A task names one step. Without a step, the action chooses the backup, prints the plan, and runs C(decode) and C(create).
options:
  identify:
    description: Resolve the kinds that the user has typed.
    type: dict
    suboptions:
      objects:
        description: Each is the name of a namespace, or C(KIND/NAME).
        type: list
        elements: str
        required: true
      namespace:
        description: The namespace of the latter.
        type: str
        required: true
  search:
    description: Find the host's newest snapshot that has the objects.
    type: dict
    suboptions:
      wanted:
        description: Resource, namespace and name of each object.
        type: list
        elements: list
        required: true
      cluster:
        description: The UID of the namespace C(kube-system). Snapshots with another one are skipped.
        type: str
        default: ""
      host:
        description: The host's name in the inventory, which is returned.
        type: str
        default: ""
      path:
        description: A snapshot from which to return the stored values instead.
        type: path
  decode:
    description: Decode stored values in a sandbox, and read the same objects in the cluster.
    type: dict
    suboptions:
      values:
        description: As the step C(search) returns them.
        type: str
        required: true
      key_files:
        description: The texts of an archive's files with encryption keys.
        type: list
        elements: str
        default: []
  create:
    description: Write objects into the cluster.
    type: dict
    suboptions:
      writes:
        description: The packed list of writes.
        type: str
        required: true
"""

EXAMPLES = r"""
# See playbooks/undelete.yml.
"""

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.undelete.steps import create, decode, identify, search
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import run_step
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import HiddenArgumentsModule


def main() -> None:
    """Entry point."""
    run_step(HiddenArgumentsModule, identify=identify.STEP, search=search.STEP, decode=decode.STEP, create=create.STEP)


if __name__ == "__main__":
    main()
