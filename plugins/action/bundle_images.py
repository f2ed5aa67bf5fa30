# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of bundle_images: finds out which archives of the bundle have an image that the node is to have."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_images import OPTIONS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.bundle_action import BundleAction
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle.bundle_offers import images_offer


class ActionModule(BundleAction):
    """Load the images of a bundle into a node's containerd."""

    MODULE = "quorum.kubeadm.bundle_images"
    OPTIONS = OPTIONS
    offer = staticmethod(images_offer)
