# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Manifests, certificates, keys and kubeconfigs that are missing, damaged or rejected by clients, and the peers that can help."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import CLUSTER, ETCD
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.constraints import forbidden
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.issuing import authority_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.verification import EARLY, LACKS_NAME, REJECTED
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import FILE as ENCRYPTION_FILE
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_FILES, ETCD_MANIFEST, MANIFESTS, PKI
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.files.formats import MISSING
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.files.reader import (
    AUTHORITIES,
    CHAIN_NAME,
    EXPIRED,
    FOREIGN,
    KUBELET_CONF,
    PREMATURE,
    EtcdRole,
    Fault,
    Files,
    ours,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.files.remedy import SANS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed, remove_command
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates import rotation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.lineage import signer
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.api_server_fields import PATHS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.cause import ETCD_LINES, NODE_LINES, Cause, Rank, Step
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.etcd import sources as backups
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.etcd.quorum import RESTORE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts, Machine
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.machine import APART
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.machine import diagnose as machine_causes

LINES = ("No certificate", "The cluster is what", "The endpoint answers")
PAGE = "docs/operations/repair.md#damaged-manifests-certificates-and-kubeconfigs"
# The peers whose changes by hand are compared.
COMPARED = 2
# Seconds by which kubeadm backdates a certificate.
BACKDATED = 300
ARCHIVE, IDENTITY = "repair_archive", "repair_identity"
NAME_ARCHIVE = f"add -e {ARCHIVE}=ARCHIVE, where ARCHIVE is the path of an archive that has it"


@dataclass
class Work:
    """What one host needs."""

    faults: list[Fault]
    peers: dict[str, dict[str, Any]] = field(default_factory=dict)
    described: list[str] = field(default_factory=list)
    """The API server's documents that only the inventory has."""
    archived: list[str] = field(default_factory=list)
    """The shared files that only an archive has."""
    archive: str = ""
    obstacles: list[str] = field(default_factory=list)
    """What the owner has to do first."""

    def of(self, peer: str) -> dict[str, Any]:
        """What is wanted of a peer."""
        return self.peers.setdefault(peer, {"host": peer, "copies": [], "edited": [], "node": ""})


def _etcd_role(facts: Facts, host: str) -> EtcdRole:
    return "member" if facts.hosts[host].etcd else "client" if any(one.etcd for one in facts.hosts.values()) else "none"


def _holders(facts: Facts, read: Mapping[str, Files], name: str) -> dict[str, str]:
    """The hosts with an intact copy, and its hash. A CA that has signed a host's certificates counts before one that has not."""
    hosts = sorted((host for host in read if name in read[host]["shared"]), key=lambda host: not facts.hosts[host].control_plane)
    stem = name.rpartition(".")[0]
    used = {files["shared"].get(f"{stem}.crt") for files in read.values() if stem not in files["unused"]} - {None}
    return {host: read[host]["shared"][name] for host in hosts if not used or read[host]["shared"][name] in used}


def _faults(facts: Facts, read: Mapping[str, Files], host: str) -> list[Fault]:
    faults, directory = list(read[host]["faults"]), facts.found[host].get("certificates_dir", f"/{PKI}")
    for stem in read[host]["unused"]:
        for name in (f"{stem}.crt", f"{stem}.key"):
            if name in read[host]["shared"] and host not in _holders(facts, read, name):
                faults.append(Fault(name=name, path=f"{directory}/{name}", problem="belongs to another CA than the cluster's", source="copied", needed=True))
    # Against a wrong CA, every certificate looks foreign.
    wrong = [stem for stem in AUTHORITIES if any(fault["name"] == f"{stem}.crt" for fault in faults)]
    faults = [fault for fault in faults if fault["problem"] != FOREIGN or authority_of(fault["name"]) not in wrong]
    faults = ours(faults, _etcd_role(facts, host))
    # A kubeconfig may name another control plane, and then does not lead to this one.
    peers = {name for one in facts.hosts.values() if one.host != host for name in (one.name, one.address)}
    faults = [fault for fault in faults if not peers.issuperset(fault["problem"].removeprefix(f"{LACKS_NAME} ").split(", "))]
    # By a clock that is behind, a good certificate is not valid yet.
    if max(facts.found[host].get("clock_ahead", [0])) < -APART:
        faults = [fault for fault in faults if not fault["problem"].startswith(EARLY)]

    def is_wanted(key: str) -> bool:
        """The owner may keep a CA's key that no component reads on one host, or on none."""
        signs = any(fault["source"] == "issued" and f"{authority_of(fault['name'])}.key" == key for fault in faults)
        lacking = sum(any(fault["name"] == key for fault in files["faults"]) for files in read.values())
        return len(_holders(facts, read, key)) > (0 if signs else lacking)

    return [fault for fault in faults if fault["needed"] or fault["problem"] != MISSING or is_wanted(fault["name"])]


def _archive(facts: Facts, fault: Fault) -> str:
    """The path of an archive that should have a file which no host has. Of the API server's files, archives have only the keys of encryption at rest."""
    keys = [one.get("host_path", one["flag"]) for found in facts.found.values() if (one := found.get("encryption"))]
    if fault["problem"].startswith(EXPIRED) or (fault["name"].startswith("/") and fault["name"] not in keys):
        return ""
    if ARCHIVE in facts.words:
        return str(facts.words[ARCHIVE])
    # The keyring or the inventory has that file too, and needs no further password.
    newest = None if fault["name"] == ENCRYPTION_FILE else backups.newest_archive(facts)
    return newest.path if newest else ""


def _without_copy(facts: Facts, fault: Fault) -> str:
    if fault["problem"].startswith(EXPIRED):
        return f"check the clock; if it is right, run `{rotation.COMMAND} -e rotate=all -e restart_pods=yes`"
    if silent := [host for host in facts.silent if host in facts.hosts and (facts.hosts[host].control_plane or facts.hosts[host].etcd)]:
        return f"bring back {listed(silent)}, which may have {fault['path']}, or {NAME_ARCHIVE}"
    if fault["name"] == CHAIN_NAME:
        return f"no host has an intact {fault['path']}: on one control plane, write ca.crt into it, followed by the certificates of its issuers"
    if fault["path"].startswith(f"/{API_SERVER_FILES}/"):
        return f"no host has an intact {fault['path']}: copy it from its source in cluster_files, or from a backup, to one control plane"
    return f"no host has an intact {fault['path']}, and it cannot be generated again: {NAME_ARCHIVE}, or copy it to one control plane from another backup"


def _unsignable(facts: Facts, files: Files, machine: Machine, name: str) -> str:
    """What to do if a serving certificate needs a name that its CA may not sign."""
    if name not in SANS:
        return ""
    authority = signer(facts.found[machine.host], CLUSTER if name == "apiserver" else ETCD)[:1]
    if own := forbidden(authority, filter(None, (machine.name, machine.address))):
        return f"the CA may not sign {listed(own)}: run `{remove_command([machine.host])}`, and join the machine with a name and an address that it allows"
    if used := forbidden(authority, files.get("names", {}).get(name, [])):
        return f"the CA may not sign {listed(used)}, by which clients connect: write a name that it allows into the kubeconfigs in /etc/kubernetes"
    return ""


def _runs_alike(path: str, one: Machine, other: Machine) -> bool:
    if path.startswith(f"/{MANIFESTS}/"):
        return other.etcd if path == f"/{ETCD_MANIFEST}" else other.control_plane
    return path.endswith("/config.yaml") and (one.control_plane, one.node) == (other.control_plane, other.node)


def _work(facts: Facts, read: Mapping[str, Files], host: str) -> Work:
    work, machine = Work(_faults(facts, read, host)), facts.hosts[host]
    if machine.control_plane and facts.found[host].get("state") == "worker":
        again = f"run `{remove_command([host])}`, and then {facts.run_apply}"
        return Work(work.faults, obstacles=[f"none of its control plane files are left: {again}; if no other control plane works, {RESTORE}"])
    for fault in work.faults:
        name = fault["name"]
        if fault["source"] == "copied":
            holders = _holders(facts, read, name)
            if len(set(holders.values()) - {""}) > 1:
                work.obstacles.append(f"{listed(holders)} have different copies of {fault['path']}: copy the right one to the others")
            elif holders:
                work.of(max(holders, key=lambda peer: bool(read[peer]["shared"][name])))["copies"].append(name)
            elif archive := _archive(facts, fault):
                work.archive = archive
                work.archived.append(name)
            elif name in (*PATHS.values(), ENCRYPTION_FILE):
                work.described.append(name)
            else:
                work.obstacles.append(_without_copy(facts, fault))
        elif fault["source"] == "issued":
            key = f"{authority_of(name)}.key"
            signers = sorted(_holders(facts, read, key), key=lambda peer: min(facts.found[peer].get("clock_ahead", [0])) > BACKDATED)
            # A key whose certificate is damaged is not listed as intact.
            keepers = [one for one in read if facts.hosts[one].control_plane and all(other["name"] != key for other in read[one]["faults"])]
            # Only an archive that is named: the key of an external CA is in none.
            if not signers and not keepers and ARCHIVE in facts.words and (machine.control_plane or machine.etcd):
                work.archive = str(facts.words[ARCHIVE])
                work.archived.append(key)
            elif not signers and not keepers:
                ways = f"{NAME_ARCHIVE}, put it on one control plane, or replace {fault['path']} with the help of your CA"
                work.obstacles.append(f"no host has an intact {key}: {ways}")
            elif obstacle := _unsignable(facts, read[host], machine, name):
                work.obstacles.append(obstacle)
            elif name == KUBELET_CONF and not machine.control_plane:
                work.of((signers or keepers)[0])["node"] = machine.name
        elif fault["source"] == "rendered":
            alike = [peer for peer in read if _runs_alike(name, machine, facts.hosts[peer]) and all(one["name"] != name for one in read[peer]["faults"])]
            for peer in alike[:COMPARED]:
                work.of(peer)["edited"].append(name)
    return work


def _common_names(facts: Facts, host: str, name: str) -> list[str]:
    """The names that this certificate has on all peers, without the peers' own."""
    lists = []
    for peer, found in facts.found.items():
        if peer != host and peer in facts.hosts and all(fault["name"] != name for fault in facts.damage("files").get(peer, {}).get("faults", [])):
            own = {facts.hosts[peer].name, facts.hosts[peer].address}
            lists += [set(one["names"]) - own for one in found.get("certificates", []) if one["name"] == name]
    return sorted(set.intersection(*lists)) if lists else []


def wanted_of_archive(facts: Facts, path: str, names: Iterable[str]) -> dict[str, Any]:
    """The arguments of _repair_round:archive."""
    return {"path": path, "files": sorted(set(names)), "cas": sorted(backups.cluster_cas(facts)), "identity": str(facts.words.get(IDENTITY, ""))}


def _step(facts: Facts, works: Mapping[str, Work]) -> Step:
    arguments = {
        host: {
            "damaged": [fault["path"] for fault in work.faults],
            "peers": list(work.peers.values()),
            "described": work.described,
            **({"archive": wanted_of_archive(facts, work.archive, work.archived)} if work.archived else {}),
            "etcd": _etcd_role(facts, host),
            "names": {one["name"]: _common_names(facts, host, one["name"]) for one in work.faults if one["path"].endswith(".crt")},
            "api_servers": [one.address for one in facts.hosts.values() if one.control_plane and one.host != host],
            "members": [one.address for one in facts.hosts.values() if one.etcd and one.host != host],
        }
        for host, work in works.items()
    }
    return Step("files.yml", list(works), arguments)


def _remedy(work: Work) -> str:
    sources = {fault["source"] for fault in work.faults}
    parts = [f"copy {listed(wanted['copies'])} from {peer}" for peer, wanted in work.peers.items() if wanted["copies"]]
    if work.archived:
        parts.append(f"take {listed(dict.fromkeys(work.archived))} from the archive {work.archive} (an encrypted one needs its vault password)")
    if work.described:
        parts.append(f"write {listed(work.described)} from the inventory{' or the keyring' * (ENCRYPTION_FILE in work.described)}")
    if "issued" in sources:
        parts.append(f"issue {listed(dict.fromkeys(fault['name'] for fault in work.faults if fault['source'] == 'issued'))} again")
    if "rendered" in sources:
        names = listed(fault["name"].rpartition("/")[2] for fault in work.faults if fault["source"] == "rendered")
        parts.append(f"write {names} again from the inventory, for the version that the node runs")
    return "; ".join([*parts, *(["let the kubelet make a new serving certificate"] if "kubelet" in sources else [])])


def _cost(facts: Facts, machine: Machine, work: Work) -> str:
    parts = ["the kubelet restarts, and its pods keep running"]
    if machine.control_plane or machine.etcd:
        parts = ["the components that use the files restart, one node at a time; applications keep running"]
        if sum(one.control_plane for one in facts.hosts.values()) == 1 or sum(one.etcd for one in facts.hosts.values()) in (1, 2):
            parts.append("the API may be unavailable meanwhile")
    if any(fault["source"] == "rendered" for fault in work.faults):
        parts.append("manual edits are kept only if they can be recovered from other nodes, the mirror pod, a backup or the damaged file")
    return "; ".join(parts)


def _title(faults: list[Fault]) -> str:
    problems = [fault["problem"] for fault in faults if not fault["problem"].startswith(EXPIRED)]
    if not problems:
        return "certificates have expired"
    is_rejected = all(problem.startswith((*REJECTED, PREMATURE)) for problem in problems)
    return "clients reject certificates" if is_rejected else "Kubernetes files are missing or damaged"


def _cause(facts: Facts, files: Files, machine: Machine, work: Work, step: Step) -> Cause:
    broken = [fault for fault in work.faults if not fault["problem"].startswith((EXPIRED, EARLY))]
    # A killed reconfigure may have removed the API server's certificate, and issues it when it is repeated. It also adds missing names.
    is_reissued = all(fault["name"] == "apiserver" and (files["reconfiguring"] or fault["problem"].startswith(LACKS_NAME)) for fault in broken)
    is_worker = not (machine.control_plane or machine.etcd)
    return Cause(
        kind="files",
        hosts=[machine.host],
        title=_title(work.faults),
        evidence=[f"{fault['path']} {fault['problem']}" for fault in work.faults],
        remedy=f"{'; '.join(dict.fromkeys(work.obstacles))} ({PAGE})" if work.obstacles else _remedy(work),
        cost="" if work.obstacles else _cost(facts, machine, work),
        rank=Rank.NODES if is_worker else Rank.FILES,
        explains=(*(NODE_LINES if is_worker else ETCD_LINES), *LINES),
        # The procedures have their own checks of expiry.
        refuses=any(fault["needed"] for fault in broken),
        handled_by=("reconfigure",) if is_reissued else (),
        step=None if work.obstacles else step,
    )


def _different_keys(read: Mapping[str, Files]) -> Iterator[Cause]:
    """Both pairs are intact, and the owner may be rotating them."""
    keys = {host: files["shared"]["sa.key"] for host, files in read.items() if files["shared"].get("sa.key")}
    if len(set(keys.values())) > 1:
        yield Cause(
            kind="different keys",
            hosts=list(keys),
            title="the service account keys differ, so API servers may refuse each other's tokens",
            evidence=[f"{host}: the public key has the hash {key[:12]}" for host, key in keys.items()],
            remedy="unless you are rotating them, move sa.key and sa.pub away on the hosts that have the wrong ones; they are then copied from a peer",
            rank=Rank.ADVICE,
        )


def diagnose(facts: Facts) -> Iterator[Cause]:
    """One cause for each host. Control planes and etcd hosts share a step, since none may come up alone; the workers share another."""
    read: dict[str, Files] = {host: files for host, files in facts.damage("files").items() if not facts.found[host].get("busy")}
    works = {host: _work(facts, read, host) if files["faults"] or files["unused"] else Work([]) for host, files in read.items()}
    # In a shared step, one host with a full disk would hold back all.
    held = {host for cause in machine_causes(facts) for host in cause.holds_back} if any(work.faults for work in works.values()) else set()
    central = [host for host in read if facts.hosts[host].control_plane or facts.hosts[host].etcd]
    for group in (central, [host for host in read if host not in central]):
        # Without any API server, those of undamaged hosts are in CrashLoopBackOff too.
        wakes = group is central and not any(found.get("api_ready") for found in facts.found.values())
        chosen = {host: works[host] for host in group if facts.hosts[host].in_run and host not in held and not works[host].obstacles}
        shared = _step(facts, {host: work for host, work in chosen.items() if work.faults or wakes})
        for host in (host for host in group if works[host].faults):
            yield _cause(facts, read[host], facts.hosts[host], works[host], shared if host in chosen else _step(facts, {host: works[host]}))
    yield from () if rotation.current(facts.found) else _different_keys(read)
    for host in (host for host in read if read[host]["pending"] and not works[host].faults):
        yield Cause(
            kind="files not loaded",
            hosts=[host],
            title="components have not restarted since their files were repaired",
            evidence=["an earlier repair was interrupted, or could not restart them without an outage"],
            remedy="restart them, if etcd keeps its quorum and another API server is ready",
            cost=_cost(facts, facts.hosts[host], works[host]),
            rank=Rank.OBJECTS,
            explains=LINES,
            step=_step(facts, {host: works[host]}),
        )
