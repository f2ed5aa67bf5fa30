# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names by which clients connect to a host's API server and etcd member, according to the host's own files."""

from __future__ import annotations

import contextlib
import ipaddress
import re
from pathlib import Path
from typing import Iterable, Mapping
from urllib.parse import urlsplit

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.kubelet_server import usual_server
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import KUBERNETES, flag
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import ETCD, KUBE_APISERVER
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.files import formats

KUBECONFIGS = ("admin.conf", "kubelet.conf", "controller-manager.conf", "scheduler.conf")


def _hosts(urls: Iterable[str | None]) -> list[str]:
    hosts = []
    for url in urls:
        with contextlib.suppress(ValueError):
            hosts.append(urlsplit(url or "").hostname or "")
    return list(dict.fromkeys(filter(None, hosts)))


def _of_api_server(manifest: str, root: Path) -> list[str]:
    if "--tls-sni-cert-key" in manifest:
        return []
    # HAProxy's health checks use the first name, and pods the second or the Service's address.
    names = ["kubernetes", "kubernetes.default.svc"]
    with contextlib.suppress(ValueError, IndexError):
        names.append(str(ipaddress.ip_network((flag(manifest, "service-cluster-ip-range") or "").partition(",")[0], strict=False)[1]))
    texts = (text_of(root / KUBERNETES / name) for name in KUBECONFIGS)
    whole = (text for text in texts if formats.credentials(text, root, root / KUBERNETES))
    return [*names, *_hosts(usual_server(text) for text in whole if not re.search("tls-server-name|insecure-skip-tls-verify: true", text))]


def _of_etcd(manifest: str, listening: str, advertised: str, *local: str) -> list[str]:
    """Only where it both listens and advertises: a flag alone may be outdated or unused."""
    listens, advertises = (_hosts((flag(manifest, name) or "").split(",")) for name in (listening, advertised))
    return [host for host in listens if host in (*advertises, *local)]


def of(name: str, manifests: Mapping[str, str], root: Path) -> list[str]:
    """Return the names that a certificate needs, by kubeadm's name of it. manifests: the intact ones, by component."""
    if name == "apiserver":
        return _of_api_server(manifests.get(KUBE_APISERVER, ""), root)
    if name == "etcd-server":
        return _of_etcd(manifests.get(ETCD, ""), "listen-client-urls", "advertise-client-urls", "127.0.0.1")
    return _of_etcd(manifests.get(ETCD, ""), "listen-peer-urls", "initial-advertise-peer-urls") if name == "etcd-peer" else []
