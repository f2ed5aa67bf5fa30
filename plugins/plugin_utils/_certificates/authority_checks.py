# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of the user's own CAs, and of intermediate CAs that a cluster has."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from datetime import timedelta

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import AUTHORITIES, CLUSTER, ETCD
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import public_key_pin, validity
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.key_pairs import has_issuer, is_certificate, is_root, public_blocks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.authority import REISSUE, forbidden, strict_faults
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.lineage import authorities_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.name_constraints import all_names
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.own_authorities import INPUT, PURPOSES, own_authorities, problems
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.rotation import ROTATE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._etcd import dedicated
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

# The usual life of the certificates that kubeadm issues. It does not end them with their CA.
SOON = timedelta(days=365)


def unusable(situation: Situation, names: Collection[str] = tuple(PURPOSES)) -> Iterator[Problem]:
    """Why the input's CAs with these names cannot be installed in this cluster now."""
    given = situation.inputs.certificate_authorities
    yield from problems(given, situation.request.now, names)
    for name, authority in own_authorities(given).items():
        if name in names and (outside := forbidden(authority, all_names(situation, name))):
            yield Problem(f"{INPUT}.{name}", f"its name constraints do not allow {', '.join(outside)}", f"{REISSUE} so that they do")
    if ETCD in given and ETCD in names and not (situation.etcd.dedicated or situation.etcd.beside_api_servers):
        yield Problem(f"{INPUT}.{ETCD}", "is set, but this cluster uses an etcd that others run", "leave it out")


def check_own_authorities(situation: Situation) -> Iterator[Problem]:
    """An existing cluster has its CAs, so nothing about the input's can stop a run on it."""
    if not situation.is_new:
        return
    yield from unusable(situation)
    # What the repetition of an unfinished run keeps.
    primary, members = situation.hosts[situation.course.primary], dedicated.hosts(situation)
    kept = {
        CLUSTER: {primary.host: primary.ca_hash} if primary.state == "initialising" else {},
        ETCD: {host.host: host.etcd["ca_hash"] for host in (primary, *members) if members},
    }
    for name, authority in own_authorities(situation.inputs.certificate_authorities).items():
        if others := [host for host, pin in kept.get(name, {}).items() if pin not in (None, public_key_pin(authority.certificate))]:
            wrong = f"an unfinished run has left another CA on {listed(others)}"
            yield Problem(f"{INPUT}.{name}", wrong, "run `ansible-playbook quorum.kubeadm.reset` first")


def _of_new_cluster(situation: Situation) -> Iterator[str]:
    for name, authority in own_authorities(situation.inputs.certificate_authorities).items():
        chain = public_blocks(authority.certificate + authority.issuers)
        if name == CLUSTER and not is_root(chain[-1]):
            yield f"{INPUT}.{name} does not include its root, without which many OpenSSL clients in pods reject the API server. Append it to the certificate."
        end = min(validity(one).not_after for one in chain)
        if end < situation.request.now + SOON:
            yield f"{INPUT}.{name} is valid only until {end:%Y-%m-%d}. Replace it before then with `ansible-playbook quorum.kubeadm.rotate_ca`."


def _of_strict_clients(situation: Situation) -> Iterator[str]:
    authority = own_authorities(situation.inputs.certificate_authorities).get(CLUSTER)
    if authority and (found := "; ".join(strict_faults(authority))):
        yield f"{INPUT}.{CLUSTER}: {found}. Strict clients in pods, such as Python 3.13, will reject the API server: {REISSUE}."


def _differences(situation: Situation, trusted: Mapping[str, str]) -> Iterator[str]:
    given = situation.inputs.certificate_authorities
    own = own_authorities(given)
    for problem in problems(given, situation.request.now, given.keys() - own.keys()):
        yield f"{problem}. The cluster keeps the CA that it has."
    for name in (name for name in own if name in trusted and own[name].certificate not in trusted[name]):
        rotate = f"`ansible-playbook quorum.kubeadm.rotate_ca -e rotate={name}`"
        yield f"{INPUT}.{name} is not the CA that the cluster has, and this run does not install it. To replace the cluster's, run {rotate}."


def warn_of_siblings(trusted: Mapping[str, str]) -> Iterator[str]:
    """These files also decide which clients are accepted."""
    for name in PURPOSES:
        certificates = list(filter(is_certificate, public_blocks(trusted.get(name, ""))))
        if any(has_issuer(one, other) for one in certificates for other in certificates if not is_root(one) and other != one):
            yield (
                f"The file of {AUTHORITIES[name].title} also contains its issuer, so every other CA below that issuer can create certificates with full "
                "access to the cluster. See docs/configuration/own-ca.md."
            )


def warn_of_authorities(situation: Situation) -> Iterator[str]:
    found = authorities_of(situation.hosts[situation.course.primary].found)
    procedure = situation.request.procedure
    if situation.is_new or ROTATE in procedure.words:
        yield from _of_strict_clients(situation)
    if situation.is_new:
        yield from _of_new_cluster(situation)
    elif "one cluster" in procedure.aspects and not (found["rotation"] or situation.course.initialise or ROTATE in procedure.words):
        yield from _differences(situation, found["trusted"])
        yield from warn_of_siblings(found["trusted"])
