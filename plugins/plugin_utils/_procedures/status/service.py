# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rows that tell whether the cluster serves, and which further failure would stop it."""

from __future__ import annotations

from collections import Counter

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.connections import explain
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import RUN_APPLY, RUN_REPAIR, if_lost, verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import as_address
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.text import counted
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.status.row import RUN_VERIFY, Row, named
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.endpoint import _vip
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.etcd import _mebibytes, _member, _members, _room
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.evidence import Evidence, _is_member
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts


def _silent(row: Row, facts: Facts) -> None:
    if not (hosts := list(facts.silent)):
        return
    why = explain(facts.silent[hosts[0]])
    alike = [host for host in hosts if explain(facts.silent[host]) == why]
    # --limit would only hide the host.
    advice = why.write.partition(", or exclude")[0].replace(", correct", ", or correct")
    row.add("attention", f"no answer over SSH from {named(hosts)}", f"{named(alike)} ({why.wrong}): {advice}")
    if members := [host for host in hosts if facts.cluster and (facts.hosts[host].node or facts.hosts[host].etcd)]:
        row.last_steps += if_lost(members if len(members) == 1 else ["HOST"])


def nodes(evidence: Evidence, facts: Facts) -> Row:
    known = evidence.nodes
    if not facts.cluster:
        row = Row("Nodes", [f"readiness unknown; {len(facts.found)} of {counted(len(facts.found) + len(facts.silent), 'host')} answer"], "unknown")
        row.figures = {"silent": list(facts.silent)}
        _silent(row, facts)
        return row
    versions = Counter(node["version"] for node in known.values())
    version = named(f"{name} on {count}" if len(versions) > 1 else name for name, count in sorted(versions.items()))
    down = [name for name, node in known.items() if not node["ready"]]
    row = Row("Nodes", [f"{len(known) - len(down)} of {len(known)} Ready", f"Kubernetes {version}"])
    row.figures = {"total": len(known), "not_ready": down, "silent": list(facts.silent), "versions": dict(versions)}
    _silent(row, facts)
    if unnoticed := [host for host in facts.silent if facts.hosts[host].name in known and facts.hosts[host].name not in down]:
        row.parts.append(f"Kubernetes still counts {named(unnoticed)} as Ready")
    if down:
        row.add("attention", f"not Ready: {named(down)}", risk=f"pods on {named(down)} do not serve, and those with local data cannot move")
    if running := [name for name in down if name not in {facts.hosts[host].name for host in facts.silent}]:
        row.steps.append(f"see `kubectl describe node {running[0]}`, and `journalctl -u kubelet` on {named(running)}")
    planned = {node["name"]: host for host, node in evidence.plan["nodes"].items()}
    if lost := [host for name, host in planned.items() if name not in known and _is_member(facts.found.get(host))]:
        row.add("attention", f"no Node exists for {named(lost)}", f"{RUN_APPLY}, which registers {named(lost)} again")
    if others := [name for name in known if name not in planned]:
        row.add("warning", f"not in the inventory: {named(others)}", f"add {named(others)} to the inventory, or remove {verb(others, 'it', 'them')}")
    return row


def api(evidence: Evidence, facts: Facts) -> Row:
    planned = evidence.planned(control_plane=True)
    hosts = [host for host, node in planned.items() if host in facts.silent or node["name"] in evidence.nodes or _is_member(facts.found.get(host))]
    ready = [host for host in hosts if facts.found.get(host, {}).get("api_ready")]
    broken = [host for host in hosts if host in facts.found and host not in ready]
    row = Row("API", [f"{len(ready)} of {counted(len(hosts), 'API server')} ready"], figures={"ready": ready, "answers": bool(facts.cluster)})
    if len(ready) < len(hosts):
        row.add("attention", f"down: {named(host for host in hosts if host not in ready)}")
    if not facts.cluster:
        risk = "without the API, running pods go on, but none is replaced or moved, and nothing can be deployed"
        reason = str(evidence.cluster.get("reason") or "").partition("\n")[0][:160]
        row.add("attention", reason, risk=risk if broken or ready else "no control plane can be read, so the API may be down")
    elif len(ready) == 1:
        row.risks.append(f"losing {ready[0]} stops the API: it has the only API server that is ready")
    if broken or (ready and not facts.cluster):
        row.steps.append(f"{RUN_REPAIR}, which looks for the cause on {named(broken or ready)}, and changes nothing until you confirm")
    return row


def _etcd_from_hosts(facts: Facts) -> Row:
    """Without an API server, each member still speaks for itself."""
    read = {host: one for host, one in facts.damage("etcd").items() if "answers" in one}
    if not read:
        return Row("etcd", ["unknown: no member could be read"], "unknown")
    voters = max(sum(not member["learner"] for member in one.get("members", ())) for one in read.values()) or sum(one.etcd for one in facts.hosts.values())
    running = [host for host, one in read.items() if one["answers"]]
    has_quorum = any(one["quorum"] for one in read.values())
    seen = f"{len(running)} of {counted(voters, 'member')} seen running" + (f" ({named(running)})" if running else "")
    row = Row("etcd", [seen, "it has a quorum" if has_quorum else "NO QUORUM"], figures={"voters": voters, "has_quorum": has_quorum})
    if not has_quorum:
        risk = f"do not reset or reinstall {named(read)}, which may have the only data left; etcd needs {voters // 2 + 1} of its {counted(voters, 'member')}"
        row.add("attention", risk=risk)
        if facts.silent:
            row.last_steps.append(f"only if the hosts that do not answer are permanently lost, `repair` can continue from {named(read)}; it says how")
    elif len(running) < voters:
        row.add("attention")
    return row


def etcd(evidence: Evidence, facts: Facts) -> Row:
    members, problem = _members(evidence) if facts.cluster else ([], None)
    if not members:
        row = _etcd_from_hosts(facts)
        if problem:
            row.add("warning", "it could not be queried", f"{RUN_VERIFY}, which says why etcd could not be queried")
        return row
    voters = [member for member in members if not member["learner"]]
    # Under an alarm every member calls itself unhealthy, and still votes.
    has_alarm = any(member["alarms"] for member in members)
    down = [member for member in voters if not (member["healthy"] or (has_alarm and member["db_size"]))]
    spare = max(0, len(voters) - len(down) - (len(voters) // 2 + 1))
    leader = next((_member(member) for member in members if member["leader"]), None)
    size = max(member["db_size"] or 0 for member in members)
    healthy = f"{len(voters) - len(down)} of {counted(len(voters), 'member')} up"
    row = Row(
        "etcd",
        [
            healthy,
            f"leader {leader or 'unknown'}",
            f"tolerates {counted(spare, 'failure') if spare else 'no further failure' if down else 'no failure'}",
            f"{_mebibytes(size)} of data",
        ],
    )
    row.figures = {"voters": len(voters), "has_quorum": True, "leader": leader, "tolerates": spare, "bytes": size}
    if down:
        names, is_ours = [_member(member) for member in down], evidence.plan["etcd"]["ours"]
        is_explained = set(names) <= {facts.hosts[host].name for host in facts.silent}
        step = f"{RUN_REPAIR}, which looks at etcd on {named(names)}" if is_ours else f"tell etcd's operator about {named(names)}"
        # As in `verify`: someone else's members need not be within reach.
        row.add("attention" if is_ours else "warning", f"down: {named(names)}", "" if is_explained else step)
    if not spare and (up := [_member(member) for member in voters if member not in down]):
        row.risks.append(f"losing or rebooting {'any one of ' * (len(up) > 1)}{named(up)} stops etcd, and so the API")
    if learners := [_member(member) for member in members if member["learner"]]:
        row.add("warning", f"without a vote: {named(learners)}", f"if no join is running, {RUN_APPLY}")
    row.add_checks(_room(evidence), "it has an alarm, and refuses writes" if has_alarm else "nearly full")
    return row


def endpoint(evidence: Evidence, facts: Facts) -> Row:
    plan = evidence.plan
    if plan["status"]["new_endpoint"]:
        return Row("Endpoint", [evidence.cluster["endpoint"] or "none", "not checked, because the inventory has another one"], "unknown")
    row = Row("Endpoint", [plan["endpoint"]["host_port"]])
    if not plan["proxies"]:
        kind = "a load balancer" if plan["endpoint"]["balanced"] else f"type {plan['inputs']['endpoint_type']}"
        return Row(row.name, [*row.parts, f"{kind}, which only `verify` tests"], "unknown")
    proxies = {host: facts.found[host] for host in plan["proxies"] if host in facts.found and facts.found[host]["own_proxies"]}
    listening = [host for host, found in proxies.items() if any(one["port"] == plan["endpoint"]["port"] for one in found["listening"])]
    stopped = {host for host, read in facts.damage("activity").items() if "keepalived.service" in read.get("stopped", ())}
    able = [host for host in listening if host not in stopped]
    unable = [host for host in plan["proxies"] if host not in able and (host in proxies or host in facts.silent)]
    if plan["endpoint"]["floating"]:
        address = as_address(plan["inputs"]["endpoint_address"])
        own = {host: [as_address(one["address"]) for interface in facts.found[host]["interfaces"] for one in interface["addresses"]] for host in proxies}
        holders = [host for host in proxies if address in own[host]]
        row.parts.append(f"virtual IP {address} on {named(holders) or 'no host that answers'}")
        row.figures = {"holders": holders}
        if facts.cluster:
            row.add_checks(_vip(evidence._replace(proxies={host: {"holds_vip": host in holders} for host in proxies})), "")
        if not set(holders) & set(listening):
            row.add("attention", risk="kubelets and clients may not reach the API through the endpoint" if facts.cluster else "")
        elif len(able) == 1 and facts.cluster:
            row.risks.append(f"losing {able[0]} stops the endpoint: no other proxy can take the virtual IP")
    row.parts.append(f"{len(able)} of {len(able) + len(unable)} proxies up")
    if unable:
        is_explained = all(host in facts.silent or host in stopped for host in unable)
        row.add("attention", f"down: {named(unable)}", "" if is_explained else f"see `systemctl status haproxy` on {named(unable)}")
    return row
