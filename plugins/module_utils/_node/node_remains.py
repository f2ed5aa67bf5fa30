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

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.pod_networks import POD_NETWORKS
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.restored_node import BEGUN, KEPT, RECORD, STAGED
from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.unit_files import PROPERTIES, unit_properties
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import AUTHORITIES, RETIRED, read_authorities
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.issuing import authority_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.key_pairs import public_blocks
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.node_certificates import PLACES
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import STANDALONE_KUBELET
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeconfig_copies
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.leftovers.storage import Storage
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import (
    CA_CERTIFICATE,
    ETCD_DATA,
    KUBERNETES,
    PKI,
    ROTATION,
    certificates_dir,
    located,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.settings_files import HAPROXY_CERTIFICATES, MODULES, SYSCTLS, UPLOAD_SETTINGS
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.daemons import NEEDRESTART, UNATTENDED_UPGRADES
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.dnf_automatic import AUTOMATIC

SYSTEMD = "etc/systemd/system"
KUBELET = "kubelet.service"
KUBELET_DATA = "var/lib/kubelet"
# Which endpoint a change of it began with.
ENDPOINT_RECORD = "var/lib/quorum.kubeadm/endpoint-change.json"
# A reset removes the first as a whole, and of the second only what the table says.
STATE, STORE = "var/lib/quorum-kubeadm", "var/lib/quorum.kubeadm"
# What the machines that have left had of the cluster, and such an archive on its way.
HANDED_OVER, IN_TRANSIT = f"{STORE}/removed-nodes", f"{STORE}/leaving-*.tar.gz"
POD_LOGS = ("var/log/pods", "var/log/containers", "var/log/calico")
FORWARDER_SETTINGS = (f"{SYSTEMD}/haproxy.service.d/quorum-forwarder.conf", "etc/haproxy/forwarder.nft", "etc/haproxy/forwarder.cfg")


class Stored(NamedTuple):
    """A row of the table. `paths` has glob patterns, separated by spaces; each includes what is below it, unless another row names that."""

    paths: str
    purpose: str
    bound: str = "fixed"
    secret: bool = False


# Everything that is left on a host, by who removes it. `make tables` makes docs/reference/stored-files.md of it.
# A reset deletes whatever matches under "pod network", "node" and its own proxies. "kubeadm", "own step" and "lines" describe what its other steps do.
STORED = {
    "kubeadm": (
        Stored(KUBERNETES, "keys, kubeconfigs, manifests, patches, the API server's files, records of unfinished steps", secret=True),
        Stored(f"{KUBERNETES}/tmp", "kubeadm's copies of manifests and etcd's data", "**grows** by etcd's data with each failed upgrade", secret=True),
        Stored(f"{KUBERNETES}/quorum.kubeadm/manifests-before-upgrade", "what `rollback` reads", "**grows** by four small files an upgrade", secret=True),
        Stored(KUBELET_DATA, "the kubelet's settings and keys, volumes of pods", "the node's pods", secret=True),
        Stored(ETCD_DATA, "etcd's data", "etcd's quota", secret=True),
        Stored(f"{ETCD_DATA}/before-repair-*", "what a repair of etcd replaced", "**grows** by etcd's data with each rebuild", secret=True),
    ),
    "pod network": (
        Stored("var/lib/cni", "addresses of pods", "the node's pods"),
        *(Stored(" ".join(row.files), f"state of {row.title}", "the node's pods") for row in POD_NETWORKS.values()),
        # Whoever joins another pod network would still get pods of this one.
        Stored("etc/cni/net.d/*", "configuration of the pod network, Calico's token", secret=True),
    ),
    "node": (
        Stored(STATE, "settings and status of services, records of visits, shutdowns and measuring clients", "the last run of each"),
        Stored(f"{STATE}/api-health/client.pem {STATE}/answers-before-visit.json", "credentials for checks of the API server", secret=True),
        Stored(f"{UPLOAD_SETTINGS} {STATE}/snapshot-uploads/staging", "the bucket's login, the archive being uploaded", "one archive", secret=True),
        Stored("root/.kube/.config.quorum etc/haproxy/.trial-????????", "temporary copies", "one for each killed run", secret=True),
        Stored(IN_TRANSIT, "the files of a leaving machine on their way", "one archive", secret=True),
        Stored(STAGED, "keys and data of a restore under way", "one snapshot", secret=True),
        Stored(f"{BEGUN} {RECORD} {ENDPOINT_RECORD}", "records of an unfinished restore or change of the endpoint"),
        Stored("run/quorum.kubeadm.repair run/quorum.kubeadm.repaired", "lock and pending restarts of a repair"),
        Stored("run/quorum-kubeadm run/quorum-renewal", "the proxy's state, the mark that keeps an API server out of HAProxy"),
        Stored(f"{STORE}/metrics/etcd_snapshots.prom var/lib/systemd/timers/stamp-quorum-*", "when the timers last ran"),
        Stored(f"{STORE}/archived.json {STORE}/proofs.json", "when `snapshot` last wrote an archive, and a backup was last proven"),
        Stored(f"usr/local/libexec/quorum-kubeadm {SYSTEMD}/quorum-*", "the collection's services and timers, Helm"),
        Stored(" ".join((*FORWARDER_SETTINGS, "run/quorum-forwarder")), "the configuration, packet rules and state of the forwarded ports"),
        Stored(f"{SYSTEMD}/{KUBELET}.d/20-quorum-kubeadm.conf {STANDALONE_KUBELET}", "the kubelet's drop-ins for the API server and etcd"),
        Stored(f"{SYSTEMD}/{KUBELET}.d/25-quorum-kubeadm-heartbeat.conf", "the kubelet's settings for `cluster_node_loss_budget`"),
        Stored(f"{SYSTEMD}/cri*-.scope.d/quorum-shutdown.conf", "keeps containers running during an orderly shutdown"),
        Stored(f"{MODULES} etc/sysctl.d/00-00-quorum-kubeadm.conf etc/sysctl.d/zzzz-quorum-kubeadm.conf {SYSCTLS}", "kernel modules and parameters"),
        Stored("etc/NetworkManager/conf.d/90-quorum-kubeadm.conf", "keeps NetworkManager off the pods' interfaces"),
        Stored("etc/systemd/network/05-quorum-kubeadm.network etc/systemd/networkd.conf.d/90-quorum-kubeadm.conf", "the same for systemd-networkd"),
        Stored(f"{NEEDRESTART} {UNATTENDED_UPGRADES}", "keep system updates from restarting daemons"),
    ),
    # By the last file of each, a host tells that the daemon is ours.
    "haproxy": (
        Stored("etc/haproxy/haproxy.cfg etc/haproxy/kubernetes-*", "HAProxy's configuration and certificates", secret=True),
        Stored(f"{SYSTEMD}/haproxy.service.d/quorum-kubeadm.conf", "HAProxy's drop-in"),
    ),
    "keepalived": (Stored(f"etc/keepalived/keepalived.conf {SYSTEMD}/keepalived.service.d/quorum-kubeadm.conf", "keepalived's configuration and drop-in"),),
    "own step": (
        Stored(" ".join(kubeconfig_copies.PLACES), "copies of `admin.conf`; other kubeconfigs stay", secret=True),
        Stored(f"{STORE}/held-during-reset", "your files during a restore or join; a reset moves them to `removed-static-pods`", "one copy", secret=True),
        Stored("etc/quorum-kubeadm.nft etc/firewalld/policies/quorum-*.xml", "firewall rules"),
        Stored(" ".join(f"{SYSTEMD}/*.wants/{unit}" for unit in ("quorum-*", KUBELET, "haproxy.service", "keepalived.service")), "start units at boot"),
    ),
    "lines": (
        Stored("etc/hosts etc/cloud/templates/hosts.*.tmpl etc/ufw/user*.rules", "names of the nodes and the endpoint, ufw's rules", "the hosts"),
        Stored(AUTOMATIC, "keeps dnf-automatic from updating daemons"),
    ),
    # No patterns here: the role node_reset passes these to the module `file`.
    "software": (
        Stored("usr/bin/kubelet usr/bin/kubeadm usr/bin/kubectl usr/bin/crictl opt/cni/bin", "programs of Kubernetes"),
        Stored("usr/bin/kubelet.new usr/bin/kubectl.new", "programs of an upgrade that has not reached the node"),
        Stored("usr/local/bin/containerd usr/local/bin/containerd-shim-runc-v2 usr/local/bin/ctr usr/local/bin/runc", "containerd of a bundle"),
        Stored(f"{SYSTEMD}/{KUBELET} {SYSTEMD}/{KUBELET}.d {SYSTEMD}/containerd.service {SYSTEMD}/containerd.service.d/quorum-kubeadm.conf", "units"),
        # Not conf.d, where others have written theirs.
        Stored("etc/containerd/config.toml etc/crictl.yaml", "configuration of containerd, and of crictl unless it is yours"),
        Stored("etc/containerd/proxy.env etc/containerd/certs.d", "containerd's HTTP proxy and registry mirrors", secret=True),
        Stored("etc/apt/sources.list.d/kubernetes.sources etc/apt/keyrings/kubernetes.asc", "Kubernetes' repository"),
        Stored("etc/apt/sources.list.d/containerd.sources etc/apt/keyrings/containerd.asc", "containerd's repository"),
        Stored("etc/yum.repos.d/kubernetes.repo etc/yum.repos.d/containerd.repo", "the same for DNF, with their logins", secret=True),
        Stored("etc/apt/auth.conf.d/quorum-kubeadm-kubernetes.conf etc/apt/auth.conf.d/quorum-kubeadm-containerd.conf", "their logins for APT", secret=True),
        Stored("var/lib/containerd", "images, containers and their environment", "the kubelet's garbage collection", secret=True),
    ),
    "boot": (
        Stored("run/quorum.kubeadm.bytecode", "[compiled modules](../design/speed.md#the-bytecode-cache)", "a few MB a version"),
        Stored("run/quorum.kubeadm*.lock run/quorum.kubeadm.listener.* run/quorum.kubeadm.etcdutl run/quorum.kubeadm.rules", "locks and work files"),
        Stored("run/quorum.kubeadm.sandbox run/quorum.kubeadm.kube-apiserver", "mount points of a sandbox, which hold no data"),
        Stored("run/quorum-api-health.asked", "until when the health reporter expects its next check"),
        Stored("run/quorum-drill", "records of the drill", "the drills since the boot"),
        Stored("run/helm-*", "Helm's values and logins, while it runs", "one for each killed run", secret=True),
        Stored("run/containerd", "state of containers", "the node's pods", secret=True),
        Stored("run/netns run/nri run/xtables.lock run/haproxy* run/keepalived* run/vrrp.pid", "namespaces, sockets and process IDs", "the node's pods"),
    ),
    # From a machine that leaves a living cluster, the secret rows below /var go too: see leftovers/search.py.
    "owner": (
        Stored(f"{STORE}/snapshots", "snapshots of etcd", "`timer-*`: 10% of the disk by default; [those of upgrades](#snapshots-of-upgrades)", secret=True),
        Stored(KEPT, "what a restore replaced", "**grows** by etcd's data and `/etc/kubernetes` with each restore", secret=True),
        Stored(f"{STORE}/removed-static-pods", "your static pods, what they mount, your files of the kubelet", "**grows** with each reset", secret=True),
        Stored(f"{STORE}/backups", "[replaced files](../configuration/manual-changes.md)", "**grows** by a small file for each content", secret=True),
        Stored(HANDED_OVER, "[the files of removed machines](../operations/nodes.md#what-the-machine-keeps)", "**grows** with each removal", secret=True),
        Stored(f"{STORE}/checksums", "tell the collection's files from your edits", "four for each file"),
        Stored(f"{STORE}-programs", "programs without packages that an upgrade replaced", "the first version, and the last two"),
        Stored("var/cache/quorum.kubeadm-packages", "packages of a bundle", "until their installation succeeds"),
        Stored("usr/local/.helm-*", "a temporary Helm, while it runs", "one for each killed run"),
        Stored(" ".join(POD_LOGS), "logs of pods and of Calico's CNI plugin", "their writers' rotation", secret=True),
        Stored("var/log/kubernetes/audit", "the audit log", "11 files of 100 MB, 30 days", secret=True),
        Stored("etc/apt/apt.conf.d/99quorum-kubeadm-proxy etc/dnf/dnf.conf", "the package manager's HTTP proxy, which the host may still need", secret=True),
        Stored(f"etc/fstab {SYSTEMD}/swap.target {SYSTEMD}/zram*.service {SYSTEMD}/dphys-swapfile.service", "swap stays off: commented lines, masked units"),
        Stored(f"{SYSTEMD}/*.wants/containerd.service", "starts containerd at boot, until it is uninstalled"),
        Stored("root/.kube/cache .kube/cache", "kubectl's cache, of runs and of services", "the API servers asked"),
        Stored("opt/containerd usr/lib/modules usr/libexec/kubernetes var/lib/haproxy", "directories that the daemons create if they are missing"),
        Stored("etc/haproxy/*.dpkg-dist etc/networks usr/sbin/*tables* var/lib/ucf", "what the installation of Debian's packages adds to their files"),
    ),
}


def removed_by(remover: str) -> tuple[str, ...]:
    """Return the patterns under a key of the table, relative to the root directory, without those that go with a directory above them."""
    patterns = [pattern.lstrip("/") for row in STORED[remover] for pattern in row.paths.split()]
    return tuple(pattern for pattern in patterns if not any(pattern.startswith(f"{above}/") for above in patterns))


FILES, POD_NETWORK_FILES = removed_by("node"), removed_by("pod network")
# HAProxy stops first: it hands the endpoint's address over.
PROXIES = {f"{name}.service": removed_by(name) for name in ("haproxy", "keepalived")}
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


def files(root: Path, given: Sequence[str] = ()) -> list[Path]:
    """Return the files and directories that go, those given among them."""
    of_proxies = [path for unit in own_proxies(root) for path in PROXIES[unit]]
    patterns = [*FILES, *(path.lstrip("/") for path in given), *of_proxies]
    # The other API servers may read the same file.
    shared = [path for path in _found(root, (path.lstrip("/") for path in given)) if not Storage(root).is_own(path)]
    # What a killed write has left is as secret as its target.
    temporary = [str(path.parent / atomic.HIDDEN.format(path.name)) for path in map(Path, patterns) if path.name != "**"]
    return [*files_of_pod_network(root), *(path for path in _found(root, [*temporary, *patterns]) if path not in shared)]


def backup_directory(root: Path) -> Path:
    """Return where the backups of replaced files are."""
    return root / backups.DIRECTORY.relative_to("/") / backups.BACKUPS


def own_authorities(root: Path) -> str:
    """Return the CAs that the host's cluster has or had."""
    return "\n".join(text_of(located(root, path)) for path in (CA_CERTIFICATE, RETIRED))


def backed_up_credentials(root: Path) -> list[Path]:
    """Return the backups of the cluster's own keys and logins. Those of other files stay, since they may be the owner's only copy."""
    directory, pki = backup_directory(root), root / certificates_dir(root)

    def backups_of(patterns: Iterable[str]) -> list[Path]:
        # A killed run leaves the second.
        return _found(directory, [f"{pattern}.{'[0-9a-f]' * 8}{end}" for pattern in patterns for end in ("", ".new")])

    # A backup has the path that links lead to.
    places = [PKI, *(glob.escape(str(path.relative_to(root))) for path in (pki, pki.resolve()) if path.is_relative_to(root))]
    own = backups_of(pattern.replace(PKI, place) for pattern in OWN_SECRETS for place in places)
    authorities = own_authorities(root)
    copies = [path for path in backups_of(kubeconfig_copies.PLACES) if kubeconfig_copies.is_only_for(text_of(path), authorities)]
    # The rest of what the collection keeps there is its own too.
    others = [path for path in backups_of([f"{STATE}/**/*"]) if _may_be_secret(path)]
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
