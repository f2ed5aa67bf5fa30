# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a support archive takes from a host. It still contains secrets: only the controller knows those of all hosts, and removes them."""

from __future__ import annotations

import json
import re
import shlex
import time
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import Any, Callable, Iterable, Iterator, Mapping, NamedTuple, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint import haproxy_socket
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.forwarding import forwarder_facts
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.installation import crictl

# Seconds for a command, and for a list of objects.
SECONDS = 20
# Bytes of a file or of a command's output, and of a list of objects.
SIZE = 256 << 10
LIST_SIZE = 8 << 20
MAX_FILES = 100

# Kubernetes' own, and those of pod networks.
NAMESPACES = ("kube-system", "kube-flannel", "calico-system", "tigera-operator")
UNITS = ("kubelet", "containerd", "crio", "haproxy", "keepalived", "quorum-*")
MANIFESTS = "etc/kubernetes/manifests/*"
FILES = {
    "yaml": (MANIFESTS, "var/lib/kubelet/config.yaml", "var/lib/kubelet/instance-config.yaml"),
    "toml": ("etc/containerd/config.toml", "etc/containerd/conf.d/*.toml"),
    "variables": ("var/lib/kubelet/kubeadm-flags.env", "etc/default/kubelet", "etc/sysconfig/kubelet"),
    "unit": tuple(f"{top}/systemd/system/{unit}.service{below}" for top in ("etc", "usr/lib") for unit in UNITS for below in ("", ".d/*.conf")),
    "settings": ("etc/haproxy/haproxy.cfg", "etc/haproxy/forwarder.cfg", "etc/keepalived/keepalived.conf", "etc/hosts", "etc/resolv.conf"),
}
COMMANDS = {
    "units": ["systemctl", "show", "--property=Id,LoadState,ActiveState,SubState,Result,NRestarts,ExecMainStatus,StateChangeTimestamp", *UNITS],
    "failed-units": ["systemctl", "list-units", "--failed", "--plain"],
    "processes": ["ps", "-e", "-o", "pid,stat,pcpu,rss,etime,comm", "--sort=-rss"],
    "load": ["grep", "-rs", "", "/proc/uptime", "/proc/loadavg", "/proc/pressure", "/proc/meminfo"],
    "disks": ["df", "--local", "--human-readable", "--output", "--exclude-type=tmpfs"],
    "addresses": ["ip", "-brief", "address"],
    "routes": ["ip", "route", "show", "table", "all"],
    "directories": ["ls", "-lAR", "--full-time", "/etc/kubernetes", "/etc/cni/net.d", "/var/lib/kubelet/pki"],
}


class Part(NamedTuple):
    """A file of the archive."""

    name: str
    kind: str
    """How the controller reads the content: as a key of FILES, or as text, log, data or secret."""
    content: Any
    note: str = ""
    """Why it is incomplete."""


def gather(jobs: Mapping[str, Callable[[], Iterable[Part]]]) -> list[Part]:
    """Run all jobs at once, so that their timeouts do not add up. Whatever is broken on the host costs only the rest of one job."""

    def attempt(name: str) -> list[Part]:
        parts: list[Part] = []
        try:
            parts.extend(jobs[name]())
        except Exception as error:  # pylint: disable=broad-exception-caught
            parts.append(Part(name, "text", "", f"{type(error).__name__}: {error}"))
        return parts

    with ThreadPoolExecutor(len(jobs)) as pool:
        return [part for parts in pool.map(attempt, jobs) for part in parts]


def _whole_lines(text: str) -> str:
    """Half a line may end with half a secret."""
    return text[: text.rfind("\n") + 1]


def output(name: str, argv: Sequence[str], size: int = SIZE) -> Iterator[Part]:
    """The first lines that a command prints, also if it then hangs."""
    deadline = Deadline(SECONDS)
    result = run(["sh", "-c", f'timeout --signal=KILL {SECONDS} "$@" | head -c {size}', "sh", *argv], timeout=SECONDS + 5)
    note = "cut at the size limit" if len(result.stdout.encode()) >= size else result.stderr.strip().rpartition("\n")[2]
    yield Part(name, "text", _whole_lines(result.stdout), note if deadline.left else f"timeout after {SECONDS} seconds")


def files(root: Path, patterns: Mapping[str, Iterable[str]]) -> Iterator[Part]:
    """The regular files that match, by their kinds."""
    for kind, of_kind in patterns.items():
        for path in (path for pattern in of_kind for path in sorted(root.glob(pattern))[:MAX_FILES] if path.is_file()):
            name = f"files/{path.relative_to(root)}"
            try:
                size = path.stat().st_size
                yield Part(name, kind, path.read_text("utf-8", "replace")) if 0 < size <= SIZE else Part(name, "text", "", f"has {size} bytes")
            except OSError as error:
                yield Part(name, "text", "", str(error))


def pod_directories(root: Path) -> list[Path]:
    """The kubelet names them NAMESPACE_POD_UID. They can be read without it and without the runtime."""
    return [path for namespace in NAMESPACES for path in root.glob(f"var/log/pods/{namespace}_*")]


def _journal(name: str, selection: str, size: int, hours: int) -> Iterator[Part]:
    argv = ["journalctl", *shlex.split(selection), "--quiet", "--reverse", "--utc", "--no-hostname", "--output=short-iso-precise", f"--since=-{hours}h"]
    for part in output(name, argv, size):
        # journalctl says so of a pattern that matches no unit.
        note = "" if "No data available" in part.note else part.note
        # The further lines of an entry are indented.
        yield Part(name, "log", "".join(reversed(re.split(r"(?m)^(?=\S)", part.content))), note)


def _container_log(path: Path, size: int, since: str) -> tuple[str, bool]:
    """The last whole lines, and whether there are earlier ones. The runtime splits a long line into records, all but the last with the tag P."""
    with path.open("rb") as file:
        start = file.seek(max(0, path.stat().st_size - size))
        records = _whole_lines(file.read(size).decode(errors="replace")).split("\n")[:-1]
    lines: list[str] = []
    begun: dict[str, str] = {}
    is_cut = bool(start)
    for record in records[1:] if start else records:
        found = re.match(r"(\S+) (stdout|stderr) ([PF]) ?(.*)", record)
        if not found:
            lines.append(f"{record}\n")
        elif is_cut:
            is_cut = found[3] == "P"
        elif found[3] == "P":
            begun[found[2]] = begun.get(found[2], "") + found[4]
        else:
            text = begun.pop(found[2], "") + found[4]
            lines += [f"{found[1]} {text}\n"] if found[1] >= since else []
    return "".join(lines), bool(start)


def container_logs(root: Path, size: int, hours: int) -> Iterator[Part]:
    """Of each container the current log, and that before its last restart or rotation."""
    since = time.strftime("%Y-%m-%dT%H:%M:%S", time.localtime(max(0, time.time() - hours * 3600)))
    for container in [path for pod in pod_directories(root) for path in pod.glob("*")][:MAX_FILES]:
        name = f"logs/pods/{container.parent.name}/{container.name}"
        try:
            for path in sorted((path for path in container.glob("*.log*") if path.suffix not in (".gz", ".tmp")), key=lambda path: path.stat().st_mtime)[-2:]:
                text, is_cut = _container_log(path, size, since)
                yield Part(f"{name}/{path.name}", "log", text, "cut at the size limit" if is_cut else "")
        except OSError as error:
            yield Part(name, "text", "", str(error))


def within(logs: Sequence[Part], size: int) -> Iterator[Part]:
    """The last lines of each log. What short ones leave of their share goes to the others."""
    for done, part in enumerate(sorted(logs, key=lambda part: len(part.content))):
        content, share = part.content.encode(), size // (len(logs) - done)
        kept = content if len(content) <= share else content[len(content) - share :].partition(b"\n")[2]
        size -= len(kept)
        yield part if kept == content else part._replace(content=kept.decode(), note="cut at the size limit")


def _objects(root: Path, name: str, sources: Sequence[tuple[str, str]]) -> Iterator[Part]:
    deadline = Deadline(SECONDS)
    kubectl = local_kubectl(deadline, root)
    # `pages` would wait for an API server that is down.
    first = kubectl.attempt("get", "--raw", "/version")
    items: list[Any] = []
    size, note = 0, first.stderr.strip() if first.rc else ""
    for item in () if first.rc else (item for source in sources for item in kubectl.pages(*source)):
        item["metadata"].pop("managedFields", None)
        item.get("status", {}).pop("images", None)
        size += len(json.dumps(item))
        if size > LIST_SIZE or not deadline.left:
            note = f"cut after {len(items)} objects"
            break
        items.append(item)
    yield Part(name, "data", items, note)


def api_jobs(root: Path) -> dict[str, Callable[[], Iterable[Part]]]:
    """The objects, from this host's API server."""
    namespaces = sorted({NAMESPACES[0], *(pod.name.partition("_")[0] for pod in pod_directories(root))})
    lists = {
        "api/nodes.json": [("/api/v1/nodes", "")],
        # If the list is cut, the pods that do not run are in it.
        "api/pods.json": [(f"/api/v1/namespaces/{name}/pods", f"status.phase{test}Running") for test in ("!=", "=") for name in namespaces],
        "api/events.json": [
            ("/api/v1/namespaces/default/events", "involvedObject.kind=Node"),
            *((f"/api/v1/namespaces/{one}/events", "") for one in namespaces),
        ],
    }
    return {name: partial(_objects, root, name, sources) for name, sources in lists.items()}


def _etcd(root: Path) -> Iterator[Part]:
    if urls := etcd.local_endpoints(root):
        ask = etcd.asker(root)
        yield Part("etcd/status.json", "data", etcd.status(ask, urls))
        yield Part("etcd/members.json", "data", etcd.with_status(ask, urls, etcd.list_members(ask, urls)))


def _haproxy(root: Path, name: str, socket: str) -> Iterator[Part]:
    path = root / socket.lstrip("/")
    if path.exists():
        yield Part(name, "text", haproxy_socket.ask("show stat", str(path)))


def _containers(root: Path) -> Iterator[Part]:
    if command := crictl(root):
        yield from output("containers.txt", [*command, "ps", "--all"])


def collect(root: Path, objects: bool, log_size: int, hours: int) -> list[Part]:
    """Everything that goes into the archive."""
    # Not the whole journal, which has the command lines of sudo. --dmesg would omit the boot that crashed.
    journals = {**{f"logs/{unit.rstrip('-*')}.log": f"--unit={unit}" for unit in UNITS}, "logs/kernel.log": "_TRANSPORT=kernel --priority=warning"}
    parts = gather(
        {
            **{name: partial(output, f"{name}.txt", argv) for name, argv in COMMANDS.items()},
            **{name: partial(_journal, name, selection, log_size // 3, hours) for name, selection in journals.items()},
            **(api_jobs(root) if objects else {}),
            "logs/pods": partial(container_logs, root, log_size // 3, hours),
            "files": partial(files, root, FILES),
            "containers.txt": partial(_containers, root),
            "etcd": partial(_etcd, root),
            "haproxy.csv": partial(_haproxy, root, "haproxy.csv", haproxy_socket.PATH),
            "forwarder.csv": partial(_haproxy, root, "forwarder.csv", forwarder_facts.SOCKET),
        }
    )
    return [*(part for part in parts if part.kind != "log"), *within([part for part in parts if part.kind == "log"], log_size)]
