# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of helm_releases, for its action plugin and its module."""

from __future__ import annotations

from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm.program import URL, VERSION

OPTIONS: dict[str, dict[str, Any]] = {
    "releases": {"type": "list", "elements": "dict", "required": True},
    "stage": {"type": "str", "choices": ["inspect", "check", "apply"], "default": "apply"},
    "kubernetes_version": {"type": "str", "required": True},
    "cluster_exists": {"type": "bool", "default": True},
    "bundle": {"type": "str", "default": ""},
    "registries": {"type": "list", "elements": "str", "default": []},
    "helm_version": {"type": "str", "default": VERSION},
    "helm_url": {"type": "str", "default": URL},
    "discard_edits": {"type": "bool", "default": False},
    "proxy": {"type": "dict", "default": {}},
}
