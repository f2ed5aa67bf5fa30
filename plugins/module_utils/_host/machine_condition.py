# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What of a machine can keep it from becoming a node: its size, its system, and what others have left on it."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import SEARCH_PATH, Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_if_readable
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.yaml_parser import YamlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.yaml_reader import entries
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import hosts_file
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ETCD_DATA, KUBERNETES, MANIFESTS, STATIC_PODS

HOSTS_FILE = "etc/hosts"
CNI_CONFIGURATION = "etc/cni/net.d"
# Where programs, settings and data are written.
WRITTEN = ("etc", HOSTS_FILE, "usr/bin", "usr/local", "opt", "var/lib")
# Where what a node brings with it lies, as the kubelet counts it: its images, and all else of its own. Then programs, and etcd's data.
PLACES = ("var/lib/containerd", "var/lib/kubelet", "usr/bin", ETCD_DATA, KUBERNETES)
# What the roles node and kubernetes install where it is missing.
PROGRAMS = ("iptables", "mount", "losetup", "modprobe", "crictl", "nft")
# Bytes. A larger file among the manifests is something else, such as an archive.
LARGEST_MANIFEST = 2**18


class Space(TypedDict):
    """A place on a machine's disks, which may not be there yet."""

    path: str
    device: int
    """Places with the same one share their space."""
    size_mb: int
    free_mb: int


class Leftovers(TypedDict):
    """Names in directories that are empty on a new machine."""

    cni: list[str]
    static_pods: list[str]
    etcd: list[str]


class Condition(TypedDict):
    """What a machine is able to carry."""

    processors: int
    systemd: bool
    cgroup_v2: bool
    names: list[str]
    hosts_file_problem: str | None
    read_only: list[str]
    space: list[Space]
    few_inodes: list[str]
    missing_modules: list[str]
    missing_programs: list[str]
    barred: list[str]
    firewall: str
    nameservers: list[str] | None
    machine_id: str
    product_uuid: str
    boot_id: str
    pid_namespace: str
    leftovers: Leftovers
    duplicate_manifests: list[list[str]]


def _text(path: Path) -> str:
    return text_if_readable(path).strip()


def _listed(directory: Path) -> list[str]:
    try:
        return sorted(os.listdir(directory))
    except OSError:
        return []


def nearest(path: Path) -> Path:
    """Return the directory itself, or the nearest one above it that is there: in its file system it will be."""
    return next(parent for parent in (path, *path.parents) if parent.exists())


def _space(root: Path, path: str) -> Space:
    there = nearest(root / path)
    system = os.statvfs(there)
    size, free = (blocks * system.f_frsize // 2**20 for blocks in (system.f_blocks, system.f_bavail))
    return Space(path=f"/{path}", device=os.stat(there).st_dev, size_mb=size, free_mb=free)


def _has_few_inodes(path: Path) -> bool:
    """Tell whether a kubelet finds a file system full of files, with less than 5% free (DefaultEvictionHard); some make inodes as they need them."""
    system = os.statvfs(nearest(path))
    return system.f_favail < system.f_files / 20


def _hosts_file_problem(root: Path) -> str | None:
    path = root / HOSTS_FILE
    return f"is a link to {os.readlink(path)}, which is not there" if path.is_symlink() and not path.exists() else None


def missing_modules(names: Iterable[str], runner: Runner, root: Path) -> list[str]:
    """Return the kernel modules that the running kernel neither has nor could load; 1 is modprobe's answer for those (modprobe(8))."""
    absent = [name for name in names if not (root / "sys/module" / name.replace("-", "_")).exists()]
    return [name for name in absent if runner(["modprobe", "--dry-run", "--quiet", name]).rc == 1]


def missing_programs(root: Path) -> list[str]:
    """Return those of PROGRAMS that a systemd service would not find."""
    return [name for name in PROGRAMS if not any((root / directory.lstrip("/") / name).exists() for directory in SEARCH_PATH.split(":"))]


# What a kubelet sets (setupKernelTunables in pkg/kubelet/cm/container_manager_linux.go), or with protectKernelDefaults only asks for.
KERNEL_DEFAULTS = {"vm.overcommit_memory": 1, "kernel.panic": 10, "kernel.panic_on_oops": 1}


def barred(root: Path) -> list[str]:
    """Return what a container keeps from a kubelet, which then does not start: the kernel's log, and kernel parameters that have other values."""
    settings = {root / "proc/sys" / name.replace(".", "/"): str(value) for name, value in KERNEL_DEFAULTS.items()}
    fixed = [path for path, value in settings.items() if path.exists() and _text(path) != value and not os.access(path, os.W_OK)]
    log = root / "dev/kmsg"
    return [f"/{path.relative_to(root)}" for path in [*([] if log.exists() else [log]), *fixed]]


def firewall(runner: Runner, root: Path) -> str:
    """Return who refuses connections that nobody has allowed: firewalld, ufw, a table of nftables; empty where they are let in."""
    # systemd gives a service a control group as long as it runs.
    if (root / "sys/fs/cgroup/system.slice/firewalld.service").exists():
        return "firewalld"
    if re.search(r"^ENABLED=yes", _text(root / "etc/ufw/ufw.conf"), re.MULTILINE | re.IGNORECASE):
        return "ufw"
    listed = runner(["nft", "list", "chains"]).stdout if (root / "usr/sbin/nft").exists() else ""
    return "nftables" if re.search("hook input [^;]*; *policy drop", listed) else ""


def nameservers(root: Path) -> list[str]:
    """Return the name servers that the cluster's DNS gets from this machine: kubeadm has the kubelet take those of systemd-resolved where that runs."""
    texts = (_text(root / path) for path in ("run/systemd/resolve/resolv.conf", "etc/resolv.conf") if (root / path).exists())
    return re.findall(r"^nameserver\s+(\S+)", next(texts, ""), re.MULTILINE)


def _pid_namespace(root: Path) -> str:
    link = root / "proc/self/ns/pid"
    return re.sub(r"\D", "", os.readlink(link)) if link.is_symlink() else ""


def pod_of(path: Path) -> tuple[str, str] | None:
    """Return the namespace and name of the pod in a file."""
    try:
        text = text_if_readable(path) if path.is_file() and path.stat().st_size < LARGEST_MANIFEST else ""
        fields = {entry.path: entry.value for entry in reversed(entries(text))}
    except (OSError, YamlError):
        return None
    name = fields.get(("metadata", "name"))
    return (fields.get(("metadata", "namespace")) or "default", name) if name and fields.get(("kind",)) == "Pod" else None


def duplicate_manifests(names: Sequence[str], root: Path) -> list[list[str]]:
    """Return the groups of files that define the same static pod. The kubelet reads them whatever their suffix, and keeps the last (config/file.go)."""
    if set(names) <= {f"{component}.yaml" for component in STATIC_PODS}:
        return []
    files: dict[tuple[str, str] | None, list[str]] = {}
    for name in names:
        files.setdefault(pod_of(root / MANIFESTS / name), []).append(name)
    return [group for pod, group in files.items() if pod and len(group) > 1]


def read_condition(kernel_modules: Iterable[str], hostname: str, runner: Runner, root: Path) -> Condition:
    """Read a machine."""
    in_container = (root / "run/systemd/container").exists()
    manifests = [name for name in _listed(root / MANIFESTS) if not name.startswith(".")]
    return Condition(
        processors=len(os.sched_getaffinity(0)),
        # sd_booted(3)
        systemd=(root / "run/systemd/system").is_dir(),
        cgroup_v2=(root / "sys/fs/cgroup/cgroup.controllers").exists(),
        names=sorted(hosts_file.own_names(_text(root / HOSTS_FILE), hostname)),
        hosts_file_problem=_hosts_file_problem(root),
        # Of root, access(2) refuses nothing but what is mounted read-only or immutable.
        read_only=[f"/{path}" for path in WRITTEN if (root / path).exists() and not os.access(root / path, os.W_OK)],
        space=[_space(root, path) for path in PLACES],
        few_inodes=[f"/{path}" for path in PLACES[:2] if _has_few_inodes(root / path)],
        missing_modules=missing_modules(kernel_modules, runner, root),
        missing_programs=missing_programs(root),
        barred=barred(root) if in_container else [],
        firewall=firewall(runner, root),
        # A container runtime answers names at an address of the container's own, and so nothing is known.
        nameservers=None if in_container else nameservers(root),
        machine_id=_text(root / "etc/machine-id"),
        # A container shows that of its host.
        product_uuid="" if in_container else _text(root / "sys/class/dmi/id/product_uuid").lower(),
        boot_id=_text(root / "proc/sys/kernel/random/boot_id"),
        pid_namespace=_pid_namespace(root),
        leftovers=Leftovers(
            cni=[name for name in _listed(root / CNI_CONFIGURATION) if re.search(r"\.(conf|conflist|json)$", name)],
            static_pods=manifests,
            etcd=_listed(root / ETCD_DATA),
        ),
        duplicate_manifests=duplicate_manifests(manifests, root),
    )
