#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin snapshot_archive, which does the work on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: snapshot_archive
short_description: Write a backup archive of a cluster on the controller
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Fetches an etcd snapshot from a control plane, with the cluster's CAs, the service account keys, the keys for encryption at rest, and kubeadm's documents.
    Writes them to one tar file with mode 0600.
  - The run's vault password encrypts the keys, the documents, and a random key that encrypts the database in parts. Memory use therefore does not depend on
    the database's size, and the database is never stored unencrypted on the controller.
  - Reads the archive back before it removes older ones, and removes only those that its password opens. Fails if that is none of them.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.changes
  - quorum.kubeadm.internal
attributes:
  idempotent:
    description: Writes another archive whenever there is another snapshot, and keeps the newest.
    support: none
options:
  snapshot:
    description: What M(quorum.kubeadm.etcd_snapshot) has returned on the same host.
    type: dict
    required: true
  cluster:
    description: What M(quorum.kubeadm.cluster_info) has returned as C(cluster).
    type: dict
    required: true
  host:
    description: The name of the host, for people.
    type: str
    required: true
  ca_hash:
    description: The pin of the cluster's CA, by which an archive of another cluster is known.
    type: str
    required: true
  directory:
    description: Where to write it on the controller.
    type: path
    required: true
  keep:
    description: How many archives of this cluster to keep, this one included.
    type: int
    required: true
  encrypt:
    description: Whether to encrypt it. Whoever reads an archive that is not encrypted has the keys of the cluster, and all its Secrets.
    type: bool
    default: true
"""

EXAMPLES = r"""
- name: Take a snapshot
  quorum.kubeadm.etcd_snapshot:
    trial: true
  register: snapshot

- name: Archive it
  quorum.kubeadm.snapshot_archive:
    snapshot: "{{ snapshot }}"
    cluster: "{{ living.cluster }}"
    host: cp1
    ca_hash: "{{ found.node.ca_hash }}"
    directory: /srv/snapshots
    keep: 7
"""

RETURN = r"""
path:
  description: The archive.
  returned: success
  type: str
  sample: /srv/snapshots/kubernetes-20261128T170000Z.tar
size:
  description: Its size in bytes; None in check mode.
  returned: success
  type: int
removed:
  description: Older archives that were removed.
  returned: success
  type: list
  elements: str
"""
