# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The beginning and the end of a rotation on a host: its record, and the keys of both sides."""

from __future__ import annotations

import json
import shutil
from collections.abc import Mapping, Sequence
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic, step_records
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import authorities
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import (
    AUTHORITIES,
    CLUSTER,
    RECORD,
    RETIRED,
    ROTATION,
    Rotation,
    key_file,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.key_pairs import is_certificate, public_blocks
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.rotation.progress import DISTRUST, reached
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeadm_config
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import kubeadm, own_version
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import KUBERNETES, PKI, located

# Of `kubeadm init phase certs`.
PHASES = dict(zip(AUTHORITIES, ("ca", "etcd-ca", "front-proxy-ca", "sa")))


def _generate(name: str, cluster: Mapping[str, Any], init: Mapping[str, Any], runner: Runner, root: Path) -> list[str]:
    with TemporaryDirectory(dir=root / KUBERNETES, prefix=".quorum-") as work:
        fields = {field: cluster[field] for field in ("caCertificateValidityPeriod", "encryptionAlgorithm") if field in cluster}
        fields.update(certificatesDir=work, kubernetesVersion=own_version(runner))
        own = {field: value for field, value in init.items() if field not in ("patches", "skipPhases")}
        kubeadm(runner, ["init", "phase", "certs", PHASES[name]], [kubeadm_config.init_configuration(own), kubeadm_config.cluster_configuration(fields)])
        return [*(Path(work + path[len(PKI) :]).read_text(encoding="utf-8") for path in (AUTHORITIES[name].trusted, AUTHORITIES[name].key)), ""]


def begin(params: Mapping[str, Any], runner: Runner, root: Path) -> tuple[bool, Rotation, dict[str, list[str]]]:
    """Begin a rotation on the first control plane, unless it has one. Return whether it changed, the record, and the old and the new keys."""
    found = authorities.read_authorities(root)
    rotation = found["rotation"]
    if rotation is None:
        documents = params["cluster_configuration"], params["init_configuration"]
        made = {name: params["given"].get(name) or _generate(name, *documents, runner, root) for name in params["names"]}
        rotation = Rotation(
            old={name: found["trusted"][name] for name in made},
            new={name: public_blocks(one[0])[0] for name, one in made.items()},
            old_issuers="".join(public_blocks(found["chain"] or "")[1:]),
            issuers=made[CLUSTER][2] if CLUSTER in made else "",
            at_once=False,
            reverted=False,
        )
        keys = {name: [located(root, AUTHORITIES[name].key).read_text(encoding="utf-8"), one[1]] for name, one in made.items()}
    else:
        rotation = authorities.turned_back(rotation) if params["revert"] else rotation
        sides = rotation["old"], rotation["new"]
        keys = {name: [key_file(side[name], root).read_text(encoding="utf-8") for side in sides] for name in rotation["new"]}
    rotation["at_once"] |= params["at_once"]
    return join(rotation, keys, root), rotation, keys


def join(rotation: Rotation, keys: Mapping[str, Sequence[str]], root: Path) -> bool:
    """Store the record and the keys; return whether anything changed."""
    directory, there = located(root, ROTATION), authorities.read_rotation(root)
    # A worker that was off may have that of an earlier rotation.
    if there and there["new"] not in (rotation["new"], rotation["old"] if rotation["reverted"] else None):
        shutil.rmtree(directory)
    directory.mkdir(mode=0o755, exist_ok=True)
    files = {key_file(public, root): key for name, pair in keys.items() for public, key in zip((rotation["old"][name], rotation["new"][name]), pair)}
    # Last: a host with the record has the keys.
    files[located(root, RECORD)] = json.dumps(rotation, indent=2, sort_keys=True)
    changed = {path: text for path, text in files.items() if text_of(path) != text}
    for path, text in changed.items():
        atomic.write(path, text, owner=atomic.ROOT)
    return bool(changed)


def end(root: Path) -> bool:
    """Remember the CAs that were replaced, and delete the record; return whether there was one."""
    found = authorities.read_authorities(root)
    rotation = found["rotation"]
    if rotation:
        if reached(rotation, root) != DISTRUST:
            raise Refused("the rotation cannot end, because this host still uses or trusts an old CA or key: run the same command again")
        known = dict.fromkeys([*public_blocks(found["retired"]), *filter(is_certificate, rotation["old"].values())])
        retired = [pem for pem in known if pem not in rotation["new"].values()]
        if retired:
            atomic.write(located(root, RETIRED), "".join(retired), 0o644, atomic.ROOT)
        step_records.clear(located(root, RECORD))
    shutil.rmtree(located(root, ROTATION), ignore_errors=True)
    return rotation is not None
