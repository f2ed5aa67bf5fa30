# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follow the EndpointSlices of a cluster, and record when a Service loses or regains its endpoints.

["i", t, version, {key: state}]        all Services, at that resource version; a key is "namespace/name family"
["e", t, version, {key: state}, live]  those that have changed; live: told of as it happened, and not after a break
["ep", t, version, {uid: move}, all]   of a slice: its key, the nodes that have got a ready pod, and those that have none any more; all: a new list
["a", start, end]                      no change in this time was missed
["f", t, why]                          the EndpointSlices could not be read
"""

from __future__ import annotations

import asyncio
import json
import math
from collections.abc import Mapping
from typing import Any, NamedTuple
from urllib.parse import quote

from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_answers import FAILURES, Refused, why
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_client import Client
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_controls import Streams

SLICES = "/apis/discovery.k8s.io/v1/endpointslices"
# A slice has up to 100 endpoints, and the measured requests wait while a page is parsed.
PAGE = 100
# Only its end and the bookmark before it tell a quiet watch from one that hangs, so it is short, and renewed over the same connection.
WATCH = 5
SILENCE = 10.0
# What happens in a break is told afterwards, without its time. A longer one counts as not observed.
BREAK = 2.0
PAUSE = 0.1
LONGEST_PAUSE = 1.0
# A Service has the best state of its slices.
GONE, DOWN, TERMINATING, READY = range(4)


class Slice(NamedTuple):
    """What is kept of an EndpointSlice."""

    key: str
    state: int
    version: str
    nodes: frozenset[str] = frozenset()


def slice_of(document: Mapping[str, Any]) -> Slice | None:
    """None for a slice of no Service, and for that of the API, which is measured itself."""
    metadata = document["metadata"]
    labels = metadata.get("labels", {})
    name = labels.get("kubernetes.io/service-name")
    if not name or (metadata["namespace"], name) == ("default", "kubernetes"):
        return None
    conditions = [one.get("conditions", {}) for one in document.get("endpoints") or []]
    state = DOWN
    if any(one.get("ready", True) for one in conditions):
        state = READY
    # kube-proxy falls back to these (CategorizeEndpoints); DNS, by which a headless Service is used, does not.
    elif "service.kubernetes.io/headless" not in labels and any(one.get("serving", True) and one.get("terminating") for one in conditions):
        state = TERMINATING
    pods = [one for one in document.get("endpoints") or [] if one.get("targetRef", {}).get("kind") == "Pod" and one.get("nodeName")]
    nodes = frozenset(one["nodeName"] for one in pods if one.get("conditions", {}).get("ready", True))
    return Slice(f"{metadata['namespace']}/{name} {document['addressType']}", state, metadata["resourceVersion"], nodes)


def _move(old: Slice | None, new: Slice | None) -> tuple[str, list[str], list[str]] | None:
    before, after = (one.nodes if one else frozenset() for one in (old, new))
    named = new or old
    return (named.key, sorted(after - before), sorted(before - after)) if named and before != after else None


class Slices:
    """The slices of a cluster by their UID, and the state of each Service."""

    def __init__(self) -> None:
        self.known: dict[str, Slice] = {}
        self._states: dict[str, dict[str, int]] = {}

    def state(self, key: str) -> int:
        return max(self._states.get(key, {}).values(), default=GONE)

    def update(self, slices: Mapping[str, Slice | None]) -> dict[str, int]:
        """Replace or delete some; return the states that this has changed."""
        before = {one.key: self.state(one.key) for uid, new in slices.items() for one in (self.known.get(uid), new) if one}
        for uid, new in slices.items():
            if old := self.known.pop(uid, None):
                del self._states[old.key][uid]
            if new:
                self.known[uid] = new
                self._states.setdefault(new.key, {})[uid] = new.state
        return {key: self.state(key) for key, state in before.items() if state != self.state(key)}


class ServiceWatch:
    """One list and one watch, resumed after each break."""

    def __init__(self, client: Client) -> None:
        self.tried = asyncio.Event()
        """Set when the first list has succeeded or failed."""
        self._client = client
        self._slices = Slices()
        self._listed = False
        self._version = ""
        # Where the next record of observed time will begin; when the watch broke, None while it works; when it was resumed.
        self._since = 0.0
        self._broke: float | None = -math.inf
        self._resumed = 0.0

    async def _page(self, streams: Streams, token: str) -> Any:
        answer = await self._client.ask(streams, "GET", f"{SLICES}?limit={PAGE}&continue={quote(token, safe='')}")
        return json.loads(await self._client.body(streams[0], answer))

    async def _list(self, streams: Streams) -> None:
        found: dict[str, Slice] = {}
        token = ""
        while True:
            page = await asyncio.wait_for(self._page(streams, token), SILENCE)
            found.update({item["metadata"]["uid"]: one for item in page["items"] or [] if (one := slice_of(item))})
            token = page["metadata"].get("continue")
            if not token:
                break
        if found != self._slices.known:
            # A slice with another version may have been empty in between.
            self._broke = -math.inf
        changes = self._slices.update({**dict.fromkeys(self._slices.known), **found})
        self._version = page["metadata"]["resourceVersion"]
        if not self._listed:
            self._client.record("i", self._client.now(), int(self._version), changes)
        elif changes:
            self._client.record("e", self._client.now(), int(self._version), changes, False)
        self._client.record("ep", self._client.now(), int(self._version), {uid: _move(None, one) for uid, one in found.items() if one.nodes}, True)
        self._listed = True
        self.tried.set()

    def _observed(self, at_least: float = 0.0) -> None:
        now = self._client.now()
        if now - self._since >= at_least:
            self._client.record("a", self._since, now)
            self._since = now

    def _take(self, event: Mapping[str, Any]) -> None:
        document = event["object"]
        if event["type"] == "ERROR":
            raise Refused(f"{document.get('code')} {document.get('message')}")
        self._version = document["metadata"]["resourceVersion"]
        if event["type"] != "BOOKMARK":
            uid, new = document["metadata"]["uid"], None if event["type"] == "DELETED" else slice_of(document)
            if move := _move(self._slices.known.get(uid), new):
                self._client.record("ep", self._client.now(), int(self._version), {uid: move}, False)
            changes = self._slices.update({uid: new})
            if changes:
                now = self._client.now()
                self._client.record("e", now, int(self._version), changes, now - self._resumed > BREAK)
        self._observed(at_least=1.0)

    async def _watch(self, streams: Streams) -> None:
        client = self._client
        answer = await client.ask(streams, "GET", f"{SLICES}?watch=true&allowWatchBookmarks=true&resourceVersion={self._version}&timeoutSeconds={WATCH}")
        if answer.status != 200:
            await client.body(streams[0], answer)
        if self._broke is not None:
            self._resumed = client.now()
            if self._resumed - self._broke > BREAK or self._resumed - self._since > SILENCE:
                self._since = self._resumed
            self._broke = None
        rest = b""
        async for part in client.chunks(streams[0]):
            *lines, rest = (rest + part).split(b"\n")
            for line in lines:
                self._take(json.loads(line))
        self._observed()

    async def _follow(self) -> None:
        job = self._client.job
        streams = await asyncio.wait_for(self._client.connect(job["address"], job["port"], job["server_name"]), SILENCE)
        try:
            if not self._version:
                await self._list(streams)
            # Before Python 3.12, wait_for can swallow a cancellation.
            while not self._client.stop.is_set():
                await asyncio.wait_for(self._watch(streams), SILENCE)
                await asyncio.sleep(PAUSE)
        finally:
            streams[1].transport.abort()

    async def run(self) -> None:
        """Watch until the client stops."""
        while not self._client.stop.is_set():
            try:
                await self._follow()
            except (*FAILURES, KeyError) as error:
                now = self._client.now()
                if self._broke is None:
                    self._broke = self._since if isinstance(error, asyncio.TimeoutError) else now
                # The version is too old, or newer than the server's.
                if str(error).startswith(("410 ", "504 ")):
                    self._version = ""
                denied = str(error).startswith("403 ")
                if not self.tried.is_set():
                    self._client.record("f", now, "the probes' account may not list EndpointSlices" if denied else why(error, "EndpointSlices", SILENCE))
                    self.tried.set()
                await asyncio.sleep(SILENCE if denied and not self._listed else PAUSE if now - self._broke < BREAK else LONGEST_PAUSE)

    def end(self) -> None:
        """Record the last of the observed time."""
        if self._broke is None:
            self._observed()
