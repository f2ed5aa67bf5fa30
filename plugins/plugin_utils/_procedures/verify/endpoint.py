# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verify the endpoint: proxies, virtual IP, load balancer and name."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.state_file import WEIGHT, Worth
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.hosts_file import is_only_address
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import as_address
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.forwarding import findings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.evidence import NO_HOST, Check, Evidence, _judge, _listed, _several, _together

# Seconds.
SETTLED = 2


def _proxies(evidence: Evidence) -> Iterator[Check]:
    if not evidence.plan["proxies"]:
        return
    mover = evidence.plan["endpoint"]["mover"]
    daemons = ("haproxy", mover) if mover else ("haproxy",)
    dead = [
        f"{daemon} does not run on {host}: see `journalctl -u {daemon}` there"
        for host, proxy in evidence.proxies.items()
        for daemon in daemons
        if not proxy[daemon]["active"]
    ]
    names = {"haproxy": "HAProxy", "keepalived": "keepalived"}
    name = " and ".join(names[daemon] for daemon in daemons) + (" run" if len(daemons) > 1 else " runs") + " on every proxy"
    yield _judge(name, dead + _deaf(evidence) + _unasked(evidence), _listed(evidence.plan["proxies"]))


def _deaf(evidence: Evidence) -> list[str]:
    """An active router whose keepalived does not know what its HAProxy says: what it cannot read counts as 0, and it would keep the address of a dead one."""
    problems = []
    # Those that were asked first may have heard it before it had taken the address for good.
    advertisements = sorted((proxy["heard"] for proxy in evidence.proxies.values() if proxy["heard"]), key=lambda heard: heard["priority"])
    heard = {advertisement["address"]: advertisement["priority"] for advertisement in advertisements}
    for host, proxy in evidence.proxies.items():
        planned = evidence.plan["proxies"][host]
        said = heard.get(planned["address"])
        # The priority of an owner, 255, is nobody's.
        wanted = min(254, planned["priority"] + WEIGHT * Worth.ACTIVE)
        if proxy["holds_vip"] and proxy["worth"] == Worth.ACTIVE and said is not None and said < wanted:
            problems.append(
                f"keepalived on {host} does not track HAProxy's state (its priority is {said} instead of {wanted}): "
                f"see `journalctl -u keepalived`, and with SELinux `ausearch -m avc -c keepalived`"
            )
    return problems


def _vip(evidence: Evidence) -> Iterator[Check]:
    if not evidence.plan["endpoint"]["floating"]:
        return
    address = evidence.plan["inputs"]["endpoint_address"]
    active = [host for host, proxy in evidence.proxies.items() if proxy["holds_vip"]]
    problems = []
    if not active:
        problems = [f"none of {_listed(evidence.proxies)} has {address}: see `journalctl -u keepalived` there"] if evidence.proxies else []
        problems += _unasked(evidence)
    if len(active) > 1:
        problems.append(f"{_listed(active)} all have {address}: VRRP (IP protocol 112) is blocked between them")
    second = as_address(evidence.plan["inputs"].get("endpoint_second_address", ""))
    if second and not problems:
        own = {host: {one["address"] for interface in found["interfaces"] for one in interface["addresses"]} for host, found in evidence.found.items()}
        holders = [host for host, addresses in own.items() if str(second) in addresses]
        # From one reading of each host, since both may have moved meanwhile.
        if holders != [host for host, addresses in own.items() if str(as_address(address)) in addresses]:
            problems.append(f"{address} is on {active[0]}, but {second} is on {_listed(holders) or 'no host'}: {evidence.run_apply}")
    fine = f"{address} and {second} are" if second else f"{address} is"
    yield _judge("The virtual IP is on exactly one proxy", problems, "; ".join([f"{fine} on {_listed(active)}", *_unasked(evidence)]))


def _backends(evidence: Evidence) -> Iterator[Check]:
    if not evidence.plan["proxies"]:
        return
    wanted = [backend["name"] for backend in evidence.plan["backends"]]
    problems, slow = [], set()
    for host, proxy in evidence.proxies.items():
        seen = {backend["name"]: backend for backend in proxy["haproxy"]["backends"]}
        if not seen:
            problems.append(f"HAProxy on {host} reports no backend: see `systemctl status haproxy` and /etc/haproxy/haproxy.cfg there")
            continue
        for name in wanted:
            if name not in seen:
                problems.append(f"HAProxy on {host} does not have {name}")
            # One late answer takes a server out for a moment, which affects no client.
            elif not seen[name]["up"] and seen[name].get("last_change", SETTLED) >= SETTLED:
                # This check allows a fraction of a second. A server that does not answer at all fails the line of the control planes.
                if seen[name].get("check_status") == "L7TOUT" or seen[name].get("check_result", "").endswith(" is late"):
                    slow.add(name)
                else:
                    problems.append(f"HAProxy on {host} reports {name} down ({seen[name].get('check_status') or 'not checked'})")
    check = _judge("Every HAProxy sees every API server", problems + _unasked(evidence), f"{len(wanted)} backends up on each of {_listed(evidence.proxies)}")
    late = f"the health checks of {_listed(sorted(slow))} are late, so quicker servers are preferred: look at the load and the disk there"
    yield check._replace(detail=late, warning=True) if slow and check.passed else check


def _forwarded(evidence: Evidence) -> Iterator[Check]:
    name, wanted = "Forwarded ports reach their nodes", evidence.plan.get("forwarding")
    forwarders = {host: found["forwarder"] for host, found in evidence.found.items() if "forwarder" in found}
    proxies = {host: evidence.found[host] for host in evidence.plan["proxies"] if host in evidence.found}
    if wanted:
        vip = str(as_address(evidence.plan["inputs"]["endpoint_address"]))
        problems = _together((host, fault) for host, found in proxies.items() for fault in findings.faults(wanted, found, forwarders, vip))
        check = _judge(name, problems, findings.overview(wanted, forwarders), unchecked="" if proxies else NO_HOST)
    elif forwarders:
        check = Check(name, True, "")
    else:
        return
    warnings = list(findings.warnings(wanted, forwarders))
    yield check._replace(detail=_several(warnings), warning=True) if warnings and check.passed else check


def _balancer(evidence: Evidence) -> Iterator[Check]:
    if evidence.balancer is None:
        return
    hairpins: dict[str, list[str]] = {}
    for backend in evidence.balancer["backends"]:
        hairpins.setdefault(backend["hairpin"], []).append(backend["name"])
    said = {
        "yes": "can reach themselves through it",
        "no": "cannot reach themselves through it, and need not",
        "unknown": "may or may not reach themselves through it",
    }
    fine = "; ".join(f"{_listed(names)} {said[kind]}" for kind, names in hairpins.items())
    yield Check("The load balancer reaches every API server", evidence.balancer["reached"], fine if evidence.balancer["reached"] else evidence.balancer["msg"])


def _name(evidence: Evidence) -> Iterator[Check]:
    name = evidence.plan["inputs"]["endpoint_name"]
    resolved = {host: evidence.found[host]["resolved"] for host in evidence.plan["nodes"] if host in evidence.found and evidence.found[host].get("resolved")}
    problems, lines = [], {}
    for host, means in resolved.items():
        wanted = evidence.plan["nodes"][host]["endpoint_address_joined"]
        lines[host] = wanted or _listed(means["hosts_file"]) or "DNS"
        # Where DNS is to decide, a line in /etc/hosts is somebody else's.
        if wanted and not is_only_address(wanted, means["hosts_file"]):
            problems.append(f"/etc/hosts on {host} has {_listed(means['hosts_file']) or 'no address'} for it and not {wanted}: {evidence.run_apply}")
        if not means["addresses"]:
            problems.append(f"{host} cannot resolve it: see /etc/resolv.conf there")
        if means["stale_copies"]:
            problems.append(f"{host} has outdated copies of /etc/hosts ({_listed(means['stale_copies'])}): {evidence.run_apply}")
    places: dict[str, list[str]] = {}
    for host, address in lines.items():
        places.setdefault(address, []).append(host)
    fine = "; ".join(f"{address} on {_listed(hosts)}" for address, hosts in places.items())
    if resolved:
        yield _judge("The endpoint's name resolves correctly, in pods too", [f"{name}: {problem}" for problem in problems], fine)


def _endpoint(evidence: Evidence) -> Iterator[Check]:
    where = evidence.plan["endpoint"]["host_port"]
    refused = _together(
        (f"from {host}", result["error"] or f"it answers {result['status']}, {result['body'].strip()[:100]}")
        for host, result in evidence.endpoint.items()
        if not (result["verified"] and result["status"] == 200)
    )
    if not evidence.endpoint:
        refused = ["no host could connect to it"]
    slowest = max((result["seconds"] for result in evidence.endpoint.values()), default=0.0)
    yield _judge("The endpoint answers, with a certificate for its name", refused, f"{where} from {_listed(evidence.endpoint)}, the slowest in {slowest:.2f} s")


def _unasked(evidence: Evidence) -> list[str]:
    silent = [host for host in evidence.plan["proxies"] if host not in evidence.proxies]
    return [f"{_listed(silent)} could not be queried"] if silent else []
