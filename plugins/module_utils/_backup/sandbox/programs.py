# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The programs of a sandbox, which come from the node's own images."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.sandbox.isolation import Unavailable
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcdutl import CTR, EtcdutlError, etcdutl, mount_point
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_MANIFEST, ETCD_MANIFEST, image

ROOT = Path("/")
MOUNT = Path("/run/quorum.kubeadm.kube-apiserver")
# Seconds for a pull.
PULL = 300


class Manifests(NamedTuple):
    """The static pods whose images and flags a sandbox uses."""

    api_server: str
    etcd: str
    """Empty on a control plane without a member."""

    @classmethod
    def current(cls) -> Manifests:
        return cls(text_of(ROOT / API_SERVER_MANIFEST), text_of(ROOT / ETCD_MANIFEST))


class Programs(NamedTuple):
    etcdutl: str
    etcd: str
    api_server: str


def _default_etcd(api_server: str) -> str:
    """Return the image that kubeadm would give a member, and pull it if the node lacks it."""
    repository, (_name, _colon, version) = api_server.rpartition("/")[0], api_server.rpartition(":")
    listed = run(["kubeadm", "config", "images", "list", f"--image-repository={repository}", f"--kubernetes-version={version}"], timeout=60)
    name = next((one for one in listed.stdout.split() if "/etcd:" in one), "")
    if not name or (run(["crictl", "inspecti", name], timeout=60).rc and run(["crictl", "pull", name], timeout=PULL).rc):
        raise Unavailable(f"the node has no image of etcd, and cannot pull {name or 'one'}")
    return name


@contextlib.contextmanager
def _api_server(name: str) -> Iterator[str]:
    # This works with every container runtime.
    if name == image(Manifests.current().api_server) and (processes := static_pods.processes(static_pods.KUBE_APISERVER, ROOT)):
        # Open, so that it outlasts a restart of that server.
        with open(f"/proc/{processes[0].pid}/exe", "rb") as program:
            yield f"{Path('/proc/self').resolve()}/fd/{program.fileno()}"
        return
    with mount_point(MOUNT, run) as mount:
        done, path = run([*CTR, "mount", name, str(mount)], timeout=PULL), mount / "usr/local/bin/kube-apiserver"
        if not path.is_file():
            raise Unavailable(f"kube-apiserver cannot be taken from {name}: {done.stderr.strip() or 'it is not in /usr/local/bin'}")
        yield str(path)


@contextlib.contextmanager
def programs(manifests: Manifests) -> Iterator[Programs]:
    """Yield their paths. Meanwhile no other sandbox starts on this node."""
    if not (name := image(manifests.api_server)):
        raise Unavailable("the host has no API server")
    with contextlib.ExitStack() as mounted:
        try:
            tool = mounted.enter_context(etcdutl(image(manifests.etcd) or _default_etcd(name), run))
        except EtcdutlError as error:
            raise Unavailable(str(error)) from None
        if tool.startswith("/proc/") and image(manifests.etcd) != image(Manifests.current().etcd):
            raise Unavailable(f"{image(manifests.etcd)} cannot be mounted, which needs containerd")
        yield Programs(tool, str(Path(tool).with_name("etcd")), mounted.enter_context(_api_server(name)))
