# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The collection as its users get it: installed into an empty home, and run by its name in a directory that has nothing but an inventory."""

from __future__ import annotations

import shutil
import sys
import tarfile

import pytest
from harness.checks import assert_changed_nothing, assert_version
from harness.commands import ROOT, command, report
from harness.inventory import VERSION, Inventory
from harness.machines import CONTROL_PLANES, W1
from harness.runs import tail

NODES = (*CONTROL_PLANES, W1)


def clone_with_a_vault(work):
    """Of the last commit, with a user's inventory in it."""
    clone = work / "kubeadm"
    command("git", "clone", "--quiet", ROOT, clone)
    shutil.copytree(clone / "inventories/onprem", clone / "inventories/mine")
    vault = clone / "inventories/mine/group_vars/all/vault.yml"
    vault.parent.mkdir(parents=True)
    vault.write_text("vault_statistics_password: not-to-be-shipped\n")
    (work / "password").write_text("not-a-secret\n")
    command("ansible-vault", "encrypt", f"--vault-password-file={work / 'password'}", vault)
    return clone


def tarball(clone):
    command(sys.executable, "tests/build_collection.py", clone.parent, cwd=clone)
    (built,) = clone.parent.glob("quorum-kubeadm-*.tar.gz")
    with tarfile.open(built) as archive:
        assert sorted(member.name for member in archive if not member.isdir()) == (clone / "tests/tarball.txt").read_text().splitlines()
    return built


def install(cluster, work):
    """From now on the playbooks are those of the installed collection, and the clone is gone."""
    clone = clone_with_a_vault(work)
    home, directory = work / "home", work / "cluster"
    home.mkdir()
    directory.mkdir()
    del cluster.environment["ANSIBLE_COLLECTIONS_PATH"]
    cluster.environment["HOME"] = str(home)
    cluster.directory, cluster.playbooks = work, "quorum.kubeadm.{}"
    cluster.start_command("install", "ansible-galaxy", "collection", "install", "--offline", tarball(clone)).succeeds()
    installed = home / ".ansible/collections/ansible_collections/quorum/kubeadm"
    assert sorted(path.name for path in (installed / "inventories").iterdir()) == ["aws", "cloud", "onprem"]

    # The harness reads the short output and the result file. All else is as without an ansible.cfg.
    (directory / "ansible.cfg").write_text("[defaults]\nstdout_callback = quorum.kubeadm.terminal\ncallbacks_enabled = quorum.kubeadm.result_file\n")
    shutil.rmtree(clone)
    cluster.directory, cluster.inventory = directory, Inventory(directory / "inventories/mine")
    cluster.inventory.reset(nodes=NODES)


@pytest.mark.needs(nodes=NODES, built=False)
def test_from_the_tarball_it_builds_and_verifies_a_cluster(cluster, tmp_path):
    install(cluster, tmp_path)
    cluster.run("site", "--check", "--diff")
    cluster.run("site")
    assert_version(VERSION, NODES)
    assert_changed_nothing(cluster.run("site"))
    assert_changed_nothing(cluster.run("site", "--check", "--diff"))
    cluster.refuses("site", cluster_endpoint_address="198.18.64.300")
    cluster.run("verify")
    for run in cluster.runs:
        report(f"{run} has {len(run.output.splitlines())} lines, and ends with:", *tail(run.output, 3).splitlines())
        assert run.lines("lab-only|not-to-be-shipped") == []
