# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gather facts about containerd's configuration, and about the containers that depend on it."""

from __future__ import annotations

import os
import re
from pathlib import Path
from typing import TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.processes import Process, all_processes
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.backups import is_unedited
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_config import HIDDEN
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import kept_files

CONFIG = "/etc/containerd/config.toml"
DEFAULT_ROOT = "/var/lib/containerd"
# The file below its root that containerd keeps open.
DATABASE = "/io.containerd.metadata.v1.bolt/meta.db"

_STRING = r'''"""[\s\S]*?"""|\'\'\'[\s\S]*?\'\'\'|"(?:\\.|[^"\\\n])+"|'[^'\n]+\''''
_SECRET_FIELD = re.compile(rf"""((?:password|\bauth|token|secret|authorization)["']?\s*=\s*\[?\s*)(?:{_STRING})""", re.IGNORECASE)
_SECRET_VARIABLE = re.compile(r"""(["']\w*(?:password|token|secret)\w*=)[^"'\n]+""", re.IGNORECASE)
URL_LOGIN = re.compile(r"""(?<=://)[^/@\s"']+(?=@)""")


class Facts(TypedDict):
    """What node_info returns as `containerd.configuration`."""

    text: str | None
    """config.toml without credentials."""
    unedited: bool | None
    """Whether it is what the collection wrote; None without a record."""
    defaults: str
    """The output of `containerd config default`, where the file may be somebody else's."""
    shims: int
    """How many pods and containers run."""
    root: str | None
    """The root directory that the running containerd uses, as the configuration spells it if it names that directory."""
    on_trial: bool
    """Whether an interrupted run has left a change that is still to be judged."""


def redacted(text: str) -> str:
    """Return TOML with placeholders for its credentials."""
    return URL_LOGIN.sub(HIDDEN, _SECRET_VARIABLE.sub(rf"\1{HIDDEN}", _SECRET_FIELD.sub(rf'\1"{HIDDEN}"', text)))


def _open_root(process: Process) -> str | None:
    return next((path[: -len(DATABASE)] for path in process.open_files() if path.endswith(DATABASE)), None)


def read_configuration(runner: Runner, root: Path) -> Facts:
    """Read the configuration below a root directory."""
    try:
        content: bytes | None = (root / CONFIG.lstrip("/")).read_bytes()
    except (FileNotFoundError, PermissionError):
        content = None
    text = None if content is None else redacted(content.decode(errors="replace"))
    unedited = None if content is None else is_unedited(CONFIG, content)
    defaults = runner(["containerd", "config", "default"]) if text and not unedited else None
    processes = {process: process.name() for process in all_processes(root / "proc")}
    # Several where containers run their own containerd: then nothing is known.
    used = [found for process, name in processes.items() if name == "containerd" for found in [_open_root(process)] if found]
    named = [*re.findall(r"""(?m)^\s*root\s*=\s*["']([^"']+)""", text or ""), DEFAULT_ROOT]
    return Facts(
        text=text,
        unedited=unedited,
        defaults=defaults.stdout if defaults and defaults.rc == 0 else "",
        shims=sum(name.startswith("containerd-shim") for name in processes.values()),
        root=next((path for path in named if os.path.realpath(path) == used[0]), used[0]) if len(used) == 1 else None,
        on_trial=kept_files.is_keeping(root, kept_files.CONTAINERD),
    )
