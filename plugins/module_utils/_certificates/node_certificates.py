# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The certificates of a node: kubeadm's, those inside kubeconfig files, the kubelet's, and the CAs.

Names and paths are those of cmd/kubeadm/app/phases/certs/renewal/manager.go of k8s.io/kubernetes v1.37.2; kubeadm does not know the kubelet's.
"""

from __future__ import annotations

import base64
import binascii
from datetime import datetime, timedelta, timezone
from pathlib import Path
from typing import Iterator, NamedTuple, Optional, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import CertificateError, alternative_names, validity
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.constraints import certificates_in, with_issuers
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.kubelet_serving import SELF_SIGNED, SIGNED_BY_CLUSTER, requests_certificate
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import (
    ADMIN_KUBECONFIG,
    API_SERVER_MANIFEST,
    CERTIFICATE_DATA,
    KUBELET_CERTIFICATE,
    KUBERNETES,
    MANIFESTS,
    PKI,
    SUPER_ADMIN_KUBECONFIG,
    flag,
    located,
)


class Place(NamedTuple):
    """Where a certificate is, and who makes it."""

    name: str
    """kubeadm's, or ours for those that kubeadm does not know."""
    path: str
    authority: bool = False
    kubelets: bool = False
    """Whether the kubelet makes it, by itself or by a request to the cluster."""


ETCD_CLIENT = "apiserver-etcd-client"
KUBELET_CLIENT = "kubelet-client"
KUBELET_SERVER = "kubelet-server"

PLACES = (
    Place("admin.conf", ADMIN_KUBECONFIG),
    Place("apiserver", f"{PKI}/apiserver.crt"),
    Place(ETCD_CLIENT, f"{PKI}/apiserver-etcd-client.crt"),
    Place("apiserver-kubelet-client", f"{PKI}/apiserver-kubelet-client.crt"),
    Place("controller-manager.conf", f"{KUBERNETES}/controller-manager.conf"),
    Place("etcd-healthcheck-client", f"{PKI}/etcd/healthcheck-client.crt"),
    Place("etcd-peer", f"{PKI}/etcd/peer.crt"),
    Place("etcd-server", f"{PKI}/etcd/server.crt"),
    Place("front-proxy-client", f"{PKI}/front-proxy-client.crt"),
    Place("scheduler.conf", f"{KUBERNETES}/scheduler.conf"),
    Place("super-admin.conf", SUPER_ADMIN_KUBECONFIG),
    Place(KUBELET_CLIENT, KUBELET_CERTIFICATE, kubelets=True),
    Place(KUBELET_SERVER, SIGNED_BY_CLUSTER, kubelets=True),
    Place(KUBELET_SERVER, SELF_SIGNED, kubelets=True),
    Place("ca", f"{PKI}/ca.crt", authority=True),
    Place("etcd-ca", f"{PKI}/etcd/ca.crt", authority=True),
    Place("front-proxy-ca", f"{PKI}/front-proxy-ca.crt", authority=True),
)
AUTHORITIES = tuple(place.name for place in PLACES if place.authority)
RENEWED_BY_KUBEADM = tuple(place.name for place in PLACES if not (place.authority or place.kubelets))
# The API server's flags that may name the owner's files. Its own certificate needs all of its chain; of CAs that it trusts, any may be the one in use.
PRESENTED = ("etcd-certfile", "kubelet-client-certificate", "proxy-client-cert-file", "tls-cert-file", "tls-sni-cert-key")
TRUSTED = ("client-ca-file", "etcd-cafile", "kubelet-certificate-authority", "oidc-ca-file", "requestheader-client-ca-file")
ISSUER = "-issuer"

DUE = timedelta(days=30)
URGENT = timedelta(days=7)

TIME_FORMAT = "%Y-%m-%dT%H:%M:%SZ"


class Certificate(TypedDict):
    """A certificate that was found on a node."""

    name: str
    path: str
    not_before: Optional[str]
    not_after: Optional[str]
    """Both UTC, ISO 8601; None where the file holds no certificate that can be read."""
    names: list[str]
    """Its DNS names and addresses."""


def embedded_certificate(kubeconfig: str) -> str | None:
    """Return the client certificate inside a kubeconfig, PEM; None when it has none, or names a file."""
    found = yaml_reader.first(kubeconfig, CERTIFICATE_DATA)
    if found is None:
        return None
    try:
        return base64.b64decode("".join(found.split()), validate=True).decode("utf-8", "replace")
    except (binascii.Error, ValueError):
        return ""


def read_certificates(root: Path) -> list[Certificate]:
    """Return the certificates that are in use on the node below ``root``, in the order of the table."""
    # A kubelet leaves the one that it had before it was configured otherwise.
    unused = SELF_SIGNED if requests_certificate(root) else SIGNED_BY_CLUSTER
    return [certificate for place in PLACES if place.path != unused for certificate in _read(root, place)]


def _read(root: Path, place: Place) -> Iterator[Certificate]:
    file = located(root, place.path)
    try:
        text = file.read_text(encoding="utf-8", errors="replace")
    except (FileNotFoundError, NotADirectoryError):
        return
    pem = embedded_certificate(text) if place.path.endswith(".conf") else text
    if pem is not None:
        yield _described(place.name, f"/{file.relative_to(root)}", pem)


def _described(name: str, path: str, pem: str) -> Certificate:
    try:
        since, until = (moment.strftime(TIME_FORMAT) for moment in validity(pem))
        return Certificate(name=name, path=path, not_before=since, not_after=until, names=alternative_names(pem))
    except CertificateError:
        return Certificate(name=name, path=path, not_before=None, not_after=None, names=[])


def _by_expiry(name: str, path: str, pems: list[str]) -> list[Certificate]:
    return sorted((_described(name, path, pem) for pem in pems), key=lambda one: one["not_after"] or "")


def read_given(root: Path) -> list[Certificate]:
    """Return the certificates that the cluster depends on and that only its owner can replace: the issuers of its CAs, and files that flags name."""
    found: list[Certificate] = []
    for_pods = flag(text_of(root / MANIFESTS / "kube-controller-manager.yaml"), "root-ca-file")
    for place in (place for place in PLACES if place.authority):
        own = located(root, place.path)
        chain = root / for_pods.lstrip("/") if for_pods and place.name == "ca" else own
        found += _by_expiry(f"{place.name}{ISSUER}", f"/{chain.relative_to(root)}", with_issuers(text_of(own), text_of(chain))[1:])[:1]
    manifest, known = text_of(root / API_SERVER_MANIFEST), {located(root, place.path) for place in PLACES}
    for name in (*PRESENTED, *TRUSTED) if manifest else ():
        path = (flag(manifest, name) or "").partition(",")[0]
        file = root / path.lstrip("/")
        if file not in known and file.is_file():
            every = _by_expiry(name, path, certificates_in(text_of(file)) or [""])
            found.append(every[0 if name in PRESENTED else -1])
    return found


def moment(text: str) -> datetime:
    """Read a time in UTC, to the second."""
    return datetime.fromisoformat(text[:19]).replace(tzinfo=timezone.utc)


def time_left(certificate: Certificate, now: datetime) -> timedelta:
    """Return how long a certificate is still valid: less than nothing of one that has expired, nothing of one that cannot be read."""
    return moment(certificate["not_after"]) - now if certificate["not_after"] else timedelta(0)


def has_expired(certificate: Certificate, now: datetime) -> bool:
    """Tell whether a certificate is no longer valid, or cannot be read."""
    return time_left(certificate, now) <= timedelta(0)


def is_due(certificate: Certificate, now: datetime) -> bool:
    """Tell whether it is time to renew a certificate."""
    return time_left(certificate, now) < _bound(certificate, DUE, 12)


def is_urgent(certificate: Certificate, now: datetime) -> bool:
    """Tell whether a certificate should have been renewed long ago."""
    return time_left(certificate, now) < _bound(certificate, URGENT, 50)


def _bound(certificate: Certificate, usual: timedelta, part: int) -> timedelta:
    """Return the usual bound, or a part of the certificate's life where that is less: a kubelet's that lives for a day is not always due.

    The kubelet requests its next one when a tenth to three tenths of its life are left (client-go/util/certificate, nextRotationDeadline).
    """
    since, until = certificate["not_before"], certificate["not_after"]
    return min(usual, (moment(until) - moment(since)) / part) if since and until else usual
