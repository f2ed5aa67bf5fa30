#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin repair_archive."""

from __future__ import annotations

DOCUMENTATION = r"""
module: repair_archive
short_description: Read lost keys from an archive on the controller
version_added: 0.25.0
author: Quorum contributors (@quorum)
description:
  - Opens an archive with the run's vault passwords or a key of age, and returns some of its files. The result is secret, so the task needs C(no_log).
  - It does not fail. The module that gets RV(offer) says why the archive cannot be used.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.internal
options:
  path:
    description: The archive.
    type: path
    required: true
  files:
    description: The files, by their absolute paths or relative to the directory of certificates.
    type: list
    elements: str
    required: true
  cas:
    description: The hashes of the CAs that the cluster has or has had. The archive must have one of them.
    type: list
    elements: str
    required: true
  identity:
    description: The file with the secret key of an uploaded archive.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Read the service account key
  quorum.kubeadm.repair_archive:
    path: /srv/snapshots/kubernetes-20270101T000000Z.tar
    files: [sa.key]
    cas: ["{{ found.node.ca_hash }}"]
  no_log: true
"""

RETURN = r"""
offer:
  description: The files, encoded for M(quorum.kubeadm.repair_files) and M(quorum.kubeadm.repair_encryption).
  returned: success
  type: str
"""
