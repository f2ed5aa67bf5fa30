# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Objects of kubeadm that were deleted."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits.kubeadm_objects import split_image
from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.machine import parse_version
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.objects import catalogue as known
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.stored_documents import DAMAGED
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.activity import REPAIR
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.cause import ETCD_LINES, NODE_LINES, Cause, Rank, Step
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts

DOCUMENTS = {"cluster": known.KUBEADM_CONFIG, "kubelet": known.KUBELET_CONFIG, "kube_proxy": known.PROXY_CONFIG}
COSTS = {
    known.COREFILE: "CoreDNS loads kubeadm's Corefile, since no node of this run has the old one",
    **dict.fromkeys((known.PROXY_CONFIG, known.PROXY_ACCOUNT), "kube-proxy restarts"),
    known.DNS_ACCOUNT: "CoreDNS restarts",
    known.HARDENING[0]: "anyone can read cluster-info again",
    known.HARDENING[1]: "nodes with a bootstrap token are approved automatically again",
}


def _step(facts: Facts, hosts: Sequence[str], objects: Sequence[str]) -> Step:
    """At the oldest API server's version, which kube-proxy must not be ahead of; if possible by the kubeadm of that version, which chooses CoreDNS's."""
    images = (found.get("images", {}).get("kube-apiserver", "") for found in facts.found.values())
    versions = [version for image in images if (version := parse_version(split_image(image)[1]))]
    versions += [trial["old"] for found in facts.found.values() for trial in found.get("trial", {}).values()]
    version = min(versions, key=lambda one: [int(part) for part in one.split(".")], default=facts.inputs["kubernetes_version"])
    held = facts.damage("machine")
    host = min(hosts, key=lambda host: (not facts.hosts[host].in_run, host in held, facts.found[host]["kubeadm"]["version"] != version))
    return Step("objects.yml", [host], {"objects": list(objects), "version": version})


def _wanted(facts: Facts, missing: Sequence[str]) -> list[str]:
    """Without what the inventory or kubeadm-config disables."""
    stored = (facts.cluster["documents"]["cluster"] if facts.cluster else "") or ""
    skipped = [phase for host in facts.hosts.values() if host.control_plane for phase in host.skipped_phases]
    disabled = [entry.path[0] for entry in yaml_reader.search(stored, lambda entry: entry.path[1:] == ("disabled",) and yaml_reader.is_true(entry.value))]
    skipped += [phase for phase, part in known.SECTIONS.items() if part in disabled or facts.inputs["kubeadm_config"].get(part, {}).get("disabled")]
    names = [name for phase, own in known.PHASES.items() if not known.is_skipped(phase, skipped) for name in own if name in missing]
    # The collection's own joins need them, but the owner of an adopted cluster may have hardened it.
    hardened = facts.inputs["kubeadm_defaults"] and set(names) & set(known.PHASES["bootstrap-token"]) <= set(known.HARDENING)
    return [name for name in names if not (hardened and name in known.HARDENING)]


def _conflicts(facts: Facts, in_force: Mapping[str, Any]) -> Iterator[str]:
    def networks(texts: Sequence[str]) -> str:
        return ",".join(str(ipaddress.ip_network(text, strict=False)) for text in texts)

    for name, there in in_force.items():
        wanted = facts.inputs[name]
        if there and (wanted != there if isinstance(wanted, str) else networks(wanted) != networks(there.split(","))):
            yield f"cluster_{name}: {there if isinstance(wanted, str) else there.split(',')}"


def _damaged(facts: Facts) -> dict[str, str]:
    return {DOCUMENTS[name]: problem for name, problem in (facts.cluster or {}).get(DAMAGED, {}).items()}


def _deleted(facts: Facts, read: Mapping[str, Any], names: Sequence[str]) -> Cause:
    step = _step(facts, list(read), names)
    conflicts = list(_conflicts(facts, read[step.hosts[0]]["in_force"])) if set(names) - set(known.RULES) else []
    costs, damaged = dict(COSTS), {name: problem for name, problem in _damaged(facts).items() if name in names}
    if damaged:
        step = replace(step, arguments={**step.arguments, "damaged": list(damaged)})
    if known.COREFILE in names and (kept := facts.damage("corefile")):
        host = max(kept, key=lambda one: kept[one]["written"])
        step = replace(step, arguments={**step.arguments, "corefile": {"host": host, "path": kept[host]["path"]}})
        costs[known.COREFILE] = f"the Corefile does, from a pod on {host}"
    gone = [phase for phase, workload in known.WORKLOADS.items() if workload in names]
    settings = " or ".join(f"`{known.SECTIONS[phase]}: {{disabled: true}}`" for phase in gone)
    remedy = "create them again from the inventory" + (f"; if the removal was intended, write {settings} into cluster_kubeadm_config instead" if gone else "")
    remedy += "; to keep your edits, correct the damaged ones with `kubectl --namespace kube-system edit configmap` instead" if damaged else ""
    joins = any(one.node and one.in_run and facts.found.get(one.host, {}).get("state") in ("clean", "half_joined") for one in facts.hosts.values())
    return Cause(
        kind="deleted_objects",
        hosts=[],
        title=f"objects that kubeadm created {'are damaged or deleted' if damaged else 'were deleted'}",
        evidence=[f"{name} {damaged.get(name, 'does not exist')}" for name in names],
        remedy=f"they would be created from the inventory, which differs from the cluster. First set these inputs: {'; '.join(conflicts)}"
        if conflicts
        else remedy,
        cost="; ".join(["edits of the deleted objects do not come back", *dict.fromkeys(costs[name] for name in names if name in costs)]),
        rank=Rank.OBJECTS,
        explains=(*NODE_LINES, "Pod addresses", "The cluster is what", "Edits in the cluster", "The Helm releases", "Metrics are", "Admission rules"),
        refuses=any(name in known.ESSENTIAL or (joins and name in known.FOR_JOINS) for name in names),
        handled_by=() if known.KUBEADM_CONFIG in names else ("renew_certificates",),
        step=None if conflicts else step,
    )


def _undecided(phase: str) -> Cause:
    section = known.SECTIONS[phase]
    return Cause(
        kind=f"absent_{section}",
        hosts=[],
        title=f"{phase.partition('/')[2]} is absent, which may be intended",
        evidence=[f"{known.WORKLOADS[phase]} does not exist, and no known replacement is installed"],
        remedy=f"write into cluster_kubeadm_config `{section}: {{disabled: false}}` to have it created, or `{section}: {{disabled: true}}` if that is intended",
        rank=Rank.ADVICE,
        explains=NODE_LINES,
    )


def _denied(facts: Facts, read: Mapping[str, Any]) -> Cause:
    able = [host for host, one in read.items() if one["has_key"]]
    by_hand = "kubectl --kubeconfig FILE create clusterrolebinding kubeadm:cluster-admins --clusterrole=cluster-admin --group=kubeadm:cluster-admins"
    return Cause(
        kind="admin_binding",
        hosts=[],
        title="admin.conf has lost its permissions",
        evidence=[next(iter(read.values()))["denied"], *([] if able else ["no control plane has the CA's key or super-admin.conf"])],
        remedy=f"create the {known.ADMINISTRATORS} again" if able else f"run `{by_hand}`, where FILE is another administrator's kubeconfig",
        cost="every copy of admin.conf works again",
        # Remedies on nodes need kubectl.
        rank=Rank.WRITES,
        explains=ETCD_LINES,
        refuses=True,
        step=_step(facts, able, [known.ADMINISTRATORS]) if able else None,
    )


def diagnose(facts: Facts) -> Iterator[Cause]:
    read = {host: one for host, one in facts.damage("objects").items() if facts.found[host]["state"] == "control_plane"}
    # An unfinished `site` or `restore` has yet to create them.
    if not read or any(found.get("restoring") for found in facts.found.values()):
        return
    if all("denied" in one for one in read.values()):
        yield _denied(facts, read)
        return
    read = {host: one for host, one in read.items() if "denied" not in one}
    missing = [name for one in read.values() for name in one["missing"]]
    # API servers must agree, but each has a client certificate of its own.
    agreed = [name for name in missing if name == known.KUBELET_CLIENT or missing.count(name) == len(read)]
    agreed += list(_damaged(facts))
    names = _wanted(facts, agreed) if agreed else []
    for phase, workload in known.WORKLOADS.items():
        # An adopted cluster may do without an add-on, and not say so.
        if workload in names and facts.inputs["kubeadm_defaults"] and "disabled" not in facts.inputs["kubeadm_config"].get(known.SECTIONS[phase], {}):
            names = [name for name in names if name not in known.PHASES[phase]]
            yield _undecided(phase)
    if names:
        yield _deleted(facts, read, names)
    elif facts.cluster and (facts.cluster["lease"] or {}).get("procedure") in (None, REPAIR) and all(one["exempt"] for one in read.values()):
        yield Cause(
            kind="left_exemptions",
            hosts=[],
            title="an interrupted recovery is still exempt from admission rules",
            evidence=["a webhook or a policy has the match condition quorum.kubeadm/recovery"],
            remedy="remove the condition",
            rank=Rank.OBJECTS,
            explains=("Admission rules",),
            step=_step(facts, list(read), []),
        )
