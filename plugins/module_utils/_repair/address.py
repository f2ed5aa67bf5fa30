# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The addresses that a host's files say it has, and how far a move to another one has come."""

from __future__ import annotations

import contextlib
import ipaddress
import re
from pathlib import Path
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import step_records
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_if_readable
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import CertificateError, alternative_names
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_MANIFEST, ETCD_MANIFEST, KUBELET_FILES, PKI, located

# Exists during a move, after the files have lost the former addresses. `kubeadm reset` empties this directory.
RECORD = "var/lib/kubelet/quorum.kubeadm.move"
# In the order of the kubelet's command line, where the last value counts.
KUBELET_FLAGS = (KUBELET_FILES["kubeadm-flags.env"], "etc/default/kubelet", "etc/sysconfig/kubelet")
NODE_IP, ADVERTISED, PEER = "--node-ip", "--advertise-address", "--listen-peer-urls"
FLAGS = {NODE_IP: KUBELET_FLAGS, ADVERTISED: (API_SERVER_MANIFEST,), PEER: (ETCD_MANIFEST,)}
CERTIFICATES = {"apiserver": f"{PKI}/apiserver.crt", "etcd-server": f"{PKI}/etcd/server.crt", "etcd-peer": f"{PKI}/etcd/peer.crt"}


def _addresses(text: str, flag: str) -> list[str]:
    # A value that nothing follows may have been cut short.
    values = re.findall(rf"(?m)^[^#\n]*{flag}[= ]([^\s\"']+)[\s\"']", text)
    found = []
    for value in values[-1].split(",") if values else ():
        with contextlib.suppress(ValueError):
            found.append(ipaddress.ip_address(re.sub(r"^\w+://\[?(.*?)\]?:\d+$", r"\1", value)))
    return [str(one) for one in found if not (one.is_unspecified or one.is_loopback or one.is_link_local)]


def names_in(certificate: Path) -> list[str]:
    """Return the alternative names of a certificate; none if it is missing or damaged."""
    try:
        return alternative_names(text_if_readable(certificate))
    except CertificateError:
        return []


def read_record(root: Path) -> dict[str, Any]:
    """Return the `former` addresses of an unfinished move, and whether the kubelet was `restarted` with the new ones."""
    try:
        record = step_records.load(root / RECORD)
    except OSError:
        record = None
    return record or {"former": [], "restarted": False}


def read(root: Path, _thorough: bool) -> dict[str, Any]:
    """Return the addresses in each flag, the record, and the names in those certificates whose CA has no key here."""
    flags = {}
    for flag, paths in FLAGS.items():
        for addresses in filter(None, (_addresses(text_if_readable(root / path), flag) for path in paths)):
            flags[flag] = addresses
    if not flags:
        return {}
    certificates = [located(root, path) for path in CERTIFICATES.values()]
    keyless = {f"/{path.relative_to(root)}": names_in(path) for path in certificates if path.exists() and not path.with_name("ca.key").exists()}
    return {"flags": flags, "without_ca_key": keyless, **read_record(root)}
