# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An etcd member gets another image, and its old one back when it does not run."""

from __future__ import annotations

import contextlib

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import kubelet_server, static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ETCD_MANIFEST, image
from ansible_collections.quorum.kubeadm.plugins.modules import etcd_upgrade

WANTED = {"image": "registry.k8s.io/etcd:3.6.11-0", "timeout": 1}


class Kubelet:
    """Starts a new process for each manifest, of which some images never become ready."""

    def __init__(self, root, monkeypatch):
        self.root, self.manifest, self.broken, self.waits, self.pid = root, root / ETCD_MANIFEST, [], [], 100
        self.old = self.manifest.read_text()
        monkeypatch.setattr(static_pods, "processes", lambda component, root: [static_pods.Process(self.pid, 0.0, [])])
        monkeypatch.setattr(static_pods, "wait_up", self.wait_up)
        monkeypatch.setattr(kubelet_server, "elsewhere", lambda *arguments, when: contextlib.nullcontext())

    def wait_up(self, component, gone, timeout, root):
        self.waits.append(gone)
        self.pid += 1
        if image(self.manifest.read_text()) in self.broken:
            raise static_pods.NotUp("etcd keeps exiting")

    def upgrade(self, check_mode=False):
        return etcd_upgrade.upgrade(WANTED, check_mode, None, self.root)


@pytest.fixture(name="kubelet")
def fixture_kubelet(node, monkeypatch):
    return Kubelet(node("control_plane"), monkeypatch)


def test_only_the_image_changes_and_only_once(kubelet):
    assert kubelet.upgrade()["changed"] and not kubelet.upgrade()["changed"]
    changed = [new.strip() for old, new in zip(kubelet.old.splitlines(), kubelet.manifest.read_text().splitlines()) if old != new]
    assert changed == [f"image: {WANTED['image']}"]
    assert kubelet.waits == [[100], []]


@pytest.mark.parametrize("edit", ["", "# mine\n"], ids=["unedited", "edited"])
def test_the_new_manifest_counts_as_edited_only_if_the_old_one_did(kubelet, edit):
    kubelet.manifest.unlink()
    with backups.recording([kubelet.manifest]):
        kubelet.manifest.write_text(kubelet.old)
    kubelet.manifest.write_text(kubelet.old + edit)
    kubelet.upgrade()
    assert backups.is_unedited(str(kubelet.manifest), kubelet.manifest.read_bytes()) == (not edit)


def test_check_mode_shows_it(kubelet):
    assert kubelet.upgrade(check_mode=True)["diff"]["after"] == f"etcd: {WANTED['image']}\n"
    assert kubelet.manifest.read_text() == kubelet.old and not kubelet.waits


@pytest.mark.parametrize("restored", [True, False])
def test_a_member_that_does_not_run_gets_its_old_image(kubelet, restored):
    kubelet.broken = [WANTED["image"], *([] if restored else [image(kubelet.old)])]
    with pytest.raises(etcd_upgrade.Failed, match="etcd keeps exiting") as stopped:
        kubelet.upgrade()
    assert stopped.value.returned == {"restored": restored}
    assert kubelet.manifest.read_text() == kubelet.old and kubelet.waits == [[100], [101]]


def test_a_worker_has_no_member(node):
    with pytest.raises(Refused, match="runs no etcd member"):
        etcd_upgrade.upgrade(WANTED, False, None, node("worker"))
