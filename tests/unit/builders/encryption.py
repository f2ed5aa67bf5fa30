# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of encryption."""

from __future__ import annotations

import base64
import json
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import FILE, Layout, Provider, mark
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_keys import among
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.restoration import Snapshot
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._encryption.encryption import files, planned
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read_inputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.plan_types import Plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import look

from builders.cluster_plan import CLUSTER, CONTROL_PLANES, living, request
from builders.restoration import SNAPSHOT


def key(name: str, size: int = 32) -> dict[str, str]:
    return {"name": name, "secret": base64.b64encode((name * size).encode()[:size]).decode()}


OLD, NEW, NEWEST = key("old"), key("new"), key("newest")


def by(*providers: str) -> list[Provider]:
    """Providers in a short form: `old` is the key of that name with secretbox, `aescbc old` with that."""
    made = []
    for text in providers:
        kind, _space, name = text.rpartition(" ")
        made.append(Provider(kind="identity" if name == "identity" else kind or "secretbox", name="" if name == "identity" else name, mark=""))
    return [Provider(**{**one, "mark": mark(one["name"], key(one["name"])["secret"]) if one["name"] else ""}) for one in made]


def secrets(*providers: str) -> Layout:
    return {"secrets": by(*providers)}


PLAIN = secrets("identity")


def encrypting(*layouts: Layout | None) -> dict[str, Any]:
    """A living cluster whose control planes have these, each one, or all of them the last one."""
    found = living()
    for number, host in enumerate(CONTROL_PLANES):
        made = layouts[min(number, len(layouts) - 1)]
        found[host]["encryption"] = {"flag": FILE if made is not None else None, "layout": made, "has_plain_secret": made in (None, PLAIN)}
    return found


def keys(*given: dict[str, str], **others: Any) -> dict[str, Any]:
    return {"cluster_encryption_keys": list(given), **{f"cluster_encryption_{name}": value for name, value in others.items()}}


class Cluster:
    """API servers by their files, and objects by what has encrypted them: what the steps must never break."""

    def __init__(self, layouts: Mapping[str, Layout]) -> None:
        self.layouts = dict(layouts)
        self.objects: set[str] = set()
        self.write()

    def write(self) -> None:
        """Each API server writes an object, and all of them read all there are."""
        for made in self.layouts.values():
            self.objects |= {json.dumps([resource, providers[0]]) for resource, providers in made.items()}
        for host, made in self.layouts.items():
            for resource, provider in map(json.loads, self.objects):
                assert provider in made.get(resource, by("identity")), f"{host} cannot read {resource} by {provider}"

    def rewrite(self) -> None:
        self.objects.clear()
        self.write()

    def step(self, wanted: Mapping[str, Layout]) -> Iterator[None]:
        """The API servers read their files one after the other; the run may be killed after each of them."""
        for host, made in wanted.items():
            self.layouts[host] = made
            self.write()
            yield


def steps_of(cluster: Cluster, inputs: dict[str, Any]) -> Iterator[None]:
    asked = request(found=encrypting(*cluster.layouts.values()), cluster=CLUSTER, procedure="rotate_encryption_key", inputs=inputs)
    steps = planned(look(asked, read_inputs(asked.variables)))
    yield from cluster.step(steps["readable"])
    yield from cluster.step(dict.fromkeys(CONTROL_PLANES, steps["written"]))
    cluster.rewrite()
    yield
    yield from cluster.step(dict.fromkeys(CONTROL_PLANES, steps["described"]))


def first(made: Plan) -> dict[str, Layout]:
    return {host: planned["encryption"] for host, planned in made["nodes"].items() if planned["encryption"]}


def archive(path: str, made: Layout, *given: dict[str, str]) -> Snapshot:
    texts = {path: next(files(made, given))["content"]}
    return Snapshot(**{**SNAPSHOT, "encryption": texts, "encryption_keys": list(among(texts))})
