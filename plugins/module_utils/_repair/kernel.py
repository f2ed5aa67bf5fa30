# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the running kernel with the modules and parameters that the role `node` has written down."""

from __future__ import annotations

import os
import re
from pathlib import Path
from typing import TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_if_readable
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import node_settings
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.machine_condition import KERNEL_DEFAULTS
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.settings_change import MODULES_FILE, SYSCTL_FILE

FORWARDING = "net.ipv4.ip_forward"
# kube-proxy and pod networks set these themselves, as the kubelet does its defaults.
_OF_OTHERS = re.compile(r"nf_conntrack|rp_filter|route_localnet|/vs/|/arp_")


class Kernel(TypedDict):
    """What a host should have, and where it differs."""

    modules: list[str]
    parameters: dict[str, str]
    is_recorded: bool
    """False on an adopted node before its first `site`."""
    unloaded: list[str]
    changed: dict[str, str]
    """The present values."""


def _is_comparable(key: str, value: str) -> bool:
    """Only numbers: the kernel may spell a list or a mask otherwise than it was given."""
    path = node_settings.sysctl_path(key)
    return bool(re.fullmatch(r"[-\d\s]+", value)) and not _OF_OTHERS.search(path) and path not in map(node_settings.sysctl_path, KERNEL_DEFAULTS)


def read(root: Path, _thorough: bool) -> Kernel | None:
    """None if nothing differs."""

    def text(path: str) -> str:
        return text_if_readable(root / path.lstrip("/"))

    recorded = node_settings.sysctls_in(text(SYSCTL_FILE))
    parameters = recorded or {FORWARDING: "1"}
    modules = re.findall(r"^[\w-]+$", text(MODULES_FILE), re.MULTILINE)
    builtin = text(f"/lib/modules/{os.uname().release}/modules.builtin") if modules else ""
    unloaded = node_settings.unloaded_modules(modules, builtin, lambda path: (root / path.lstrip("/")).exists())
    now = {key: " ".join(text(node_settings.sysctl_path(key)).split()) for key, value in parameters.items() if _is_comparable(key, value)}
    changed = {key: value for key, value in now.items() if value and not node_settings.same_value(value, parameters[key])}
    return Kernel(modules=modules, parameters=parameters, is_recorded=bool(recorded), unloaded=unloaded, changed=changed) if unloaded or changed else None
