# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verify the hosts, the roles of the nodes, and what the inventory says of them."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._cloud.cloud_nodes import TAINT, findings
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import FILE
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import PORTS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.connections import explain
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import RUN_REPAIR, verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._encryption.encryption import said
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss.cost import cost
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.evidence import (
    BELOW,
    NO_HOST,
    NOT_CHECKED,
    Check,
    Evidence,
    _is_member,
    _judge,
    _listed,
    _needs_cluster,
    _rows,
    _together,
)

PROTECTED = "Every protection is on"
CONTROL_PLANE_TAINT = "node-role.kubernetes.io/control-plane"
CONTROL_PLANE_LISTENERS = {(port.number, port.process) for port in PORTS if port.on in ("control_plane", "etcd_member")}


def _hosts(evidence: Evidence) -> Iterator[Check]:
    wanted = [*evidence.with_kubelet, *(host for host in evidence.plan["proxies"] if host not in evidence.plan["nodes"])]
    silent = [host for host in wanted if host not in evidence.found]
    reasons = [(host, explain(evidence.silent[host])) for host in silent if host in evidence.silent]
    unexplained = [host for host in silent if host not in evidence.silent]
    problems = [f"{_listed(unexplained)} did not answer over SSH: is the machine running?"] if unexplained else []
    yield _judge("Every host is reachable", [*problems, *_together((host, f"{why.wrong}; {why.write}") for host, why in reasons)], f"{len(wanted)} hosts")
    primary = evidence.plan["primary"]
    own = evidence.found[primary].get("api_problem") if primary in evidence.found else "that host is not reachable"
    reason = evidence.cluster.get("reason") or own or "there is no cluster yet"
    problems = [] if evidence.cluster.get("reachable") else [f"asked on {primary}: {reason}"]
    yield _judge("The API server answers", problems, f"Kubernetes {evidence.cluster.get('version')}, asked on {primary}")


@_needs_cluster("Every expected node exists and is Ready")
def _nodes(evidence: Evidence) -> Check:
    expected = [node["name"] for node in evidence.plan["nodes"].values()]
    # Their files say that they belong to it.
    lost = [node["name"] for host, node in evidence.plan["nodes"].items() if node["name"] not in evidence.nodes and _is_member(evidence.found.get(host))]
    missing = [name for name in expected if name not in evidence.nodes and name not in lost]
    broken = [name for name in expected if name in evidence.nodes and not evidence.nodes[name]["ready"]]
    others = [name for name in evidence.nodes if name not in expected]
    problems = [f"{_listed(missing)} did not join: {evidence.run_apply}"] if missing else []
    problems += [f"no Node exists for {_listed(lost)} any more: {evidence.run_apply}, which registers {verb(lost, 'it', 'them')} again"] if lost else []
    problems += [f"{name} is not Ready: see `kubectl describe node {name}`, and `journalctl -u kubelet` there" for name in broken]
    beside = f"; not in the inventory: {_listed(others)}" if others else ""
    return _judge("Every expected node exists and is Ready", problems, f"{len(expected)} of {len(expected)}{beside}")


def _cloud_controller(evidence: Evidence) -> Iterator[Check]:
    """The test pods do not show this, since they tolerate every taint."""
    cloud = evidence.cluster.get("cloud")
    if not cloud or not (cloud["external"] or cloud["uninitialised"]):
        return
    names = [node["name"] for node in evidence.plan["nodes"].values() if node["name"] in cloud["provider_ids"]]
    found = findings(cloud, names)
    problems = [f"{_listed(one.names)} still {'has' if len(one.names) == 1 else 'have'} the taint {TAINT}: {one.title}" for one in found]
    with_id = [name for name in names if cloud["provider_ids"][name]]
    yield _judge("No node waits for the cloud controller manager", problems, f"{len(with_id)} of {len(names)} have a provider ID")


def _judge_role(name: str, evidence: Evidence, control_plane: bool, problems: list[str], fine: str) -> Check:
    """The line speaks only for nodes of which both the Node and the host were seen."""
    known = {node_name: bool(node and found) for _host, node_name, node, found in evidence.seen(control_plane)}
    seen, unseen = (_listed(node for node in known if known[node] is wanted) for wanted in (True, False))
    rest = f"; not checked: {unseen}" if unseen else ""
    return _judge(name, problems, f"{seen}, {fine}{rest}", unchecked="" if seen else f"{unseen} did not answer or did not join")


def _workers(evidence: Evidence) -> Iterator[Check]:
    if evidence.planned(control_plane=False):
        yield from _planned_workers(evidence)


@_needs_cluster("Workers are workers")
def _planned_workers(evidence: Evidence) -> Check:
    problems = []
    for host, name, node, found in evidence.seen(control_plane=False):
        if node and node["control_plane"]:
            problems.append(f"{name} has the label {CONTROL_PLANE_TAINT}")
        if node and any(taint["key"] == CONTROL_PLANE_TAINT for taint in node["taints"]):
            problems.append(f"{name} has the taint {CONTROL_PLANE_TAINT}")
        if found:
            running = sorted({entry["process"] for entry in found["listening"] if (entry["port"], entry["process"]) in CONTROL_PLANE_LISTENERS})
            if running:
                problems.append(f"{_listed(running)} {verb(running, 'runs', 'run')} on {host}: see /etc/kubernetes/manifests there")
            if node and found["state"] != "worker":
                problems.append(f"{host} is {_said(found['state'])} according to its files")
    return _judge_role("Workers are workers", evidence, False, problems, "without label, taint or static pods")


@_needs_cluster("Control planes are control planes")
def _control_planes(evidence: Evidence) -> Check:
    problems = []
    for host, name, node, found in evidence.seen(control_plane=True):
        if node and not node["control_plane"]:
            problems.append(f"{name} lacks the label {CONTROL_PLANE_TAINT}: {evidence.run_apply}, which adds it")
        if node and found and found["state"] != "control_plane":
            problems.append(f"{host} is {_said(found['state'])} according to its files")
        elif node and found and not found["api_ready"]:
            problems.append(f"the API server on {host} is not ready ({found.get('api_problem') or 'no reason given'}): see `crictl ps` or /var/log/pods there")
    return _judge_role("Control planes are control planes", evidence, True, problems, "each API server is ready")


def _ports(evidence: Evidence) -> Iterator[Check]:
    if evidence.ports:
        closed = _together((f"from {host}", place) for host, result in evidence.ports.items() for place in result["closed"])
        advice = ["open them in the firewalls on and between these hosts, or let cluster_firewall do it"] if closed else []
        tried = sum(result["tried"] for result in evidence.ports.values())
        unchecked = "" if tried else "no connection was tried"
        yield _judge("The hosts reach the ports that they need of each other", closed + advice, f"{tried} connections; UDP is not tried", unchecked)


@_needs_cluster("No bootstrap token of this collection remains")
def _tokens(evidence: Evidence) -> Check:
    ours = [token["id"] for token in evidence.cluster["bootstrap_tokens"] if token["ours"]]
    problems = [f"{_listed(ours)}: left by an interrupted run; to delete {verb(ours, 'it', 'them')}, {evidence.run_apply}"] if ours else []
    others = len(evidence.cluster["bootstrap_tokens"])
    return _judge("No bootstrap token of this collection remains", problems, f"{others} created by others" if others else "the cluster has none")


def _encryption(evidence: Evidence) -> Iterator[Check]:
    name, described = "API servers encrypt as it is described", evidence.plan["encryption"]["described"]
    if not described:
        return
    if not evidence.encryption:
        yield Check(name, None, NOT_CHECKED)
        return
    problems = _together((host, told["problem"]) for host, told in evidence.encryption.items() if not told["in_force"])
    advice = "run `ansible-playbook quorum.kubeadm.apply`"
    if any(one["flag"] == FILE and not one["layout"] for found in evidence.found.values() if (one := found.get("encryption"))):
        advice = RUN_REPAIR
    fine = _listed(f"{resource} by {said(providers) or 'nothing'}" for resource, providers in described.items())
    yield _judge(name, [f"{problem}: {advice}" for problem in problems], fine)


@_needs_cluster("The cluster is what the inventory describes")
def _drift(evidence: Evidence) -> Check:
    name = "The cluster is what the inventory describes"
    detail = "".join(f"{BELOW}{row}" for row in evidence.drift.rows)
    unseen = [host for host in evidence.with_kubelet if host not in evidence.found]
    if not detail and unseen == evidence.with_kubelet:
        return _judge(name, [], "", unchecked=NO_HOST)
    return Check(name, True, detail or "no drift" + (f"; not checked: {_listed(unseen)}" if unseen else ""), warning=bool(detail))


def _said(state: str) -> str:
    return {
        "clean": "not a node",
        "initialising": "an unfinished control plane",
        "half_joined": "an unfinished join",
        "control_plane": "a control plane",
        "worker": "a worker",
    }.get(state, state)


def _node_loss(evidence: Evidence) -> Iterator[Check]:
    if told := cost(evidence.plan["inputs"], evidence.cluster, evidence.found):
        yield Check("What a lost node costs", True, *told)


@_needs_cluster(PROTECTED)
def _protections(evidence: Evidence) -> Check:
    every = evidence.plan["protections"]
    if off := [f"{one['name']}: {one['text']}" for one in every if not one["is_on"]]:
        return Check(PROTECTED, True, f"no, {len(off)} of {len(every)} {'is' if len(off) == 1 else 'are'} off{_rows(*off)}", warning=True)
    # Most are read on the hosts.
    unseen = [host for host in evidence.with_kubelet if host not in evidence.found]
    names = _listed(one["name"] for one in every) + (f"; not checked: {_listed(unseen)}" if unseen else "")
    return _judge(PROTECTED, [], names, unchecked=NO_HOST if unseen == evidence.with_kubelet else "")
