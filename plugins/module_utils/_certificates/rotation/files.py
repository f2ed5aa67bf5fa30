# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files of a host in each stage of a rotation."""

from __future__ import annotations

import base64
import re
from collections.abc import Iterable, Mapping
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import (
    AUTHORITIES,
    CHAIN,
    CLUSTER,
    SIGNER,
    Rotation,
    key_file,
    with_signer,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.dependents.credentials import kubeconfig_depends
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.key_pairs import decoded, public_blocks
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.rotation.progress import DISTRUST, TRUST
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeconfig_copies import PLACES, find_copies
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import CA_CERTIFICATE, KUBERNETES, PKI, located
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import CONTROLLER_MANAGER, has

AUTHORITY_DATA = "certificate-authority-data"
KUBECONFIGS = ("admin.conf", "super-admin.conf", "controller-manager.conf", "scheduler.conf", "kubelet.conf")


def trusted(rotation: Rotation, name: str, stage: str) -> list[str]:
    """Return what is trusted of an authority. The first one signs."""
    old, new = rotation["old"][name], rotation["new"][name]
    return {TRUST: [old, new], DISTRUST: [new]}.get(stage, [new, old])


def with_embedded(kubeconfig: str, values: Mapping[str, str]) -> str:
    """Return a kubeconfig that embeds other PEM texts; everything else stays."""
    entries = [entry for entry in yaml_reader.scalars(kubeconfig) if entry.name in values and decoded(entry.value) != values[entry.name]]
    return yaml_reader.replace(kubeconfig, [(one.node.start, one.node.end, base64.b64encode(values[one.name].encode()).decode()) for one in entries])


def trusting(kubeconfig: str, wanted: list[str], replaced: Iterable[str]) -> str:
    """Return a kubeconfig that trusts these CAs in place of others. One that the owner has added, as for a load balancer, stays."""
    ours = {*wanted, *replaced}
    added = [block for block in public_blocks(decoded(yaml_reader.first(kubeconfig, AUTHORITY_DATA) or "")) if block not in ours]
    return with_embedded(kubeconfig, {AUTHORITY_DATA: "".join([*wanted, *added])})


def trust_files(rotation: Rotation, stage: str, root: Path) -> dict[Path, str]:
    """Return the files that say who is trusted and who signs, as far as they differ, in the order in which a killed run can continue."""
    files, own = {}, public_blocks(text_of(located(root, CA_CERTIFICATE)))
    if CLUSTER in rotation["new"] and own:
        wanted = trusted(rotation, CLUSTER, stage)
        # Copies are recognised by their likeness to admin.conf.
        for path in [*find_copies(root, every=True), *(root / KUBERNETES / name for name in KUBECONFIGS)]:
            files[path] = trusting(text_of(path), wanted, [*own, rotation["old"][CLUSTER]])
        if has(CONTROLLER_MANAGER, root) and stage != DISTRUST:
            files[located(root, SIGNER)] = wanted[0]
        if has(CONTROLLER_MANAGER, root) and has_chain(rotation, root):
            issuers = rotation["issuers"] + ("" if stage == DISTRUST else rotation["old_issuers"])
            files[located(root, CHAIN)] = "".join(dict.fromkeys([*wanted, *public_blocks(issuers)]))
    for name in rotation["new"]:
        public, key, wanted = located(root, AUTHORITIES[name].trusted), located(root, AUTHORITIES[name].key), trusted(rotation, name, stage)
        if public.exists():
            files[public] = "".join(wanted)
        if key_file(wanted[0], root).exists():
            files[key] = text_of(key_file(wanted[0], root))
    return {path: text for path, text in files.items() if text_of(path) != text}


def has_chain(rotation: Rotation, root: Path) -> bool:
    """Tell whether pods get ca-chain.crt. Once they have, that stays, also if the rotation is taken back."""
    return bool(rotation["issuers"] or rotation["old_issuers"]) or located(root, CHAIN).exists()


def controller_manager(manifest: str, stage: str, root: Path) -> str:
    """Return its manifest, after the files of the stage were written."""
    if located(root, CHAIN).exists():
        manifest = re.sub(r"(--root-ca-file=\S*)/ca\.crt", rf"\1{CHAIN[len(PKI) :]}", manifest)
    return manifest.replace(SIGNER[len(PKI) :], "/ca.crt") if stage == DISTRUST else with_signer(manifest, root)


def dependent_kubeconfigs(rotation: Rotation, root: Path) -> list[str]:
    """Return the files in the usual places that will not work without the old authorities."""
    paths = [path for place in (*PLACES, f"{KUBERNETES}/*.conf", "etc/cni/net.d/**/*kubeconfig") for path in sorted(root.glob(place)) if path.is_file()]
    return [f"/{path.relative_to(root)}" for path in paths if kubeconfig_depends(text_of(path), rotation["old"], rotation["new"])]
