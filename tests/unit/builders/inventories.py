# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of inventories."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from ansible.vars.manager import VariableManager

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import Groups
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import PREFIX

ROOT = Path(__file__).parents[3]
COPIED = ROOT / "inventories"

Variables = dict[str, dict[str, Any]]


def load(directory: Path) -> tuple[Groups, Variables]:
    """The groups of an inventory, and each host's variables as Ansible resolves them."""
    loader = DataLoader()
    inventory = InventoryManager(loader=loader, sources=[str(directory)])
    manager = VariableManager(loader=loader, inventory=inventory)
    members = inventory.get_groups_dict()
    variables: Variables = {}
    for host in inventory.get_hosts():
        given = manager.get_vars(host=host, include_hostvars=False)
        templar = Templar(loader=loader, variables=given)
        variables[host.name] = {name: templar.template(value) for name, value in given.items() if name.startswith(PREFIX) or name == "ansible_host"}
    return Groups(*(members.get(group, []) for group in ("control_planes", "workers", "proxies"))), variables
