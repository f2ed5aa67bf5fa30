# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuse a run at its start if ansible-core lacks a private interface that has no fallback. See docs/design/speed.md#private-interfaces-of-ansible."""

from __future__ import annotations

import inspect
import pkgutil
from typing import Any

from ansible.release import __version__

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.guards import secrecy
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem

# Each with the arguments that are passed by keyword.
REQUIRED = {
    "ansible.inventory.manager:InventoryManager": "loader sources",
    "ansible.parsing.vault:match_encrypt_secret": "",
    "ansible.plugins.action:ActionBase._execute_module": "module_name module_args task_vars",
    "ansible.plugins.action:ActionBase._low_level_execute_command": "sudoable in_data",
    "ansible.plugins.action:ActionBase._make_tmp_path": "",
    "ansible.plugins.action:ActionBase._transfer_file": "",
    "ansible.plugins.action.dnf:ActionModule": "",
    "ansible.plugins.action.normal:ActionModule": "",
    "ansible.plugins.action.reboot:ActionModule.perform_reboot": "",
    "ansible.utils.vars:load_extra_vars": "",
    "ansible.utils.vars:merge_hash": "",
    "ansible.vars.hostvars:HostVars.raw_get": "",
}


def _exists(name: str, keywords: str) -> bool:
    try:
        inspect.signature(pkgutil.resolve_name(name)).bind_partial(**dict.fromkeys(keywords.split()))
    except (ImportError, AttributeError, TypeError):
        return False
    return True


def problems(loader: Any) -> list[Problem]:
    """`loader` is the one of the run."""
    missing = [name.replace(":", ".") for name, keywords in REQUIRED.items() if not _exists(name, keywords)]
    if not hasattr(getattr(loader, "_vault", None), "secrets"):
        missing.append("DataLoader._vault")
    if missing:
        return [Problem(f"ansible-core {__version__}", f"has changed or removed {', '.join(missing)}, which this collection uses", secrecy.ADVICE)]
    return secrecy.problems()
