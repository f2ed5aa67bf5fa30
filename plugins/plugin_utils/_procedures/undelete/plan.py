# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare a backup with the cluster: what is written, and what the user has to know."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.snapshot_index import Name
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.undelete.selection import UNFINISHED, contains, described
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.undelete.steps.create import MANAGER, Write
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.undelete.steps.decode import Decoded, Pair, collection_of, name_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.resources import DEFINITIONS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import abridged
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.undelete import objects, services, volumes

CLAIMS, VOLUMES, JOBS = "persistentvolumeclaims", "persistentvolumes", "jobs.batch"
CONTAINERS = ("namespaces", DEFINITIONS)
WORKLOADS = ("pods", "replicationcontrollers", JOBS, "cronjobs.batch", "deployments.apps", "statefulsets.apps", "daemonsets.apps", "replicasets.apps")
# Without one of these, a workload would get an empty volume or no protection.
NEEDED = (*CONTAINERS, VOLUMES, CLAIMS, "networkpolicies.networking.k8s.io")
# Replacing them would lose data or run something again, or the API server forbids it.
KEPT = (VOLUMES, CLAIMS, JOBS, "pods")
ROWS = ("create", "replace", "bind", "note", "differs", "left out", "DATA LOST")
SHOWN = 12


def title(pair: Pair, with_namespace: bool) -> str:
    name = name_of(pair)
    return f"{pair['backup']['kind']} {f'{name.namespace}/' if with_namespace and name.namespace else ''}{name.name}"


def _is_unfinished(live: KubernetesObject) -> bool:
    metadata = live["metadata"]
    return UNFINISHED in metadata.get("annotations", {}) or any(one.get("manager") == MANAGER for one in metadata.get("managedFields", []))


class Plan:
    """Raises Refused if the cluster cannot take the objects now."""

    def __init__(self, decoded: Decoded, wanted: Sequence[Name], replaces: bool = False) -> None:
        self._decoded, self._wanted, self._replaces = decoded, wanted, replaces
        self._pairs = {name_of(pair): pair for pair in decoded["pairs"]}
        self._volumes = {one["metadata"]["name"]: one for one in decoded["volumes"]}
        self._taken = services.holders(decoded["services"])
        self._custom = {name.name for name in self._pairs if name.resource == DEFINITIONS}
        self._has_several = len({name.namespace for name in self._pairs} - {""}) > 1
        self._rows: dict[str, list[str]] = defaultdict(list)
        self._writes: dict[Name, Write] = {}
        self.unchanged, self.could_replace = 0, False
        for resource, why in decoded["unread"].items():
            self._rows["left out"].append(f"all {resource}: that kind {why}")
        for name, pair in self._pairs.items():
            if any(contains(one, name) for one in wanted) or (pair["live"] and _is_unfinished(pair["live"])):
                self._compare(name, pair)
        self.writes = sorted(self._writes.values(), key=lambda write: write["stage"])

    def _say(self, row: str, pair: Pair, text: str = "") -> None:
        self._rows[row].append(f"{title(pair, self._has_several)}{f': {text}' if text else ''}")

    def _stage(self, resource: str) -> int:
        """Operators find their objects when their custom resources return. A quota admits nothing until it is counted."""
        order = (CONTAINERS, (VOLUMES, "serviceaccounts"), (), WORKLOADS, self._custom, ("resourcequotas",))
        return next((stage for stage, resources in enumerate(order) if resource in resources), order.index(()))

    def _write(self, pair: Pair, action: Any, body: KubernetesObject) -> None:
        name, metadata = name_of(pair), pair["backup"]["metadata"]
        if name.resource in CONTAINERS and action in ("create", "finish"):
            body["metadata"].setdefault("annotations", {})[UNFINISHED] = "true"
        self._writes[name] = Write(
            title=title(pair, self._has_several),
            action=action,
            collection=collection_of(pair),
            name=name.name,
            body=body,
            owners=metadata.get("ownerReferences", []),
            managers=[one for one in metadata.get("managedFields", []) if one.get("manager") != MANAGER],
            stage=self._stage(name.resource),
            is_needed=name.resource in NEEDED,
        )

    def _compare(self, name: Name, pair: Pair) -> None:
        backup, live = pair["backup"], pair["live"]
        namespace = self._decoded["namespaces"].get(name.namespace)
        if objects.is_recreated(name.resource, backup):
            if name in self._wanted:
                self._say("left out", pair, "its controller creates it; undelete that if it is gone")
            return
        for which, thing in ((Name("namespaces", "", name.namespace), namespace), (name, live)):
            if thing and "deletionTimestamp" in thing["metadata"] and not objects.why_not(name.resource, backup):
                raise Refused(f"{described(which)} is still being deleted. Wait until it is gone; `kubectl describe` shows what it waits for")
        if live:
            self._compare_existing(name, pair, live, is_new=bool(namespace and _is_unfinished(namespace)))
        elif why := objects.why_not(name.resource, backup):
            self._say("left out", pair, why)
        elif name.namespace and not namespace and Name("namespaces", "", name.namespace) not in self._wanted:
            if name in self._wanted:
                raise Refused(f"the namespace {name.namespace} does not exist. Undelete it as a whole, or create it first")
            self._say("left out", pair, "its namespace does not exist")
        else:
            self._create(name, pair)

    def _compare_existing(self, name: Name, pair: Pair, live: KubernetesObject, is_new: bool) -> None:
        wanted = objects.manifest(name.resource, pair["backup"])
        there = objects.manifest(name.resource, {**live, "apiVersion": wanted["apiVersion"], "kind": wanted["kind"]})
        fields = list(objects.differences(wanted, there))
        if _is_unfinished(live):
            self._write(pair, "finish", wanted)
        elif not fields:
            self.unchanged += 1
        elif name.resource in KEPT or live.get("immutable") is True:
            why = "such an object is never replaced" if name.resource in KEPT else "it is immutable: to go back, delete it and undelete it"
            self._say("differs", pair, f"{abridged(fields, 4)}; {why}")
            if name.resource == CLAIMS and "spec.volumeName" in fields and wanted["spec"].get("volumeName"):
                self._tell_of_former_volume(pair, wanted)
        else:
            self._replace(pair, wanted, there, live, self._replaces or (is_new and name[::2] == ("serviceaccounts", "default")))

    def _replace(self, pair: Pair, wanted: KubernetesObject, there: KubernetesObject, live: KubernetesObject, is_allowed: bool) -> None:
        if pair["resource"] == "services":
            for text in services.keep_place(wanted, there, self._taken):
                self._say("note", pair, text)
        if not (fields := abridged(list(objects.differences(wanted, there)), 4)):
            self.unchanged += 1
        elif is_allowed:
            wanted["metadata"] |= {field: value for field, value in live["metadata"].items() if field in ("resourceVersion", "ownerReferences")}
            self._write(pair, "replace", wanted)
            self._say("replace", pair, fields)
        else:
            self.could_replace = True
            self._say("differs", pair, fields)

    def _fate(self, claim: KubernetesObject) -> tuple[volumes.Fate, Pair | None]:
        old = self._pairs.get(Name(VOLUMES, "", claim["spec"]["volumeName"]))
        return volumes.fate(claim, old["backup"] if old else None, self._volumes), old

    def _tell_of_former_volume(self, pair: Pair, claim: KubernetesObject) -> None:
        fate, _old = self._fate(claim)
        again = f"its former data are in the volume {claim['spec']['volumeName']}. To bind that again, delete the new claim and its workload, and undelete them"
        self._say("note", pair, f"does not have its former data: {fate.why}" if fate.action == "lost" else again)

    def _create(self, name: Name, pair: Pair) -> None:
        body = objects.manifest(name.resource, pair["backup"])
        definition = self._pairs.get(Name(DEFINITIONS, "", name.resource))
        if definition and not definition["live"] and name_of(definition) not in self._writes:
            self._create(name_of(definition), definition)
        if name in self._writes:
            return
        if name.resource == CLAIMS and body["spec"].get("volumeName"):
            self._bind(pair, body)
        elif name.resource == "services":
            for text in services.give_way(body, self._taken):
                self._say("note", pair, text)
        elif name.resource == JOBS and not body["spec"].get("suspend"):
            body["spec"]["suspend"] = True
            self._say("note", pair, "is suspended, since it may have finished after the backup. To run it, set spec.suspend to false")
        elif body.get("type") == objects.TOKEN and name.resource == "secrets":
            self._say("note", pair, "gets a new token; copies of the old one are not valid")
        # The cluster creates this one with each namespace.
        self._write(pair, "overwrite" if name[::2] == ("serviceaccounts", "default") else "create", body)
        self._say("create", pair)

    def _bind(self, pair: Pair, claim: KubernetesObject) -> None:
        name = claim["spec"]["volumeName"]
        fate, old = self._fate(claim)
        if fate.action == "lost":
            del claim["spec"]["volumeName"]
            self._say("DATA LOST", pair, f"{fate.why}. The claim comes back without it, and gets another volume")
        elif fate.action == "create" and old:
            self._create(name_of(old), old)
            self._say("bind", pair, f"to the volume {name}, which was deleted but retained. It has its data unless its storage was removed too")
        else:
            self._say("bind", pair, f"to its volume {name}")
        if fate.action == "release":
            volume = self._volumes[name]
            patch = {"metadata": {"resourceVersion": volume["metadata"]["resourceVersion"]}, "spec": {"claimRef": {"uid": None, "resourceVersion": None}}}
            self._write(Pair(resource=VOLUMES, backup={"apiVersion": "v1", "kind": "PersistentVolume", **volume}, live=volume), "patch", patch)

    def row(self, name: str) -> list[str]:
        return self._rows[name]

    def lines(self, in_full: bool = False) -> Iterator[str]:
        """Only what is created is abridged, by kind."""
        kinds: dict[str, list[str]] = defaultdict(list)
        for kind, _space, name in (text.partition(" ") for text in self._rows["create"]):
            kinds[kind].append(name)
        in_order = sorted(kinds, key=lambda kind: (kind != "Namespace", kind))
        created = [f"{kind} {abridged(kinds[kind], len(kinds[kind]) if in_full else SHOWN)}" for kind in in_order]
        for row in ROWS:
            yield from (f"  {row:<10} {text}" for text in (created if row == "create" else self._rows[row]))
        if self.unchanged:
            yield f"  {'unchanged':<10} {self.unchanged} object{'s' * (self.unchanged > 1)}"
