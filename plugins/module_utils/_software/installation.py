# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How Kubernetes is installed on a node, whoever did it: its programs, the kubelet's unit and configuration, and the runtime's socket."""

from __future__ import annotations

import os
import re
from pathlib import Path
from typing import Optional, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import environment
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.processes import Process, all_processes
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_if_readable
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.node_settings import HEADER
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import KUBELET_FILES

PROGRAMS = ("kubelet", "kubeadm", "kubectl")
# In the order of systemd.unit(5).
OF_PACKAGES = ("usr/lib/systemd/system", "lib/systemd/system")
UNIT_DIRECTORIES = ("etc/systemd/system", "usr/local/lib/systemd/system", *OF_PACKAGES)
# Those that kubeadm looks for (cmd/kubeadm/app/constants/constants_unix.go).
CRI_SOCKETS = ("run/containerd/containerd.sock", "run/crio/crio.sock", "run/cri-dockerd.sock")
# kubeadm gives it to kubelets before 1.35, where it has no effect. Later kubelets do not start with it.
PAUSE_FLAG = "pod-infra-container-image"


class KubeletSetup(TypedDict):
    """How the kubelet is started."""

    unit: Optional[str]
    managed: bool
    """Whether this collection wrote the unit."""
    packaged: bool
    """Whether there is a unit where packages install it, even if another one overrides it."""
    config: Optional[str]
    """The file that the running kubelet was given with --config."""
    has_node_ip: bool
    """Whether kubeadm gives it --node-ip."""


def host_kubelets(root: Path) -> list[Process]:
    """Return the kubelet processes that do not run in a pod."""
    return [process for process in all_processes(root / "proc") if process.name() == "kubelet" and "kubepods" not in process.cgroup()]


def _kubelet_command(root: Path) -> list[str]:
    """Return the command line of the service's kubelet, and not of one in a pod; empty where none runs."""
    for process in host_kubelets(root):
        command = process.command()
        # Not the `kubelet --version` that runs beside this.
        if any(word.startswith("--kubeconfig") for word in command):
            return command
    return []


def read_programs(root: Path) -> dict[str, str | None]:
    """Return the paths of the programs that the modules run by these names."""
    directories = [one for one in environment()["PATH"].split(":") if one.startswith("/")]
    # With a merged /usr, /bin is another name of /usr/bin.
    directories = [f"/usr{one}" if one in ("/bin", "/sbin") and (root / one[1:]).is_symlink() else one for one in directories]
    return {name: next((os.path.join(one, name) for one in directories if (root / one[1:] / name).is_file()), None) for name in PROGRAMS}


def read_kubelet_setup(root: Path) -> KubeletSetup:
    """Tell how the kubelet of the node below ``root`` is started."""
    unit = next((f"{directory}/kubelet.service" for directory in UNIT_DIRECTORIES if (root / directory / "kubelet.service").is_file()), None)
    # The last one counts.
    configs = re.findall(r" --config[= ](\S+)", " ".join(_kubelet_command(root)))
    return KubeletSetup(
        unit=f"/{unit}" if unit else None,
        managed=unit is not None and text_if_readable(root / unit).startswith(HEADER),
        packaged=any((root / directory / "kubelet.service").is_file() for directory in OF_PACKAGES),
        config=configs[-1] if configs else None,
        has_node_ip="--node-ip=" in text_if_readable(root / KUBELET_FILES["kubeadm-flags.env"]),
    )


def lasting_kubelet_flags(root: Path) -> list[str]:
    """Return the names of the running kubelet's flags that an upgrade leaves, wherever they are written."""
    names = [word[2:].partition("=")[0] for word in _kubelet_command(root) if word.startswith("--")]
    if PAUSE_FLAG in names and f"--{PAUSE_FLAG}=" in text_if_readable(root / KUBELET_FILES["kubeadm-flags.env"]):
        names.remove(PAUSE_FLAG)
    return sorted(set(names))


def configured_cri_socket(root: Path) -> str | None:
    """Return the runtime's socket as kubeadm has told it to the kubelet: in a file of its own from 1.34 on, before that by a flag."""
    for name in ("instance-config.yaml", "kubeadm-flags.env", "config.yaml"):
        text = text_if_readable(root / KUBELET_FILES[name])
        found = re.search(r"(?:containerRuntimeEndpoint: *[\"']?|--container-runtime-endpoint=)((?:unix://)?/[^\s\"']+)", text)
        if found:
            return found[1] if found[1].startswith("unix://") else f"unix://{found[1]}"
    return None


def read_cri_socket(root: Path) -> str | None:
    """Return the socket of the node's runtime; on a machine that is no node, that of its only runtime."""
    there = [f"unix:///{path}" for path in CRI_SOCKETS if (root / path).exists()]
    return configured_cri_socket(root) or (there[0] if len(there) == 1 else None)


def crictl(root: Path) -> list[str]:
    """The beginning of a command; empty on a host without a runtime."""
    socket = read_cri_socket(root)
    return ["crictl", f"--runtime-endpoint={socket}", f"--image-endpoint={socket}", "--timeout=10s"] if socket else []
