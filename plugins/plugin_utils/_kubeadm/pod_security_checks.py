# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pod Security's configuration as a file of the user's. What is written into cluster_admission_config itself is checked when that is read."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from pathlib import Path

import yaml

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.api_server_fields import CLOSES_KUBE_SYSTEM, closes_kube_system
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def check_pod_security_file(situation: Situation) -> Iterator[Problem]:
    paths = [plugin.get("path") for plugin in situation.inputs.admission_config.get("plugins", []) if plugin["name"] == "PodSecurity"]
    for file in (file for file in situation.inputs.files if file["path"] in paths):
        # check_files names a source that cannot be read, and an API server does not start with a file that is no such document.
        with contextlib.suppress(OSError, UnicodeDecodeError, yaml.YAMLError, AttributeError, TypeError):
            text = file["content"] if "content" in file else Path(file["source"]).expanduser().read_text(encoding="utf-8")
            if closes_kube_system(yaml.safe_load(text)):
                yield Problem("cluster_files", f"has {file['path']}, {CLOSES_KUBE_SYSTEM[0]}", CLOSES_KUBE_SYSTEM[1])
