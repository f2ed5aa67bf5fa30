#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin cluster_bundle, which does the work on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_bundle
short_description: Make the bundle of an inventory
version_added: 0.17.0
author: Quorum contributors (@quorum)
description:
  - Reads the inputs and the variables of the playbook C(quorum.kubeadm.bundle), and fetches what C(cluster_bundle_path) lacks.
  - Runs on the controller, and connects to no host of the inventory.
requirements:
  - Linux and skopeo on the controller
extends_documentation_fragment:
  - quorum.kubeadm.attributes.changes
  - quorum.kubeadm.internal
"""

EXAMPLES = r"""
- name: Make the bundle
  quorum.kubeadm.cluster_bundle:
  run_once: true
"""

RETURN = r"""
directories:
  description: The directory of each version and architecture. In check mode, only those for which nothing has to be fetched.
  returned: success
  type: list
  elements: str
fetched:
  description: What was requested, or would be in check mode.
  returned: success
  type: list
  elements: str
pushed:
  description: The images that the registry lacked, by their names in it.
  returned: success
  type: list
  elements: str
"""
