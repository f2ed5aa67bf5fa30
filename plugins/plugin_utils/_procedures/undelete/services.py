# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A Service gets its former addresses and node ports, as far as no other has taken them."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject


def _allocated(spec: KubernetesObject) -> Iterator[object]:
    yield from (address for address in spec.get("clusterIPs", []) if address != "None")
    yield from filter(None, (spec.get("healthCheckNodePort"), *(port.get("nodePort") for port in spec.get("ports", []))))


def holders(services: Iterable[KubernetesObject]) -> dict[object, str]:
    """The Service that has each address and port."""
    return {value: f"{one['metadata']['namespace']}/{one['metadata']['name']}" for one in services for value in _allocated(one["spec"])}


def give_way(service: KubernetesObject, taken: dict[object, str]) -> list[str]:
    """Remove what others have from a manifest, and say so."""
    spec, own = service["spec"], f"{service['metadata']['namespace']}/{service['metadata']['name']}"
    lost = {value: taken[value] for value in _allocated(spec) if taken.get(value, own) != own}
    if any(address in lost for address in spec.get("clusterIPs", [])):
        del spec["clusterIP"], spec["clusterIPs"]
    for holder, field in ((spec, "healthCheckNodePort"), *((port, "nodePort") for port in spec.get("ports", []))):
        if holder.get(field) in lost:
            del holder[field]
    return [f"gets another {'node port' if isinstance(value, int) else 'cluster IP'}: {other} has {value} now" for value, other in lost.items()]


def keep_place(service: KubernetesObject, live: KubernetesObject, taken: dict[object, str]) -> list[str]:
    """Give a manifest the cluster IP of the Service that exists, which cannot change, and its node ports where the former ones are taken."""
    spec, own = service["spec"], f"{service['metadata']['namespace']}/{service['metadata']['name']}"
    if "clusterIPs" in spec and "clusterIPs" in live["spec"]:
        spec |= {field: live["spec"][field] for field in ("clusterIP", "clusterIPs")}
    present = {port.get("name"): port for port in live["spec"].get("ports", [])}
    places = ((spec, live["spec"], "healthCheckNodePort"), *((port, present.get(port.get("name"), {}), "nodePort") for port in spec.get("ports", [])))
    notes = []
    for mine, theirs, field in places:
        if (other := taken.get(mine.get(field), own)) != own:
            notes.append(f"cannot have the node port {mine.pop(field)} again: {other} has it")
            mine |= {field: theirs[field]} if field in theirs else {}
    return notes
