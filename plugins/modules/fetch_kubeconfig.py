#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin fetch_kubeconfig, which does the work on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: fetch_kubeconfig
short_description: Copy the administrator's kubeconfig to the controller
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Reads the file on the host and writes it on the controller, where it is created with mode 0600. Its content is never returned or shown.
  - Replaces only a kubeconfig with the same CA or the same server, and fails for any other file. If the former one had another CA or user, it is kept
    beside the new one.
extends_documentation_fragment: quorum.kubeadm.attributes.changes
options:
  src:
    description: The kubeconfig on the host.
    type: path
    default: /etc/kubernetes/admin.conf
  dest:
    description: The file on the controller. Its directory is made when it is missing.
    type: path
    required: true
  server:
    description: The host and port under which the controller reaches an API server. Empty - what kubeadm wrote, the endpoint.
    type: str
    default: ""
  state:
    description: With V(absent), the file on the controller is deleted if it is a copy of the one on the host.
    type: str
    choices: [present, absent]
    default: present
    version_added: 0.25.0
"""

EXAMPLES = r"""
- name: Fetch the kubeconfig
  quorum.kubeadm.fetch_kubeconfig:
    dest: ~/.kube/production
  become: true
"""

RETURN = r"""
dest:
  description: The file on the controller.
  returned: success
  type: str
  sample: /home/admin/.kube/production
"""
