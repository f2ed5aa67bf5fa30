# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Test whether a host reaches a package repository by the way that its package manager takes. Only a clear failure counts."""

from __future__ import annotations

import re
import ssl
import threading
import urllib.request
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from http.client import HTTPException
from pathlib import Path
from urllib.error import URLError
from urllib.parse import urljoin, urlsplit

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls.logins import without_login
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.package_proxy import DIRECT, DNF, Proxies, is_configured, is_excepted, proxy_of_apt
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import look

APT_GET, APT_CACHE = "usr/bin/apt-get", "var/cache/apt/archives"
# What a proxy or a gateway answers in the place of a server that it does not reach, or may not.
NOT_FORWARDED = (407, 500, 502, 503, 504)
ATTEMPTS = 2
REDIRECTS = 5


def is_cached(package: str, version: str, root: Path) -> bool:
    """Tell whether apt has downloaded a package already, and so installs it while the repository is down."""
    return any((root / APT_CACHE).glob(f"{package}_{version + '-' if version else ''}*.deb"))


def distribution_urls(packages: Sequence[str], runner: Runner, root: Path) -> list[str]:
    """Return the repositories from which apt would download these packages; none without apt, or where it has no lists yet."""
    if not packages or not (root / APT_GET).exists():
        return []
    listed = runner(["apt-get", "install", "--print-uris", "--no-upgrade", "--quiet", "--yes", "--no-install-recommends", *packages])
    return list(dict.fromkeys(re.findall(r"^'(https?://\S+?)/pool/", listed.stdout, re.MULTILINE)))


def routes(url: str, given: Proxies, exceptions: Sequence[str], runner: Runner, root: Path) -> list[str]:
    """Return the proxies by which the package manager may ask for a URL, DIRECT among them; none where that cannot be told or tried."""
    parts, apt = urlsplit(url), (root / APT_GET).exists()
    if parts.scheme not in ("http", "https"):
        return []
    ours = given.http if apt and parts.scheme == "http" else given.https
    if ours:
        found = [DIRECT if is_excepted(parts.hostname or "", exceptions) else ours]
    elif is_configured(root):
        # The proxy of an earlier run, which this one may remove.
        found = []
    elif apt and "auto" in runner(["apt-config", "dump", "--format", "%f%n", f"Acquire::{parts.scheme}", "Acquire::http"]).stdout.lower():
        # Proxy-Auto-Detect: a program chooses.
        found = []
    elif not apt and re.search(r"^proxy\s*=\s*\S", look(str(root / DNF)).content or "", re.MULTILINE):
        found = []
    else:
        configured = proxy_of_apt(url, runner) if apt else ""
        found = [configured] if configured else [*filter(None, [urllib.request.getproxies().get(parts.scheme)]), DIRECT]
    # urllib speaks neither SOCKS nor TLS to a proxy.
    return found if all(one == DIRECT or one.startswith("http://") for one in found) else []


def _moved(url: str, location: str) -> str:
    """Return where a redirect has the same directory. One to a login page or a portal says nothing about the repository's files."""
    with suppress(ValueError):
        target = urlsplit(urljoin(f"{url}/", location))
        if location and target.scheme in ("http", "https") and target.path.rstrip("/").endswith(f"/{url.rstrip('/').rpartition('/')[2]}"):
            return without_login(f"{target.scheme}://{target.netloc}{target.path.rstrip('/')}")
    return ""


def _ask(url: str, proxy: str, timeout: float) -> tuple[str, str]:
    """Return why there is no answer, and where it redirects. Any status of the server itself is one, and so is a certificate that only APT or DNF may trust."""
    opener = urllib.request.OpenerDirector()
    proxies = {} if proxy == DIRECT else {"http": proxy, "https": proxy}
    for handler in (urllib.request.ProxyHandler(proxies), urllib.request.HTTPHandler(), urllib.request.HTTPSHandler()):
        opener.add_handler(handler)
    try:
        with opener.open(without_login(url) + "/", timeout=timeout) as answer:
            location = answer.headers.get("Location", "") if 300 <= answer.status < 400 else ""
            return f"HTTP status {answer.status}" if answer.status in NOT_FORWARDED else "", _moved(without_login(url), location)
    except (OSError, HTTPException) as error:
        cause = error.reason if isinstance(error, URLError) else error
        return "" if isinstance(cause, ssl.SSLError) else str(getattr(cause, "strerror", None) or cause), ""


def _why_not(url: str, proxies: Sequence[str], timeout: float) -> tuple[str, str]:
    reason = ""
    for proxy in list(proxies) * ATTEMPTS:
        reason, target = _ask(url, proxy, timeout / ATTEMPTS / len(proxies))
        if not reason:
            return "", target
        reason += "" if proxy == DIRECT else ", through the HTTP proxy"
    return reason, ""


def unreachable(urls: Mapping[str, Sequence[str]], timeout: float, routes_to: Callable[[str], Sequence[str]] | None = None) -> dict[str, str]:
    """Return the URLs that answer by none of their routes within that many seconds, each with the reason. All are tried at the same time.

    Redirects are followed by the routes of `routes_to`, or else by the same ones.
    """
    reasons = dict.fromkeys(urls, f"no answer within {timeout:g} s")

    def attempt(url: str) -> None:
        reason, target = _why_not(url, urls[url], timeout)
        for _redirect in range(REDIRECTS):
            if not target:
                break
            there = f"it redirects to {urlsplit(target).netloc}: "
            reasons[url] = f"{there}no answer within {timeout:g} s"
            reason, target = _why_not(target, routes_to(target) if routes_to else urls[url], timeout)
            reason = reason and there + reason
        reasons[url] = reason

    # No timeout of a socket bounds the resolver, so the threads are not waited for beyond the deadline.
    threads = [threading.Thread(target=attempt, args=(url,), daemon=True) for url in urls]
    deadline = Deadline(timeout)
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(deadline.left)
    return {url: reason for url, reason in reasons.items() if reason}
