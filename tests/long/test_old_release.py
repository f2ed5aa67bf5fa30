# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clusters of earlier releases are taken over without a restart, with what those have left unfinished, uploaded and bundled."""

from __future__ import annotations

import pytest
import yaml
from harness import bundles, checks, client, machines, own_ca, rotation, services, trial
from harness.commands import ROOT, command, export
from harness.inventory import PREVIOUS, PREVIOUS_VERSION
from harness.machines import CONTROL_PLANES, CP1, ETCD1, W1

RELEASE = "c8901692"
NODES = (*CONTROL_PLANES, W1)
SMALL = (CP1, W1)


@pytest.mark.needs(nodes=NODES, built=False)
def test_it_is_taken_over_without_a_restart_then_upgraded_and_restored(cluster, vault, tmp_path):
    cluster.build_with(export(RELEASE, tmp_path / "release"), PREVIOUS, NODES)
    client.wait_for_pods()
    client.kubectl("create", "configmap", "before", "--from-literal=word=kept")
    cluster.run("snapshot", vault, cluster_snapshot_directory=tmp_path / "archives")
    (archive,) = tmp_path.glob("archives/*.tar")
    client.kubectl("create", "configmap", "after")

    before = {node: node.process_ids() for node in NODES}
    cluster.use(ROOT)
    cluster.run("site", "--diff")
    checks.assert_converged(cluster, NODES)
    assert {node: node.process_ids() for node in NODES} == before

    cluster.inventory.describe({})
    checks.assert_no_request_lost(cluster.run("upgrade"))
    checks.assert_upgraded(cluster, NODES)

    cluster.inventory.describe(PREVIOUS)
    cluster.run("restore", vault, restore=archive, restore_over="kubernetes")
    checks.assert_version(PREVIOUS_VERSION, NODES)
    assert client.get("configmap", "before")["data"] == {"word": "kept"}
    assert "after" not in client.names("configmaps")
    checks.assert_healthy(cluster, NODES)


def heartbeats():
    """The timeout of each kubelet, and whether the worker's script watches for it."""
    timeouts = {yaml.safe_load(node.read("/var/lib/kubelet/config.yaml"))["nodeStatusUpdateFrequency"] for node in (CP1, W1)}
    return timeouts, W1.has_process("journalctl --follow")


@pytest.mark.needs(nodes=(CP1, W1), built=False)
def test_the_heartbeats_of_0_23_0_stay_until_reconfigure(cluster, tmp_path):
    nodes = (CP1, W1)
    cluster.build_with(export("9303be8c", tmp_path / "release"), {"cluster_node_loss_budget": 20}, nodes)
    client.wait_for_pods()

    before = {node: node.process_ids() for node in nodes}
    cluster.use(ROOT)
    cluster.run("site")
    assert {node: node.process_ids() for node in nodes} == before
    assert heartbeats() == ({"0s"}, False)
    cluster.run("reconfigure")
    assert heartbeats() == ({"6s"}, True)
    checks.assert_converged(cluster, nodes)


def assert_is_taken_over(cluster, hosts=SMALL):
    client.wait_for_pods()
    before = {host: host.process_ids() for host in hosts}
    cluster.use(ROOT)
    cluster.run("site")
    assert {host: host.process_ids() for host in hosts} == before
    checks.assert_changed_nothing(cluster.run("site"))
    # What the earlier release has configured otherwise is drift, which is a warning.
    assert cluster.run("verify").lines("^✗") == []


@pytest.mark.needs(nodes=(*SMALL, ETCD1), built=False)
def test_a_dedicated_etcd_is_taken_over(cluster, tmp_path):
    cluster.build_with(export("eac1e401", tmp_path / "release"), {"cluster_etcd_topology": "dedicated"}, (*SMALL, ETCD1))
    assert_is_taken_over(cluster, (*SMALL, ETCD1))


@pytest.mark.needs(nodes=SMALL, built=False)
def test_a_trial_is_rolled_back_and_the_renewal_timer_taken_over(cluster, tmp_path):
    cluster.build_with(export("fd86cc63", tmp_path / "release"), {**PREVIOUS, "cluster_renewal_schedule": "daily"}, SMALL)
    trial.provide(cluster, SMALL)
    assert trial.labelled(SMALL) == [3]
    cluster.use(ROOT)
    trial.ask_for(cluster, PREVIOUS_VERSION)
    cluster.run("rollback")
    trial.assert_rolled_back(SMALL)
    assert_is_taken_over(cluster)
    CP1.run("systemctl", "start", "quorum-renewal.service")


@pytest.mark.needs(nodes=SMALL, built=False)
def test_a_rotation_is_finished_and_own_cas_are_kept(cluster, tmp_path):
    own_ca.COMPANY.authorities()
    cluster.build_with(export("fd86cc63", tmp_path / "release"), {own_ca.INPUT: {name: own_ca.OWN[name] for name in ("cluster", "etcd")}}, SMALL)
    cluster.run("rotate_ca", rotate="front_proxy", cluster_measure=False)
    new, _old = rotation.trusted(CP1, "front_proxy")
    cluster.use(ROOT)
    cluster.run("rotate_ca", rotate_finish="yes", cluster_measure=False)
    assert rotation.trusted(CP1, "front_proxy") == [new]
    assert_is_taken_over(cluster)
    for name in ("cluster", "etcd"):
        assert rotation.trusted(CP1, name) == rotation.blocks(own_ca.COMPANY.intermediate(name).certificate.read_text())


@pytest.mark.needs(nodes=SMALL, built=False)
def test_an_uploaded_archive_is_restored_from_an_earlier_bundle(cluster, tmp_path):
    services.start_s3()
    command("age-keygen", "-o", tmp_path / "key")
    inputs = {
        "cluster_snapshot_schedule": "yearly",
        "cluster_snapshot_destination": f"s3://{services.BUCKET}/earlier",
        "cluster_snapshot_s3": services.S3,
        "cluster_snapshot_recipients": [command("age-keygen", "-y", tmp_path / "key").strip()],
    }
    cluster.build_with(export("cb6a5ee7", tmp_path / "release"), inputs, SMALL)
    client.kubectl("create", "configmap", "before")
    CP1.run("systemctl", "start", "quorum-snapshot-uploads.service", seconds=600)
    client.kubectl("create", "configmap", "after")

    machines.replace(CP1)
    cluster.use(ROOT)
    cluster.inventory.update(cluster_bundle_path=str(bundles.listed_by(export("9e237d35", tmp_path / "lister"), tmp_path / "bundle")))
    cluster.run("restore", restore="newest", restore_identity=tmp_path / "key")
    assert {"before", "after"} & set(client.names("configmaps")) == {"before"}
    assert len(services.rclone("lsf", f":s3:{services.BUCKET}/earlier").split()) == 1
    cluster.inventory.update(cluster_snapshot_destination=f"s3://{services.BUCKET}/later")
    cluster.run("site")
    assert len(services.rclone("lsf", f":s3:{services.BUCKET}/later").split()) == 1
    checks.assert_idle(SMALL)
