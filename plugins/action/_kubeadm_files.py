# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of _kubeadm_files: what differs are documents and manifests, whose secrets are not shown."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.secret_modules import DocumentsAction


class ActionModule(DocumentsAction):
    """Ansible looks for this name."""
