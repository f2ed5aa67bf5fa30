# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Snapshots of upgrades stay bounded, and every way back stays open."""

from __future__ import annotations

import itertools
from pathlib import Path

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import etcd_snapshot, upgrade_snapshots
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_MANIFEST
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.old_manifests import OLD_MANIFESTS
from ansible_collections.quorum.kubeadm.plugins.module_utils._upgrade import emulation

ROOT = Path(__file__).parents[4]
MANIFEST = (ROOT / "tests/unit/fixtures/node/kube-apiserver.yaml").read_text(encoding="utf-8")
DAYS = itertools.count(20260101)


def take(root, *names):
    """Return the names that are left."""
    for name in names:
        path = root / f"{name}-{next(DAYS)}T120000Z.db"
        path.touch()
        for old in upgrade_snapshots.outdated(path, 2, root):
            old.unlink()
    return [path.name.rpartition("-")[0] for path in sorted(root.glob("*Z.db"), key=lambda path: path.name.rpartition("-")[2])]


def write(path, text):
    path.parent.mkdir(parents=True)
    path.write_text(text)


def test_years_of_upgrades_leave_few(tmp_path):
    for minor, patch in itertools.product(range(33, 38), range(1, 12)):
        assert len(take(tmp_path, f"before-1.{minor}.{patch}", f"during-1.{minor}.{patch}")) <= 6
    assert take(tmp_path) == ["before-1.37.1", "before-1.37.10", "during-1.37.10", "before-1.37.11", "during-1.37.11"]


def test_a_trial_leaves_the_way_back_from_the_present_minor_version(tmp_path):
    left = take(tmp_path, "before-1.35.4", "before-1.36.1", "before-1.36.2", "before-1.36.5", "before-trial-1.37.2")
    assert left == ["before-1.36.1", "before-1.36.5", "before-trial-1.37.2"]


def test_an_unfinished_upgrade_and_a_rollback_delete_nothing(tmp_path):
    names = ["before-1.37.1", "before-1.37.5", "during-1.37.5", "before-rollback-1.37.4", "before-rollback-1.37.3", "during-1.37.2"]
    assert take(tmp_path, *names) == names


@pytest.mark.parametrize("is_open", [True, False])
def test_that_of_a_trial_stays_while_it_is_open(tmp_path, is_open):
    write(tmp_path / API_SERVER_MANIFEST, emulation.applied(MANIFEST, emulation.Emulation("1.36.5", "1.37.1") if is_open else None))
    assert ("before-trial-1.37.1" in take(tmp_path, "before-trial-1.37.1", "before-1.37.2", "before-1.37.3")) == is_open


def test_the_one_that_rollback_names_stays_after_a_restore_of_the_old_minor_version(tmp_path):
    write(tmp_path / OLD_MANIFESTS / "1.37.4/kube-apiserver.yaml", MANIFEST.replace(f":v{emulation.version(MANIFEST)}", ":v1.36.5"))
    assert "before-1.37.4" in take(tmp_path, *(f"before-1.37.{patch}" for patch in (1, 4, 5, 6, 7)))


def test_the_owners_files_stay(tmp_path):
    own = ["before-1.30.1-keep.db", "before-1.37.3-keep.db", "before-migration-20200101T000000Z.db", "timer-20200101T000000Z.db"]
    own += ["before-1.30.1-20200101T000000Z.db.saved"]
    for name in (*own, ".before-1.30.1-20200101T000000Z.db.partial"):
        (tmp_path / name).touch()
    take(tmp_path, "before-1.37.1", "before-1.37.2", "before-1.37.3")
    assert [name for name in own if not (tmp_path / name).exists()] == [] and not list(tmp_path.glob(".*"))
    assert [path.name[-4:] for path in etcd_snapshot.surplus(tmp_path, "before-1.37.3-", 0, etcd_snapshot.TIME)] == ["Z.db"]


@pytest.mark.parametrize("procedure", ["upgrade", "trial"])
def test_the_playbooks_ask_for_it(procedure):
    tasks = yaml.safe_load((ROOT / f"playbooks/tasks/{procedure}/prepare.yml").read_text(encoding="utf-8"))
    assert [task["quorum.kubeadm.etcd_snapshot"]["keep_versions"] for task in tasks if "quorum.kubeadm.etcd_snapshot" in task] == [2]
