# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The last stage of a rotation is meant to end credentials. Prove that it has."""

from __future__ import annotations

import base64
import hashlib
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import step_records
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import CLUSTER, ROTATION, SERVICE_ACCOUNT, Rotation
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.key_pairs import blocks, is_client_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import located, read_api_server
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes import comparison
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.client import Credential, ask
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.credentials import claims

CREDENTIALS = f"{ROTATION}/old-credentials.json"


def _is_signed_by(credential: Credential, authorities: dict[str, str]) -> bool:
    if credential["pair"]:
        return CLUSTER in authorities and is_client_of(credential["pair"], credential["pair"], authorities[CLUSTER])
    keys = blocks(authorities.get(SERVICE_ACCOUNT, ""), "PUBLIC KEY")
    # A token names its key by that digest (keyIDFromPublicKey in pkg/serviceaccount of k8s.io/kubernetes).
    return claims(credential["token"], 0).get("kid") in [base64.urlsafe_b64encode(hashlib.sha256(key).digest()).decode().rstrip("=") for key in keys]


def _ending(credentials: dict[str, Credential], rotation: Rotation) -> dict[str, Credential]:
    return {name: one for name, one in credentials.items() if _is_signed_by(one, rotation["old"]) and not _is_signed_by(one, rotation["new"])}


def keep(rotation: Rotation, root: Path) -> None:
    """Keep the recorded credentials of the old authorities, before the stage that replaces them."""
    baseline = comparison.recorded(root)
    if baseline and (ending := _ending(baseline["credentials"], rotation)):
        step_records.store(located(root, CREDENTIALS), ending)


def check(rotation: Rotation, root: Path) -> None:
    """Raise Harmful if this node's API server still accepts one of them."""
    server, kept = read_api_server(root), step_records.load(located(root, CREDENTIALS), strict=True) or {}
    if accepted := [name for name, one in _ending(kept, rotation).items() if server and ask(server, one, comparison.WHO_AM_I)[0].succeeded]:
        raise comparison.Harmful(
            f"The API server still accepts what the old authorities have signed: {', '.join(accepted)}. "
            "Remove them from the files that its flags --client-ca-file and --service-account-key-file name"
        )
