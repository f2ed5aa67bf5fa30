# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kinds of objects that an API server stores itself."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import Api, path_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject, condition

DEFINITIONS = "customresourcedefinitions.apiextensions.k8s.io"
# Other views of the core group's Events, and what is not in etcd.
_NOT_STORED = ("events.events.k8s.io", "componentstatuses")


class Resource(NamedTuple):
    group: str
    plural: str
    kind: str
    namespaced: bool
    versions: list[str]
    """Those to try for a read. Custom resources begin with their storage version, which needs no conversion webhook."""
    aliases: list[str]

    @property
    def name(self) -> str:
        """As kubectl writes it: `secrets`, `deployments.apps`."""
        return f"{self.plural}.{self.group}".rstrip(".")

    def api_version(self, version: str = "") -> str:
        return f"{self.group}/{version or self.versions[0]}".lstrip("/")

    def is_called(self, word: str) -> bool:
        """Tell whether kubectl takes this word for it."""
        name, _dot, group = word.lower().partition(".")
        return name in (self.plural, self.kind.lower(), *self.aliases) and group in ("", self.group)


def custom(definition: KubernetesObject) -> Resource:
    spec, names = definition["spec"], definition["spec"]["names"]
    served = [one["name"] for one in sorted(spec["versions"], key=lambda one: not one["storage"]) if one["served"]]
    return Resource(spec["group"], names["plural"], names["kind"], spec["scope"] == "Namespaced", served, [names["singular"], *names.get("shortNames", [])])


def _built_in(api: Api) -> Iterator[Resource]:
    """Not by discovery's list of groups, which also has API extensions: those may be down, and store their objects elsewhere."""
    services = api.items("/apis/apiregistration.k8s.io/v1/apiservices?labelSelector=kube-aggregator.kubernetes.io/automanaged%3Donstart")
    ranked = sorted((one["spec"] for one in services), key=lambda spec: (-spec["groupPriorityMinimum"], -spec["versionPriority"]))
    for group, version in (*((spec.get("group", ""), spec["version"]) for spec in ranked), ("apiregistration.k8s.io", "v1")):
        for one in (api.get(path_of(f"{group}/{version}".lstrip("/"), "")) or {}).get("resources", []):
            if "/" not in one["name"] and "list" in one["verbs"]:
                yield Resource(group, one["name"], one["kind"], one["namespaced"], [version], one.get("shortNames", []))


def resources(api: Api) -> list[Resource]:
    """Return each once, in its preferred version, the built-in ones first."""
    definitions = api.pages(path_of("apiextensions.k8s.io/v1", "customresourcedefinitions"), size=20)
    found: dict[str, Resource] = {}
    for one in (*_built_in(api), *(custom(one) for one in definitions if condition(one, "Established").get("status") == "True")):
        if one.versions and one.name not in _NOT_STORED:
            found.setdefault(one.name, one)
    return list(found.values())
