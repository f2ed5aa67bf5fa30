# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether an archive that this controller writes is a backup off the control planes."""

from __future__ import annotations

import os
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import runs_controller
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

# What Docker and Podman put into a container, and what systemd, Kubernetes and AWX put into its environment.
CONTAINER_FILES = (Path("/.dockerenv"), Path("/run/.containerenv"))
CONTAINER_VARIABLES = ("container", "KUBERNETES_SERVICE_HOST", "AWX_PRIVATE_DATA_DIR")


def snapshot_command(situation: Situation) -> str:
    """The command for an encrypted archive. A printed command gets the options of this run, and so its vault password."""
    return f"`ansible-playbook quorum.kubeadm.snapshot{'' if situation.request.vault else ' --ask-vault-pass'}`"


def why_no_backup(situation: Situation) -> tuple[str, str] | None:
    """Why the archive may not outlast the control planes, and what to do instead."""
    if own := next((host.host for host in situation.control_planes if runs_controller(host, situation.request.own_run)), None):
        return f"Ansible runs on {own}, so it stays there", f"run {snapshot_command(situation)} on another machine, or set cluster_snapshot_destination"
    in_container = any(path.exists() for path in CONTAINER_FILES) or any(name in os.environ for name in CONTAINER_VARIABLES)
    if in_container and not situation.request.is_set("cluster_snapshot_directory"):
        advice = f"set cluster_snapshot_directory to a directory that lasts, since this controller is a container, and run {snapshot_command(situation)}"
        return "Ansible runs in a container, with which it may disappear", advice
    return None
