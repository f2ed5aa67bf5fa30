# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""CAs and their public files that are put in place before kubeadm runs. kubeadm uses a CA that it finds."""

from __future__ import annotations

from pathlib import Path
from typing import Any, Collection, Mapping

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import shared_keys
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import (
    AUTHORITIES,
    CHAIN,
    CLUSTER,
    ETCD,
    FRONT_PROXY,
    RETIRED,
    read_authorities,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import public_key_pin
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import CA_CERTIFICATE

NAMES = (CLUSTER, ETCD, FRONT_PROXY)
ARGUMENT = {
    "type": "list",
    "elements": "dict",
    "default": [],
    "options": {
        "name": {"type": "str", "required": True, "choices": list(NAMES)},
        "certificate": {"type": "str", "required": True},
        "key": {"type": "str", "required": True, "no_log": True},
        "issuers": {"type": "str", "default": ""},
    },
}
# What control planes share, and kubeadm does not upload.
PUBLIC = {"chain": CHAIN, "retired": RETIRED}


def lacking(params: Mapping[str, Any], names: Collection[str], root: Path) -> dict[str, str]:
    """Return the files of these CAs that are to be written. Raise Refused if the host has another CA with its key."""
    files = {}
    for given in (one for one in params.get("authorities") or () if one["name"] in names):
        place = AUTHORITIES[given["name"]]
        there = text_of(root / place.trusted)
        if there and (root / place.key).exists() and public_key_pin(there) != public_key_pin(given["certificate"]):
            raise Refused(f"{root / place.trusted} is not the CA that is given, and is not overwritten. If nobody needs it, run quorum.kubeadm.reset")
        # The certificate comes last: by it a host is known to have the CA.
        files.update({place.key: given["key"], place.trusted: given["certificate"]})
    return {path: text for path, text in files.items() if text_of(root / path) != text}


def install(params: Mapping[str, Any], root: Path) -> None:
    """Write all CAs of the option `authorities`, and the chain of the cluster's."""
    chain = "".join(one["certificate"] + one["issuers"] for one in params.get("authorities") or () if one["name"] == CLUSTER and one["issuers"])
    shared_keys.write({**lacking(params, NAMES, root), **({CHAIN: chain} if chain else {})}, root)


def read_public(root: Path) -> dict[str, str]:
    """Return those of PUBLIC that this control plane has."""
    return {name: str(text) for name, text in read_authorities(root).items() if name in PUBLIC and text}


def write_public(files: Mapping[str, str], join_configuration: Mapping[str, Any], root: Path) -> None:
    """Write what `read_public` has returned, on a control plane that is about to join."""
    directory = Path(join_configuration.get("caCertPath") or CA_CERTIFICATE).parent
    shared_keys.write({str(directory / Path(path).name): files[name] for name, path in PUBLIC.items() if files.get(name)}, root)
