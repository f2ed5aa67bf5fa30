# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Serve a backup by an etcd and an API server that nobody else reaches, without controllers: docs/design/restore.md."""

from __future__ import annotations

import base64
import contextlib
import re
import secrets
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.sandbox import flags
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.sandbox.isolation import Unavailable, private_directory, require_memory, without_network
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.sandbox.programs import Manifests, Programs, programs
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run, running
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import FAILURES, Answer, unverified
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcdutl
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_gateway import EtcdError, connected
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_client import Transport, single_attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.manifest_commands import environment

# Bytes for both programs with few objects, and for etcd's log.
SERVERS = 520 << 20
# Seconds: for a program's start, for an answer, and for the whole life of a sandbox.
STARTING, ANSWER, LIFE = 300.0, 90.0, 3600.0
PAUSE = 0.1
# The informers never sync if an object is unreadable, and a list tells which. Nobody here needs a role.
READYZ = "/readyz?exclude=informer-sync&exclude=poststarthook/rbac/bootstrap-roles"
_ERROR = re.compile(
    r'^(?:Error: |panic: |fatal error: |flag provided|invalid (?:boolean )?value|F\d{4} )|"command failed"|"level":"(?:fatal|panic)"|failed to verify flags'
)


class NoStart(Refused):
    """etcd or the API server does not start with this data and these flags."""


def needed_for(size: int) -> int:
    """Return the memory for a database of this size. Its copy is in memory, and the API server's informers hold a part of it."""
    return max(2 * size, SERVERS + size * 3 // 2)


def last_error(log: str) -> str:
    """Return the line with which a program has ended, if there is one."""
    line = next(filter(_ERROR.search, log.splitlines()), "")
    return re.sub(r'^[EF]\d{4} [^\]]*\] |^Error: |,"stacktrace":.*', "", line)[:400]


class Sandbox:
    """Empty at first."""

    def __init__(self, manifests: Manifests, found: Programs, directory: Path) -> None:
        self.directory, self._manifests, self._programs = directory, manifests, found
        self._data, self._token = directory / "etcd", secrets.token_hex()

    def restore(self, snapshot: Path) -> etcdutl.Status:
        """Check all pages of a snapshot, and give it to etcd as a restore does; raise EtcdutlError."""
        status = etcdutl.status(self._programs.etcdutl, snapshot, run)
        etcdutl.restore(self._programs.etcdutl, snapshot, self._data, etcdutl.Place(flags.MEMBER, flags.PEER, flags.MEMBER), run)
        return status

    @contextlib.contextmanager
    def _started(self, name: str, argv: Sequence[str], variables: Mapping[str, str], why_not_ready: Callable[[], str]) -> Iterator[None]:
        with (self.directory / f"{name}.log").open("w+b") as log, running(argv, variables, LIFE, log) as is_running:
            for _attempt in attempts(Deadline(STARTING), PAUSE):
                require_memory()
                if not is_running():
                    log.seek(0)
                    if error := last_error(log.read().decode(errors="replace")):
                        raise NoStart(f"{name} does not start: {error}")
                    raise Unavailable(f"the sandbox's {name} has ended without an error, as when the kernel kills it for lack of memory")
                if not (problem := why_not_ready()):
                    break
            else:
                raise NoStart(f"{name} is not ready after {STARTING:g} seconds: {problem}")
            yield

    @staticmethod
    def _why_no_etcd() -> str:
        try:
            with connected(f"{flags.ETCD}/v3/maintenance/status", None, 2) as send:
                return "" if b'"leader"' in send("POST", {}).read() else "it has no leader"
        except EtcdError as error:
            return str(error)

    def _why_no_api_server(self) -> str:
        try:
            with self._connected() as transport:
                answer = transport("GET", READYZ, None, {})
        except Refused as error:
            return str(error)
        return "" if answer.status == 200 else ", ".join(re.findall(r"(?m)^\[-\](.*)", answer.text)) or answer.message[:200]

    @contextlib.contextmanager
    def _connected(self) -> Iterator[Transport]:
        def transport(method: str, path: str, body: str | None, headers: Mapping[str, str]) -> Answer:
            require_memory()
            try:
                answer = send(method, path, body, {**headers, "Authorization": f"Bearer {self._token}"})
            except FAILURES as error:
                raise Unavailable(f"the sandbox's API server does not answer: {error}") from None
            if answer.status in (429, 504) and "conversion webhook" not in answer.text:
                raise Unavailable(f"the sandbox's API server is too slow: {answer.message[:200]}")
            return answer

        with single_attempts(flags.ADDRESS, flags.PORT, unverified(), ANSWER) as send:
            yield transport

    @contextlib.contextmanager
    def serving(self, encryption: str = "", values: Iterable[tuple[str, bytes]] = ()) -> Iterator[Transport]:
        """Start both programs. Meanwhile this thread reaches nothing else.

        encryption: an EncryptionConfiguration in place of the manifest's. values: put into etcd first.
        """
        tokens, keys = self.directory / "tokens.csv", self.directory / "encryption.json"
        tokens.write_text(f"{self._token},sandbox,sandbox,system:masters\n", encoding="utf-8")
        keys.write_text(encryption, encoding="utf-8")
        etcd = [self._programs.etcd, *flags.of_etcd(self._manifests.etcd, self._data)]
        api_server = [self._programs.api_server, *flags.of_api_server(self._manifests.api_server, tokens, keys if encryption else None)]
        with without_network(), self._started("etcd", etcd, {}, self._why_no_etcd):
            with connected(f"{flags.ETCD}/v3/kv/put", None, ANSWER) as put:
                for key, value in values:
                    put("POST", {"key": base64.b64encode(key.encode()).decode(), "value": base64.b64encode(value).decode()}).read()
            with self._started("kube-apiserver", api_server, environment(self._manifests.api_server), self._why_no_api_server), self._connected() as transport:
                yield transport


@contextlib.contextmanager
def sandbox(manifests: Manifests, size: int = 0) -> Iterator[Sandbox]:
    """Yield one with room for so many bytes of data; raise Unavailable."""
    with programs(manifests) as found:
        require_memory(needed_for(size))
        with private_directory() as directory:
            yield Sandbox(manifests, found, directory)
