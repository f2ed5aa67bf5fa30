# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renews the certificate files of a host."""

from __future__ import annotations

import re
import shutil
from base64 import b64decode
from datetime import datetime, timezone
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, Callable, Mapping, Sequence, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic, yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result, Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import issuing
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import serving_authority
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.kubelet_serving import SELF_SIGNED
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.node_certificates import (
    ETCD_CLIENT,
    KUBELET_CLIENT,
    KUBELET_SERVER,
    PLACES,
    RENEWED_BY_KUBEADM,
    Certificate,
    has_expired,
    is_due,
    read_certificates,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.authority import as_stacked
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import is_dedicated, read_external
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeconfig_copies
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeadm_config as config
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import KubeadmError, kubeadm, own_version
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import kubelet
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import (
    ADMIN_KUBECONFIG,
    CA_KEY,
    CERTIFICATE_DATA,
    ETCD_CA_KEY,
    KEY_DATA,
    KUBELET_CERTIFICATE,
    KUBELET_KUBECONFIG,
    KUBERNETES,
    PKI,
    located,
    read_node_name,
)

ROOT = Path("/")
# Beside what a kubelet signed for itself, until it has made its next one: a run that is killed in between is seen by it.
SET_ASIDE = f"{SELF_SIGNED}.quorum"
# RFC 7468; kubeadm writes keys of both kinds.
_PEM_KEY = re.compile(r"-----BEGIN [A-Z ]*PRIVATE KEY-----")
Due = Callable[[Certificate, datetime], bool]


class Outcome(TypedDict):
    """What the module returns."""

    changed: bool
    renewed: list[str]
    copies: list[str]
    kubelet_restarted: bool
    stdout: str
    stderr: str
    diff: dict[str, str]


def documents(params: Mapping[str, Any], runner: Runner) -> list[config.Document]:
    """Build the documents for kubeadm."""
    return [
        config.init_configuration({}),
        config.cluster_configuration({**params["cluster_configuration"], "kubernetesVersion": own_version(runner)}),
    ]


def wanted(certificates: list[Certificate], every: bool, now: datetime, due: Due = is_due) -> list[str]:
    """Return which of kubeadm's certificates are to be renewed."""
    return [one["name"] for one in certificates if one["name"] in RENEWED_BY_KUBEADM and (every or due(one, now))]


def renew(names: Sequence[str], given: Sequence[config.Document], runner: Runner, root: Path) -> list[Result]:
    """Run `kubeadm certs renew` on copies of the certificates, and install them if clients accept all. Raise Refused otherwise.

    kubeadm renews kubeconfigs only in place. No component reads them before it restarts, so they are written back in that case.
    """
    kubeconfigs = {root / place.path: text_of(root / place.path) for place in PLACES if place.path.endswith(".conf")}
    with TemporaryDirectory(dir=root / KUBERNETES, prefix=".quorum-") as work:
        copies = _copy_certificates(Path(work), root)
        staged = [{**one, "certificatesDir": work} if one["kind"] == "ClusterConfiguration" else one for one in given]
        results = [kubeadm(runner, ["certs", "renew", name], staged) for name in names]
        made = {path: text_of(copy) for path, copy in copies.items() if text_of(copy) != text_of(path)}
    rewritten = {path: old for path, old in kubeconfigs.items() if text_of(path) != old}
    try:
        for place in PLACES:
            path = located(root, place.path)
            if path in rewritten:
                issuing.verify(place.name, *issuing.credentials_in(text_of(path)), root)
            elif path in made:
                signer = serving_authority(root) if place.name == "apiserver" else None
                issuing.verify(place.name, made[path], made.get(path.with_suffix(".key"), ""), root, signer)
    except Refused:
        issuing.install(rewritten, back_up=False)
        raise
    issuing.install(made, back_up=False)
    return results


def _copy_certificates(work: Path, root: Path) -> dict[Path, Path]:
    """Return the copies by their originals, each key before its certificate. The CAs are only linked."""
    copies = {}
    (work / "etcd").mkdir()
    for place in (place for place in PLACES if place.path.startswith(f"{PKI}/")):
        for suffix in (".key", ".crt"):
            original, copy = located(root, place.path).with_suffix(suffix), (work / Path(place.path).relative_to(PKI)).with_suffix(suffix)
            if place.authority:
                copy.symlink_to(original)
            else:
                copies[original] = copy
                if original.exists():
                    shutil.copy(original, copy)
    return copies


def renew_kubelet_client(given: list[config.Document], runner: Runner, root: Path) -> None:
    """Write a client certificate for this node's kubelet where the kubelet itself puts it; the CA's key on this control plane signs it.

    Its kubeconfig file stays: it names this file, and the API server that the kubelet is to ask.
    """
    name = read_node_name(root)
    if name is None:
        raise Refused(f"{root / KUBELET_CERTIFICATE} names no node: restore the node's own certificate, or reset the node and join it again")
    arguments = ["kubeconfig", "user", f"--client-name=system:node:{name}", "--org=system:nodes"]
    # Not by what hides secrets: the key is what is wanted.
    made = runner(["kubeadm", *arguments, "--config", "/dev/stdin"], config.render(given))
    pem = "".join(b64decode(yaml_reader.first(made.stdout, part) or "").decode() for part in (CERTIFICATE_DATA, KEY_DATA))
    if made.rc != 0 or "BEGIN CERTIFICATE" not in pem or not _PEM_KEY.search(pem):
        raise KubeadmError("kubeadm " + " ".join(arguments), Result(made.rc or 1, "", made.stderr))
    issuing.verify(KUBELET_CLIENT, pem, pem, root)
    store_kubelet_client(pem, root)


def store_kubelet_client(pem: str, root: Path) -> None:
    """Make a certificate with its key the kubelet's current one."""
    current = root / KUBELET_CERTIFICATE
    # As the kubelet names it (client-go/util/certificate, FileStore).
    stored = current.with_name(f"kubelet-client-{time_stamp()}.pem")
    atomic.write(stored, pem)
    atomic.link(current, stored)


def time_stamp() -> str:
    """Return the time as the kubelet writes it into the names of its certificates."""
    return datetime.now(timezone.utc).strftime("%Y-%m-%d-%H-%M-%S")


def certificates(params: Mapping[str, Any], check_mode: bool, runner: Runner, root: Path = ROOT, due: Due = is_due, unattended: bool = False) -> Outcome:
    """Renew what is to be renewed. `unattended`: users' copies of admin.conf are left to expire, since nobody has decided that they keep their access."""
    now, every = datetime.now(timezone.utc), params["renew"] == "all"
    found = read_certificates(root)
    if not (root / KUBELET_KUBECONFIG).exists() and not is_dedicated(root):
        raise Refused("this host belongs to no cluster: there is nothing to renew")
    signs = located(root, CA_KEY).exists()
    signs_for_etcd = located(root, ETCD_CA_KEY).exists()
    # The client certificate for someone else's etcd is theirs to renew.
    names = [name for name in wanted(found, every, now, due) if signs_for_etcd or name != ETCD_CLIENT or not read_external(root)]
    if names and not signs and not is_dedicated(root):
        raise Refused(f"{', '.join(names)} cannot be renewed here, since {located(root, CA_KEY)} is not on this host: renew them by the CA that signed them")
    by_path = {one["path"]: one for one in found}
    client, own = by_path.get(f"/{KUBELET_CERTIFICATE}"), by_path.get(f"/{SELF_SIGNED}")
    renew_client = signs and client is not None and has_expired(client, now)
    renew_own = own is not None and (every or due(own, now))
    restart = renew_client or renew_own or (root / SET_ASIDE).exists()
    stdout = stderr = ""
    former = text_of(root / ADMIN_KUBECONFIG)
    if not check_mode:
        given = documents(params, runner) if names or renew_client else []
        given = as_stacked(given) if signs_for_etcd else given
        for result in renew(["all"] if every and signs else names, given, runner, root) if names else ():
            stdout, stderr = stdout + result.stdout, stderr + result.stderr
    # At once: a repeated run no longer has the former one.
    places = kubeconfig_copies.OWN if unattended else kubeconfig_copies.PLACES
    copies = kubeconfig_copies.update_copies(root, check_mode, renewed="admin.conf" in names, former=former, places=places)
    if not check_mode:
        if renew_client:
            renew_kubelet_client(given, runner, root)
        if renew_own:
            (root / SELF_SIGNED).rename(root / SET_ASIDE)
            (root / SELF_SIGNED).with_suffix(".key").unlink(missing_ok=True)
        if restart:
            kubelet.restart(runner)
            (root / SET_ASIDE).unlink(missing_ok=True)
    renewed = [*names, *([KUBELET_CLIENT] if renew_client else []), *([KUBELET_SERVER] if renew_own else [])]
    return Outcome(
        changed=bool(renewed or copies or restart),
        renewed=renewed,
        copies=[str(copy) for copy in copies],
        kubelet_restarted=restart,
        stdout=stdout,
        stderr=stderr,
        diff=difference(found, read_certificates(root), renewed, check_mode),
    )


def difference(before: list[Certificate], after: list[Certificate], renewed: list[str], check_mode: bool) -> dict[str, str]:
    """Return what Ansible shows with --diff: until when the certificates are valid."""

    def shown(all_of_them: list[Certificate], until: str | None = None) -> str:
        return "".join(f"{one['name']} is valid until {until or one['not_after']}\n" for one in all_of_them if one["name"] in renewed)

    return {"before": shown(before), "after": shown(before, "the end of a new period") if check_mode else shown(after)} if renewed else {}
