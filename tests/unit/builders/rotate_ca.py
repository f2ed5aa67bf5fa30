# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of rotate ca."""

from __future__ import annotations

from datetime import datetime, timedelta, timezone

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import public_key_pin
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.rotation.files import trusted

from builders.cluster_plan import CONTROL_PLANES, at


def authority(days=100):
    key, name, end = ec.generate_private_key(ec.SECP256R1()), x509.Name.from_rfc4514_string("CN=kubernetes"), datetime.now(timezone.utc) + timedelta(days)
    return (
        x509.CertificateBuilder(name, name, key.public_key(), 1, end - timedelta(200), end)
        .sign(key, hashes.SHA256())
        .public_bytes(serialization.Encoding.PEM)
        .decode()
    )


OLD, NEW, OTHER = authority(), authority(), authority()
RECORD = {"old": {"cluster": OLD}, "new": {"cluster": NEW}, "old_issuers": "", "issuers": "", "at_once": False, "reverted": False}
FINISH, REVERT = {"rotate_finish": True}, {"rotate_revert": True}


def cluster(stage="none", record=None, old=OLD, down=(), **others):
    """`none` is before a rotation, and `ended` after it."""
    state, record = at("1.37.2"), record or RECORD
    for host, found in state["found"].items():
        own = others.get(host, stage)
        text = {"none": old, "ended": NEW, "foreign": OTHER}.get(own) or "".join(trusted(record, "cluster", own))
        is_in = own not in ("none", "ended", "foreign")
        more = dict.fromkeys(("etcd", "front_proxy", "service_account"), OTHER) if host in CONTROL_PLANES and "foreign" not in others.values() else {}
        found["authorities"] = {"trusted": {"cluster": text, **more}, "chain": None, "retired": OLD * (own == "ended"), "rotation": record if is_in else None}
        found.update(ca_hash=public_key_pin(text), rotation={"reached": own if is_in else "before", "keyless": [], "own_flags": {}})
    for one in state["cluster"]["nodes"]:
        one["ready"] = one["name"] not in down
    return state
