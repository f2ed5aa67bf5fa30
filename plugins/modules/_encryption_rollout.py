#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Bring an encryption configuration into effect."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _encryption_rollout
short_description: Internal. Bring an encryption configuration into effect
author: Quorum contributors (@quorum)
description: Runs on a control plane, and uses the local API server. A task names one step.
options:
  encryption_in_force:
    description: Wait until the local API server has loaded its encryption configuration.
    type: dict
    suboptions:
      layout:
        description: >-
          What has to be in the file, the providers of each resource without their secrets, as M(quorum.kubeadm.node_info) returns them. Without it, any file
          will do.
        type: dict
      timeout:
        description: Seconds to wait. V(0) asks once.
        type: int
        default: 180
      required:
        description: Whether the module fails if the API server does not use the file. Otherwise C(problem) says why.
        type: bool
        default: true
  object_rewrite:
    description: Rewrite all objects of some resources, to encrypt them with the current key.
    type: dict
    suboptions:
      resources:
        description: Plural names, with the group if there is one, such as V(secrets) and V(widgets.example.org).
        type: list
        elements: str
        required: true
      retired:
        description: Those of them that are not to be encrypted any more. It is no error if the cluster does not have them.
        type: list
        elements: str
        default: []
      dry_run:
        description: Only ask the API server whether it would admit each write. This does not wait, and also runs in check mode.
        type: bool
        default: false
      settle:
        description: >-
          Seconds to wait before. A request that began before the API server had the new key may still write by the old one, and lasts as long as the API
          server's C(--request-timeout).
        type: int
        default: 60
      timeout:
        description: Seconds that all of it may take after that.
        type: int
        default: 3600
"""

EXAMPLES = r"""
# See playbooks/rotate_encryption_key.yml.
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import run_step
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.steps import encryption_in_force, object_rewrite


def main() -> None:
    """Entry point."""
    run_step(AnsibleModule, encryption_in_force=encryption_in_force.STEP, object_rewrite=object_rewrite.STEP)


if __name__ == "__main__":
    main()
