# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The static pods of a control plane: their processes, whether they have read their files, whether they serve, and what they said last.

All of it without the API server and without the container runtime's tools, which a node need not have.
"""

from __future__ import annotations

import contextlib
import os
import re
import ssl
import time
from pathlib import Path
from typing import Callable, NamedTuple, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import FAILURES, client_context, request, tls_socket, unverified
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import ExpectedError
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.processes import all_processes, send, stop, terminate
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_if_readable
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts, last_problem, wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import CertificateError, der_certificate
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import FILE_FLAG, RELOAD_FLAG
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import ETCD_CLIENTS, ETCD_PEERS, PORTS, loopback
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_server import has_read, why_not_ready
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_output import redact
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import KUBERNETES, PKI, ApiServer, flag, located, read_api_server

ETCD, KUBE_APISERVER, CONTROLLER_MANAGER, SCHEDULER = "etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"
# In the order in which they need each other.
COMPONENTS = (ETCD, KUBE_APISERVER, CONTROLLER_MANAGER, SCHEDULER)
MANIFESTS = f"{KUBERNETES}/manifests"
ETCD_CLIENT = f"{PKI}/etcd/healthcheck-client"
# Flags whose value is a file that is read at the start. Not --audit-log-path, which the API server writes.
_FILE_FLAG = re.compile(r"^--[a-z-]*(?:file|kubeconfig|certificate|key|config)=(/.+)$")
# Those that an API server reads anew while it runs: at once, or within a minute (WatchUntil in pkg/util/filesystem/watchuntil.go of k8s.io/apiserver); the
# last one each minute, where the flag RELOAD_FLAG says so.
RELOADED_FLAGS = ("authentication-config", "authorization-config", FILE_FLAG)
_LOG_LINE = re.compile(r"^\S+ (?:stdout|stderr) [FP] (.*)$")
# An error of klog can have several lines, between angle brackets.
_ERROR = re.compile(r"^(?:[EF]\d{4} .*<\n(?:\t.*\n)+ >$|(?:[EF]\d{4} |Error:|error:|panic:|\{\"level\":\"(?:error|fatal)).*$)", re.MULTILINE)
PAUSE = 0.2
ENDED_TOO_OFTEN = 3
# Seconds for which a new process has to run. Daemons answer their health checks before they have started all their parts.
STEADY = 5.0
# Seconds that a component may need from its start until it is ready, on a slow machine.
STARTING = 120
# Seconds that the kubelet gives a component by default: to stop, and to start. With the 20 in which it notices a manifest, they make up a restart.
GRACE, STARTUP_PROBE = 30, 250
RESTARTING = 20 + GRACE + STARTUP_PROBE
# Seconds for a healthy component to show its certificates. An API server loads a new one within a minute.
SERVED = 90


class Process(NamedTuple):
    """A component that runs."""

    pid: int
    started: float
    """Seconds since the epoch."""
    command: list[str]


def manifest_of(component: str) -> str:
    """Return the path of a component's manifest, relative to the root directory."""
    return f"{MANIFESTS}/{component}.yaml"


def has(component: str, root: Path) -> bool:
    """Tell whether a component is to run on this node."""
    return (root / manifest_of(component)).exists()


def _manifest(component: str, root: Path) -> str:
    return text_if_readable(root / manifest_of(component))


def _number(component: str, root: Path, *path: str, default: int) -> int:
    found = [entry.value for entry in yaml_reader.scalars(_manifest(component, root)) if entry.path[-len(path) :] == path]
    return max((int(value) for value in found if value.isdecimal()), default=default)


def _extra_time(component: str, root: Path) -> int:
    """Return how many more seconds than kubeadm's defaults a manifest gives its component to stop and to start.

    kubeadm derives the startup probe from timeouts.controlPlaneComponentHealthCheck (StartupProbe in cmd/kubeadm/app/util/staticpod of v1.37.2).
    """
    fields = {"initialDelaySeconds": 0, "failureThreshold": 3, "periodSeconds": 10}
    delay, failures, period = (_number(component, root, "startupProbe", name, default=default) for name, default in fields.items())
    grace = _number(component, root, "terminationGracePeriodSeconds", default=GRACE)
    return max(0, delay + failures * period - STARTUP_PROBE) + max(0, grace - GRACE)


def start_limit(timeout: float, root: Path, components: Sequence[str] = (KUBE_APISERVER,)) -> float:
    """Return a timeout with the extra time that the manifests give these components. 0, for a single look, stays 0."""
    return timeout and timeout + max(_extra_time(component, root) for component in components)


def processes(component: str, root: Path = Path("/")) -> list[Process]:
    """Return the processes of a component that the kubelet's containers run; the kernel's count of time since boot gives their age."""
    found = []
    for process in all_processes(root / "proc"):
        command = process.command()
        # An application may run the same program, in the network of its pod.
        if os.path.basename(command[0]) == component and "kubepods" in process.cgroup() and process.is_on_host_network():
            with contextlib.suppress(ProcessLookupError):
                found.append(Process(process.pid, process.started(), command))
    return found


def pids(component: str, root: Path) -> list[int]:
    """Return the IDs of a component's processes."""
    return [process.pid for process in processes(component, root)]


def is_starting(component: str, root: Path = Path("/")) -> bool:
    """Tell whether a component runs in a process so young that it need not be ready yet."""
    return any(time.time() - one.started < STARTING for one in processes(component, root))


def files_read(command: Sequence[str], root: Path = Path("/")) -> list[Path]:
    """Return the files that the flags of a component name, as far as they are on the node by the same path."""
    named = (_FILE_FLAG.match(argument) for argument in command)
    paths = [root / found.group(1).lstrip("/") for found in named if found]
    return [path for path in paths if path.is_file()]


def is_outdated(process: Process, root: Path = Path("/"), patience: float = 0.0, sleep: Callable[[float], None] = time.sleep) -> bool:
    """Tell whether a process began before a file that it reads was last written, and has not read it since.

    patience: the seconds that an API server is given to read what it reads while it runs. It never does where the file is wrong, and where `anonymous` of an
    AuthenticationConfiguration is another than at its start (pkg/kubeapiserver/options/authentication.go of k8s.io/kubernetes v1.37.2).
    """
    newer = [path for path in files_read(process.command, root) if path.stat().st_mtime > process.started]
    if newer and _has_loaded_certificate(process, newer, root):
        return False
    flags = [flag for flag in RELOADED_FLAGS if flag != FILE_FLAG or f"--{RELOAD_FLAG}=true" in process.command]
    reloaded = files_read([word for word in process.command if word.lstrip("-").partition("=")[0] in flags], root)
    if not newer or any(path not in reloaded for path in newer):
        return bool(newer)
    server = read_api_server(root)
    return server is None or not wait_until(lambda: _has_read(root, server, newer), Deadline(patience), 1.0, sleep)


def _has_loaded_certificate(process: Process, newer: Sequence[Path], root: Path) -> bool:
    """Tell whether these files are only an API server's serving certificate and key, which it watches, and it shows that certificate."""
    others = files_read([word for word in process.command if not word.startswith(("--tls-cert-file=", "--tls-private-key-file="))], root)
    is_api_server = os.path.basename(process.command[0]) == KUBE_APISERVER and read_api_server(root) is not None
    return is_api_server and not set(newer) & set(others) and why_not_served(KUBE_APISERVER, root) is None


def _has_read(root: Path, server: ApiServer, files: Sequence[Path]) -> bool:
    try:
        return has_read(root, server, files)
    except OSError:  # It is silent.
        return False


def outdated(root: Path = Path("/"), components: Sequence[str] = COMPONENTS, patience: float = 0.0) -> list[str]:
    """Return those of the components that run with older files than there are; `patience` as above."""
    return [component for component in components if has(component, root) and any(is_outdated(one, root, patience) for one in processes(component, root))]


def _healthz(url_scheme: str, address: str, port: int, path: str) -> str | None:
    where = f"{url_scheme}://{address}:{port}{path}"
    try:
        # They sign their certificates themselves, at each start.
        status, body = request(address, port, path, unverified() if url_scheme == "https" else None, 2)
    except FAILURES as error:
        return f"{where} does not answer: {error}"
    failing = [line for line in body.splitlines() if line.startswith("[-]")]
    return None if status == 200 else f"{where} answers {status}: {', '.join(failing) or body.strip()[:200]}"


def why_unhealthy(component: str, root: Path = Path("/")) -> str | None:
    """Return None where a component says that it is well, or else why it is not: one sentence."""
    manifest = _manifest(component, root)
    if component == KUBE_APISERVER:
        server = read_api_server(root)
        return why_not_ready(root, server) if server else "there is no manifest of it"
    if component == ETCD:
        found = re.match(r"(https?)://(.+):(\d+)$", (flag(manifest, "listen-metrics-urls") or "").split(",")[0])
        return _healthz(found.group(1), found.group(2).strip("[]"), int(found.group(3)), "/readyz") if found else None
    port = int(flag(manifest, "secure-port") or next(port.number for port in PORTS if port.process == component))
    address = flag(manifest, "bind-address") or "127.0.0.1"
    own = loopback(address) if address in ("0.0.0.0", "::") else address
    return _healthz("https", own, port, "/healthz") if port else None


def shown_certificate(address: str, port: int, context: ssl.SSLContext, timeout: float = 5.0) -> bytes:
    """Return the certificate that a TLS server shows, DER; raise OSError when it shows none."""
    with tls_socket(address, port, unverified(context), timeout) as tls:
        return tls.getpeercert(binary_form=True) or b""


def served_files(component: str, root: Path = Path("/")) -> list[tuple[ApiServer, str]]:
    """Return where a component serves by which certificate file, relative to the root directory."""
    manifest = _manifest(component, root)
    if component == KUBE_APISERVER:
        server = read_api_server(root)
        return [(server, (flag(manifest, "tls-cert-file") or f"/{PKI}/apiserver.crt").lstrip("/"))] if server else []
    if component == ETCD:
        clients, peers = ((flag(manifest, f"listen-{side}-urls") or "").split(",")[-1] for side in ("client", "peer"))
        own = re.match(r"https://(.+):\d+$", peers or clients)
        address = own.group(1).strip("[]") if own else "127.0.0.1"
        return [(ApiServer(address, ETCD_CLIENTS), f"{PKI}/etcd/server.crt"), (ApiServer(address, ETCD_PEERS), f"{PKI}/etcd/peer.crt")]
    return []


def why_not_served(component: str, root: Path = Path("/")) -> str | None:
    """Return None where a component shows the certificates that its files hold, or else which it does not: one sentence."""
    for server, path in served_files(component, root):
        try:
            authority = located(root, f"{PKI}/etcd/ca.crt" if component == ETCD else f"{PKI}/ca.crt")
            context = client_context(authority, *(_client(root) if component == ETCD else ()))
            shown = shown_certificate(server.address, server.port, context)
            wanted = der_certificate(located(root, path).read_text(encoding="utf-8", errors="replace"))
        except (OSError, CertificateError) as error:
            return f"{server.url} shows no certificate: {error}"
        if shown != wanted:
            return f"{server.url} shows another certificate than that of {located(root, path)}"
    return None


def wait_served(component: str, timeout: float, root: Path = Path("/"), sleep: Callable[[float], None] = time.sleep) -> None:
    """Wait until a healthy component shows the certificates that its files hold; raise NotUp. One that has just started may close a handshake."""
    if problem := last_problem(lambda: why_not_served(component, root), Deadline(min(timeout, SERVED)), PAUSE, sleep):
        raise NotUp(f"{component} runs, but {problem}")


def _client(root: Path) -> tuple[Path, Path]:
    return located(root, f"{ETCD_CLIENT}.crt"), located(root, f"{ETCD_CLIENT}.key")


def log_files(component: str, root: Path) -> list[Path]:
    """Return a component's logs; the kubelet begins one at each start of its container, and keeps those of the last two."""
    return list((root / "var/log/pods").glob(f"kube-system_{component}-*/{component}/*.log"))


def _is_empty(log: Path) -> bool:
    try:
        return log.stat().st_size == 0
    except FileNotFoundError:  # The kubelet has deleted it, after a later start.
        return False


def last_words(component: str, root: Path = Path("/"), lines: int = 6) -> str:
    """Return the end of a component's newest log that says something, without secrets."""
    logs = sorted(log_files(component, root), key=lambda path: path.stat().st_mtime, reverse=True)
    for log in logs[:2]:
        with open(log, "rb") as file:
            file.seek(max(0, log.stat().st_size - 16384))
            text = file.read().decode("utf-8", "replace")
        said = [found.group(1).rstrip() for found in map(_LOG_LINE.match, text.splitlines()) if found]
        # Of what fails: the errors of klog, and what a program prints when it does not start.
        errors = _ERROR.findall("\n".join(said))
        if errors or said:
            return redact("\n".join((errors or said)[-lines:]))
    return f"it has no log below {root / 'var/log/pods'}"


class NotUp(ExpectedError):
    """A component did not come up."""


class StillStarting(NotUp):
    """A component has started and does not keep exiting, but was not well in time."""


Check = Callable[[], None]
"""Raises NotUp to have a change taken back."""


def wait_up(component: str, gone: Sequence[int], timeout: float, root: Path = Path("/"), sleep: Callable[[float], None] = time.sleep) -> None:
    """Wait until a component runs in a process that is none of these, and is well; raise NotUp with what it said last. See `start_limit`."""
    before = set(log_files(component, root))
    starts: set[Path] = set()
    limit, has_begun = start_limit(timeout, root, [component]), False
    for _attempt in attempts(Deadline(limit), PAUSE, sleep):
        # One that does not know a flag lives for some milliseconds, in which nobody sees it, so its logs are counted. The runtime makes a log before the
        # process: read in this order, only a start with an empty log can still be without one.
        new = set(log_files(component, root)) - before
        beginning = any(map(_is_empty, new))
        running = processes(component, root)
        # What begins beside the old one finds the port taken.
        (before if any(one.pid in gone for one in running) else starts).update(new)
        # One that waits for another may end once or twice.
        if not running and len(starts) - beginning >= ENDED_TOO_OFTEN:
            raise NotUp(f"{component} keeps exiting. Last log lines: {last_words(component, root)}")
        if not running:
            reason: str | None = "it does not run"
        elif any(one.pid in gone for one in running):
            reason = "the old process has not exited"
        else:
            reason, has_begun = why_unhealthy(component, root), True
        if reason is None:
            return
    raise (StillStarting if has_begun else NotUp)(f"{component} is not up after {limit:g} seconds: {reason}. Last log lines: {last_words(component, root)}")


def just_started(root: Path) -> list[str]:
    """Return the components whose process has not run for STEADY seconds yet."""
    return [one for one in COMPONENTS if has(one, root) and any(0 <= time.time() - process.started < STEADY for process in processes(one, root))]


def wait_steady(timeout: float, root: Path, sleep: Callable[[float], None] = time.sleep) -> None:
    """Wait until all components are well in processes that have stayed up; raise NotUp. They share one wait, so most of it has passed already."""
    components = [one for one in COMPONENTS if has(one, root)]
    for _attempt in range(ENDED_TOO_OFTEN):
        for component in components:
            wait_up(component, [], timeout, root)
        running = {component: pids(component, root) for component in components}
        wait_until(lambda: not just_started(root), Deadline(STEADY), PAUSE, sleep)
        ended = [one for one in components if not running[one] or running[one] != pids(one, root) or why_unhealthy(one, root)]
        if not ended:
            return
    raise NotUp(f"{ended[0]} starts, but does not stay up. Last log lines: {last_words(ended[0], root)}")


def start_anew(component: str, timeout: float, root: Path = Path("/")) -> None:
    """End a component in order, and wait until the kubelet has started it anew and it is well.

    Its container is started anew in the same pod: deleting the mirror pod would do nothing (kubernetes#103575), and the manifest stays where it is,
    because kubeadm wants it there. The kubelet counts this as a crash: call `back_off.clear` first.
    """
    old = pids(component, root)
    send(old)
    wait_up(component, old, timeout, root)


def end(component: str, timeout: float, root: Path = Path("/"), sleep: Callable[[float], None] = time.sleep) -> bool:
    """End a component in order on a node whose kubelet does not run, and tell whether it has ended within so many seconds."""
    return terminate(lambda: pids(component, root), timeout, PAUSE, sleep)


def end_unused(component: str, root: Path) -> None:
    """End a component that serves nobody, by force if need be, for the kubelet to start it again. An API server would wait a minute for its clients."""
    stop(lambda: pids(component, root), 10, PAUSE)
