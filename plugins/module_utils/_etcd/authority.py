# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The CA of a dedicated etcd, and the API servers' client certificate. kubeadm handles neither once etcd is external, so it is not told that."""

from __future__ import annotations

from pathlib import Path
from typing import Any, Mapping, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import shared_keys
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import public_key_pin
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import API_SERVER_CLIENT, read_ca_hash
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_config import Document, has_external_etcd
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import kubeadm
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ETCD_CA, ETCD_CA_KEY

# The certificate comes last: by it a host is known to have the CA.
FILES = {"key": ETCD_CA_KEY, "certificate": ETCD_CA}
ARGUMENT = {"type": "dict", "options": {"certificate": {"type": "str", "required": True}, "key": {"type": "str", "required": True, "no_log": True}}}


def read(root: Path) -> dict[str, str] | None:
    """Return the CA's certificate and key; None unless both are there."""
    paths = {name: root / path for name, path in FILES.items()}
    return {name: path.read_text(encoding="utf-8") for name, path in paths.items()} if all(path.exists() for path in paths.values()) else None


def install(authority: Mapping[str, str], check_mode: bool, root: Path) -> bool:
    """Write the CA unless the host has it, and return whether it had to be. Raise Refused if the host has another one."""
    if read_ca_hash(root) not in (None, public_key_pin(authority["certificate"])):
        raise Refused(f"{root / ETCD_CA} is the CA of another etcd: reset this host, or take it out of the inventory")
    needed = read(root) is None
    if needed and not check_mode:
        # A certificate that is written again would count as one that the API server has not read.
        shared_keys.write({path: authority[name] for name, path in FILES.items() if not (root / path).exists()}, root)
    return needed


def as_stacked(documents: Sequence[Document]) -> list[Document]:
    """Return kubeadm's documents without etcd.external."""
    return [{name: value for name, value in one.items() if name != "etcd"} if has_external_etcd(one) else one for one in documents]


def issue(name: str, path: str, documents: Sequence[Document], runner: Runner, root: Path) -> None:
    """Let kubeadm make a certificate unless it is there. `path` has no suffix."""
    if not (root / f"{path}.crt").exists():
        # kubeadm writes the key first, and refuses one without its certificate.
        (root / f"{path}.key").unlink(missing_ok=True)
        kubeadm(runner, ["init", "phase", "certs", name], as_stacked(documents))


def signs_for(configuration: Mapping[str, Any], root: Path) -> bool:
    """Tell whether a ClusterConfiguration names an external etcd, and a client certificate that this host can sign."""
    external = (configuration.get("etcd") or {}).get("external") or {}
    return external.get("certFile") == f"/{API_SERVER_CLIENT}.crt" and read(root) is not None


def issue_client(documents: Sequence[Document], runner: Runner, root: Path) -> None:
    """Before `kubeadm init`: make the API server's client certificate for a dedicated etcd."""
    if any(signs_for(document, root) for document in documents):
        issue("apiserver-etcd-client", API_SERVER_CLIENT, documents, runner, root)
