# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of worker expectations."""

from __future__ import annotations

from builders.task_files import ROOT

COMPARED = ROOT / "playbooks/tasks/site/compared.yml"
MIRRORS = {"cluster_registry_mirrors": [{"registry": "docker.io", "endpoints": [{"url": "https://mirror.example.org"}]}]}
NODE_LOCAL = {"cluster_endpoint_type": "node_local", "cluster_endpoint_address": ""}
