# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How the services on a host tell that its files are another machine's."""

from __future__ import annotations

from pathlib import Path
from unittest.mock import Mock

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.uploads import uploader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint import handover
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import STANDALONE_KUBELET
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import node_ip
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ETCD_MANIFEST

from builders.machines import lay_out

OWN = {"192.0.2.21", "2001:db8::21"}


def kubelet(address: str) -> dict[str, str]:
    return {"var/lib/kubelet/kubeadm-flags.env": f'KUBELET_KUBEADM_ARGS="--node-ip={address}"\n'}


def etcd_host(address: str) -> dict[str, str]:
    return {STANDALONE_KUBELET: "", ETCD_MANIFEST: f"    - --initial-advertise-peer-urls=https://{address}:2380\n"}


@pytest.mark.parametrize(
    ("files", "own", "lacking"),
    [
        (kubelet("192.0.2.22"), OWN, "192.0.2.22"),
        (etcd_host("[2001:db8::22]"), OWN, "2001:db8::22"),
        (kubelet("2001:DB8:0::21,192.0.2.21"), OWN, None),
        (kubelet("::"), OWN, None),
        (kubelet("0.0.0.0"), OWN, None),
        (etcd_host("etcd1.example.org"), OWN, None),
        ({}, OWN, None),
        (kubelet("192.0.2.22"), set(), None),
    ],
)
def test_only_an_address_that_is_known_to_be_lacking_counts(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, files: dict[str, str], own: set[str], lacking: str | None
) -> None:
    monkeypatch.setattr(handover, "addresses", lambda _run: own)
    assert node_ip.lacking_address(lay_out(tmp_path, files), Mock()) == lacking


def test_a_clone_uploads_nothing(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(handover, "addresses", lambda _run: OWN)
    with pytest.raises(Refused, match="does not have 192.0.2.22"):
        uploader.upload({}, lay_out(tmp_path, kubelet("192.0.2.22")))
