# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files from which the settings of a host can be read back: the collection's own, and those by which other software is recognised."""

from __future__ import annotations

from pathlib import Path
from typing import Iterable, Optional, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._host import firewall
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_FILES, KUBERNETES, MANIFESTS, PATCHES
from ansible_collections.quorum.kubeadm.plugins.module_utils._software import registries

HOSTS = "/etc/hosts"
HAPROXY, KEEPALIVED = "/etc/haproxy/haproxy.cfg", "/etc/keepalived/keepalived.conf"
HAPROXY_CERTIFICATES = {"statistics_certificate": "/etc/haproxy/kubernetes-statistics.pem", "proxy_check_certificate": "/etc/haproxy/kubernetes-check.pem"}
HEALTH_REPORTER = "/etc/systemd/system/quorum-api-health.service"
SNAPSHOT_SERVICE, SNAPSHOT_TIMER = (f"/etc/systemd/system/quorum-etcd-snapshots.{kind}" for kind in ("service", "timer"))
UPLOAD_SETTINGS = "/var/lib/quorum-kubeadm/snapshot-uploads/settings.json"
RENEWAL_SETTINGS = "/var/lib/quorum-kubeadm/renewal/settings.json"
METRICS_UNIT, METRICS_NETWORKS = "/etc/systemd/system/quorum-metrics.service", "/var/lib/quorum-kubeadm/metrics-networks"
KUBELET_UNIT, CONTAINERD_UNIT = (f"/etc/systemd/system/{name}.service" for name in ("kubelet", "containerd"))
MODULES, SYSCTLS = "/etc/modules-load.d/quorum-kubeadm.conf", "/etc/sysctl.d/99-zz-quorum-kubeadm.conf"
HTTP_PROXY = "/etc/containerd/proxy.env"
POD_NETWORKS = "/etc/cni/net.d"
REPOSITORIES = ("/etc/apt/sources.list.d", "/etc/yum.repos.d")
APT_LOGINS = "/etc/apt/auth.conf.d"
KUBESPRAY = f"/{KUBERNETES}/kubelet.env"
PATTERNS = (
    *(HOSTS, HAPROXY, KEEPALIVED, *HAPROXY_CERTIFICATES.values(), HEALTH_REPORTER, SNAPSHOT_SERVICE, SNAPSHOT_TIMER),
    *(KUBELET_UNIT, CONTAINERD_UNIT, MODULES, SYSCTLS, HTTP_PROXY, KUBESPRAY, UPLOAD_SETTINGS, RENEWAL_SETTINGS, METRICS_NETWORKS),
    *(firewall.RULES, *firewall.POLICIES.values(), *firewall.UFW_RULES),
    *(f"/{directory}/*" for directory in (MANIFESTS, API_SERVER_FILES, PATCHES)),
    *(f"{directory}/*" for directory in (POD_NETWORKS, *REPOSITORIES)),
    f"{registries.DIRECTORY}/*/*",
    f"{APT_LOGINS}/quorum-kubeadm-*",
)
# In bytes. No setting is that long.
LARGEST = 1024 * 1024


class File(TypedDict):
    """A file on a host."""

    content: Optional[str]
    """None if it is not UTF-8 text, or larger than LARGEST."""
    mode: str


def _file(path: Path) -> File:
    status = path.stat()
    try:
        content = path.read_bytes().decode("utf-8") if status.st_size <= LARGEST else None
    except UnicodeDecodeError:
        content = None
    return File(content=content, mode=f"{status.st_mode & 0o777:04o}")


def read_files(root: Path, others: Iterable[str] = ()) -> dict[str, File]:
    """Return the regular files that match PATTERNS, and those of `others`, by their paths on the host."""
    paths = [*(path for pattern in PATTERNS for path in sorted(root.glob(pattern.lstrip("/")))), *(root / path.lstrip("/") for path in others)]
    return {f"/{path.relative_to(root)}": _file(path) for path in paths if path.is_file()}
