# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the address with which a node joined its cluster from the node's own files, which works while no API server answers."""

from __future__ import annotations

import ipaddress
import re
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint import handover
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import read_etcd_facts
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_MANIFEST, KUBELET_FILES, flag


def read_node_ip(root: Path) -> str | None:
    """Return the kubelet's first --node-ip, else the API server's --advertise-address, else None."""
    found = re.search(r"--node-ip=([0-9A-Fa-f.:]+)[\s,\"']", text_of(root / KUBELET_FILES["kubeadm-flags.env"]))
    return found.group(1) if found else flag(text_of(root / API_SERVER_MANIFEST), "advertise-address")


def lacking_address(root: Path, runner: Runner) -> str | None:
    """Return the address of the kubelet or the dedicated etcd member if the host does not have it, as on a clone. An advertised one may be behind NAT."""
    given = read_node_ip(root) if "--node-ip=" in text_of(root / KUBELET_FILES["kubeadm-flags.env"]) else read_etcd_facts(root)["address"]
    try:
        address = ipaddress.ip_address(given or "")
    except ValueError:
        return None
    # An unspecified one only chooses the family.
    own = set() if address.is_unspecified else handover.addresses(runner)
    return str(address) if own and str(address) not in own else None


def require_own_address(root: Path, runner: Runner) -> None:
    """Raise Refused on a clone, whose files lead to its original's API server and etcd member."""
    if address := lacking_address(root, runner):
        raise Refused(f"this host does not have {address}, the address in its files: it is a clone, or its address has changed. Run quorum.kubeadm.repair")
