# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where an image is asked for, and how skopeo gets there. Logins reach it in files of a private directory."""

from __future__ import annotations

import errno
import json
import os
import re
import subprocess
import tempfile
import time
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any, NamedTuple
from urllib.parse import urlsplit

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import LONGEST, environment
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import plain_pem
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls.logins import basic, login_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.downloads import mirrored, without_scheme
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.jobs import Jobs, Transient

STALL = 120.0
TRANSIENT = re.compile(
    r"(?i)too ?many ?requests|(status|code|registry):? (408|429|5\d\d)\b|i/o timeout|handshake timeout|timed out|connection (reset|refused)|\bEOF\b"
    r"|broken pipe|stream error|unreachable|server misbehaving|temporary failure|service unavailable"
)
ELSEWHERE = "correct the name, or write a registry that has it into cluster_bundle_mirrors, or `none` to leave out an application's image"
DENIED = "(?i)unauthorized|denied|authentication required|invalid username"
LIMITED = r"(?i)too ?many ?requests|(status|code|registry):? 429\b"
LOG_IN = "a login raises the limit: run `docker login` or `skopeo login`, or write it into cluster_registry_mirrors"
ADVICE = (
    ("x509|tls: ", "write the registry's `ca` or `client_certificate` into cluster_registry_mirrors"),
    ("HTTP response to HTTPS", "begin the registry's URL with http://"),
    (DENIED, "correct the name, or the registry's login in cluster_registry_mirrors"),
    ("digest did not match|does not match", "the registry sends damaged data: run again, or use another mirror"),
    ("", ELSEWHERE),
)


class Remote(NamedTuple):
    """A repository, and the endpoint that serves it, in the form of cluster_registry_mirrors."""

    repository: str
    endpoint: Mapping[str, Any]


def split(name: str) -> tuple[str, str]:
    """The repository of a full name, and `:TAG` or `@DIGEST`."""
    repository = name.partition("@")[0] if "@" in name else name.rpartition(":")[0]
    return repository, name.removeprefix(repository)


def _closeness(endpoint: str, wanted: str) -> tuple[bool, int]:
    """An endpoint that contains the path comes first, and of several the innermost."""
    common = os.path.commonpath([endpoint or "/", wanted])
    return common == os.path.normpath(endpoint or "/"), len(common)


def at_url(url: str, inputs: ClusterInputs) -> Remote:
    """With the CA that cluster_registry_mirrors has for its host. A login or a client certificate is only for its endpoint's path, and stays on HTTPS."""
    host, _slash, path = without_scheme(url).partition("/")
    path = path.removeprefix("v2/")
    endpoints = [one for mirror in inputs.registry_mirrors for one in mirror["endpoints"] if urlsplit(one["url"]).netloc == host]
    endpoints.sort(key=lambda one: one["url"].startswith("http://") != url.startswith("http://"))
    known = max(endpoints, key=lambda one: _closeness(urlsplit(one["url"]).path, f"/v2/{path}"), default={"url": ""})
    if not _closeness(urlsplit(known["url"]).path, f"/v2/{path}")[0] or (url.startswith("http://") and not known["url"].startswith("http://")):
        known = {key: value for key, value in known.items() if key not in ("username", "password", "client_certificate")}
    return Remote(f"{host}/{path}", {**known, **({"url": url, **login_of(url)} if "://" in url else {})})


def remotes(repository: str, inputs: ClusterInputs) -> list[Remote]:
    """The mirror of cluster_bundle_mirrors alone; otherwise what containerd would ask, in its order."""
    if (url := mirrored(repository, inputs.bundle_mirrors)) != repository:
        return [at_url(url, inputs)]
    registry, _slash, path = repository.partition("/")
    entries = {mirror["registry"]: mirror for mirror in inputs.registry_mirrors}
    entry = entries.get(registry, entries.get("_default", {}))
    found: dict[str, Remote] = {}
    for endpoint in [*entry.get("endpoints", ()), {"url": entry.get("server") or f"https://{registry}"}]:
        # skopeo knows no registry whose API is elsewhere than at /v2.
        if place := re.fullmatch("([^/]+)(?:/v2(/.+)?)?", without_scheme(endpoint["url"]).rstrip("/")):
            there = f"{place[1]}{place[2] or ''}/{path}"
            found.setdefault(there, Remote(there, endpoint))
    if not found:
        raise Refused(f"skopeo cannot use the URLs that cluster_registry_mirrors has for {registry}; write a mirror into cluster_bundle_mirrors")
    return list(found.values())


def failure(subject: str, stderr: str) -> Exception:
    said = stderr.strip().rpartition("\n")[2].rpartition(' msg="')[2].removesuffix('"').replace('\\"', '"')
    # The query of a redirect to a registry's storage is a token.
    said = re.sub(r'^.*?(?=reading manifest|pinging container)|\?[^\s"]+', "", said) or "skopeo was killed"
    for number in (errno.ENOSPC, errno.EDQUOT, errno.EFBIG):
        if os.strerror(number).lower() in said:
            return OSError(number, os.strerror(number))
    if said.startswith("pinging container"):
        # So that it is one problem, and not one for each image.
        subject = subject.partition("/")[0]
    if "pull rate limit" in said:
        # Docker Hub's lasts for hours.
        return Refused(f"{subject.partition('/')[0]}: the pull rate limit is reached (too many requests); {LOG_IN}. Or run again in some hours")
    if TRANSIENT.search(said):
        return Transient(f"{subject}: {said}{f'; {LOG_IN}' if re.search(LIMITED, said) else ''}")
    return Refused(f"{subject}: {said}; {next(write for pattern, write in ADVICE if re.search(pattern, said, re.IGNORECASE))}")


def _written(process: int) -> int | None:
    """The bytes that a process has written: skopeo shows its progress only to a terminal, and waits for a stalled registry without a limit."""
    try:
        return int(Path(f"/proc/{process}/io").read_text(encoding="ascii").split()[3])
    except (OSError, IndexError):
        return None


class Skopeo:
    """Runs it with the proxy, and for as long as it advances."""

    def __init__(self, scratch: Path, proxy: Mapping[str, str], jobs: Jobs) -> None:
        self._scratch, self._jobs = scratch, jobs
        self._environment = {**environment(), **proxy, "XDG_DATA_HOME": str(scratch)}
        # The options that hide this machine's logins, with their registries; and the registries for which they are left out.
        self._anonymous: dict[str, str] = {}
        self._logged_in: set[str] = set()

    def options(self, remote: Remote, side: str = "") -> list[str]:
        endpoint, directory = remote.endpoint, Path(tempfile.mkdtemp(dir=self._scratch))
        logins = {remote.repository.partition("/")[0]: {"auth": basic(endpoint)}} if endpoint.get("username") else {}
        (directory / "auth.json").write_text(json.dumps({"auths": logins}), encoding="utf-8")
        files = {"ca.crt": endpoint.get("ca"), **dict.fromkeys(("client.cert", "client.key"), endpoint.get("client_certificate"))}
        for name, text in files.items():
            if text:
                (directory / name).write_text(plain_pem(text), encoding="utf-8")
        authfile = f"--{side}authfile={directory}/auth.json"
        if not logins:
            self._anonymous[authfile] = remote.repository.partition("/")[0]
        return [
            authfile,
            *([f"--{side}cert-dir={directory}"] if any(files.values()) else []),
            *([f"--{side}tls-verify=false"] if endpoint["url"].startswith("http://") or endpoint.get("skip_verify") else []),
        ]

    def _has_login(self, registry: str) -> bool:
        with suppress(Refused):
            return bool(self._run(registry, "login", "--get-login", registry))
        return False

    def run(self, subject: str, *arguments: str, cwd: Path | None = None) -> bytes:
        """A login of `docker login` or `skopeo login` is used once a registry refuses without it: an expired one would fail even for public images."""
        sent = [one for one in arguments if self._anonymous.get(one) not in self._logged_in]
        try:
            return self._run(subject, *sent, cwd=cwd)
        except Refused as error:
            asked = {self._anonymous[one] for one in sent if one in self._anonymous}
            if not any(re.search(words, str(error)) for words in (DENIED, LIMITED)) or not (known := set(filter(self._has_login, asked))):
                raise
        self._logged_in |= known
        return self.run(subject, *arguments, cwd=cwd)

    def _run(self, subject: str, *arguments: str, cwd: Path | None = None) -> bytes:
        pipe, advanced, counted = subprocess.PIPE, time.monotonic(), 0
        with subprocess.Popen(["skopeo", *arguments], stdin=subprocess.DEVNULL, stdout=pipe, stderr=pipe, env=self._environment, cwd=cwd) as process:
            try:
                while True:
                    try:
                        stdout, stderr = process.communicate(timeout=0.2)
                        break
                    except subprocess.TimeoutExpired:
                        self._jobs.proceed()
                    written = _written(process.pid)
                    # Go's runtime writes a few bytes to wake itself.
                    if written and written > counted + 4096:
                        self._jobs.proceed(written - counted)
                        advanced, counted = time.monotonic(), written
                    if time.monotonic() - advanced > (LONGEST if written is None else STALL):
                        raise Transient(f"{subject}: the transfer has stalled")
            finally:
                process.kill()
        if process.returncode:
            raise failure(subject, stderr.decode(errors="replace"))
        return stdout

    def manifest(self, remote: Remote, suffix: str) -> bytes:
        return self.run(remote.repository + suffix, "inspect", "--raw", *self.options(remote), f"docker://{remote.repository}{suffix}")

    def copy(self, subject: str, *arguments: str, cwd: Path | None = None) -> None:
        self.run(subject, "copy", "--quiet", "--preserve-digests", "--remove-signatures", *arguments, cwd=cwd)
