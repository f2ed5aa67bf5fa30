# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verify the certificates of control planes and kubelets."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from datetime import datetime

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.node_certificates import (
    AUTHORITIES,
    ETCD_CLIENT,
    ISSUER,
    KUBELET_SERVER,
    PLACES,
    URGENT,
    Certificate,
    is_due,
    is_urgent,
    time_left,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates import rotation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.evidence import Check, Evidence, _is_member, _listed, _rows, _together

# In place of the days that a certificate is still valid.
UNREADABLE, EXPIRED = -2, -1
RENEW, ROTATE = "run `ansible-playbook quorum.kubeadm.renew_certificates`", "run `ansible-playbook quorum.kubeadm.rotate_ca -e rotate={}`"
NEW_ISSUER = "put a new CA with a valid chain into cluster_certificate_authorities"
REPLACE = "replace {}: update cluster_files and run `ansible-playbook quorum.kubeadm.reconfigure`, or do it by hand if the file is not listed there"

APPROVER_TELLS = "see `journalctl -u quorum-kubelet-certificates` on control planes, where requests are approved"


def _kubelets(evidence: Evidence) -> Iterator[Check]:
    """Whether each kubelet serves with a certificate of the cluster's CA, and for how long. What `reconfigure` has not applied yet is drift."""
    if not evidence.plan["inputs"]["kubelet_serving_certificates"]:
        return
    refused = _together((host, probe["error"] or "no certificate") for host, probe in evidence.kubelets.items() if not probe["verified"])
    served = [(host, one) for host in evidence.kubelets for one in evidence.found[host]["certificates"] if one["name"] == KUBELET_SERVER]
    late = _together((host, "its certificate should have been renewed") for host, one in served if is_due(one, evidence.now))
    advice = [APPROVER_TELLS] if refused or late else []
    control_planes = [host for host in evidence.planned(control_plane=True) if _is_member(evidence.found.get(host))]
    idle = [host for host in control_planes if evidence.found[host]["kubelet_serving"]["approver"] != "active"]
    if idle and evidence.kubelets:
        advice.append(f"no request is approved on {_listed(idle)}: {evidence.run_apply}")
    missing = [] if evidence.plan["kubelet_certificates"]["required"] else evidence.plan["kubelet_certificates"]["missing"]
    open_ = [f"API servers accept any certificate until {_listed(missing)} {'has' if len(missing) == 1 else 'have'} one of the cluster"] if missing else []
    rows = [*refused, *late, *advice, *open_, *_time_left(served, evidence.now)]
    passed = not refused and not (idle and evidence.kubelets)
    name, detail = "Kubelets serve with certificates of the cluster", _rows(*rows)
    if evidence.kubelets:
        yield Check(name, passed, detail, warning=passed and bool(late or open_))
    else:
        yield Check(name, None, f"not checked: no reachable kubelet has requested one{detail}")


def _certificates(evidence: Evidence) -> Iterator[Check]:
    found = {host: evidence.found[host] for host in evidence.with_kubelet if host in evidence.found}
    every = [(host, certificate) for host, node in found.items() for certificate in (*node["certificates"], *node.get("given_certificates", ()))]
    if not every:
        return
    urgent = [one for one in every if is_urgent(one[1], evidence.now)]
    due = [one for one in every if is_due(one[1], evidence.now) and one not in urgent]
    rest = [one for one in every if one not in urgent and one not in due]
    # kubeadm's manual puts the files for someone else's etcd where it would have its own.
    foreign = () if evidence.plan.get("etcd", {}).get("ours", True) else (ETCD_CLIENT, "etcd-ca", f"etcd-ca{ISSUER}")
    rows = [*_time_left(urgent, evidence.now, True, foreign), *_time_left(due, evidence.now, True, foreign), *_time_left(rest, evidence.now)]
    warning = bool(due) and not urgent
    detail = ("but some are due for renewal" if warning else "") + _rows(*rows)
    yield Check(f"No certificate expires within {URGENT.days} days", not urgent, detail, warning=warning)


def _rotation(evidence: Evidence) -> Iterator[Check]:
    record, late = rotation.current(evidence.found), rotation.missed(evidence.found)
    rows = [f"{_listed(late)} missed a rotation: run `{rotation.catch_up_command(late)}`"] if late else []
    rows += [": ".join(rotation.describe(record, evidence.found))] if record else []
    if rows:
        yield Check("No rotation of CAs is unfinished", not late, _rows(*rows), warning=not late)


def _advice(paths: Mapping[str, str], foreign: Collection[str]) -> Iterator[str]:
    """`paths`: of the certificates, by name."""
    ours = [name for name in paths if name not in foreign and name.removesuffix(ISSUER) in {place.name for place in PLACES}]
    if any(name.removesuffix(ISSUER) not in AUTHORITIES for name in ours):
        yield RENEW
    if any(name.endswith(ISSUER) for name in ours):
        yield NEW_ISSUER
    if cas := dict.fromkeys(rotation.NAMES[ca] for name in ours if (ca := name.removesuffix(ISSUER)) in AUTHORITIES):
        yield ROTATE.format(",".join(cas))
    if others := dict.fromkeys(path for name, path in paths.items() if name not in ours):
        yield REPLACE.format(_listed(others))


def _time_left(certificates: Iterable[tuple[str, Certificate]], now: datetime, advise: bool = False, foreign: Collection[str] = ()) -> Iterator[str]:
    """Rows of the certificates that are valid for the same number of days, the fewest days first."""
    rows: dict[int, dict[str, list[str]]] = {}
    paths: dict[str, str] = {}
    for host, certificate in certificates:
        paths[certificate["name"]] = certificate["path"]
        days = max(time_left(certificate, now).days, EXPIRED) if certificate["not_after"] else UNREADABLE
        rows.setdefault(days, {}).setdefault(certificate["name"], []).append(host)
    for days, having in sorted(rows.items()):
        together: dict[tuple[str, ...], list[str]] = {}
        for name, hosts in having.items():
            together.setdefault(tuple(dict.fromkeys(hosts)), []).append(name)
        names = "; ".join(f"{_listed(names)} on {_listed(hosts)}" for hosts, names in together.items())
        said = {UNREADABLE: "cannot be read", EXPIRED: "expired"}.get(days, f"{days} day{'' if days == 1 else 's'} left")
        advice = list(_advice({name: paths[name] for name in having}, foreign)) if advise else []
        yield f"{said}: {names}" + (f" ({'; '.join(advice)})" if advice else "")
