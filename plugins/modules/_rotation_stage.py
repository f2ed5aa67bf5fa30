#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Bring a host to a stage of a rotation of CAs."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _rotation_stage
short_description: Internal. Bring a host to a stage of a rotation of CAs
author: Quorum contributors (@quorum)
description: Writes the files of the stage, and restarts what has to load them. A host that has reached the stage is not changed.
options:
  cluster_configuration:
    description: Fields of kubeadm's ClusterConfiguration (v1beta4).
    type: dict
    default: {}
  init_configuration:
    description: Fields of kubeadm's InitConfiguration (v1beta4) for this host.
    type: dict
    default: {}
  stage:
    description:
      - V(before) only stores C(record) and C(pairs), if they are given.
      - V(trust) adds the new authorities to what is trusted. V(issue) lets them sign, and replaces client certificates and those of etcd.
      - V(serve) replaces the serving certificates of the API server and the kubelet. V(distrust) removes the old authorities.
      - V(end) deletes the record.
    type: str
    choices: [before, trust, issue, serve, distrust, end]
    default: before
  publish:
    description: Change the cluster's ConfigMaps instead of the host, which is a control plane. All of those must have reached the stage.
    type: bool
    default: false
  record:
    description: That of C(_authority_keys).
    type: dict
  pairs:
    description: Those of C(_authority_keys) with which this host signs.
    type: dict
    default: {}
  kubelet_client:
    description: On a worker, that of C(_authority_keys).
    type: str
    default: ""
"""

EXAMPLES = r"""
# See playbooks/tasks/rotate_ca/end_stage.yml.
"""

import contextlib
from pathlib import Path
from typing import Any, Mapping

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import serving_certificate
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import CHAIN, read_rotation, stage_mark
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.rotation import config_maps, files, progress, record, retired
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.rotation.host import Host
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import SilentModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import NoControlPlane, local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import RESTART, KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import located
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import NotUp

ROOT = Path("/")
END = "end"


def change(params: Mapping[str, Any], runner: Runner, root: Path) -> bool:
    """Return whether anything changed."""
    stage = params["stage"]
    if stage == END:
        return record.end(root)
    if stage == progress.BEFORE:
        return bool(params["record"]) and record.join(params["record"], params["pairs"], root)
    rotation = read_rotation(root)
    if rotation is None:
        raise Refused("this host has no record of a rotation: run the same command again")
    if params["publish"]:
        chain = located(root, CHAIN)
        return config_maps.publish(rotation, stage, str(chain) if chain.exists() else "", local_kubectl(Deadline(RESTART)))
    if stage == progress.ISSUE:
        retired.keep(rotation, root)
    with serving_certificate.replacing(root) if stage == progress.SERVE else contextlib.nullcontext():
        changed = Host(rotation, params["cluster_configuration"], params["init_configuration"], params["kubelet_client"], runner, root).advance(stage)
    if stage == progress.DISTRUST:
        retired.check(rotation, root)
    return changed


def work(params: Mapping[str, Any], check_mode: bool, runner: Runner, root: Path = ROOT) -> dict[str, Any]:
    """Do what the options ask for."""
    changed = not check_mode and change(params, runner, root)
    rotation = read_rotation(root)
    since = text_of(stage_mark(rotation, progress.DISTRUST if rotation["at_once"] else progress.ISSUE, root)) if rotation else ""
    return {"changed": changed, "since": since, "kubeconfigs": files.dependent_kubeconfigs(rotation, root) if rotation else []}


def main() -> None:
    """Entry point."""
    module = SilentModule(
        argument_spec={
            "cluster_configuration": {"type": "dict", "default": {}},
            "init_configuration": {"type": "dict", "default": {}},
            "stage": {"type": "str", "choices": [*progress.STAGES, END], "default": progress.BEFORE},
            "publish": {"type": "bool", "default": False},
            "record": {"type": "dict"},
            "pairs": {"type": "dict", "default": {}, "no_log": True},
            "kubelet_client": {"type": "str", "default": "", "no_log": True},
        },
        supports_check_mode=True,
    )
    answer(module, work, KubectlError, NoControlPlane, NotUp, Refused)


if __name__ == "__main__":
    main()
