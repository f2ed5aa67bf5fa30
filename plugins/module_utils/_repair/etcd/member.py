# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The member of this host according to its manifest, and the questions to etcd that reader and remedies share."""

from __future__ import annotations

import contextlib
import json
from pathlib import Path
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import client_context
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.yaml_parser import YamlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import on_host
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_gateway import connected
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ETCD_MANIFEST, located

DEFAULT_QUOTA = 2 * 2**30


class Local(NamedTuple):
    """Paths are those of the host, not of the container."""

    name: str
    peer_url: str
    client_url: str
    data: Path
    wal: Path
    quota: int

    @property
    def database(self) -> Path:
        return self.data / "member/snap/db"

    @property
    def mark(self) -> Path:
        """Names a remedy that has begun. It is beside the data, so that a reset removes both."""
        return self.data / "quorum.kubeadm.unfinished"

    @property
    def staged(self) -> Path:
        """The data with which a survivor continues."""
        return self.data / "quorum.kubeadm.staged"


def local(root: Path) -> Local | None:
    """None unless a manifest says where the data is."""
    try:
        entries = yaml_reader.entries(text_of(root / ETCD_MANIFEST))
    except YamlError:
        return None
    flags = dict(one.value[2:].partition("=")[::2] for one in entries if one.name == yaml_reader.ITEM and one.value.startswith("--"))
    name, peer_url, client_url = (flags.get(flag, "").split(",")[0] for flag in ("name", "initial-advertise-peer-urls", "advertise-client-urls"))
    inside = flags.get("data-dir", "")
    data, wal = (on_host(path, entries, root) for path in (inside, flags.get("wal-dir") or f"{inside}/member/wal"))
    if not (name and peer_url and client_url and data and wal) or "config-file" in flags:
        return None
    quota = flags.get("quota-backend-bytes", "")
    return Local(name, peer_url, client_url, data, wal, (int(quota) if quota.isdecimal() else 0) or DEFAULT_QUOTA)


def agreed_members(ask: etcd.Ask, url: str) -> list[etcd.Member]:
    """Return the members, or none unless the one at this URL is part of a quorum. Unlike /health, this works under an alarm."""
    try:
        return etcd.parse_members(ask(f"{url}/v3/cluster/member/list", {"linearizable": True}))
    except etcd.EtcdError:
        return []


def alarmed(ask: etcd.Ask, url: str, alarm: str) -> list[str]:
    """Return the IDs that have this alarm. An alarm outlives its member, and 0 stands for the whole cluster."""
    return [member for member, raised in etcd.parse_alarms(ask(f"{url}/v3/maintenance/alarm", {"action": "GET"})).items() if alarm in raised]


def disarm(ask: etcd.Ask, url: str, alarm: str) -> None:
    """Clear this alarm for all members."""
    for member in alarmed(ask, url, alarm):
        ask(f"{url}/v3/maintenance/alarm", {"action": "DEACTIVATE", "memberID": str(int(member, 16)), "alarm": alarm})


def checksum(root: Path, peer_url: str, revision: int = 0) -> str | None:
    """Return the hash of a member's keys. It is asked as its peers ask: the gateway of etcd 3.5 has one path for two different hashes."""
    with contextlib.suppress(OSError, etcd.EtcdError, KeyError):
        context = client_context(*(located(root, f"{etcd.ETCD_PKI}/{name}") for name in ("ca.crt", "peer.crt", "peer.key")))
        with connected(f"{peer_url.rstrip('/')}/members/hashkv", context, 60) as send:
            return str(json.load(send("GET", {"revision": revision}))["hash"])
    return None
