# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An etcd on other hosts than the API servers, asked as they ask it. `external` is kubeadm's etcd.external."""

from __future__ import annotations

import ssl
from pathlib import Path
from typing import Any, Iterable, Mapping, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import etcd_snapshot
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import client_context, system_context
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import read_external
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.key_values import Reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import read_authority

# Every API server writes its cluster's CA there when it starts.
AUTHENTICATION = "configmaps/kube-system/extension-apiserver-authentication"
# kubeadm's check that an external etcd answers.
PREFLIGHT = "ExternalEtcdVersion"


class ExternalEtcd(TypedDict):
    """The members, or why they are not known."""

    members: list[etcd.Member]
    problem: str | None


def client(external: Mapping[str, Any], root: Path) -> ssl.SSLContext:
    """Return what connects with the API server's certificate."""
    ca, certificate, key = (root / external[name].lstrip("/") if external.get(name) else None for name in ("caFile", "certFile", "keyFile"))
    return client_context(ca, certificate, key) if ca else system_context()


def read(external: Mapping[str, Any], root: Path, timeout: float = 3.0) -> ExternalEtcd:
    """Ask for the members and their state."""
    try:
        ask, endpoints = etcd.asker_with(client(external, root), timeout), external["endpoints"]
        return ExternalEtcd(members=etcd.read_members(ask, endpoints), problem=None)
    except (etcd.EtcdError, OSError) as error:
        return ExternalEtcd(members=[], problem=str(error))


def healthy_member(root: Path, timeout: float) -> tuple[ssl.SSLContext, str]:
    """Return how a control plane reaches its etcd, external or not. A member that has lost the others would give its old data."""
    elsewhere = read_external(root)
    context, urls = (client(elsewhere, root), elsewhere["endpoints"]) if elsewhere else (etcd.client(root), etcd.local_endpoints(root))
    return context, etcd.first_healthy(etcd.asker_with(context, timeout), urls)


def fetch_snapshot(external: Mapping[str, Any], path: Path, timeout: float, root: Path) -> etcd_snapshot.Written:
    """Fetch a snapshot from a healthy member: one that has lost the others would give its old data."""
    context = client(external, root)
    healthy = etcd.first_healthy(etcd.asker_with(context), external["endpoints"])
    return etcd.patiently(lambda: etcd_snapshot.fetch(healthy, path, context, timeout))


def key_prefix(flag: str | None) -> str:
    """Return what the keys of a cluster begin with, before a slash, given its API servers' --etcd-prefix."""
    return f"/{('registry' if flag is None else flag).strip('/')}".rstrip("/")


def refuse_another_cluster(configuration: Mapping[str, Any], root: Path, ignored_checks: Iterable[str] = ()) -> None:
    """Raise Refused unless the etcd of a ClusterConfiguration shows that it has no cluster with another CA: `kubeadm init` would write over its data."""
    external = (configuration.get("etcd") or {}).get("external")
    if not external:
        return
    flags = {flag["name"]: flag["value"] for flag in (configuration.get("apiServer") or {}).get("extraArgs") or []}
    prefix = key_prefix(flags.get("etcd-prefix"))
    try:
        stored = Reader(external["endpoints"], lambda: client(external, root)).value(f"{prefix}/{AUTHENTICATION}")
    except (etcd.EtcdError, OSError) as error:
        # Not `all`, which people write for other reasons.
        if PREFLIGHT.lower() in map(str.lower, ignored_checks):
            return
        raise Refused(
            f"etcd may have the data of another Kubernetes cluster below {prefix}, since it cannot be read: {error}. Check the endpoints, the certificates "
            f"and their permissions. If `etcdctl get --prefix --keys-only --limit 1 {prefix}/` succeeds and prints nothing, you can add {PREFLIGHT} to "
            "cluster_ignore_preflight_errors"
        ) from None
    own = read_authority(root)
    if stored is not None and not (own and own[0].strip().encode() in stored):
        raise Refused(
            f"etcd has the data of another Kubernetes cluster below {prefix}. Use an empty etcd, or give the API servers another etcd-prefix in "
            "apiServer.extraArgs"
        )
