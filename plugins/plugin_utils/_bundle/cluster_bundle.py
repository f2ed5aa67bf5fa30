# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a bundle on the controller has what a cluster needs, whole and of the right version."""

from __future__ import annotations

import os
import platform
import subprocess
from collections.abc import Iterable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm.program import ARCHITECTURES
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.files import regular
from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_files import SUMS, BundleError, read_sums, sha256_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_images import read_archive
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.machine import parse_version
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle import bundle_contents, bundle_layout

KUBERNETES = (
    *(f"bin/{name}" for name in ("kubeadm", "kubelet", "kubectl")),
    *(f"bin/cni/{name}" for name in ("bridge", "host-local", "loopback", "portmap", "ptp")),
    *(f"images/{name}.tar" for name in ("kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy", "etcd", "coredns", "pause")),
)
CONTAINERD = tuple(f"bin/{name}" for name in ("containerd", "containerd-shim-runc-v2", "ctr", "runc"))
# kubeadm does not name these for every configuration. Of a bundle with a list, images are checked by their names.
OPTIONAL_IMAGES = ("images/etcd.tar", "images/kube-proxy.tar", "images/coredns.tar")
# e_machine of an ELF header, in the machine's byte order.
MACHINES = {b"\x3e\x00": "amd64", b"\xb7\x00": "arm64", b"\x15\x00": "ppc64le", b"\x00\x16": "s390x"}


class OtherVersion(str):
    """The fault of a bundle that is whole, but of another version of Kubernetes."""

    there: str

    def __new__(cls, there: str, wanted: str) -> OtherVersion:
        fault = super().__new__(cls, f"it holds Kubernetes {there}, and {wanted} is wanted")
        fault.there = there
        return fault


def needed(kubernetes: bool, containerd: bool) -> list[str]:
    """The files that a bundle must have, by what is taken from it."""
    return [*(KUBERNETES if kubernetes else ()), *(CONTAINERD if containerd else ())]


def used(sums: Mapping[str, str], kubernetes: bool, containerd: bool) -> list[str]:
    """The files of a bundle that are used: those that must be there, and whatever images, CNI plugins and manifests it has besides."""
    required = set(needed(kubernetes, containerd))
    return [path for path in sums if path in required or (kubernetes and path.startswith(("images/", "bin/cni/", "manifests/")))]


def missing(bundle: str, sums: Mapping[str, str], files: Iterable[str]) -> Iterator[str]:
    """What is said of files that are not there, or that the list of checksums does not know."""
    for path in files:
        if not os.path.isfile(os.path.join(bundle, path)):
            yield f"{path} is missing"
        elif path not in sums:
            yield f"{path} is not in {SUMS}"


def damaged(bundle: str, sums: Mapping[str, str], files: Sequence[str]) -> Iterator[str]:
    """What is said of files whose checksum is another one."""
    with ThreadPoolExecutor(max_workers=os.cpu_count()) as pool:
        for path, found in zip(files, pool.map(sha256_of, (os.path.join(bundle, path) for path in files))):
            if found is not None and found != sums[path]:
                yield f"{path} has another checksum than {SUMS} says"


def kubernetes_version(bundle: str) -> str | None:
    """The version of the API server's image in a bundle; None when the image has no tag."""
    name = read_archive(os.path.join(bundle, "images/kube-apiserver.tar"))[0].name
    return name.rpartition(":")[2].removeprefix("v") if ":" in name.rpartition("/")[2] else None


def architecture_of(program: str) -> str:
    """Empty for a file that does not tell."""
    try:
        with regular(program).open("rb") as file:
            header = file.read(20)
    except OSError:
        return ""
    return MACHINES.get(header[18:], "") if header.startswith(b"\x7fELF") else ""


def for_controller(path: str, version: str) -> str:
    """The finished directory of the controller's own architecture; empty if there is none."""
    bundle = bundle_layout.locate(path, version, ARCHITECTURES.get(platform.machine(), platform.machine()))
    return bundle if os.path.isfile(os.path.join(bundle, SUMS)) else ""


def containerd_version(bundle: str) -> str | None:
    """The version of containerd in a bundle; None where no list has it and it does not run here, being made for another kind of machine."""
    for item in bundle_contents.items(bundle):
        if item.path == "bin/containerd" and item.version and item.sha256 == read_sums(bundle).get(item.path):
            return item.version
    try:
        said = subprocess.run([os.path.join(bundle, "bin/containerd"), "--version"], capture_output=True, text=True, timeout=10, check=True).stdout
    except (OSError, subprocess.SubprocessError):
        return None
    return parse_version(said)


def faults(bundle: str, version: str, *, kubernetes: bool, containerd: bool, contents: bool) -> list[str]:
    """What is wrong with a bundle for this version of Kubernetes; `contents`: whether to read all of it."""
    if not os.path.exists(bundle):
        return ["is not a bundle: the controller has no such directory"]
    try:
        sums = read_sums(bundle)
        optional = OPTIONAL_IMAGES if bundle_layout.read(bundle) else ()
        required = [path for path in needed(kubernetes, containerd) if path not in optional]
        known = used(sums, kubernetes, containerd)
        found = list(missing(bundle, sums, dict.fromkeys([*required, *known])))
        if contents:
            found += damaged(bundle, sums, known)
        if kubernetes and not found:
            other = kubernetes_version(bundle)
            found += [OtherVersion(other, version)] if other and other != version else []
        return found
    except BundleError as error:
        return [str(error)]


def kubeadm_refusal(bundle: str, documents: str) -> str:
    """What the kubeadm of a bundle finds wrong with its documents; empty where nothing is, or where it does not run here."""
    command = [os.path.join(bundle, "bin/kubeadm"), "config", "validate", "--config=/dev/stdin"]
    try:
        said = subprocess.run(command, input=documents, capture_output=True, text=True, timeout=10, check=False)
    except (OSError, subprocess.SubprocessError):
        return ""
    told = [line.removeprefix("error: ") for line in said.stderr.splitlines() if line.startswith("error: ")]
    return (told[-1] if told else said.stderr.strip()) if said.returncode > 0 else ""
