# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An HAProxy that someone else has configured, and in which API servers can be drained through its runtime socket."""

from __future__ import annotations

import contextlib
import re
from pathlib import Path
from typing import TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_if_readable
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.haproxy_socket import ask
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.proxied_server import SHOW_SERVERS, replaceable
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_remains import own_proxies

_ADMIN_SOCKET = re.compile(r"^[ \t]*stats[ \t]+socket[ \t]+(?:unix@)?(/\S+)[^#\n]*\blevel[ \t]+admin\b", re.MULTILINE)


class ForeignProxy(TypedDict):
    socket: str
    servers: list[str]
    """The address and port of each server that can be drained."""


def read_foreign_proxy(root: Path) -> ForeignProxy | None:
    """Return the host's HAProxy service, if it is not the collection's and answers on a socket of the level admin."""
    configuration = "" if "haproxy.service" in own_proxies(root) else text_if_readable(root / "etc/haproxy/haproxy.cfg")
    for path in _ADMIN_SOCKET.findall(configuration):
        with contextlib.suppress(OSError):
            return ForeignProxy(socket=path, servers=sorted({row["addr"] for row in replaceable(ask(SHOW_SERVERS, str(root / path[1:])))}))
    return None
