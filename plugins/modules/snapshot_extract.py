#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Take etcd's snapshot out of an archive."""

from __future__ import annotations

DOCUMENTATION = r"""
module: snapshot_extract
short_description: Extract the etcd snapshot from an archive
version_added: 0.6.0
author: Quorum contributors (@quorum)
description:
  - Writes the snapshot in an archive of the playbook C(quorum.kubeadm.snapshot) to a file that C(etcdutl snapshot restore) accepts, with mode 0600.
  - An encrypted archive needs its vault password. The file is not encrypted, and has all of the cluster's data, including Secrets.
  - Runs on the controller. It fails if the file exists with other content.
extends_documentation_fragment: quorum.kubeadm.attributes.changes
options:
  archive:
    description: The archive on the controller.
    type: path
    required: true
  identity:
    description: The file on the controller with the secret key of age, for an archive that a control plane has uploaded. It may be in a vault.
    type: path
    version_added: 0.12.0
  dest:
    description: The file to write on the controller.
    type: path
    required: true
"""

EXAMPLES = r"""
- name: Extract the snapshot for etcd's operator
  quorum.kubeadm.snapshot_extract:
    archive: /srv/snapshots/kubernetes-20261128T170000Z.tar
    dest: /srv/snapshots/etcd.db
  run_once: true
"""

RETURN = r"""
revision:
  description: The revision of the last change in the snapshot.
  returned: success
  type: int
"""
