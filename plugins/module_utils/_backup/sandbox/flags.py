# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The flags of a sandbox: those of the real components, except what would touch the node's data, files or clients."""

from __future__ import annotations

import re
from collections.abc import Iterable
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._node.manifest_commands import arguments_on_host

ADDRESS, PORT = "127.0.0.1", 6443
ETCD, PEER = f"http://{ADDRESS}:2379", f"http://{ADDRESS}:2380"
MEMBER = "sandbox"
# They have no route, and would reject what an API server writes at its start.
ADMISSION = ("MutatingAdmissionWebhook", "ValidatingAdmissionWebhook", "ValidatingAdmissionPolicy")
_NOT_FOR_ETCD = r"config-file|wal-dir|log-outputs|enable-log-rotation|discovery.*|listen-.*|force-new-cluster"
# An egress selector may lead to the real etcd through a Unix socket.
_NOT_FOR_API_SERVER = r"etcd-servers.*|etcd-(ca|cert|key)file|egress-selector-config-file|audit-webhook-mode"


def _own(manifest: str, dropped: str) -> list[str]:
    """Return each flag as one word."""
    flags: list[str] = []
    for word in arguments_on_host(manifest):
        if flags and "=" not in flags[-1] and not word.startswith("-"):
            flags[-1] += f"={word}"
        else:
            flags.append(word)
    return [one for one in flags if not re.fullmatch(dropped, one.partition("=")[0].lstrip("-"))]


def _written(values: Iterable[tuple[str, object]]) -> list[str]:
    return [f"--{name}={value}" for name, value in values]


def of_etcd(manifest: str, data: Path) -> list[str]:
    """Of a repeated flag, the last counts."""
    values = {
        "name": MEMBER,
        "data-dir": data,
        "listen-client-urls": ETCD,
        "advertise-client-urls": ETCD,
        "listen-peer-urls": PEER,
        "initial-advertise-peer-urls": PEER,
        "initial-cluster": f"{MEMBER}={PEER}",
        "initial-cluster-state": "new",
        "enable-grpc-gateway": "true",
        "quota-backend-bytes": 1 << 36,
        "max-request-bytes": 1 << 26,
        # A single member elects itself after the election timeout.
        "heartbeat-interval": 10,
        "election-timeout": 100,
    }
    return [*_own(manifest, _NOT_FOR_ETCD), *_written(values.items())]


def of_api_server(manifest: str, tokens: Path, encryption: Path | None) -> list[str]:
    """`encryption` replaces the manifest's EncryptionConfiguration."""
    own = _own(manifest, _NOT_FOR_API_SERVER)
    enabled = [name for one in own if one.startswith("--enable-admission-plugins=") for name in one.partition("=")[2].split(",")]
    values = {
        "etcd-servers": ETCD,
        "bind-address": ADDRESS,
        "secure-port": PORT,
        "token-auth-file": tokens,
        "endpoint-reconciler-type": "none",
        # It would hold every object in memory.
        "watch-cache": "false",
        "enable-admission-plugins": ",".join(name for name in enabled if name not in ADMISSION),
        "disable-admission-plugins": ",".join(ADMISSION),
        **({"audit-log-path": "-"} if any(one.startswith("--audit-log-path=") for one in own) else {}),
        **({"encryption-provider-config": encryption} if encryption else {}),
    }
    return [*(one for one in own if not one.startswith("--enable-admission-plugins=")), *_written(values.items())]
