# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Download files through the inventory's mirrors and HTTP proxy."""

from __future__ import annotations

import hashlib
import http.client
import os
import re
import ssl
import time
import urllib.request
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from email.utils import mktime_tz, parsedate_tz
from pathlib import Path
from typing import Any
from urllib.error import HTTPError
from urllib.parse import urlsplit

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import system_context
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.values import FILE
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import plain_pem
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls.logins import basic, login_of, without_login
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls.redirects import Redirects
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.package_proxy import is_excepted
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.jobs import Jobs, Transient

STALL = 60.0
CHUNK = 1 << 18


class WrongChecksum(Refused):
    """A file is not the one that was published."""


def without_scheme(url: str) -> str:
    return re.sub("^[a-z]+://([^/]*@)?", "", url)


def public(url: str) -> str:
    """Without the login and the query, which may be a token."""
    return without_login(url).partition("?")[0]


def _replaced(address: str, mirrors: Mapping[str, str]) -> str:
    rest, sites = without_scheme(address), {without_scheme(site).rstrip("/"): url.rstrip("/") for site, url in mirrors.items()}
    site = max((site for site in sites if f"{rest}/".startswith(f"{site}/")), key=len, default="")
    return sites[site] + rest.removeprefix(site) if site else address


def is_excluded(repository: str, mirrors: Mapping[str, str]) -> bool:
    return _replaced(repository, mirrors).partition("/")[0] == "none"


def mirrored(address: str, mirrors: Mapping[str, str]) -> str:
    """A URL, or the repository of an image, at the mirror with the longest key that it begins with."""
    if is_excluded(address, mirrors):
        raise Refused(f"cluster_bundle_mirrors has none for {public(address)}, but only images can be left out; write a mirror, or the path of a copy")
    return _replaced(address, mirrors)


def proxy_variables(inputs: ClusterInputs) -> dict[str, str]:
    """The inventory's proxy; without one, that of the environment."""
    given = {"http_proxy": inputs.http_proxy, "https_proxy": inputs.https_proxy or inputs.http_proxy, "no_proxy": ",".join(inputs.no_proxy)}
    return given if given["https_proxy"] else {name: os.environ.get(name, os.environ.get(name.upper(), "")) for name in given}


class _Proxies(urllib.request.ProxyHandler):
    """With the exceptions as skopeo and Helm read them."""

    def __init__(self, variables: Mapping[str, str]) -> None:
        super().__init__({scheme: url for scheme in ("http", "https") if (url := variables[f"{scheme}_proxy"])})
        self._exceptions = variables["no_proxy"].replace(",", " ").split()

    def proxy_open(self, req: urllib.request.Request, proxy: str, type: str) -> Any:
        return None if is_excepted(urlsplit(req.full_url).hostname or "", self._exceptions) else super().proxy_open(req, proxy, type)


def _seconds(retry_after: str) -> float:
    date = parsedate_tz(retry_after)
    return float(retry_after) if retry_after.isdecimal() else mktime_tz(date) - time.time() if date else 0.0


@contextmanager
def _network_errors(url: str) -> Iterator[None]:
    try:
        yield
    except HTTPError as error:
        error.close()
        text = f"{public(url)} answered {error.code} {error.reason}"
        if error.code in (408, 429) or error.code >= 500:
            raise Transient(text, _seconds(error.headers.get("Retry-After", ""))) from None
        wrong = {401: "the login", 403: "the login or the URL", 407: "the login in cluster_http_proxy"}.get(error.code, "the version or the URL")
        raise Refused(f"{text}; correct {wrong}, or write a mirror that has it into cluster_bundle_mirrors") from None
    except (http.client.InvalidURL, UnicodeError):
        raise Refused(f"{public(url)} is not a valid URL; percent-encode its special characters") from None
    except (OSError, http.client.HTTPException) as error:
        reason = getattr(error, "reason", error)
        if isinstance(reason, ssl.SSLCertVerificationError):
            raise Refused(f"{public(url)}: {reason.verify_message}; let this machine trust the server's CA, or name its file in SSL_CERT_FILE") from None
        raise Transient(f"{public(url)}: {reason}") from None


def _chunks(answer: http.client.HTTPResponse, url: str) -> Iterator[bytes]:
    with _network_errors(url):
        while chunk := answer.read1(CHUNK):
            yield chunk
    if answer.length:
        raise Transient(f"{public(url)}: the connection was closed before the end")


class Downloads:
    """`access` may have a username, a password and a ca, as a chart has."""

    def __init__(self, inputs: ClusterInputs, jobs: Jobs) -> None:
        self.mirrors, self.proxy, self._jobs = inputs.bundle_mirrors, proxy_variables(inputs), jobs

    def source(self, url: str) -> str:
        return public(mirrored(url, self.mirrors))

    def _opener(self, ca: str) -> urllib.request.OpenerDirector:
        context = system_context(ca and plain_pem(ca))
        return urllib.request.build_opener(_Proxies(self.proxy), Redirects, urllib.request.HTTPSHandler(context=context))

    def _open(self, url: str, access: Mapping[str, Any], offset: int = 0) -> Any:
        asked = mirrored(url, self.mirrors)
        login = login_of(asked) or (access if asked == url else {})
        headers = {"User-Agent": "quorum.kubeadm", **({"Range": f"bytes={offset}-"} if offset else {})}
        headers |= {"Authorization": f"Basic {basic(login)}"} if login.get("username") else {}
        request = urllib.request.Request(f"{urlsplit(asked).scheme}://{without_scheme(asked)}", headers=headers)
        with _network_errors(asked):
            try:
                return self._jobs.start(self._opener, access.get("ca", "")).result().open(request, timeout=STALL)
            except HTTPError as error:
                if error.code != 416 or not offset:
                    raise
                return self._open(url, access)

    def read(self, url: str, access: Mapping[str, Any] | None = None) -> bytes:
        """Something that is parsed: a checksum, a manifest, a chart or an index."""

        def attempt() -> bytes:
            content = bytearray()
            with self._open(url, access or {}) as answer:
                for chunk in _chunks(answer, self.source(url)):
                    content += chunk
                    self._jobs.proceed(len(chunk))
                    if len(content) > FILE.size:
                        raise Refused(f"{self.source(url)} {FILE.too_large}; correct the URL")
            return bytes(content)

        return self._jobs.retried(attempt)

    def verify(self, url: str, found: str, published: str, otherwise: str = "") -> None:
        if found != published:
            raise WrongChecksum(f"{self.source(url)} has the checksum {found}, but {published} is published; run again, or correct the mirror{otherwise}")

    def save(self, url: str, sha256: str, file: Path) -> None:
        """Complete a file, of which an earlier attempt or run may have written a part."""

        def attempt() -> None:
            with file.open("a+b") as output:
                output.seek(0)
                digest, resumed = hashlib.file_digest(output, "sha256"), False
                if digest.hexdigest() != sha256:
                    with self._open(url, {}, output.tell()) as answer:
                        resumed = answer.status == 206
                        if output.tell() and not resumed:
                            output.truncate(0)
                            digest = hashlib.sha256()
                        for chunk in _chunks(answer, self.source(url)):
                            output.write(chunk)
                            digest.update(chunk)
                            self._jobs.proceed(len(chunk))
            if digest.hexdigest() != sha256:
                file.unlink()
                if resumed:
                    raise Transient(f"{self.source(url)}: the resumed file has a wrong checksum")
            self.verify(url, digest.hexdigest(), sha256)

        self._jobs.retried(attempt)
