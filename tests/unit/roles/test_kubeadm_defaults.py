# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The defaults of the kubeadm roles make documents by themselves, and change no document that a play gives."""

from __future__ import annotations

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template

from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_options import init_params, join_params

from builders.task_files import ROOT

SOCKET = "unix:///run/containerd/containerd.sock"
RELEASED = {
    "kubeadm_init": {
        "bind_port": 6443,
        "cluster_name": "kubernetes",
        "dns_domain": "cluster.local",
        "pod_subnets": ["10.244.0.0/16"],
        "service_subnets": ["10.96.0.0/12"],
        "shutdown_delay": "5s",
        "cri_socket": SOCKET,
    },
    "control_plane_join": {"bind_port": 6443, "cri_socket": SOCKET},
    "worker_join": {"cri_socket": SOCKET},
}
NODE = {"nodeRegistration": {"criSocket": "unix:///run/crio/crio.sock"}}


def defaults(role, **given):
    written = yaml.safe_load((ROOT / "roles" / role / "defaults/main.yml").read_text(encoding="utf-8"))
    templar = Templar(loader=DataLoader(), variables={**written, **{f"{role}_{name}": value for name, value in given.items()}})
    return {name: templar.template(trust_as_template(written[f"{role}_{name}"])) for name in RELEASED[role]}


@pytest.mark.parametrize("role", RELEASED)
def test_without_documents(role):
    assert defaults(role) == RELEASED[role]


def test_the_documents_of_init_stay_as_they_are():
    cluster, node = {"clusterName": "ours"}, {**NODE, "localAPIEndpoint": {"bindPort": 7443}}
    options = defaults("kubeadm_init", cluster_configuration=cluster, configuration=node)
    params = init_params({**options, "cluster_configuration": cluster, "init_configuration": node})
    assert (params["cluster_configuration"], params["init_configuration"]) == (cluster, node)


@pytest.mark.parametrize("role", ["control_plane_join", "worker_join"])
def test_the_document_of_join_stays_as_it_is(role):
    assert join_params({**defaults(role, configuration=NODE), "configuration": NODE, "control_plane": role != "worker_join"})["configuration"] == NODE
