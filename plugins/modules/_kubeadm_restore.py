#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Make the first control plane of a cluster that is restored from a snapshot."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _kubeadm_restore
short_description: Internal. Restore the first control plane of a cluster from a snapshot
author: Quorum contributors (@quorum)
description:
  - Restores an etcd snapshot on a node, with the cluster's CAs and keys, and runs C(kubeadm init) on that data. The node gets new certificates, so its name
    and address may differ from before.
  - Runs in phases, so that errors appear before the old control planes are stopped.
  - With C(etcd.external) in O(cluster_configuration), the node gets only the keys. O(phase=prepared) on a dedicated etcd host restores the data there, for
    C(kubeadm_etcd).
  - Afterwards the cluster has one control plane. The snapshot's records of the others are deleted, so that they can join again.
  - Exempts the restore from admission webhooks and policies, and removes the finalizers of those Nodes. C(recovery_exemptions) puts both back.
options:
  phase:
    description:
      - V(prepared) brings everything to the node and restores the snapshot into a directory beside etcd's own. Nothing that runs notices.
      - V(checked) lets kubeadm validate the documents and patches, runs its preflight checks, pulls the images, and checks the disk space. It stops nothing,
        and is meant for every host that gets a control plane or an etcd member.
      - V(started) makes the control plane of that. The node must have nothing of a cluster then; C(replaced_control_plane) sees to it.
      - Without O(archive) and O(path), V(started) ends the work of a run that was killed when the API server was ready.
      - V(verified) fails unless this node's API server serves the restored data. It needs C(record) in C(/var/lib/quorum.kubeadm/unfinished-restore.json).
    type: str
    choices: [prepared, checked, started, verified]
    required: true
  identity:
    description: The file on the controller with the secret key of age, for an archive that a control plane has uploaded. It may be in a vault.
    type: path
  archive:
    description: The archive on the controller, as C(_export:snapshot) has written it.
    type: path
  path:
    description:
      - A file on this node, in place of O(archive). It is a snapshot of etcd, or the database of a member, C(/var/lib/etcd/member/snap/db). The cluster's keys
        are those that this node has.
    type: path
  cluster_configuration:
    description: Fields of kubeadm's ClusterConfiguration; those in the archive count in their place, except for the endpoint.
    type: dict
    required: true
  kubelet_configuration:
    description: Fields of KubeletConfiguration, likewise.
    type: dict
    default: {}
  init_configuration:
    description: Fields of kubeadm's InitConfiguration, with C(localAPIEndpoint.advertiseAddress) and C(nodeRegistration.name).
    type: dict
    required: true
  run:
    description:
      - The name of the run, by which it holds the Lease of the procedures when the control plane is there. C(recovery_exemptions) releases it
        when the other control planes have joined.
    type: str
    required: true
  bump:
    description: How many revisions after the snapshot etcd begins. It has to begin after every revision that a client of the cluster has seen.
    type: int
    default: 1000000000
  patches:
    description: The node's patches for kubeadm, each with C(path) and C(content), for O(phase=checked).
    type: list
    elements: dict
    default: []
  role:
    description: What the host becomes, for O(phase=checked).
    type: str
    choices: [first, joining, etcd]
    default: first
  database_size:
    description: The C(size) that O(phase=prepared) has returned, for O(phase=checked).
    type: int
    default: 0
  etcd_directories:
    description: The C(etcd_directories) that O(phase=checked) has returned, for O(phase=started). By default, etcd's data go to C(/var/lib/etcd).
    type: dict
  provider_ids:
    description: The provider IDs of today's machines by node name, for O(phase=started). A Node of the snapshot that has another one is created again.
    type: dict
    default: {}
  _files:
    description: What the action takes out of the archive for this module. Do not set it.
    type: dict
    default: {}
  _size:
    description: How many bytes the action is about to bring. The module then only looks whether there is room for them. Do not set it.
    type: int
    default: 0
"""

EXAMPLES = r"""
# See playbooks/tasks/restore/control_planes.yml.
"""

from datetime import datetime, timezone
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, Callable, Mapping, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import etcd_snapshot, replaced_node, restored_node, restored_trust, snapshot_contents
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._cloud.cloud_nodes import EXTERNAL
from ansible_collections.quorum.kubeadm.plugins.module_utils._cloud.provider_ids import replace_nodes
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission import exemptions
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change import restored_objects
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import authority, etcdutl
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import SilentModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import ETCD_PEERS
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_server import wait_ready
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import NoControlPlane, local_kubectl, read_control_plane
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import RESTART, Kubectl, KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeadm_render, rehearsal
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeadm_config as config
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import KubeadmError, answer, kubeadm, own_version, unfinished
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance import procedure_lease
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import SUPER_ADMIN_KUBECONFIG, read_api_server, url_host
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import RESTARTING, start_limit

ROOT = Path("/")
READY_SECONDS = RESTARTING
# By this name the Lease of the procedures says what is at work.
PROCEDURE = "restore"
# etcd's data are there already, and so are CoreDNS and kube-proxy, as somebody may have changed them.
EXPECTED = "DirAvailable--var-lib-etcd"
SKIPPED = "addon"
# kubeadm notes addons whose phase is skipped as disabled, and would never upgrade them again (cmd/kubeadm/app/cmd/init.go, manageSkippedAddons).
NOTED = "upload-config/kubeadm"
# All that a killed `init` can lack when the API server is ready: the data have the rest of what it makes then.
FINALIZE = ["init", "phase", "kubelet-finalize", "all"]
# `init` runs twice: admission rules in the data could refuse the later phases, of which even the wait writes a ClusterRoleBinding.
LOCAL_PHASES = ("preflight", "certs", "kubeconfig", "etcd", "control-plane", "kubelet-start")
LATER_PHASES = ("wait-control-plane", "upload-config", "upload-certs", "mark-control-plane", "bootstrap-token", "kubelet-finalize", "show-join-command")


def documents(params: Mapping[str, Any]) -> list[config.Document]:
    """Complete kubeadm's documents."""
    init = config.init_configuration(params["init_configuration"])
    registration = init["nodeRegistration"]
    ignored = registration.get("ignorePreflightErrors", [])
    expected = dict.fromkeys([EXPECTED, rehearsal.directory_check(rehearsal.data_directory(params["cluster_configuration"]))])
    # kubeadm refuses further names beside `all`.
    registration = {**registration, "ignorePreflightErrors": ignored if "all" in map(str.lower, ignored) else [*ignored, *expected]}
    return [
        {**init, "nodeRegistration": registration, "skipPhases": [*init.get("skipPhases", []), SKIPPED, NOTED]},
        config.cluster_configuration(params["cluster_configuration"]),
        config.kubelet_configuration(params["kubelet_configuration"]),
    ]


def place(params: Mapping[str, Any], now: datetime) -> etcdutl.Place:
    """Return the member that kubeadm will make of this node (cmd/kubeadm/app/phases/etcd/local.go)."""
    init = params["init_configuration"]
    address = url_host(init["localAPIEndpoint"]["advertiseAddress"])
    return etcdutl.Place(init["nodeRegistration"]["name"], f"https://{address}:{ETCD_PEERS}", f"restored-{now:%Y%m%dT%H%M%SZ}")


def etcd_image(runner: Runner, wanted: list[config.Document]) -> str:
    """Return the image of etcd that kubeadm will run, and pull what is missing of its images."""
    listed = kubeadm(runner, ["config", "images", "list"], wanted[1:2]).stdout.split()
    image = next(image for image in listed if "/etcd:" in image)
    there = runner([*etcdutl.CTR, "ls", "--quiet", f"name=={image}"])
    if not there.stdout.strip():
        kubeadm(runner, ["config", "images", "pull"], wanted[:2])
    return image


def has_hash(snapshot: Path) -> bool:
    """Tell whether etcd's hash is behind the database, which is whole pages."""
    return snapshot.stat().st_size % etcd_snapshot.PAGE == etcd_snapshot.HASH


def has_external_etcd(params: Mapping[str, Any]) -> bool:
    """Tell whether the data go to another host, so that this one needs only the keys."""
    return config.has_external_etcd(params["cluster_configuration"])


def prepare(params: Mapping[str, Any], check_mode: bool, runner: Runner, root: Path = ROOT) -> dict[str, Any]:
    """Restore the snapshot into a directory of its own."""
    if check_mode:
        return {"changed": True, "revision": None}
    if params["_size"]:
        restored_node.require_room(root, params["_size"])
        return {"changed": False, "revision": None}
    if not params["path"]:
        restored_node.stage_files(root, params["_files"])
    elif has_external_etcd(params):
        restored_node.stage_own_keys(root)
    else:
        restored_node.stage_own(root, params["path"])
    if has_external_etcd(params):
        return {"changed": True, "revision": None}
    staged = root / restored_node.STAGED.lstrip("/")
    snapshot = staged / restored_node.SNAPSHOT
    with etcdutl.etcdutl(etcd_image(runner, documents(params)), runner, root) as program:
        etcdutl.restore(program, snapshot, staged / restored_node.DATA, place(params, datetime.now(timezone.utc)), runner, has_hash(snapshot), params["bump"])
        revision = etcdutl.status(program, snapshot, runner).revision
    record = restored_node.Record(revision=revision, first_revision=revision + params["bump"], uid=snapshot_contents.read(snapshot).uid)
    record["sha256"] = etcd_snapshot.verify(snapshot).sha256 if has_hash(snapshot) else ""
    return {"changed": True, "revision": revision, "size": snapshot.stat().st_size, "record": record}


def check(
    params: Mapping[str, Any], check_mode: bool, runner: Runner, root: Path = ROOT, run_in: kubeadm_render.RunIn = kubeadm_render.run_in
) -> dict[str, Any]:
    """Ask whatever could refuse this host once the old cluster is stopped."""
    version, role = str(params["cluster_configuration"].get("kubernetesVersion") or own_version(runner)).lstrip("v"), params["role"]
    # Check mode has not installed the snapshot's version.
    if check_mode and runner(["kubeadm", "version", "--output", "short"]).stdout.strip() != f"v{version}":
        return {"changed": False}
    host = kubeadm_render.described({**params, "kube_proxy_configuration": {}, "control_plane": role != "etcd", "etcd_only": role == "etcd"})
    try:
        with TemporaryDirectory() as work:
            directories = rehearsal.etcd_directories(host, version, Path(work), root, run_in)
            if host.control_plane:
                rehearsal.preflight(host, version, Path(work), run_in(work), root, joins=role == "joining", pulls=not check_mode)
            elif not check_mode:
                etcd_image(runner, documents(params))
        if directories:
            is_staged = (root / restored_node.STAGED.lstrip("/") / restored_node.DATA).is_dir()
            replaced_node.require_room(root, directories, params["database_size"], is_staged)
    except (KubeadmError, Refused) as error:
        raise Refused(f"The restore would fail on this host, so nothing was stopped: {error}") from None
    found = {"etcd_directories": {name: f"/{path.relative_to(root)}" for name, path in directories._asdict().items()}} if directories else {}
    return {"changed": False, **found}


def verify(_params: Mapping[str, Any], check_mode: bool, _runner: Runner, root: Path = ROOT) -> dict[str, Any]:
    """Ask this node's API server for the restored data."""
    is_due = not check_mode and restored_node.read_record(root) is not None
    return {"changed": False, "revision": restored_node.verify_served(local_kubectl(Deadline(RESTART), root), root) if is_due else None}


def skipping(phases: Sequence[str], wanted: list[config.Document]) -> list[config.Document]:
    """Return kubeadm's documents with further phases to skip."""
    return [{**wanted[0], "skipPhases": [*wanted[0]["skipPhases"], *phases]}, *wanted[1:]]


def _super_admin(root: Path) -> Kubectl:
    # As long as kubeadm waits for the kubelet and then the API server. The rights of admin.conf depend on the data.
    return Kubectl(str(root / SUPER_ADMIN_KUBECONFIG), Deadline(2 * RESTART), server=read_control_plane(root).api_server.url)


def exempt(root: Path) -> list[str]:
    """Exempt the restore from admission rules as soon as the API server answers, which may need that to become ready; return the warnings.

    Then, before kubelets start pods from them, point the objects at the endpoint.
    """
    kubectl = _super_admin(root)
    try:
        # Before anything is written to other data than the snapshot's.
        restored_node.verify_served(kubectl, root)
        warnings = exemptions.warnings(exemptions.exempt(kubectl.within()))
        restored_trust.note_stale_data(kubectl.within(), root)
        own = read_control_plane(root)
        return warnings + restored_objects.follow(kubectl.within(), f"https://{own.endpoint}", own.api_server.url)
    except KubectlError as error:
        logged = static_pods.last_words(static_pods.KUBE_APISERVER, root)
        raise KubectlError(f"the restored API server does not answer: {error}. See `journalctl -u kubelet`. Its last log lines: {logged}") from None


def start(params: Mapping[str, Any], check_mode: bool, runner: Runner, root: Path = ROOT, warn: Callable[[str], None] = lambda _text: None) -> dict[str, Any]:
    """Make the control plane."""
    wanted = documents(params)
    # None is named where a killed run has begun with it, and the API server was ready.
    has_snapshot = bool(params["archive"] or params["path"])
    arguments = ["init", "--skip-token-print"] if has_snapshot else FINALIZE
    if check_mode:
        return {"changed": True, "diff": config.difference(" ".join(["kubeadm", *arguments]), wanted)}
    results = []
    with unfinished("init", root):
        if has_snapshot:
            restored_node.begin(root, not has_external_etcd(params), restored_node.given_directories(params.get("etcd_directories"), root))
            authority.issue_client(wanted[:2], runner, root)
            results.append(kubeadm(runner, arguments, skipping(LATER_PHASES, wanted)))
        for warning in exempt(root):
            warn(warning)
        if params.get("provider_ids"):
            # At once, since the snapshot's cloud controller manager is starting.
            external = EXTERNAL in params["init_configuration"]["nodeRegistration"].get("kubeletExtraArgs", [])
            replace_nodes(_super_admin(root), params["provider_ids"], external)
        results.append(kubeadm(runner, arguments, skipping(LOCAL_PHASES, wanted)))
        server = read_api_server(root)
        reason = wait_ready(root, server, start_limit(READY_SECONDS, root)) if server else "it has no manifest"
        if reason:
            raise KubectlError(f"the API server is not ready after {start_limit(READY_SECONDS, root):g} seconds: {reason}")
        if has_snapshot:
            own = {**wanted[0], "skipPhases": params["init_configuration"].get("skipPhases", [])}
            kubeadm(runner, ["init", "phase", *NOTED.split("/")], [own, *wanted[1:]])
        kubectl = local_kubectl(Deadline(READY_SECONDS), root)
        restored_node.forget_the_past(kubectl, params["init_configuration"]["nodeRegistration"]["name"])
        # From now on this tells the next run that the others are left to join.
        held = {"state": "held", "run": params["run"], "takes_over": "", "procedure": PROCEDURE, "step": "the first control plane is restored"}
        procedure_lease.work(kubectl, held, False, datetime.now(timezone.utc))
    restored_node.end(root)
    return {"changed": True, "stdout": "".join(one.stdout for one in results), "stderr": "".join(one.stderr for one in results)}


def main() -> None:
    """Entry point."""
    module = SilentModule(
        argument_spec={
            "phase": {"type": "str", "choices": ["prepared", "checked", "started", "verified"], "required": True},
            "identity": {"type": "path"},
            "archive": {"type": "path"},
            "path": {"type": "path"},
            "cluster_configuration": {"type": "dict", "required": True},
            "kubelet_configuration": {"type": "dict", "default": {}},
            "init_configuration": {"type": "dict", "required": True},
            "run": {"type": "str", "required": True},
            "bump": {"type": "int", "default": etcdutl.BUMP},
            "patches": {"type": "list", "elements": "dict", "default": []},
            "role": {"type": "str", "choices": ["first", "joining", "etcd"], "default": "first"},
            "database_size": {"type": "int", "default": 0},
            "etcd_directories": {"type": "dict"},
            "provider_ids": {"type": "dict", "default": {}},
            "_files": {"type": "dict", "default": {}, "no_log": True},
            "_size": {"type": "int", "default": 0},
        },
        supports_check_mode=True,
    )
    phases: dict[str, Callable[..., dict[str, Any]]] = {"prepared": prepare, "checked": check, "started": partial(start, warn=module.warn), "verified": verify}
    answer(module, phases[module.params["phase"]], Refused, NoControlPlane, KubectlError, KubeadmError, etcdutl.EtcdutlError, etcd_snapshot.SnapshotError)


if __name__ == "__main__":
    main()
