# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask kubeadm what would make it refuse an `init` or a `join`, while the control plane that is to be replaced still runs."""

from __future__ import annotations

from pathlib import Path
from typing import Any, Mapping

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import Directories, directories_in
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render import Described, RunIn, documents, render, run_in
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import KubeadmError, kubeadm, member_files
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ETCD_DATA, ETCD_MANIFEST, STATIC_PODS

# The checks that fail only because the old cluster is there, or the new etcd is not yet. The plan has checked which programs have these ports.
OF_THE_OLD_CLUSTER = (
    *(f"Port-{port}" for port in (2379, 2380, 10250, 10257, 10259)),
    *(f"FileAvailable--etc-kubernetes-manifests-{name}.yaml" for name in STATIC_PODS),
    "ExternalEtcdVersion",
    "ExternalEtcdClientCertificates",
)


def data_directory(cluster: Mapping[str, Any]) -> str:
    """Return the directory that kubeadm wants to be empty."""
    return str(((cluster.get("etcd") or {}).get("local") or {}).get("dataDir") or f"/{ETCD_DATA}")


def directory_check(directory: str) -> str:
    """Return the name of kubeadm's check that a directory is empty."""
    return f"DirAvailable-{directory.replace('/', '-')}"


def _without_certificates(host: Described, work: Path) -> Described:
    """kubeadm judges the certificates that it finds, and the old ones may be damaged or expired."""
    return host._replace(cluster={**host.cluster, "certificatesDir": str(work / "no-certificates")})


def etcd_directories(host: Described, version: str, work: Path, root: Path, runner_in: RunIn = run_in) -> Directories | None:
    """Let kubeadm validate its documents and patches by writing the manifests into `work`; return where etcd will have its data, if the host runs it."""
    manifest = render(_without_certificates(host, work), version, work, runner_in).get(ETCD_MANIFEST)
    directories = directories_in(manifest, root) if manifest else None
    if manifest and directories is None:
        raise Refused(
            "etcd's manifest would have its --data-dir or --wal-dir on no hostPath volume, or name them in a --config-file, so the snapshot has no "
            "place on the host. Correct that with cluster_kubeadm_patches, since an archive brings its own ClusterConfiguration"
        )
    return directories


def preflight(host: Described, version: str, work: Path, runner: Runner, root: Path, joins: bool, pulls: bool = True) -> None:
    """Run the preflight checks of `init`, which include those of a control plane's `join`, and pull the images; raise Refused."""
    if "preflight" in host.init.get("skipPhases", []):
        return
    init, cluster, *_others = documents(_without_certificates(host, work), version, None)
    directory, own = data_directory(cluster), init["nodeRegistration"].get("ignorePreflightErrors", [])
    # Of another directory than the usual one, only the member's data are moved away.
    data = root / directory.lstrip("/")
    stays = joins and data != root / ETCD_DATA and set(data.glob("*")) - set(member_files(Directories(data, data / "member/wal")))
    expected = [*OF_THE_OLD_CLUSTER, f"Port-{init['localAPIEndpoint'].get('bindPort', 6443)}", *([] if stays else [directory_check(directory)])]
    # kubeadm refuses further names beside `all`.
    init["nodeRegistration"]["ignorePreflightErrors"] = own if "all" in map(str.lower, own) else [*own, *expected]
    try:
        kubeadm(runner, ["init", "phase", "preflight", *([] if pulls else ["--dry-run"])], [init, cluster])
    except KubeadmError as error:
        raise Refused(f"{error}\nCorrect that, or add the name after ERROR to cluster_ignore_preflight_errors if the cluster runs well with it") from None
