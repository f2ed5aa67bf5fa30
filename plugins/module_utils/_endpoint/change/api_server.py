# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The two changes to an API server that another endpoint needs: names in its certificate, and the flags by which it stops gracefully."""

from __future__ import annotations

import json
import socket
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic, yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Failed, Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.processes import kill
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, last_problem, wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import issuing
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import alternative_names
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_MANIFEST, ApiServer, flag, read_api_server
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.reconfiguration import BACK
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import KUBE_APISERVER, NotUp
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes import comparison

# Seconds. An API server watches its certificate, and sets up a watch that has failed again each minute (dynamic_serving_content.go of k8s.io/apiserver).
RELOAD = 90.0
# Seconds for a restart.
PATIENCE = static_pods.RESTARTING
# Seconds that requests get to complete after the API server has closed its port.
IN_FLIGHT = 3.0
ENDS_WATCHES = "--shutdown-watch-termination-grace-period="


def certificate_files(root: Path) -> tuple[Path, Path]:
    """Return the API server's key and certificate."""
    manifest = (root / API_SERVER_MANIFEST).read_text(encoding="utf-8")
    key, certificate = (root / (flag(manifest, name) or "").lstrip("/") for name in ("tls-private-key-file", "tls-cert-file"))
    return key, certificate


def sign(names: Sequence[str], cluster: Mapping[str, Any], init: Mapping[str, Any], runner: Runner, root: Path) -> None:
    """Replace key and certificate by ones that kubeadm makes for these names and its usual ones. A failure changes nothing."""
    key, certificate = certificate_files(root)
    new_key, new = issuing.issue(["apiserver"], {**cluster, "apiServer": {"certSANs": list(names)}}, init, runner, root).values()
    lacking = [name for name in names if name.lower() not in map(str.lower, alternative_names(new))]
    if lacking:
        raise Refused(f"kubeadm leaves {', '.join(lacking)} out of the new certificate, so {certificate} stays as it is")
    # Between the two, the API server finds no matching pair, and keeps the old one.
    issuing.install({key: new_key, certificate: new})


def wait_served(root: Path) -> None:
    """Wait until the API server shows the certificate of its file."""
    if why := last_problem(lambda: static_pods.why_not_served(KUBE_APISERVER, root), Deadline(RELOAD), static_pods.PAUSE):
        raise Refused(f"after {RELOAD:g} seconds, {why}. Last log lines: {static_pods.last_words(KUBE_APISERVER, root)}")


def with_flags(manifest: str, flags: Mapping[str, str]) -> str:
    """Return a manifest in which flags have these values; an empty one removes the flag. Everything else stays as it is written."""
    for name, value in flags.items():
        if (flag(manifest, name) or "") == value:
            continue
        words = [entry for entry in yaml_reader.scalars(manifest) if entry.path == ("spec", "containers", yaml_reader.ITEM, "command", yaml_reader.ITEM)]
        if not words or words[0].flow:
            raise Refused(f"/{API_SERVER_MANIFEST} does not have one flag a line, as kubeadm writes it: run `ansible-playbook quorum.kubeadm.reconfigure`")
        there = [entry for entry in words if entry.value.startswith(f"--{name}=")]
        # A new flag goes where kubeadm, which sorts them, would put it.
        place = (there or [words[0], *(entry for entry in words[1:] if entry.value < f"--{name}=")])[-1].node
        start, end = yaml_reader.line_start(manifest, place.start), manifest.index("\n", place.end) + 1
        word = f"--{name}={value}"
        line = f"{manifest[start : place.start]}{word if value.isalnum() else json.dumps(word)}\n" if value else ""
        manifest = manifest[: start if there else end] + line + manifest[end:]
    return manifest


def _listens(server: ApiServer) -> bool:
    try:
        socket.create_connection(server, 1).close()
    except ConnectionRefusedError:
        return False
    except OSError:  # slow, and not gone
        pass
    return True


def _restart(manifest: str, root: Path) -> float:
    """Write the manifest, and return for how many seconds the API server did not serve."""
    path, server = root / API_SERVER_MANIFEST, read_api_server(root)
    old = static_pods.processes(KUBE_APISERVER, root)

    def remaining() -> set[int]:
        return {process.pid for process in old}.intersection(static_pods.pids(KUBE_APISERVER, root))

    with backups.recording([path]):
        atomic.write(path, manifest, path.stat().st_mode & 0o777, atomic.ROOT)
    closed = wait_until(lambda: server is None or not remaining() or not _listens(server), Deadline(static_pods.start_limit(PATIENCE, root)), 0.1)
    began = time.monotonic()
    # Without this flag it waits for its watches, which never end, until the kubelet kills it after 30 seconds. It accepts no connection meanwhile.
    lingers = closed and not any(word.startswith(ENDS_WATCHES) for process in old for word in process.command)
    if lingers and not wait_until(lambda: not remaining(), Deadline(IN_FLIGHT), static_pods.PAUSE):
        kill(remaining, 0)
    static_pods.wait_up(KUBE_APISERVER, [process.pid for process in old], PATIENCE, root)
    return time.monotonic() - began


def restart_with(manifest: str, root: Path) -> float:
    """Restart the API server with another manifest, and return for how many seconds it did not serve. Raise Failed after going back to the old one."""
    before = (root / API_SERVER_MANIFEST).read_text(encoding="utf-8")
    try:
        seconds = _restart(manifest, root)
        comparison.check(root)
        return seconds
    except NotUp as error:
        try:
            _restart(before, root)
        except NotUp as again:
            raise Failed(f"{error}\nThe old manifest is back, but the API server does not start with it either: {again}", restored=False) from None
        raise Failed(f"{error}\n{BACK}", restored=True) from None
