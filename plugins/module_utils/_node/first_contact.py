# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kubelet of a control plane that joins asks only the API server that it has yet to start.

By the time that is ready, the kubelet has backed off: it waits several seconds before it requests its certificate again, and up to seven more before it
registers the Node. A new process does both at once.
"""

from __future__ import annotations

import contextlib
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_server import why_not_ready
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.kubelet_server import NotReady
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import KUBELET_CERTIFICATE, read_api_server

PAUSE = 0.3


@contextlib.contextmanager
def without_back_off(runner: Runner, root: Path, not_ready: NotReady = why_not_ready) -> Iterator[None]:
    """While kubeadm joins, restart the kubelet once if its API server is ready and it has no certificate yet."""
    ended = threading.Event()

    def watch() -> None:
        while not ended.wait(PAUSE) and not (root / KUBELET_CERTIFICATE).exists():
            # kubeadm may be writing the files.
            with contextlib.suppress(OSError, ValueError):
                if (server := read_api_server(root)) and not_ready(root, server) is None:
                    # kubeadm reports a kubelet that does not come back.
                    runner(["systemctl", "try-restart", "kubelet.service"])
                    return

    with ThreadPoolExecutor() as pool:
        pool.submit(watch)
        try:
            yield
        finally:
            ended.set()
