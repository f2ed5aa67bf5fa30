# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""On one small cluster from packages: a patch release is rolled back, other playbooks run during a trial, and a trial ends without its API server.

files/publish.py says what the earlier patch release is made of.
"""

from __future__ import annotations

import re
import shutil
import ssl

import pytest
from harness import by_hand, client, machines, packages, repair, trial
from harness.checks import assert_changed_nothing, assert_healthy
from harness.inventory import PREVIOUS_VERSION, VERSION, load
from harness.kills import kill_everything
from harness.machines import CP1, W1
from harness.packages import EARLIER_PATCH
from harness.waiting import in_parallel, wait_for

NODES = (CP1, W1)
APPLICATION = ("deployment", "application", "--image=registry.k8s.io/e2e-test-images/agnhost:2.66.1", "--", "/agnhost", "pause")


def archives(cluster):
    return cluster.logs.parent / "archives"


@pytest.fixture
def cluster(lab, bare_cluster):
    if lab.must_build(__name__):
        lab.clear()
        shutil.rmtree(archives(bare_cluster), ignore_errors=True)
        published = packages.publish()
        machines.create(*NODES, packages.SERVER)
        packages.serve(published)
        in_parallel(packages.prepare, NODES)
    lab.inventory.reset({**trial.inputs(trial.has_flag(NODES)), **packages.inputs()}, NODES)
    if not CP1.exists("/root/built"):
        trial.ask_for(bare_cluster, EARLIER_PATCH)
        bare_cluster.run("site")
        client.wait_for_pods()
        CP1.write("/root/built", "")
    return bare_cluster


def provide_later_patch(cluster):
    trial.ask_for(cluster, PREVIOUS_VERSION)
    if EARLIER_PATCH in client.kubelet_versions().values():
        client.kubectl("delete", "deployment/application", "--ignore-not-found")
        cluster.run("upgrade")


@pytest.fixture
def old(cluster):
    """The patch release that the first tests have left. A trial begins at either, which saves an upgrade."""
    version = CP1.run("kubelet", "--version").split()[-1].removeprefix("v")
    assert version in (EARLIER_PATCH, PREVIOUS_VERSION)
    return version


@pytest.fixture
def tried(cluster):
    """The cluster on trial, with the new version in its inventory."""
    trial.provide(cluster, NODES)
    return cluster


def run_application():
    if "application" not in client.names("deployments"):
        client.kubectl("create", *APPLICATION)
    client.kubectl("rollout", "status", "deployment/application", "--timeout=120s", "--request-timeout=0")


def assert_packages(version):
    for node in NODES:
        found = node.run("dpkg-query", "--show", "--showformat=${db:Status-Want} ${Version}\n", "kubeadm", "kubectl", "kubelet")
        assert found.splitlines() == [f"hold {version}-1.1"] * 3, node


def manifests():
    return CP1.shell(f"sha256sum {trial.MANIFESTS}/*")


def test_a1_after_a_patch_upgrade_the_inventory_must_name_the_earlier_release(cluster):
    provide_later_patch(cluster)
    cluster.refuses("rollback").says(re.escape(EARLIER_PATCH))
    trial.assert_runs(NODES, PREVIOUS_VERSION)


def test_a2_a_patch_release_is_rolled_back_without_a_drain(cluster):
    # A rollback that has failed is continued.
    if not client.lease_holder():
        provide_later_patch(cluster)
    run_application()
    trial.ask_for(cluster, EARLIER_PATCH)
    with trial.no_container_restarted([W1]):
        cluster.run("rollback")
        trial.assert_runs(NODES, EARLIER_PATCH)
    assert_packages(EARLIER_PATCH)


def test_b1_a_trial_pulls_images_and_leaves_the_packages(cluster, old):
    run_application()
    trial.prepare(cluster, NODES)
    before = manifests()
    cluster.run(*trial.BEGIN, "--check")
    assert manifests() == before
    with trial.no_container_restarted([W1]):
        cluster.run(*trial.BEGIN)
        trial.assert_on_trial(NODES, old)
    assert_packages(old)


def test_b2_a_second_run_and_a_checked_rollback_change_nothing(tried):
    before = manifests()
    assert_changed_nothing(tried.run(*trial.BEGIN))
    tried.run("rollback", "--check")
    assert manifests() == before


def test_c1_adopt_writes_the_old_version(tried, vault, tmp_path, old):
    by_hand.start_adopt(tried, tmp_path / "adopted", vault).succeeds().says(trial.NAMED)
    inputs = load(tmp_path / "adopted/group_vars/all/cluster.yml")
    assert inputs["cluster_kubernetes_version"] == old
    assert re.findall(f"emulated-version|{trial.LABEL}", str(inputs)) == []


def test_c2_renew_certificates_keeps_the_trial(tried, old):
    before = ssl.get_server_certificate((CP1.address, 6443), timeout=60)
    tried.run("renew_certificates", renew_all="yes")
    trial.assert_on_trial(NODES, old)
    assert ssl.get_server_certificate((CP1.address, 6443), timeout=60) != before


def test_c3_reconfigure_keeps_the_trial(tried, old):
    flag = not trial.has_flag(NODES)
    tried.inventory.update(cluster_kubeadm_config=trial.inputs(flag)["cluster_kubeadm_config"])
    trial.forget_manifests(NODES)
    tried.run("reconfigure")
    trial.assert_on_trial(NODES, old)
    assert ("--event-ttl=2h" in "".join(CP1.running("kube-apiserver"))) == flag


def test_c4_reboot_keeps_the_trial_with_the_old_version_in_the_inventory(tried, old):
    before = CP1.booted_at()
    trial.ask_for(tried, old)
    tried.run("reboot", "--limit=cp1", reboot_all="yes")
    assert CP1.booted_at() != before
    trial.assert_on_trial(NODES, old)


def test_c5_repair_writes_a_manifest_on_trial(tried, old):
    CP1.run("rm", "--force", f"{trial.MANIFESTS}/kube-scheduler.yaml")
    wait_for("the end of the scheduler", lambda: not CP1.running("kube-scheduler"), seconds=60)
    repair.repaired(tried, "kube-scheduler.yaml is missing")
    trial.assert_on_trial(NODES, old)


def test_c6_a_worker_joins_with_the_old_version(tried, old):
    machines.replace(W1)
    packages.prepare(W1)
    tried.run("site")
    trial.assert_on_trial(NODES, old)
    assert_packages(old)


def test_d1_a_trial_is_rolled_back_while_its_only_api_server_is_down(tried, old):
    # It leaves a Lease, which the first plan cannot read.
    killed = tried.start("rollback")
    killed.wait_for("the Lease", client.lease_holder, pause=0.5)
    kill_everything(killed, NODES)
    missing, manifest = f"{VERSION.rpartition('.')[0]}.99", f"{trial.MANIFESTS}/kube-apiserver.yaml"
    CP1.write("/etc/kubernetes/broken", CP1.read(manifest).replace(f"kube-apiserver:v{VERSION}", f"kube-apiserver:v{missing}"))
    CP1.run("mv", "/etc/kubernetes/broken", manifest)
    wait_for("the end of the API server", lambda: not CP1.running("kube-apiserver"), seconds=120)
    tried.run("rollback")
    trial.assert_rolled_back(NODES, old)


def test_d2_a_second_rollback_changes_nothing(cluster, old):
    trial.ask_for(cluster, VERSION)
    if any(trial.labelled(NODES)) or not CP1.run("crictl", "images").count(f"v{VERSION}"):
        trial.provide(cluster, NODES)
        cluster.run("rollback")
    assert_changed_nothing(cluster.run("rollback"))
    trial.assert_rolled_back(NODES, old)


def take_snapshot(cluster, vault):
    trial.provide(cluster, NODES)
    shutil.rmtree(archives(cluster), ignore_errors=True)
    client.kubectl("delete", "secrets", "before", "after", "--ignore-not-found")
    client.kubectl("create", "secret", "generic", "before")
    cluster.run("snapshot", vault, cluster_snapshot_directory=archives(cluster))
    client.kubectl("delete", "secret", "before")
    client.kubectl("create", "secret", "generic", "after")


def test_e1_a_snapshot_is_taken_during_another_trial(cluster, vault, old):
    take_snapshot(cluster, vault)
    assert len(list(archives(cluster).glob("*.tar"))) == 1
    trial.assert_on_trial(NODES, old)


def test_e2_restore_ends_the_trial(cluster, vault, old):
    if not any(archives(cluster).glob("*.tar")):
        take_snapshot(cluster, vault)
    (archive,) = archives(cluster).glob("*.tar")
    trial.ask_for(cluster, old)
    cluster.run("restore", vault, restore=archive, restore_over="kubernetes")
    assert client.names("secrets") == ["before"]
    trial.assert_runs(NODES, old)
    assert assert_healthy(cluster, NODES).lines(trial.NAMED) == []
    archive.unlink()
