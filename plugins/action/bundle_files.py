# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of bundle_files: finds in the bundle what is asked for."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_files import OPTIONS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.bundle_action import BundleAction
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle.bundle_offers import files_offer


class ActionModule(BundleAction):
    """Install files of a bundle on a node."""

    MODULE = "quorum.kubeadm.bundle_files"
    OPTIONS = OPTIONS
    offer = staticmethod(files_offer)
