# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verify a certificate as the clients and servers of Kubernetes do."""

from __future__ import annotations

from datetime import datetime, timezone
from typing import Iterable, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import alternative_names, validity
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.constraints import CLIENT, SERVER, certificates_in, forbidden, lacking_usages
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.key_pairs import is_foreign, is_mismatched
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.tls_answer import name_matches

# How the reasons begin.
EXPIRED, EARLY = "expired on", "is not valid before"
MISMATCHED, FOREIGN = "does not match its key", "is not signed by the CA"
LACKS_NAME, LACKS_USAGE, FORBIDDEN = "is not valid for", "may not be used for", "has names that its CA may not sign:"
# Those of a certificate whose key and signature are right.
REJECTED = (EARLY, LACKS_NAME, LACKS_USAGE, FORBIDDEN)


def usages_of(name: str) -> Sequence[str]:
    """Return what a certificate is used for, by kubeadm's name of it."""
    return {"apiserver": (SERVER,), "etcd-server": (SERVER,), "etcd-peer": (SERVER, CLIENT)}.get(name, (CLIENT,))


def out_of_date(certificate: str) -> str:
    """Say how a certificate is not valid by this host's clock; nothing if it is."""
    (begin, end), now = validity(certificate), datetime.now(timezone.utc)
    return f"{EXPIRED} {end:%Y-%m-%d %H:%M} UTC" if end <= now else f"{EARLY} {begin:%Y-%m-%d %H:%M} UTC" if begin > now else ""


def signers(certificate: str, key: str, trusted: str, thorough: bool = True) -> list[str]:
    """Return the CAs of a text that may have signed a certificate."""
    return [one for one in certificates_in(trusted) if not is_foreign(certificate, key, one, thorough)]


def _exceeded(certificate: str, authority: str, usages: Sequence[str]) -> str:
    if outside := forbidden([authority], alternative_names(certificate)):
        return f"{FORBIDDEN} {', '.join(outside)}"
    if lacking := lacking_usages(certificate, usages):
        return f"{LACKS_USAGE} {' and '.join(lacking)}"
    lacking = lacking_usages(authority, usages)
    return f"{LACKS_USAGE} {' and '.join(lacking)}, which its CA does not allow" if lacking else ""


def rejection(certificate: str, key: str, trusted: str, usages: Sequence[str], names: Iterable[str] = (), thorough: bool = True) -> str:
    """Say why a peer that trusts these CAs rejects a certificate; nothing if it accepts it. The dates of the CAs are not checked.

    names: those by which clients connect. thorough: also verify the signature of a certificate that names the right CA.
    """
    if is_mismatched(certificate, key):
        return MISMATCHED
    reasons = [_exceeded(certificate, one, usages) for one in signers(certificate, key, trusted, thorough)] or [FOREIGN]
    if all(reasons):
        return reasons[0]
    own = [name.lower() for name in alternative_names(certificate)]
    lacking = [name for name in dict.fromkeys(names) if not name_matches(name, own)]
    return f"{LACKS_NAME} {', '.join(lacking)}" if lacking else out_of_date(certificate)
