# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of all modules that have no action of their own; meta/runtime.yml lists them."""

from __future__ import annotations

from ansible.plugins.action.normal import ActionModule as Normal

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.host_action import HostAction


class ActionModule(HostAction, Normal):  # type: ignore[misc]  # the base class is untyped
    """Ansible's default action, with the bytecode cache."""
