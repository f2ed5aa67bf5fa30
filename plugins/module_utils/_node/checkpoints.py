# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The settings of a kubelet that change only on a drained node, and the checkpoints that it has to write anew for them.

A kubelet exits if a checkpoint names another policy, or does not fit what is reserved (restoreState and validateState in pkg/kubelet/cm/cpumanager and
memorymanager of k8s.io/kubernetes v1.37.2). It also admits its pods again when it starts, and ends those that a new topology policy refuses.
"""

from __future__ import annotations

from pathlib import Path
from typing import Callable, NamedTuple, Optional

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import KUBELET_FILES

CPU, MEMORY = "cpu_manager_state", "memory_manager_state"
# Each field with the flag that overrides it, and its default.
FIELDS = {
    "cpuManagerPolicy": ("cpu-manager-policy", "none"),
    "cpuManagerPolicyOptions": ("cpu-manager-policy-options", ""),
    "reservedSystemCPUs": ("reserved-cpus", ""),
    "systemReserved": ("system-reserved", ""),
    "kubeReserved": ("kube-reserved", ""),
    "memoryManagerPolicy": ("memory-manager-policy", "None"),
    "reservedMemory": ("reserved-memory", ""),
    "topologyManagerPolicy": ("topology-manager-policy", "none"),
    "topologyManagerScope": ("topology-manager-scope", "container"),
    "topologyManagerPolicyOptions": ("topology-manager-policy-options", ""),
    "cgroupsPerQOS": ("cgroups-per-qos", "true"),
    "cgroupRoot": ("cgroup-root", ""),
}


class Settings(NamedTuple):
    """What kubeadm tells a kubelet: the texts of config.yaml and kubeadm-flags.env."""

    configuration: str
    flags: str

    @classmethod
    def of(cls, read: Callable[[str], Optional[str]]) -> Settings:
        """`read` returns the text of a path that is relative to the root directory."""
        return cls(read(KUBELET_FILES["config.yaml"]) or "", read(KUBELET_FILES["kubeadm-flags.env"]) or "")

    def flag(self, name: str) -> str:
        """Return the value of a flag; empty if it is not given."""
        words = self.flags.partition("=")[2].replace('"', " ").split()
        return next((word.partition("=")[2] for word in reversed(words) if word.startswith(f"--{name}=")), "")

    def value(self, field: str) -> str:
        """Return a field in the notation of its flag."""
        flag, default = FIELDS[field]
        entries = [entry for entry in yaml_reader.scalars(self.configuration) if entry.path[:1] == (field,)]
        written = ",".join(entry.value if entry.name == field else f"{entry.name}={entry.value}" for entry in entries)
        return self.flag(flag) or written or default


def read(root: Path) -> Settings:
    """Return the settings of the node below a root directory."""
    return Settings.of(lambda path: text_of(root / path))


def _pinned(settings: Settings) -> dict[str, list[str]]:
    """What running pods depend on, by checkpoint or subject. Reservations matter only to a static policy."""
    cpu, memory, topology = (settings.value(f"{name}ManagerPolicy") for name in ("cpu", "memory", "topology"))
    amounts = [one for field in ("systemReserved", "kubeReserved") for one in settings.value(field).split(",") if one.startswith("cpu=")]
    reserved = settings.value("reservedSystemCPUs") or ",".join(amounts)
    return {
        CPU: [] if cpu == "none" else [cpu, settings.value("cpuManagerPolicyOptions"), reserved],
        MEMORY: [] if memory == "None" else [memory, settings.value("reservedMemory")],
        "topology": [] if topology == "none" else [topology, settings.value("topologyManagerScope"), settings.value("topologyManagerPolicyOptions")],
        "cgroups": [settings.value("cgroupsPerQOS"), settings.value("cgroupRoot")],
    }


def needs_drain(old: Settings, new: Settings) -> bool:
    """Tell whether pods have to leave a node before its kubelet gets the new settings."""
    return _pinned(old) != _pinned(new)


def outdated(old: Settings, new: Settings) -> list[str]:
    """Return the checkpoints that a kubelet has written with the old settings, and may refuse with the new ones."""
    return [name for name in (CPU, MEMORY) if _pinned(old)[name] != _pinned(new)[name]]


def path_of(checkpoint: str, root: Path) -> Path:
    """Return where the kubelet keeps a checkpoint."""
    return root / (read(root).flag("root-dir") or "var/lib/kubelet").lstrip("/") / checkpoint
