# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The flags of the API server, the controller manager, the scheduler, the kubelet and etcd, to find slips.

They are those of every supported minor, and of the newest one's etcd.
"""

from __future__ import annotations

import functools
from collections.abc import Iterable, Iterator, Mapping
from itertools import chain

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import Fault
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas import tables
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.minors import MINORS, OLDEST_FOR_NEW_CLUSTERS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.tables import LazyList

ADMISSION_FLAGS = ("enable-admission-plugins", "disable-admission-plugins")


@functools.cache
def _uses() -> dict[str, set[tuple[str, str]]]:
    """For each flag, the programs that take it and the kind of its value in each."""
    uses: dict[str, set[tuple[str, str]]] = {}
    for age, release in enumerate(tables.newest_first()):
        for program, kinds in release["flags"].items():
            for kind, names in kinds.items() if program != "etcd" or age == 0 else ():
                for name in names:
                    uses.setdefault(name, set()).add((program, kind))
    return uses


def _only(what: str) -> LazyList[str]:
    """The flags whose uses all have this program, or this kind."""
    return LazyList(lambda: sorted(name for name, uses in _uses().items() if all(what in use for use in uses)))


FLAGS = LazyList(lambda: sorted(_uses()))
# What only one of them takes.
OF_API_SERVER, OF_CONTROLLER_MANAGER, OF_KUBELET, OF_ETCD = map(_only, ("kube-apiserver", "kube-controller-manager", "kubelet", "etcd"))
# Those whose values are no texts.
SWITCHES, NUMBERS, DURATIONS = map(_only, ("bool", "int", "duration"))
ADMISSION_PLUGINS = tables.in_any_minor(lambda release: release["admission_plugins"])
CIPHER_SUITES = tables.in_any_minor(lambda release: release["cipher_suites"])


def removed(program: str, flags: Iterable[Mapping[str, str]], minor: int) -> Iterator[Fault]:
    """Yield a fault for each flag and admission plugin that the program had in an earlier minor, and does not have in this one."""
    for flag in flags if minor in MINORS else ():
        now, earlier = tables.of(minor), [tables.of(one) for one in MINORS if one < minor]
        if now["flags"] and not _takes(now, program, flag["name"]) and any(_takes(release, program, flag["name"]) for release in earlier):
            yield f"has the flag {flag['name']}, which {program} 1.{minor} no longer has", "leave it out"
        for plugin in flag["value"].split(",") if now["admission_plugins"] and flag["name"] in ADMISSION_FLAGS else ():
            if plugin not in now["admission_plugins"] and any(plugin in release["admission_plugins"] for release in earlier):
                yield f"has the admission plugin {plugin}, which Kubernetes 1.{minor} no longer has", "leave it out"


def too_new(program: str, flags: Iterable[Mapping[str, str]], minor: int) -> Iterator[Fault]:
    """Yield a fault for each flag and admission plugin that only later minors have. The tables of older minors may lack what a patch release has added."""
    for flag in flags if minor in MINORS and minor >= OLDEST_FOR_NEW_CLUSTERS else ():
        since = tables.first_minors(lambda release: chain(*release["flags"].get(program, {}).values())).get(flag["name"], 0)
        if since > minor:
            yield f"has the flag {flag['name']}, which {program} has since 1.{since}, and 1.{minor} is wanted", "leave it out"
        for plugin in flag["value"].split(",") if flag["name"] in ADMISSION_FLAGS else ():
            since = tables.first_minors(lambda release: release["admission_plugins"]).get(plugin, 0)
            if since > minor:
                yield f"has the admission plugin {plugin}, which Kubernetes has since 1.{since}, and 1.{minor} is wanted", "leave it out"


def _takes(release: tables.Tables, program: str, name: str) -> bool:
    return any(name in names for names in release["flags"].get(program, {}).values())
