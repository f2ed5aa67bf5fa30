# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where a host has secrets that its logs may repeat. They are read only to be searched for."""

from __future__ import annotations

import glob
import json
import re
from functools import partial
from pathlib import Path
from typing import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.processes import all_processes
from ansible_collections.quorum.kubeadm.plugins.module_utils._software import installation
from ansible_collections.quorum.kubeadm.plugins.module_utils._support import parts
from ansible_collections.quorum.kubeadm.plugins.module_utils._support.parts import Part

FILES = {
    "yaml": ("etc/kubernetes/*.conf", "etc/kubernetes/api-server/*", "var/lib/kubelet/config.json", "var/lib/quorum-kubeadm/snapshot-uploads/settings.json"),
    "toml": ("etc/containerd/certs.d/*/hosts.toml",),
    "variables": ("etc/containerd/proxy.env", "etc/environment"),
}
_NAMED_FILE = re.compile(r"--([\w-]*(?:config|(?:config|auth|token|password|secret)-file))=/([^\s\"',\]]+)")
_UNIT = re.compile(rf"/(?:{'|'.join(parts.UNITS).replace('*', '[a-z-]+')})\.service$", re.MULTILINE)
# Private keys stay on their host: they are recognised by their form.
_PEM = re.compile(r"-----BEGIN .*?(?:-----END [A-Z ]+-----|\Z)|LS0tLS1CRUdJTi[\w+/=]+", re.DOTALL)


def _uids(root: Path) -> list[str]:
    return [pod.name.rpartition("_")[2] for pod in parts.pod_directories(root)]


def _files(root: Path) -> Iterator[Part]:
    yield from parts.files(root, parts.FILES)
    yield from parts.files(root, FILES)
    for flag, path in {found for manifest in parts.files(root, {"yaml": [parts.MANIFESTS]}) for found in _NAMED_FILE.findall(manifest.content)}:
        for part in parts.files(root, {"yaml" if "config" in flag else "secret": [glob.escape(path.lstrip("/"))]}):
            # The other columns of a token file are users and groups.
            yield part._replace(content=re.sub(",.*", "", part.content)) if flag.endswith("auth-file") else part
    yield from parts.files(root, {"secret": [f"var/lib/kubelet/pods/{uid}/volumes/kubernetes.io~secret/*/*" for uid in _uids(root)]})


def _processes(root: Path) -> Iterator[Part]:
    """Those whose logs are collected. Their variables may come from a Secret, or from a file that has changed since."""
    uids = _uids(root)
    for process in all_processes(root / "proc"):
        group = process.cgroup().replace("_", "-")
        if _UNIT.search(group) or any(uid in group for uid in uids):
            flags = [word for word in process.command() if word.startswith("--")]
            yield Part("processes", "data", {"env": process.environment(), "args": flags})


def _containers(root: Path) -> Iterator[Part]:
    """A container that has crashed has a log, and no process."""
    crictl = installation.crictl(root)
    listed = json.loads(run([*crictl, "ps", "--all", "--output=json"], timeout=parts.SECONDS).stdout)["containers"] if crictl else []
    ids = [one["id"] for one in listed if one["labels"].get("io.kubernetes.pod.namespace") in parts.NAMESPACES and one["state"] != "CONTAINER_RUNNING"]
    text = run([*crictl, "inspect", *ids], timeout=parts.SECONDS).stdout if ids else ""
    # Depending on its version, crictl prints a list or one object after the other.
    for found in re.finditer(r'"(env|args)":\s*(?=\[)', text):
        yield Part("containers", "data", {"command" if found[1] == "args" else "env": json.JSONDecoder().raw_decode(text, found.end())[0]})


def collect(root: Path, objects: bool) -> list[Part]:
    """Everything from which the controller learns secret values."""
    pods = {"pods": parts.api_jobs(root)["api/pods.json"]} if objects else {}
    found = parts.gather({"files": partial(_files, root), "processes": partial(_processes, root), "containers": partial(_containers, root), **pods})
    return [part._replace(content=_PEM.sub("", part.content)) if isinstance(part.content, str) else part for part in found]
