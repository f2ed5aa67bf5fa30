# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let kubeadm issue certificates and kubeconfigs from a node's CAs, and verify them. It works in a temporary directory, so a failure changes nothing."""

from __future__ import annotations

import re
from base64 import b64encode
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, Iterable, Mapping

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic, yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import key_file, serving_authority
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.key_pairs import decoded, public_blocks
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.verification import EXPIRED, out_of_date, rejection, signers, usages_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeadm_config
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import kubeadm, own_version
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import CERTIFICATE_DATA, KEY_DATA, KUBERNETES, certificates_dir

PAGE = "docs/operations/certificates.md#certificates-that-clients-reject"


def authority_of(name: str) -> str:
    """Return the CA that signs a certificate or a kubeconfig, as its path in certificatesDir without a suffix."""
    return "etcd/ca" if "etcd" in name else "front-proxy-ca" if name == "front-proxy-client" else "ca"


def credentials_in(kubeconfig: str) -> tuple[str, str]:
    """Return the certificate and the key that a kubeconfig embeds."""
    certificate, key = (decoded(yaml_reader.first(kubeconfig, part) or "") for part in (CERTIFICATE_DATA, KEY_DATA))
    return certificate, key


def verify(name: str, certificate: str, key: str, root: Path, signer: str | None = None) -> None:
    """Raise Refused if clients would reject a new certificate. signer: the only CA that all of them know."""
    trusted = signer or text_of(root / certificates_dir(root) / f"{authority_of(name)}.crt")
    problem = rejection(certificate, key, trusted, usages_of(name))
    ends = [] if problem else [out_of_date(one) for one in signers(certificate, key, trusted)]
    if problem or all(end.startswith(EXPIRED) for end in ends):
        problem = problem or f"has a CA that {ends[0]}"
        raise Refused(f"the new certificate {name} was not installed, because clients would reject it: it {problem}. See {PAGE}")


def issue(
    names: Iterable[str], cluster: Mapping[str, Any], init: Mapping[str, Any], runner: Runner, root: Path, ends_old_serving: bool = False
) -> dict[Path, str]:
    """Return new, verified files by their paths on the node, for kubeadm's names such as `etcd-peer` or `admin.conf`. Raise KubeadmError or Refused.

    ends_old_serving: the last stage of a rotation is calling, so the new CA also signs the API server's certificate.
    """
    pki, made = root / certificates_dir(root), {}
    # kubeadm issues nothing for an external etcd, which a dedicated one is to it.
    fields = {name: value for name, value in cluster.items() if name != "etcd" or not kubeadm_config.has_external_etcd(cluster)}
    own = kubeadm_config.init_configuration({name: value for name, value in init.items() if name not in ("patches", "skipPhases")})
    fields["kubernetesVersion"] = own_version(runner)
    for name in names:
        signer = serving_authority(root) if name == "apiserver" and not ends_old_serving else None
        with TemporaryDirectory(dir=root / KUBERNETES, prefix=".quorum-") as work:
            _link_authority(authority_of(name), signer, Path(work), root)
            if name.endswith(".conf"):
                phase, directory, files = ["kubeconfig", Path(name).stem, f"--kubeconfig-dir={work}"], root / KUBERNETES, [name]
            else:
                stem = name.replace("-", "/", 1) if name.startswith("etcd-") else name
                phase, directory, files = ["certs", name], pki, [f"{stem}.key", f"{stem}.crt"]
            kubeadm(runner, ["init", "phase", *phase], [own, kubeadm_config.cluster_configuration({**fields, "certificatesDir": work})])
            texts = [Path(work, file).read_text(encoding="utf-8") for file in files]
        certificate, key = credentials_in(texts[0]) if name.endswith(".conf") else (texts[1], texts[0])
        verify(name, certificate, key, root, signer)
        made.update({directory / file: text for file, text in zip(files, texts)})
    return {path: with_all_authorities(text, pki) if path.suffix == ".conf" else text for path, text in made.items()}


def _link_authority(stem: str, signer: str | None, work: Path, root: Path) -> None:
    """kubeadm signs with the first CA of the file."""
    pki = root / certificates_dir(root)
    (work / "etcd").mkdir()
    if signer is None or [signer] == public_blocks(text_of(pki / f"{stem}.crt"))[:1]:
        for file in (f"{stem}.crt", f"{stem}.key"):
            (work / file).symlink_to(pki / file)
    elif key_file(signer, root).exists():
        (work / f"{stem}.crt").write_text(signer, encoding="utf-8")
        (work / f"{stem}.key").symlink_to(key_file(signer, root))
    else:
        raise Refused(f"{key_file(signer, root)} is missing, the key of the CA that clients still expect: copy it from another control plane")


def with_all_authorities(kubeconfig: str, pki: Path) -> str:
    """During a rotation, API servers may serve with the second CA of ca.crt, and kubeadm embeds only the first."""
    trusted = public_blocks(text_of(pki / "ca.crt"))
    return re.sub(r"(?<=certificate-authority-data: )\S+", b64encode("".join(trusted).encode()).decode(), kubeconfig) if trusted[1:] else kubeconfig


def kubelet_client(node: str, cluster: Mapping[str, Any], init: Mapping[str, Any], runner: Runner, root: Path) -> str:
    """Return a certificate and its key for the kubelet of a Node, signed on this control plane."""
    named = {**init, "nodeRegistration": {**init.get("nodeRegistration", {}), "name": node}}
    (kubeconfig,) = issue(["kubelet.conf"], cluster, named, runner, root).values()
    return "".join(credentials_in(kubeconfig))


def install(files: Mapping[Path, str], back_up: bool = True) -> None:
    """Write each file in one step. What it replaces is copied to the backups; its owner and mode stay, and so does a link to it."""
    for path, text in files.items():
        target = path.resolve()
        target.parent.mkdir(parents=True, exist_ok=True)
        mode, owner = 0o644 if path.suffix in (".crt", ".pub") else 0o600, (0, 0)
        if target.is_file():
            if back_up:
                backups.keep_copy(target)
            status = target.stat()
            # In the place of a missing kubeconfig, the kubelet creates an empty file that everybody can read.
            mode, owner = status.st_mode & (mode | (0o040 if status.st_gid else 0)), (status.st_uid, status.st_gid)
        atomic.write(target, text, mode, owner)
