# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the cluster's CAs may sign the names that a run puts into certificates. The CAs are read on the hosts, so the inventory need not name them."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress

import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import AUTHORITIES, CLUSTER, ETCD
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.constraints import forbidden, has_constraints, with_issuers
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import RUN_REPAIR, listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.kubelet_certificates import kubelet_certificates
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.lineage import authorities_of, signer
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.own_authorities import INPUT, own_authorities
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.rotation import COMMAND, ROTATE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._etcd import dedicated
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm.kubeadm_documents import node_addresses, with_local_etcd
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

# kubeadm's names of the serving certificates, by their CAs.
SERVING = {CLUSTER: ("apiserver",), ETCD: ("etcd-server", "etcd-peer")}


def _described(situation: Situation, authority: str, hosts: Sequence[Host]) -> list[str]:
    """The names that the inventory gives to the servers of these hosts."""
    configuration, service = with_local_etcd(situation), "kubernetes.default.svc"
    if authority == ETCD:
        servers, local = [host for host in situation.etcd_members if host in hosts], (configuration.get("etcd") or {}).get("local") or {}
        names = ["localhost", "127.0.0.1", "::1", *(local.get("serverCertSANs") or ()), *(local.get("peerCertSANs") or ())]
    else:
        servers = [host for host in situation.control_planes if host in hosts]
        names = ["kubernetes", "kubernetes.default", service, f"{service}.{situation.inputs.dns_domain}", situation.endpoint_host]
        names += [str(network.network_address + 1) for name, network in situation.subnets if name == "cluster_service_subnets"][:1]
        names += configuration["apiServer"].get("certSANs") or []
    names = [*names, *(name for host in servers for name in (host.name, str(host.address or "")))] if servers else []
    if authority == CLUSTER and kubelet_certificates(situation)["requested"]:
        names += _of_kubelets(situation, [host for host in situation.nodes if host in hosts])
    return [str(name) for name in names if name]


def _of_kubelets(situation: Situation, nodes: Iterable[Host]) -> list[str]:
    return [name for host in nodes for name in (host.name, *node_addresses(host, situation))]


def forbidden_kubelet_names(situation: Situation) -> list[str]:
    """What the cluster CA could not put into the kubelets' serving certificates."""
    given = own_authorities(situation.inputs.certificate_authorities).get(CLUSTER) if situation.is_new else None
    chain = with_issuers(given.certificate, given.issuers) if given else _chain(situation, CLUSTER)
    return forbidden(chain, _of_kubelets(situation, situation.nodes)) if any(map(has_constraints, chain)) else []


def _present(authority: str, hosts: Iterable[Host]) -> list[str]:
    """The names in the certificates that these hosts have."""
    return [name for host in hosts if host.found for one in host.found["certificates"] if one["name"] in SERVING[authority] for name in one["names"]]


def _stored(situation: Situation) -> list[str]:
    """A control plane that joins takes its further names from kubeadm-config."""
    living = situation.request.cluster
    with suppress(yaml.YAMLError, LookupError, TypeError):
        if living and situation.joining_as(control_plane=True):
            return [str(name) for name in yaml.safe_load(living["documents"]["cluster"] or "")["apiServer"]["certSANs"]]
    return []


def all_names(situation: Situation, authority: str) -> list[str]:
    """What a CA has to allow that signs for the whole cluster. A rotation keeps the names that were added by hand, and those of an old endpoint."""
    hosts = list(situation.hosts.values())
    kept = [] if situation.is_new else hosts
    return [*_described(situation, authority, hosts), *_present(authority, kept)] if authority in SERVING else []


def _chain(situation: Situation, authority: str) -> list[str]:
    """The CA that signs in this run, and its issuers."""
    restoration = situation.request.restoration
    snapshot = restoration.snapshot if restoration else None
    if restoration is None or snapshot is None:
        is_given = situation.is_new and authority in situation.inputs.certificate_authorities
        return [] if is_given else signer(situation.hosts[situation.course.primary].found, authority)
    keeper = snapshot.get("keys_host", snapshot["host"])
    own = authorities_of(situation.request.found.get(keeper))
    if authority == CLUSTER:
        return with_issuers(snapshot["ca_certificate"], snapshot.get("chain") or own["chain"] or "")
    archived = snapshot["history"]["certificates"].get(snapshot.get("etcd_ca_hash") or "") if "history" in snapshot else None
    return with_issuers(archived or own["trusted"].get(ETCD, ""), "")


def _to_be_signed(situation: Situation, authority: str) -> list[str]:
    procedure, in_run = situation.request.procedure, [host for host in situation.hosts.values() if host.in_run]
    if procedure.gives_steps:
        joining = [host for host in in_run if situation.course.steps.get(host.host) in ("init", "join", "rejoin")]
        return [*_described(situation, authority, [*joining, *dedicated.joining(situation)]), *(_stored(situation) if authority == CLUSTER else ())]
    if "new settings" in procedure.aspects or ("new endpoint" in procedure.aspects and authority == CLUSTER):
        return _described(situation, authority, in_run)
    return []


def check_name_constraints(situation: Situation) -> Iterator[Problem]:
    """Kubernetes trusts the CA itself, so a name that is in use already may break the constraints of an issuer."""
    for authority in SERVING:
        chain = _chain(situation, authority)
        if not any(map(has_constraints, chain)):
            continue
        names, present = _to_be_signed(situation, authority), _present(authority, situation.hosts.values())
        if outside := [name for name in forbidden(chain, names) if name not in present or forbidden(chain[:1], [name])]:
            rotate = f"first write a CA that allows them into {INPUT}, and run `{COMMAND} -e {ROTATE}={authority}` before this change"
            wrong = f"its name constraints do not allow {listed(outside)}, so clients would reject the new certificates under all their names"
            can_rotate = not situation.course.initialise
            yield Problem(AUTHORITIES[authority].title, wrong, "use names and addresses that it allows" + (f"; or {rotate}" if can_rotate else ""))


def check_renewed_names(situation: Situation) -> Iterator[Problem]:
    """A renewal and an upgrade keep the names of each certificate."""
    procedure = situation.request.procedure
    hosts = [host for host in situation.hosts.values() if host.in_run] if "new certificates" in procedure.aspects or procedure.replaces_packages else []
    for host in hosts:
        for authority in SERVING:
            if outside := forbidden(signer(host.found, authority)[:1], _present(authority, [host])):
                yield Problem(host.host, f"has a certificate for {listed(outside)}, which {AUTHORITIES[authority].title} may not sign", RUN_REPAIR)
