# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What keeps a rotation from beginning, going on, or being taken back."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import AUTHORITIES, CLUSTER, ETCD
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.constraints import forbidden, with_issuers
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.key_pairs import is_foreign, public_blocks
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.rotation.progress import DISTRUST, ISSUE, SERVE, TRUST, is_before
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed, remove_command, verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates import rotation as state
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.authority_checks import unusable
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.lineage import authorities_of, pins
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.name_constraints import all_names
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.own_authorities import own_authorities
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.rotation import (
    COMMAND,
    FINISH,
    IGNORE_DEPENDENTS,
    RESTART_PODS,
    REVERT,
    ROTATE,
    titles,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.old_endpoint import kept_on
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.left_behind import limit_without
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import was_removed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.rotate_ca.step import (
    CATCH_UP,
    NOTHING,
    REVIVE,
    behind,
    expired,
    next_step,
    requested,
    trusted,
)

CHOICES = f"use -e {ROTATE}=all, or one or more of {', '.join(AUTHORITIES)}, separated by commas"
OWN = "cluster_certificate_authorities"


def check_request(situation: Situation) -> Iterator[Problem]:
    found, names = situation.request.found, requested(situation)
    rotation = state.current(found)
    if unknown := [name for name in names if name not in AUTHORITIES]:
        yield Problem(f"-e {ROTATE}", f"has the unknown {verb(unknown, 'name', 'names')} {listed(unknown)}", CHOICES)
    elif ETCD in names and not situation.etcd.ours:
        yield Problem(f"-e {ROTATE}", "names etcd, but this cluster's etcd is external", "leave it out; whoever operates that etcd must rotate its CA")
    elif rotation and names and set(names) != set(rotation["new"]):
        stage, advice = state.describe(rotation, found)
        yield Problem(f"-e {ROTATE}", f"names {listed(names)}, but {stage}", f"first {advice}")
    elif not rotation and names and (situation.said(FINISH) or situation.said(REVERT)):
        word = FINISH if situation.said(FINISH) else REVERT
        yield Problem(f"-e {word}", "applies only to a rotation in progress, and there is none", "leave it out to begin one")
    elif not names and ROTATE in situation.request.words:
        yield Problem(f"-e {ROTATE}", "is empty", CHOICES)
    if rotation is None:
        return
    if situation.said(REVERT) and not rotation["reverted"]:
        if situation.said(FINISH):
            yield Problem(f"-e {REVERT}", f"contradicts -e {FINISH}", "use only one of them")
        elif state.is_irreversible(rotation, found):
            yield Problem(f"-e {REVERT}", "is no longer possible, because a host has already removed the old CA or key", state.describe(rotation, found)[1])
        elif gone := expired(rotation["old"], situation):
            yield Problem(
                f"-e {REVERT}",
                f"is no longer possible, because the old {verb(gone, 'certificate', 'certificates')} of {titles(gone)} {verb(gone, 'has', 'have')} expired",
                state.describe(rotation, found)[1],
            )
    elif situation.said(FINISH) and next_step(situation).kind not in (DISTRUST, REVIVE):
        stage, advice = state.describe(rotation, found)
        yield Problem(f"-e {FINISH}", f"is not possible yet, because {stage}", advice)


def check_hosts(situation: Situation) -> Iterator[Problem]:
    """A host that misses a stage is cut off. Only a worker that is down may, since it can catch up."""
    step, living = next_step(situation), situation.request.cluster
    if step.kind in (NOTHING, CATCH_UP):
        return
    if late := state.missed(situation.request.found):
        later = f"use {limit_without(situation, late)} until this rotation has ended, and then" if step.rotation or step.kind == REVIVE else "first"
        yield Problem(listed(late), f"{verb(late, 'has', 'have')} missed an earlier rotation", f"{later} run `{state.catch_up_command(late)}`")
    if step.rotation and step.kind != REVIVE and (cut_off := state.cut_off(step.rotation, situation.request.found)):
        yield Problem(
            listed(cut_off),
            "missed stage 2, and cannot get the new CA until stage 3 has ended",
            state.describe(step.rotation, situation.request.found)[1],
        )
    if silent := [host.host for host in situation.hosts.values() if was_removed(host, situation.request)]:
        write = f"delete {verb(silent, 'it', 'them')} from the inventory until the rotation has ended, or use {limit_without(situation, silent)}"
        yield Problem(listed(silent), f"{verb(silent, 'is', 'are')} not in the cluster", write)
    central = [host for host in situation.hosts.values() if host.control_plane or not host.node]
    has_issued = all(not is_before(step.reached.get(host.host, ISSUE), ISSUE) for host in central)
    if has_issued and step.kind not in (DISTRUST, REVIVE) and not any(host.in_run for host in central):
        return
    of_workers = state.affects_workers(step.names) and step.kind != REVIVE
    nodes = {node["name"]: node for node in living["nodes"]} if living else {}
    ready = [host for host in situation.nodes if of_workers and host.name in nodes and nodes[host.name]["ready"]]
    if excluded := list(dict.fromkeys(host.host for host in (*central, *ready) if not host.in_run)):
        gone = [host for host in excluded if situation.hosts[host].found is None and situation.hosts[host] in central] or ["NAME"]
        write = f"exclude only workers that are down; if a machine is gone, run `{remove_command(gone)}`, and delete it from the inventory"
        yield Problem(
            listed(excluded), f"{verb(excluded, 'is', 'are')} excluded by --limit, and would lose access to the cluster without the new CAs and keys", write
        )
    described = {host.name for host in situation.nodes}
    strangers = [name for name, node in nodes.items() if name not in described and (node["control_plane"] or CLUSTER in step.names)]
    if replaced := [name for name in strangers if name in situation.request.found]:
        write = f"run `{remove_command(replaced)}`; `ansible-playbook quorum.kubeadm.site` joins the machine after the rotation"
        yield Problem(
            listed(replaced), f"{verb(replaced, 'was', 'were')} reset or reinstalled, but {verb(replaced, 'is', 'are')} still registered in the cluster", write
        )
    if unknown := [name for name in strangers if name not in replaced]:
        write = f"add {verb(unknown, 'it', 'them')} to the inventory, or run `{remove_command(unknown)}`"
        yield Problem(listed(unknown), f"{verb(unknown, 'is', 'are')} in the cluster but not in the inventory, and would lose access to the cluster", write)


def check_files(situation: Situation) -> Iterator[Problem]:
    """A new rotation needs kubeadm's usual files, and the same ones everywhere."""
    step = next_step(situation)
    if step.rotation or step.kind == CATCH_UP:
        return
    late = state.missed(situation.request.found)
    for name in step.names:
        authority, faults = AUTHORITIES[name], dict[tuple[str, str], list[str]]()
        for host in (host for host in step.reached if host not in late):
            found = situation.request.found[host]
            text, progress = authorities_of(found)["trusted"].get(name), state.progress_of(found)
            signs = found["state"] == "control_plane" or (name == ETCD and found["state"] != "worker")
            if signs and name in progress["keyless"]:
                fault = f"the key of {authority.title} is missing, and an external CA is not supported", f"put it at /{authority.key}"
            elif flags := progress["own_flags"].get(name):
                fault = (
                    f"the rotation would not update the custom files in {listed(flags)}",
                    f"use kubeadm's default files there, or leave {name} out of -e {ROTATE}",
                )
            elif text and len(public_blocks(text)) > 1:
                fault = (
                    f"/{authority.trusted} has several entries, and the rotation would replace only one",
                    f"keep only the entry that matches /{authority.key}",
                )
            elif (signs and not text) or (text and text != trusted(situation).get(name)):
                fault = (
                    f"/{authority.trusted} is missing or differs from the file on {situation.course.primary}",
                    "copy the right one, or run `ansible-playbook quorum.kubeadm.repair`",
                )
            else:
                continue
            faults.setdefault(fault, []).append(host)
        yield from (Problem(listed(hosts), *fault) for fault, hosts in faults.items())


def check_new(situation: Situation) -> Iterator[Problem]:
    """The owner's CAs."""
    step, there = next_step(situation), trusted(situation)
    if step.rotation or step.kind in (NOTHING, CATCH_UP):
        return
    yield from unusable(situation, step.names)
    for name, own in own_authorities(situation.inputs.certificate_authorities).items():
        same = [other for other, text in there.items() if pins(own.certificate) & pins(text)]
        if name in step.names and same:
            write = f"provide a CA with a new key, remove the entry to get a self-signed CA, or leave {name} out of -e {ROTATE}"
            yield Problem(f"{OWN}.{name}", f"has the key that is in use for {titles(same)}, so the old credentials would stay valid", write)


def check_names(situation: Situation) -> Iterator[Problem]:
    """The inventory may have got further names since the rotation began."""
    step = next_step(situation)
    if step.rotation is None:
        return
    for name, stage in ((CLUSTER, SERVE), (ETCD, ISSUE)):
        if name in step.names and behind(step, stage, situation) and (name == ETCD or step.kind in (DISTRUST, REVIVE)):
            # What is taken back to has signed for this cluster before, whatever its issuers allow.
            issuers = step.rotation["issuers"] if name == CLUSTER and not step.rotation["reverted"] else ""
            if outside := forbidden(with_issuers(step.rotation["new"][name], issuers), all_names(situation, name)):
                back = "" if step.rotation["reverted"] else f", or revert the rotation with `{COMMAND} -e {REVERT}=yes`"
                wrong = f"the name constraints of the {'original' if step.rotation['reverted'] else 'new'} CA do not allow {listed(outside)}"
                yield Problem(titles([name]), wrong, f"remove {verb(outside, 'that name', 'those names')} from the inventory{back}")


def check_expiry(situation: Situation) -> Iterator[Problem]:
    step = next_step(situation)
    gone = [] if step.rotation else expired(trusted(situation), situation)
    if left := [name for name in gone if name not in step.names]:
        command = f"{COMMAND} -e {ROTATE}={','.join(dict.fromkeys([*step.names, *gone]))} -e {RESTART_PODS}=yes"
        yield Problem("this cluster", f"{titles(left)} {verb(left, 'has', 'have')} expired", f"run `{command}`")
    elif step.kind in (REVIVE, CATCH_UP) and state.affects_workers(step.names) and not any(map(situation.said, (RESTART_PODS, IGNORE_DEPENDENTS))):
        write = f"add -e {RESTART_PODS}=yes, or -e {IGNORE_DEPENDENTS}=yes to restart them yourself"
        yield Problem("this cluster", "the CA is replaced in one step, and pods that use the API may not work until they restart", write)


def check_old_proxies(situation: Situation) -> Iterator[Problem]:
    """The inventory does not describe them, so they would not learn the new CA, and take every API server for dead in the last stage."""
    step = next_step(situation)
    olds = {host.host: kept_on(host, situation) for host in situation.hosts.values() if host not in situation.proxies}
    if (hosts := [host for host, old in olds.items() if old and old["binds"]]) and CLUSTER in step.names and step.kind == TRUST and not step.rotation:
        write = "first remove the old endpoint with `ansible-playbook quorum.kubeadm.change_endpoint`"
        yield Problem(listed(hosts), "HAProxy still serves the old endpoint there, and would not learn the new CA", write)


def check_proxy_certificate(situation: Situation) -> Iterator[Problem]:
    """HAProxy would take every API server for dead that refuses it."""
    step, pem = next_step(situation), situation.inputs.proxy_check_certificate
    if pem and CLUSTER in step.names and step.kind == TRUST and situation.hosts[situation.course.primary].in_run:
        if is_foreign(pem, pem, (step.rotation["old"] if step.rotation else trusted(situation)).get(CLUSTER, ""), True):
            yield Problem("cluster_proxy_check_certificate", "is not signed by the CA that is in use", "keep the old one until stage 2 is complete")
    elif pem and CLUSTER in step.names and step.kind in (DISTRUST, REVIVE):
        if step.rotation is None or is_foreign(pem, pem, step.rotation["new"][CLUSTER], True):
            write = "issue a new one with ca.crt and ca.key of a control plane" if step.kind == DISTRUST else "remove it until the new CA can sign another"
            yield Problem("cluster_proxy_check_certificate", "is not signed by the CA that is trusted after the rotation", write)
