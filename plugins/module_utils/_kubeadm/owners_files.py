# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The owner's static pods and files in the directories that `kubeadm reset` empties. Such a pod may serve the endpoint."""

from __future__ import annotations

import contextlib
import os
import re
import shutil
from pathlib import Path
from typing import Iterable, Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic, yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_if_readable
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups, pod_processes
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.machine_condition import pod_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import KUBERNETES, MANIFESTS, PKI, STATIC_PODS, SUPER_ADMIN_KUBECONFIG

# Has the files during a reset, so that the run after a killed one finds them.
HELD = "var/lib/quorum.kubeadm/held-during-reset"
KUBELET = "var/lib/kubelet"
# Where the kubelet reads registry logins and seccomp profiles.
KUBELET_READS = ("config.json", ".dockercfg", "seccomp")
KUBELET_FLAGS = (f"{KUBELET}/kubeadm-flags.env", "etc/default/kubelet", "etc/sysconfig/kubelet")
CREDENTIAL_PROVIDER = re.compile(rf"--image-credential-provider-(?:config|bin-dir)[= ]/{KUBELET}/(\w[^\s\"']*)")
# Seconds, as for a pod by default.
GRACE_PERIOD = 30.0
# What kubeadm, the kubelet and this collection create.
GENERATED = re.compile(
    rf"{KUBERNETES}/((admin|super-admin|kubelet|bootstrap-kubelet|controller-manager|scheduler)\.conf|api-server|quorum\.kubeadm|tmp|manifests)(/.*)?"
    rf"|{PKI}/((ca|ca-chain|retired-cas|sa|apiserver|apiserver-(etcd|kubelet)-client|front-proxy-(ca|client)|etcd/(ca|server|peer|healthcheck-client))"
    r"\.(crt|key|pub)|rotation/.*|quorum\.kubeadm.*|(etcd/)?\..*)"
    rf"|{KUBELET}/((pods|pki|plugins|plugins_registry|device-plugins|pod-resources)(/.*)?|(instance-)?config\.yaml|kubeadm-flags\.env|\w+_state)"
)


def manifests(root: Path) -> list[Path]:
    """Return the manifests that are not kubeadm's. A copy of one of those, such as etcd.yaml.bak, would start the old component again."""
    names, pods = {f"{name}.yaml" for name in STATIC_PODS}, {("kube-system", name) for name in STATIC_PODS}
    return [path for path in sorted((root / MANIFESTS).glob("[!.]*")) if path.is_file() and path.name not in names and pod_of(path) not in pods]


def stop_pods(runner: Runner, root: Path) -> None:
    """Let the owner's static pods end in order. `kubeadm reset` kills them, and a killed kube-vip or keepalived leaves its address on the interface."""
    # The kubelet appends the node's name.
    prefixes = tuple(f"{pod[1]}-" for pod in map(pod_of, manifests(root)) if pod)
    pods = {uid: name for uid, name in pod_processes.known_pods(root).items() if name.startswith(prefixes)}
    if pods:
        runner(["systemctl", "stop", "kubelet.service"])
        pod_processes.terminate(pods, root, GRACE_PERIOD)


def mounted(manifest: Path, root: Path) -> list[Path]:
    """Return the paths of the host that a static pod mounts."""
    entries = yaml_reader.scalars(text_if_readable(manifest))
    return [root / os.path.normpath(entry.value).lstrip("/") for entry in entries if entry.path[-2:] == ("hostPath", "path")]


def _files(path: Path, root: Path) -> Iterator[Path]:
    if GENERATED.fullmatch(str(path.relative_to(root))):
        return
    if path.is_symlink() or path.is_file():
        yield path
    elif path.is_dir():
        yield from (file for entry in sorted(path.iterdir()) for file in _files(entry, root))


def of_static_pods(root: Path) -> list[Path]:
    """Return the owner's manifests, and the owner's files that they mount from the directories of Kubernetes."""
    pods = manifests(root)
    # Who mounts all of the kubelet's directory wants the volumes of pods.
    mounts = [path for pod in pods for path in mounted(pod, root) if path.is_relative_to(root / KUBERNETES) or root / KUBELET in path.parents]
    return list(dict.fromkeys([*pods, *(file for path in mounts for file in _files(path, root))]))


def of_kubelet(root: Path) -> list[Path]:
    """Return the owner's files that the kubelet reads from its directory."""
    named = [name for flags in KUBELET_FLAGS for name in CREDENTIAL_PROVIDER.findall(text_if_readable(root / flags))]
    return list(dict.fromkeys(file for name in (*KUBELET_READS, *named) for file in _files(root / KUBELET / name, root)))


def copy(files: Iterable[Path], source: Path, target: Path) -> None:
    """Copy files to the same paths below another directory, each in one step, with their owners and modes and those of their directories."""
    for file in files:
        relative = file.relative_to(source)
        for directory in reversed(relative.parents):
            if not (target / directory).exists():
                (target / directory).mkdir(mode=0o700, parents=True)
                if directory.name:
                    _like(source / directory, target / directory)
        if file.is_symlink():
            atomic.link(target / relative, os.readlink(file))
        else:
            backups.copy(file, target / relative)


def _like(original: Path, copied: Path) -> None:
    status = original.stat()
    os.chown(copied, status.st_uid, status.st_gid)
    shutil.copystat(original, copied)


def held_files(root: Path) -> list[Path]:
    """Return the files in HELD, relative to it."""
    held = root / HELD
    return [path.relative_to(held) for path in sorted(held.rglob("*")) if (path.is_symlink() or path.is_file()) and not atomic.is_temporary(path)]


@contextlib.contextmanager
def preserved(root: Path, initialises: bool = False) -> Iterator[None]:
    """Put back the owner's files that a reset in this block removes, or that a killed one has removed. The kubelet is stopped until kubeadm starts it."""
    held = root / HELD
    # Flags of the control plane may name the owner's files among the certificates.
    files = [*of_static_pods(root), *of_kubelet(root), *(file for entry in sorted((root / PKI).glob("*")) for file in _files(entry, root))]
    # kube-vip's guide mounts this one on the first control plane, and a join does not write it.
    super_admin = root / SUPER_ADMIN_KUBECONFIG
    if not initialises and super_admin.is_file() and any(super_admin in mounted(pod, root) for pod in manifests(root)):
        files.append(super_admin)
    copy(files, root, held)
    yield
    copy((held / path for path in held_files(root) if not os.path.lexists(root / path)), held, root)
    shutil.rmtree(held, ignore_errors=True)
