# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The image of calico-node, read from the manifest that the role's scenario applies."""

from __future__ import annotations

import json
from pathlib import Path

import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.steps import calico_info

MANIFEST = Path(__file__).parents[4] / "molecule/calico/files/calico.yaml"


def image(*answers):
    left = list(answers)
    return calico_info.node_image(Kubectl("admin.conf", Deadline(60), lambda *_arguments: left.pop(0), sleep=lambda _seconds: None))


def test_the_image_is_read_after_a_restart_of_the_api_server():
    (daemon,) = [one for one in yaml.safe_load_all(MANIFEST.read_text()) if one and one["kind"] == "DaemonSet"]
    assert image(Result(1, "", "connection refused"), Result(0, json.dumps(daemon), "")).endswith("/agnhost:2.66.1")


def test_a_cluster_without_calico_and_one_that_does_not_exist_yet(run_module, tmp_path):
    assert image(Result(0, "", "")) == run_module("_addons.calico_info", kubeconfig=str(tmp_path / "admin.conf"))["image"] == ""
