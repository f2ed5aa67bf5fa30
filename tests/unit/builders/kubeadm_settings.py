# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of kubeadm settings."""

from __future__ import annotations

import re
from typing import Any

import yaml
from ansible.parsing.dataloader import DataLoader

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.ansible_values import plain
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.drift import Seen
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.preservation import Verdict

from builders.cluster_plan import CLUSTER, CONTROL_PLANES, INPUTS, SIX, living, plan
from builders.drift import API_SERVER, KUBELET, LIVING, file

MANIFEST, KUBELET_CONFIG = file(API_SERVER)["there"], file(KUBELET)["there"]
CONSENT = {"discard_settings": "yes"}


def manifest(*flags: str, volume: bool = False, **container: Any) -> str:
    """The API server's manifest, edited as Kubernetes' documentation says."""
    pod = yaml.safe_load(MANIFEST)
    own = pod["spec"]["containers"][0]
    own["command"] += flags
    own.update(container)
    if volume:
        own["volumeMounts"].append({"name": "enc", "mountPath": "/etc/kubernetes/enc", "readOnly": True})
        pod["spec"]["volumes"].append({"name": "enc", "hostPath": {"path": "/etc/kubernetes/enc", "type": "DirectoryOrCreate"}})
    return str(yaml.safe_dump(pod))


def on_control_planes(text: str) -> dict[str, dict[str, Any]]:
    return {host: {"path": API_SERVER, "there": text, "wanted": MANIFEST} for host in CONTROL_PLANES}


def world(differing: dict[str, dict[str, Any]], lines: dict[str, Any] | None = None, kubeadm: str = "1.37.2", **of_plan: Any) -> Seen:
    """A cluster with a file that differs on some hosts. The plan, with all checks of the inputs, is made of an inventory that has these lines."""
    lines = lines or {}
    variables = {host: {**INPUTS, **lines.get("group_vars/all", {}), **lines.get(f"host_vars/{host}", {})} for host in SIX}
    made = {**plan(found=living(), cluster=CLUSTER, hosts=variables), "compared": list(SIX), **of_plan}
    files = {host: {"kubeadm": kubeadm, "problem": None, "files": [differing[host]] if host in differing else []} for host in SIX}
    found = {host: {**one, "containerd": {"version": None, "configuration": {"text": None}}} for host, one in living().items()}
    return Seen(made, LIVING["cluster"], found, files)


def pasted(verdict: Verdict) -> dict[str, Any]:
    """The printed lines by file, as Ansible reads them."""
    parts = re.split(r"^# --- (.*)\n", "\n".join(verdict.refusal) + "\n", flags=re.MULTILINE)[1:-2]
    return {name: plain(DataLoader().load(text)) for name, text in zip(parts[::2], parts[1::2], strict=True)}
