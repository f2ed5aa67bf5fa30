# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of drift."""

from __future__ import annotations

import copy
import json
from pathlib import Path
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.drift import Seen

FIXTURES = Path(__file__).parents[1] / "fixtures" / "drift"
LIVING = json.loads((FIXTURES / "living.json").read_text())
CHANGED = json.loads((FIXTURES / "changed.json").read_text())
API_SERVER = "/etc/kubernetes/manifests/kube-apiserver.yaml"
FLAGS = "/var/lib/kubelet/kubeadm-flags.env"
KUBELET = "/var/lib/kubelet/config.yaml"


def seen(**differs: Any) -> Seen:
    """The cluster as it was described when it was built."""
    return Seen(**copy.deepcopy({**{part: LIVING[part] for part in Seen._fields if part in LIVING}, **differs}))


def file(path: str, host: str = "cp1") -> dict[str, Any]:
    """A file that differs, as it was captured."""
    found: dict[str, Any] = next(one for one in CHANGED["files"][host]["files"] if one["path"] == path)
    return found


def differing(path: str, there: str | None, wanted: str, host: str = "cp1") -> Seen:
    """The cluster with one file that differs."""
    world = seen()
    world.files[host]["files"].append({"path": path, "there": there, "wanted": wanted})
    return world
