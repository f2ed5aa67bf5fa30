# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The credentials that clients of a cluster use, as a control plane can get them."""

from __future__ import annotations

import base64
import contextlib
import json
import time
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_if_readable
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import validity
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.key_pairs import decoded
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.kubelet_server import usual_server
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import (
    ADMIN_KUBECONFIG,
    CA_CERTIFICATE,
    CERTIFICATE_DATA,
    KEY_DATA,
    KUBELET_CERTIFICATE,
    KUBELET_KUBECONFIG,
    ApiServer,
    located,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.client import Credential, Request, ask

ADMINISTRATOR, KUBELET, OLDER_TOKEN, POD = "admin.conf", "the kubelet's certificate", "a service account token from before the change", "the token of a pod"
# For an account without permissions, which every cluster has.
TOKEN_REQUEST = Request("/api/v1/namespaces/kube-public/serviceaccounts/default/token", "POST", {"spec": {"expirationSeconds": 4 * 3600}})
POD_CA = Request("/api/v1/namespaces/kube-public/configmaps/kube-root-ca.crt")
SERVICE = Request("/api/v1/namespaces/default/services/kubernetes")
POD_TOKENS = "var/lib/kubelet/pods/*/volumes/kubernetes.io~projected/kube-api-access-*/token"
# Seconds by which the clocks of control planes may differ.
MARGIN = 10


def claims(token: str, part: int = 1) -> Mapping[str, Any]:
    """Return a token's payload, or its header as part 0, unverified; nothing if it is no JWT."""
    try:
        return dict(json.loads(base64.urlsafe_b64decode(token.split(".")[part] + "==")))
    except (IndexError, TypeError, ValueError):
        return {}


def is_in_use(credential: Credential) -> bool:
    """Tell whether a client could still have it: it has not expired, and its pod has neither ended nor got another token."""
    has_it = not credential["file"] or text_if_readable(Path(credential["file"])) == credential["token"]
    return has_it and time.time() + MARGIN < credential["expires"]


def of_kubeconfigs(root: Path) -> dict[str, Credential]:
    """Return those of the administrator and the kubelet, as far as their files have certificates."""
    found = {}
    for name, path, own_file in ((ADMINISTRATOR, ADMIN_KUBECONFIG, ""), (KUBELET, KUBELET_KUBECONFIG, KUBELET_CERTIFICATE)):
        text = text_if_readable(root / path)
        pair = text_if_readable(root / own_file) if own_file else "".join(map(decoded, yaml_reader.values(text, CERTIFICATE_DATA, KEY_DATA)))
        ca = decoded(yaml_reader.first(text, "certificate-authority-data") or "") or text_if_readable(located(root, CA_CERTIFICATE))
        with contextlib.suppress(ValueError):
            if server_name := urlsplit(usual_server(text) or "").hostname:
                found[name] = Credential(ca=ca, server_name=server_name, pair=pair, token="", expires=validity(pair).not_after.timestamp(), file="")
    return found


def with_token(like: Credential, token: str, file: str = "") -> Credential:
    """Return the credential of a client that verifies the server as another one does, and has this token."""
    return Credential(ca=like["ca"], server_name=like["server_name"], pair="", token=token, expires=claims(token).get("exp", 0), file=file)


def of_pods(server: ApiServer, administrator: Credential, root: Path) -> Iterator[tuple[str, Credential]]:
    """Yield a token that the server issues now, and the oldest one of this node's pods. Both come with the CA and the address that pods use."""
    issued, authority, service = ask(server, administrator, TOKEN_REQUEST, POD_CA, SERVICE)
    if not (authority.succeeded and service.succeeded):
        return
    pod: Credential = {**administrator, "ca": authority.content.get("data", {}).get("ca.crt", ""), "server_name": service.content["spec"]["clusterIP"]}
    if issued.succeeded:
        yield OLDER_TOKEN, with_token(pod, issued.content["status"]["token"])
    mounted = [with_token(pod, text_if_readable(path), str(path)) for path in root.glob(POD_TOKENS)]
    if oldest := min(filter(is_in_use, mounted), key=lambda one: claims(one["token"]).get("iat", 0), default=None):
        yield POD, oldest
