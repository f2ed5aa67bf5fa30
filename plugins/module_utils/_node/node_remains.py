# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What Kubernetes, a pod network and this collection leave on a host: by looking, so that it can go, and so that a second look finds nothing."""

from __future__ import annotations

import glob
import ipaddress
import json
import re
from pathlib import Path
from typing import Any, Iterable, Iterator, Mapping, NamedTuple, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.pod_networks import POD_NETWORKS
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.issuing import authority_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_certificates import PLACES
from ansible_collections.quorum.kubeadm.plugins.module_utils._pki.key_pairs import public_blocks
from ansible_collections.quorum.kubeadm.plugins.module_utils._state import backups, kubeconfig_copies
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.authorities import AUTHORITIES, RETIRED, read_authorities
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.node_state import (
    CA_CERTIFICATE,
    ETCD_DATA,
    KUBERNETES,
    PKI,
    ROTATION,
    certificates_dir,
    located,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.settings_files import HAPROXY_CERTIFICATES, UPLOAD_SETTINGS
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.restored_node import BEGUN, KEPT, RECORD, STAGED
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.unit_files import PROPERTIES, unit_properties
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.daemons import NEEDRESTART, UNATTENDED_UPGRADES
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.etcd_facts import STANDALONE_KUBELET

SYSTEMD = "etc/systemd/system"
KUBELET = "kubelet.service"
KUBELET_DATA = "var/lib/kubelet"
# Units of the system's packages that the roles haproxy and keepalived configure, each with the files of it; by the last one a host tells that they are
# ours. HAProxy stops first: it hands the endpoint's address over.
PROXIES = {
    "haproxy.service": ("etc/haproxy/haproxy.cfg", "etc/haproxy/kubernetes-*", f"{SYSTEMD}/haproxy.service.d/quorum-kubeadm.conf"),
    "keepalived.service": ("etc/keepalived/keepalived.conf", f"{SYSTEMD}/keepalived.service.d/quorum-kubeadm.conf"),
}
# Patterns of what a pod network leaves.
POD_NETWORK_FILES = (
    "var/lib/cni",
    *(pattern for row in POD_NETWORKS.values() for pattern in row.files),
    # Whoever joins another pod network would still get pods of this one.
    "etc/cni/net.d/*",
)
# Which endpoint a change of it began with.
ENDPOINT_RECORD = "var/lib/quorum.kubeadm/endpoint-change.json"
# Patterns of what else is there for a node alone. What belongs to programs, such as the kubelet's unit and containerd's configuration, stays with them.
FILES = (
    "run/quorum-kubeadm",
    "var/lib/quorum-kubeadm",
    ENDPOINT_RECORD,
    # Keys and data that a restore began with which was killed.
    *(place.lstrip("/") for place in (STAGED, BEGUN, RECORD)),
    "usr/local/libexec/quorum-kubeadm",
    f"{SYSTEMD}/{KUBELET}.d/20-quorum-kubeadm.conf",
    STANDALONE_KUBELET,
    "etc/modules-load.d/quorum-kubeadm.conf",
    "etc/sysctl.d/00-00-quorum-kubeadm.conf",
    "etc/sysctl.d/99-zz-quorum-kubeadm.conf",
    "etc/NetworkManager/conf.d/90-quorum-kubeadm.conf",
    NEEDRESTART,
    UNATTENDED_UPGRADES,
)
# Patterns of the credentials of kubeadm, the kubelet and this collection. Not the keys of encryption at rest: the snapshots that stay need them.
OWN_SECRETS = (
    *(f"{KUBERNETES}/{name}.conf" for name in ("admin", "super-admin", "kubelet", "bootstrap-kubelet", "controller-manager", "scheduler")),
    *(place.path.replace(".crt", ".key") for place in PLACES if not place.kubelets),
    *(one.key for one in AUTHORITIES.values()),
    f"{ROTATION}/*.key",
    f"{KUBELET_DATA}/pki/kubelet*.pem",
    f"{KUBELET_DATA}/pki/kubelet.key",
    *(path.lstrip("/") for path in (*HAPROXY_CERTIFICATES.values(), UPLOAD_SETTINGS)),
)
CREDENTIAL = re.compile(r"PRIVATE KEY-----|client-key-data|EncryptionConfiguration")
# Also kube-proxy's for IPVS, NodeLocal DNSCache's, and those of Weave Net and kube-router.
INTERFACES = re.compile("|".join([*(row.interfaces for row in POD_NETWORKS.values()), "kube-ipvs0|nodelocaldns|weave|kube-bridge"]))

Network = Any  # ipaddress' classes for the two families have no common one that is public


class Route(NamedTuple):
    """A route of the main table."""

    family: str
    destination: str


def networks(subnets: Iterable[str]) -> list[Network]:
    """Return the pod networks; raise ValueError for what is none."""
    return [ipaddress.ip_network(subnet) for subnet in subnets]


def _inside(address: str, subnets: Iterable[Network]) -> bool:
    try:
        found: Any = ipaddress.ip_network(address, strict=False)
    except ValueError:  # `default`
        return False
    return any(found.version == subnet.version and found.subnet_of(subnet) for subnet in subnets)


def interfaces(shown: str, subnets: Sequence[Network]) -> list[str]:
    """Return the interfaces of pod networks, out of what ``ip -json -details address`` prints: by their names, or by an address of the pods' on one that is
    no hardware."""

    def has_pods_address(link: Mapping[str, Any]) -> bool:
        return "linkinfo" in link and any(_inside(address["local"], subnets) for address in link.get("addr_info", []) if "local" in address)

    links = [link for link in json.loads(shown or "[]") if "ifname" in link]
    return [link["ifname"] for link in links if INTERFACES.fullmatch(link["ifname"]) or has_pods_address(link)]


def routes(shown: Mapping[str, str], subnets: Sequence[Network]) -> list[Route]:
    """Return the routes into pod networks, out of what ``ip -json route`` prints for each family, ``-4`` and ``-6``."""
    return [Route(family, one["dst"]) for family, text in shown.items() for one in json.loads(text or "[]") if _inside(one["dst"], subnets)]


def _lease_directories(root: Path) -> Iterator[str]:
    """Yield where the CNI plugin host-local keeps the addresses that pods have, when that is no usual place."""
    for path in sorted((root / "etc/cni/net.d").glob("*.conf*")):
        try:
            configuration = json.loads(path.read_text(encoding="utf-8"))
            plugins = configuration.get("plugins", [configuration])
            kept = [plugin.get("ipam", {}).get("dataDir") for plugin in plugins]
        except (OSError, ValueError, AttributeError):  # somebody else's
            continue
        yield from (directory.lstrip("/") for directory in kept if directory and re.match(r"/(run|var/lib|var/run)/[^./]", directory))


def own_proxies(root: Path) -> list[str]:
    """Return the units of HAProxy and keepalived where this collection has configured them."""
    return [unit for unit, paths in PROXIES.items() if (root / paths[-1]).exists()]


def _found(root: Path, patterns: Iterable[str]) -> list[Path]:
    return list(dict.fromkeys(path for pattern in patterns for path in sorted(root.glob(pattern))))


def files_of_pod_network(root: Path) -> list[Path]:
    """Return the files and directories that a pod network has left."""
    return _found(root, [*_lease_directories(root), *POD_NETWORK_FILES])


def files(root: Path, given: Iterable[str] = ()) -> list[Path]:
    """Return the files and directories that go, those given among them."""
    of_proxies = [path for unit in own_proxies(root) for path in PROXIES[unit]]
    return [*files_of_pod_network(root), *_found(root, [*FILES, *(path.lstrip("/") for path in given), f"{SYSTEMD}/quorum-*", *of_proxies])]


def backup_directory(root: Path) -> Path:
    """Return where the backups of replaced files are."""
    return root / backups.DIRECTORY.relative_to("/") / backups.BACKUPS


def backed_up_credentials(root: Path) -> list[Path]:
    """Return the backups of the cluster's own keys and logins. Those of other files stay, since they may be the owner's only copy."""
    directory, pki = backup_directory(root), root / certificates_dir(root)

    def backups_of(patterns: Iterable[str]) -> list[Path]:
        # A killed run leaves the second.
        return _found(directory, [f"{pattern}.{'[0-9a-f]' * 8}{end}" for pattern in patterns for end in ("", ".new")])

    # A backup has the path that links lead to.
    places = [PKI, *(glob.escape(str(path.relative_to(root))) for path in (pki, pki.resolve()) if path.is_relative_to(root))]
    own = backups_of(pattern.replace(PKI, place) for pattern in OWN_SECRETS for place in places)
    authorities = "\n".join(text_of(located(root, path)) for path in (CA_CERTIFICATE, RETIRED))
    copies = [path for path in backups_of(kubeconfig_copies.PLACES) if kubeconfig_copies.is_only_for(text_of(path), authorities)]
    # The rest of what the collection keeps there is its own too.
    others = [path for path in backups_of(["var/lib/quorum-kubeadm/**/*"]) if _may_be_secret(path)]
    return [path for path in dict.fromkeys([*own, *copies, *others]) if path.is_file()]


def _may_be_secret(path: Path) -> bool:
    return path.is_file() and (not path.stat().st_mode & 0o004 or bool(CREDENTIAL.search(text_of(path))))


def backups_with_secrets(root: Path) -> list[Path]:
    """Return the backups that have a key, or that not everybody may read."""
    return [path for path in _found(backup_directory(root), ["**/*"]) if _may_be_secret(path)]


def replaced_credentials(root: Path) -> list[Path]:
    """Return the keys and kubeconfigs that a restore has set aside, of the authorities that are still trusted. Its data and their encryption keys stay."""
    found, trusted = [], read_authorities(root)["trusted"]
    for copy in _found(root, [f"{KEPT.lstrip('/')}/*/kubernetes"]):
        for name, one in AUTHORITIES.items():
            if set(public_blocks(text_of(copy / Path(one.trusted).relative_to(KUBERNETES)))).isdisjoint(public_blocks(trusted.get(name, ""))):
                continue
            signed = [place.path for place in PLACES if not (place.authority or place.kubelets) and f"{PKI}/{authority_of(place.name)}.crt" == one.trusted]
            patterns = [one.key, f"{ROTATION}/*.key", *(path.replace(".crt", ".key") for path in signed)]
            found += _found(copy, [str(Path(pattern).relative_to(KUBERNETES)) for pattern in patterns])
    return list(dict.fromkeys(found))


def mounts_in(root: Path, paths: Sequence[Path]) -> list[Path]:
    """Return the mount points at or below these paths, the latest first. Calico mounts the host's cgroups at /run/calico/cgroup."""
    table = root / "proc/self/mounts"
    points = [root / line.split()[1].lstrip("/") for line in table.read_text(errors="replace").splitlines()] if paths and table.exists() else []
    return [point for point in reversed(points) if any(point.is_relative_to(path) for path in paths)]


def has_node(root: Path) -> bool:
    """Tell whether there is any file of a node; packages leave empty directories."""
    return any(not path.is_dir() for directory in (KUBERNETES, KUBELET_DATA, ETCD_DATA) for path in (root / directory).rglob("*"))


def to_be_stopped(runner: Runner, units: Sequence[str]) -> list[str]:
    """Return those of the units that run, or would after a reboot."""
    shown = unit_properties(runner(["systemctl", "show", f"--property={PROPERTIES}", *units]).stdout) if units else []
    return [unit["Id"] for unit in shown if unit.get("ActiveState") not in ("inactive", "failed") or unit.get("UnitFileState") == "enabled"]
