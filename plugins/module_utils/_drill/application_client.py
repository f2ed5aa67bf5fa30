# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""drill_client, which also watches Services (see service_watch), and asks URLs and forwarded ports. Its further records:

["n", t, [[scheme, rest], ...]]  the URLs without their secrets
["u0", start, end, why]          a request for the first of them, and so on; repeated like those to the API
["f", t, [[address, port, protocol], ...]]  the forwarded ports; one without a protocol gets no connection
["f0", start, end, why]          a new connection to the first of them, and so on; not repeated
"""

from __future__ import annotations

import asyncio
import contextlib
from collections.abc import Mapping
from typing import Any, TextIO

from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_client import CALM_WITHIN, Client
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_client import main as run_client
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_controls import cancel
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.measured_urls import UrlRequests, greet, greeting, parse_url
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.service_watch import ServiceWatch


class ApplicationClient(Client):
    """Whatever becomes of Services and URLs, the API is measured."""

    def __init__(self, job: Mapping[str, Any], file: TextIO) -> None:
        super().__init__(job, file)
        self._services = ServiceWatch(self)
        self._urls = {f"u{number}": UrlRequests(parse_url(url), self.timeout) for number, url in enumerate(job["urls"])}
        given = job.get("forwarded") or {}
        protocols = {port: protocol for protocol in ("http", "tls") for port in given.get(protocol, ())}
        self._forwarded = [(address, port, protocols.get(port, "")) for address in given.get("addresses", ()) for port in given["ports"]]
        self._ports = {f"f{number}": (at, port, greeting(protocol, at)) for number, (at, port, protocol) in enumerate(self._forwarded) if protocol}

    async def begin(self, what: str) -> None:
        if what in self._ports:
            start = self.now()
            failed = await greet(*self._ports[what], self.timeout)
            self.record(what, start, self.now(), failed)
        else:
            await (self.measure(what, self._urls[what].once) if what in self._urls else super().begin(what))

    async def wait_until_calm(self) -> None:
        """And for the list of Services, which has to precede the first drain."""
        end = self.now() + CALM_WITHIN
        await super().wait_until_calm()
        if self.job["services"]:
            with contextlib.suppress(asyncio.TimeoutError):
                await asyncio.wait_for(self._services.tried.wait(), end - self.now())

    async def _watch_services(self) -> None:
        watch = asyncio.ensure_future(self._services.run())
        await self.stop.wait()
        if not (watch.done() and watch.exception()):
            self._services.end()
        await cancel([watch])

    async def main(self) -> None:
        self.record("n", self.now(), [[one.url.scheme, one.url.shown] for one in self._urls.values()])
        if self._forwarded:
            self.record("f", self.now(), self._forwarded)
        kinds = (*self._urls, *self._ports)
        work = [*(self.every(float(self.job["rate"]), kind) for kind in kinds), *([self._watch_services()] if self.job["services"] else [])]
        beside = asyncio.gather(*work, return_exceptions=True)
        await super().main()
        self.stop.set()
        await beside


def main(job: Mapping[str, Any]) -> None:
    """Do the job."""
    run_client(job, ApplicationClient)
