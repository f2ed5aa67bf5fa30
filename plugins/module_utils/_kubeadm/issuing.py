# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let kubeadm issue certificates and kubeconfigs from a node's CAs. It works in a temporary directory, so a failure changes nothing."""

from __future__ import annotations

import re
from base64 import b64encode
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, Iterable, Mapping

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeadm_config
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import kubeadm, own_version
from ansible_collections.quorum.kubeadm.plugins.module_utils._pki.key_pairs import decoded, public_blocks
from ansible_collections.quorum.kubeadm.plugins.module_utils._state import backups, kept_files
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.node_state import CERTIFICATE_DATA, KEY_DATA, KUBERNETES, certificates_dir


def authority_of(name: str) -> str:
    """Return the CA that signs a certificate or a kubeconfig, as its path in certificatesDir without a suffix."""
    return "etcd/ca" if "etcd" in name else "front-proxy-ca" if name == "front-proxy-client" else "ca"


def issue(names: Iterable[str], cluster: Mapping[str, Any], init: Mapping[str, Any], runner: Runner, root: Path) -> dict[Path, str]:
    """Return new files by their paths on the node, for kubeadm's names such as `etcd-peer` or `admin.conf`. Raise KubeadmError."""
    pki, made = root / certificates_dir(root), {}
    # kubeadm issues nothing for an external etcd, which a dedicated one is to it.
    fields = {name: value for name, value in cluster.items() if name != "etcd" or not kubeadm_config.has_external_etcd(cluster)}
    own = kubeadm_config.init_configuration({name: value for name, value in init.items() if name not in ("patches", "skipPhases")})
    fields["kubernetesVersion"] = own_version(runner)
    for name in names:
        with TemporaryDirectory(dir=root / KUBERNETES, prefix=".quorum-") as work:
            Path(work, "etcd").mkdir()
            for file in (f"{authority_of(name)}.crt", f"{authority_of(name)}.key"):
                Path(work, file).symlink_to(pki / file)
            if name.endswith(".conf"):
                phase, directory, files = ["kubeconfig", Path(name).stem, f"--kubeconfig-dir={work}"], root / KUBERNETES, [name]
            else:
                stem = name.replace("-", "/", 1) if name.startswith("etcd-") else name
                phase, directory, files = ["certs", name], pki, [f"{stem}.key", f"{stem}.crt"]
            kubeadm(runner, ["init", "phase", *phase], [own, kubeadm_config.cluster_configuration({**fields, "certificatesDir": work})])
            made.update({directory / file: Path(work, file).read_text(encoding="utf-8") for file in files})
    return {path: _with_all_authorities(text, pki) if path.suffix == ".conf" else text for path, text in made.items()}


def _with_all_authorities(kubeconfig: str, pki: Path) -> str:
    """During a rotation, API servers may serve with the second CA of ca.crt, and kubeadm embeds only the first."""
    trusted = public_blocks(text_of(pki / "ca.crt"))
    return re.sub(r"(?<=certificate-authority-data: )\S+", b64encode("".join(trusted).encode()).decode(), kubeconfig) if trusted[1:] else kubeconfig


def kubelet_client(node: str, cluster: Mapping[str, Any], init: Mapping[str, Any], runner: Runner, root: Path) -> str:
    """Return a certificate and its key for the kubelet of a Node, signed on this control plane."""
    named = {**init, "nodeRegistration": {**init.get("nodeRegistration", {}), "name": node}}
    (kubeconfig,) = issue(["kubelet.conf"], cluster, named, runner, root).values()
    return "".join(map(decoded, yaml_reader.values(kubeconfig, CERTIFICATE_DATA, KEY_DATA)))


def install(files: Mapping[Path, str]) -> None:
    """Write each file in one step. What it replaces is copied to the backups; its owner and mode stay, and so does a link to it."""
    for path, text in files.items():
        target = path.resolve()
        target.parent.mkdir(parents=True, exist_ok=True)
        mode, owner = 0o644 if path.suffix in (".crt", ".pub") else 0o600, (0, 0)
        if target.is_file():
            backups.keep_copy(target)
            status = target.stat()
            # In the place of a missing kubeconfig, the kubelet creates an empty file that everybody can read.
            mode, owner = status.st_mode & (mode | (0o040 if status.st_gid else 0)), (status.st_uid, status.st_gid)
        kept_files.write(target, text.encode(), mode, owner)
