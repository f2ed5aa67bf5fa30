# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of host differences."""

from __future__ import annotations

EL = {"id": "rocky", "version_id": "9.6", "packages": "rpm"}


def member(found, system):
    containerd = {"version": "2.3.7", "package": "containerd.io", "registries": [], "proxied": False, "imports": True, "candidate": None}
    return {
        **found,
        "system": {**found["system"], **system},
        "containerd": containerd,
        "kubeadm": {"version": "1.37.2", "package": "kubeadm"},
        "patches": [],
        "ca_certificate": "CA",
        "resolved": {"addresses": ["198.18.64.10"], "hosts_file": ["198.18.64.10"], "stale_copies": []},
    }
