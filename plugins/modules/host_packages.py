#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin host_packages, which does the work from the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: host_packages
short_description: Install packages with APT or DNF
version_added: 0.4.0
author: Quorum contributors (@quorum)
description:
  - Runs M(quorum.kubeadm.apt_packages) or M(ansible.builtin.dnf), whichever suits the host. Waits up to ten minutes for another package manager.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.changes
  - quorum.kubeadm.internal
options:
  packages:
    description: The names of the packages.
    type: list
    elements: str
    required: true
  package_format:
    description: V(deb) or V(rpm), as M(quorum.kubeadm.node_info) returns it in C(system.packages). If empty, that module is run first.
    type: str
    default: ""
  state:
    description: V(latest) also updates the packages.
    type: str
    choices: [present, latest]
    default: present
  optional:
    description: Whether a package that no repository has is a warning. Any other error still fails the task.
    type: bool
    default: false
  disable_excludes:
    description: The DNF repository whose excludes do not apply. APT ignores this.
    type: str
  bundle:
    description: A bundle's directory on the controller. The packages that it has for the host are installed by M(quorum.kubeadm.bundle_packages).
    type: str
    default: ""
    version_added: 0.17.0
  system:
    description: What M(quorum.kubeadm.node_info) returns as C(system). With it, that module is not run, and O(package_format) is not needed.
    type: dict
    default: {}
    version_added: 0.17.0
"""

EXAMPLES = r"""
- name: Install HAProxy
  quorum.kubeadm.host_packages:
    packages: [haproxy]
"""

RETURN = r"""
changed:
  description: Whether a package was installed or updated, or an interrupted installation was completed.
  returned: always
  type: bool
"""
