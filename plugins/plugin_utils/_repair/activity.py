# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts that do not answer, daemons that are stopped, and procedures that are running or did not finish."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.suspension import resume_command
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import (
    MAINTENANCE,
    SUSPENDED,
    entered_hosts,
    holding_procedure,
    is_only_borrowed,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import UNFINISHED_STATES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.connections import DISK_ERRORS, explain
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import if_lost, listed, remove_command, verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.former_addresses import former
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import runs_pods
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import TAKEOVER, YES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair import dead_workers
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.cause import CONTROL_PLANE_LINES, ETCD_LINES, NODE_LINES, Cause, Rank
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts, Machine

PROXY_LINES = ("HAProxy", "Every HAProxy sees", "The virtual IP", "The endpoint answers")
FORWARDER, FORWARDED_LINES = "quorum-forwarder", ("Forwarded ports",)
RUNNING, KILLED_REPAIR = "running", "killed_repair"
REPAIR, REMOVAL = "repair", "remove_node"


def _lines(machine: Machine) -> tuple[str, ...]:
    return ETCD_LINES if machine.etcd else CONTROL_PLANE_LINES if machine.control_plane else NODE_LINES


def holders(facts: Facts) -> dict[str, str]:
    """The procedure of each other run that has the Lease or the lock of a repair."""
    lease = (facts.cluster or {}).get("lease")
    runs = {**{read["lock"]: REPAIR for read in facts.damage("activity").values()}, **({lease["run"]: holding_procedure(lease)} if lease else {})}
    return {run: name for run, name in runs.items() if run and facts.judge(run) != "own"}


def dead_runs(facts: Facts) -> list[str]:
    """Those of them that have ended, as this controller sees or the user says."""
    return [run for run in holders(facts) if facts.judge(run) == "dead" or (facts.judge(run) == "unknown" and facts.words.get(TAKEOVER) in YES)]


def _running(facts: Facts) -> Iterator[Cause]:
    """What another run is in the middle of looks like damage."""

    def cause(hosts: list[str], title: str, evidence: str, advice: str = "") -> Cause:
        remedy = f"wait until it has ended{advice}"
        return Cause(RUNNING, hosts, title, [evidence], remedy, rank=Rank.MACHINE, holds_back=list(facts.hosts), transient=bool(hosts))

    held, dead = holders(facts), dead_runs(facts)
    for run in (run for run in held if run not in dead):
        unknown = f". This controller cannot tell whether that run is alive; if it is dead, add -e {TAKEOVER}=yes to your {REPAIR} command"
        yield cause([], f"{held[run]} is running", f"started by {run}", unknown if facts.judge(run) == "unknown" else "")
    for host, found in facts.found.items() if len(held) == len(dead) else ():
        runs = [run for run in found.get("damage", {}).get("activity", {}).get("runs", ()) if run in dead or facts.judge(run) == "alive"]
        if runs or found.get("busy"):
            yield cause([host], "a process of another run is still running", f"started by {listed(runs)}" if runs else listed(found["busy"]))


def _silent(facts: Facts) -> Iterator[Cause]:
    for host, said in facts.silent.items():
        if any(words in said for words in DISK_ERRORS.values()) or host in _suspended_hosts(facts):
            continue
        machine, reason = facts.hosts[host], explain(said)
        gone = "".join(f"; {way}" for way in if_lost([host])) if facts.cluster and (machine.node or machine.etcd) else ""
        explains = ("Every host is reachable", *_lines(machine), *(PROXY_LINES if machine.proxy else ()))
        remedy = reason.write + gone + dead_workers.advice(facts, host)
        yield Cause("silent", [host], "the host could not be reached or read", [reason.wrong], remedy, rank=Rank.MACHINE, explains=explains)


def _suspended_hosts(facts: Facts) -> list[str]:
    names = [node["name"] for node in (facts.cluster or {}).get("nodes", ()) if SUSPENDED in node.get("annotations", ())]
    return [host for host, machine in facts.hosts.items() if machine.name in names]


def _suspended(facts: Facts) -> Iterator[Cause]:
    """Its owner has taken it out, so it may be off."""
    for host in _suspended_hosts(facts):
        machine = facts.hosts[host]
        evidence = ["suspend_node has taken it out of service", *(["it does not answer"] if host in facts.silent else [])]
        remedy = f"when the machine is ready, run `{resume_command(host)}`; if it is gone or was replaced, run `{remove_command([host])}`"
        explains = [*FORWARDED_LINES, *(PROXY_LINES if machine.control_plane or machine.proxy else ())]
        explains += ("Every host is reachable", *_lines(machine)) if host in facts.silent else ("The load balancer reaches",) * machine.control_plane
        yield Cause("suspended", [host], "the node is suspended", evidence, remedy, rank=Rank.ADVICE, explains=explains)


def _in_maintenance(facts: Facts) -> dict[str, bool]:
    """Whether each host that a procedure has not returned to service is cordoned. The owner's own cordon has no annotation."""
    hosts = {machine.name: host for host, machine in facts.hosts.items()}
    nodes = (facts.cluster or {}).get("nodes", ())
    left = [node for node in nodes if MAINTENANCE in node.get("annotations", ()) and SUSPENDED not in node["annotations"]]
    return {hosts.get(node["name"], node["name"]): bool(node.get("unschedulable")) for node in left}


def _leaving(facts: Facts) -> list[str]:
    """The hosts that an unfinished removal has begun with. An etcd host has no Node, and that of another may be deleted already."""
    lease = (facts.cluster or {}).get("lease")
    if not lease or lease["procedure"] != REMOVAL:
        return []
    entered = entered_hosts(lease)
    return [*_in_maintenance(facts), *(host for host, machine in facts.hosts.items() if machine.name in entered)]


def _stopped(facts: Facts) -> Iterator[Cause]:
    dead, out = dead_runs(facts), [*_in_maintenance(facts), *_suspended_hosts(facts)]
    for host, read in facts.damage("activity").items():
        machine, damage = facts.hosts[host], facts.found[host]["damage"]
        # An interrupted remedy may have stopped the kubelet, and starts it when it is repeated.
        is_in_repair = former(facts.found[host]) or read["lock"] in dead or (damage.get("etcd") or {}).get("unfinished")
        for unit, state in read.get("stopped", {}).items():
            name = unit.removesuffix(".service")
            of_proxy = name in ("haproxy", "keepalived", FORWARDER)
            # A visit stops keepalived.
            if (machine.proxy if of_proxy else runs_pods(facts.found[host])) and not (name == "keepalived" and host in out):
                command = f"systemctl unmask {name} && " * (state == "masked") + f"systemctl start {name}"
                yield Cause(
                    f"stopped_{name}",
                    [host],
                    f"{name} is stopped",
                    [f"{unit} is {state}"],
                    f"run `{command}` on {host}; if it stops again, see `journalctl -u {name}` there",
                    rank=Rank.MACHINE,
                    explains=FORWARDED_LINES if name == FORWARDER else PROXY_LINES if of_proxy else _lines(machine),
                    holds_back=[] if of_proxy or (is_in_repair and name == "kubelet" and state != "masked") else [host],
                )


def _unfinished_joins(facts: Facts) -> Iterator[Cause]:
    """`site`, `reset` and `restore` may have left no Lease. A node that is being reset has the same mark as one that joins."""
    restoring = [host for host, found in facts.found.items() if found.get("restoring")]
    joining = [host for host, found in facts.found.items() if found["state"] in UNFINISHED_STATES and host not in _leaving(facts)]
    if restoring or joining:
        name = "restore" if restoring else "site"
        otherwise = "" if restoring else " to finish the join; if you were resetting or removing nodes, repeat that command instead"
        yield Cause(
            f"unfinished_{name}",
            restoring or joining,
            "restore did not finish" if restoring else "a join or a reset did not finish",
            ["kubeadm has not completed its work there"],
            f"unless it is still running, run `ansible-playbook quorum.kubeadm.{name}` again with the same options{otherwise}",
            rank=Rank.ADVICE,
            explains=ETCD_LINES if restoring else [line for host in joining for line in _lines(facts.hosts[host])],
            holds_back=list(facts.hosts) if restoring else joining,
        )


def _new_machines(facts: Facts) -> Iterator[Cause]:
    clean = [host for host, found in facts.found.items() if found["state"] == "clean" and not found.get("etcd", {}).get("dedicated")]
    hosts = [host for host in clean if facts.hosts[host].node or facts.hosts[host].etcd]
    if hosts and facts.cluster and (facts.cluster.get("lease") or {}).get("procedure") != REMOVAL:
        remedy = f"{facts.run_apply}, which joins new and replaced machines, or remove {verb(hosts, 'it', 'them')} from the inventory"
        title = f"the {verb(hosts, 'machine has', 'machines have')} not joined the cluster"
        explains = [*(line for host in hosts for line in _lines(facts.hosts[host])), *PROXY_LINES]
        yield Cause("new", hosts, title, ["none of kubeadm's files exist there"], remedy, rank=Rank.ADVICE, explains=explains)


def _unfinished(facts: Facts) -> Iterator[Cause]:
    lease, left = (facts.cluster or {}).get("lease"), _in_maintenance(facts)
    drained: dict[str, list[str]] = {}
    for proxy, read in facts.damage("activity").items() if facts.cluster else ():
        for machine in (machine for machine in facts.hosts.values() if machine.name in read.get("drained", ())):
            drained.setdefault(machine.host, []).append(proxy)
    backends = {host: f"HAProxy on {listed(proxies)} sends no connections to {host}" for host, proxies in drained.items()}
    evidence = [f"{host} is {'cordoned and ' * cordoned}marked as in maintenance" for host, cordoned in left.items()]
    evidence += [text for host, text in backends.items() if host in left]
    of_endpoint = any(facts.hosts[host].control_plane or facts.hosts[host].proxy for host in left if host in facts.hosts)
    explains = (*(PROXY_LINES if of_endpoint else ()), *(FORWARDED_LINES if left else ()))
    if lease and lease["procedure"] != REPAIR:
        # A borrower has recorded nothing, and `site` returns its Lease.
        name = lease["procedure"]
        again, options = ("site", "") if is_only_borrowed(lease) else (name, lease.get("options"))
        command = f"ansible-playbook quorum.kubeadm.{again} {options or ''}".strip()
        command += f" -e {TAKEOVER}=yes" if lease["run"] and facts.judge(lease["run"]) == "unknown" else ""
        ended = f"it failed: {lease['failed']}" if lease["failed"] else f"the run that started at {lease['since']} was interrupted, and still holds the Lease"
        remedy = f"run `{command}`{' with the same options as before' * (options is None)}, which continues it"
        if lease["failed"]:
            remedy += ". First correct what made it fail, which may be an input or an option"
        if is_only_borrowed(lease):
            # `site` joins the nodes again that a reset has wiped.
            remedy = (
                f"run `{command}` to keep the cluster, or repeat your reset command to finish the reset"
                if name == "reset"
                else f"run `{command}`, which releases the Lease"
            )
        # What a removal has taken off a node must not come back.
        held = _leaving(facts)
        yield Cause("unfinished", list(left), f"{name} did not finish", [ended, *evidence], remedy, rank=Rank.ADVICE, explains=explains, holds_back=held)
    elif left:
        name = "etcd_defragment" if any(machine.etcd for machine in facts.hosts.values()) else "renew_certificates"
        remedy = f"run `ansible-playbook quorum.kubeadm.{name}`; like every rolling procedure, it first returns such nodes to service"
        yield Cause("unfinished", list(left), "left out of service by an earlier run", evidence, remedy, rank=Rank.ADVICE, explains=explains)
    for host in (host for host in drained if host not in (*left, *_suspended_hosts(facts))):
        remedy = f"run `ansible {','.join(drained[host])} --become -m quorum.kubeadm.proxy_server -a 'name={facts.hosts[host].name} state=ready'`"
        yield Cause("drained", [host], "its API server is drained", [backends[host]], remedy, rank=Rank.ADVICE, explains=("Every HAProxy sees",))
    if REPAIR in holders(facts).values():
        remedy = f"run `{facts.command}`, which continues it"
        yield Cause(KILLED_REPAIR, [], "repair did not finish", ["the run was interrupted, and still holds the lock"], remedy, rank=Rank.ADVICE)


def diagnose(facts: Facts) -> Iterator[Cause]:
    """All of these are advice: somebody may have stopped a daemon or a procedure on purpose."""
    yield from list(_running(facts)) or (
        *_silent(facts),
        *_suspended(facts),
        *_stopped(facts),
        *_unfinished_joins(facts),
        *_new_machines(facts),
        *_unfinished(facts),
    )
