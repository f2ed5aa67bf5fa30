# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A deleted namespace or object comes back into a cluster in use, which loses nothing else."""

from __future__ import annotations

import json

import pytest
from harness import apply, checks, client, shop, steps
from harness.commands import ROOT, export
from harness.inventory import load
from harness.machines import CP1, W1
from harness.shop import IN_SHOP
from harness.steps import needs

SMALL = (CP1, W1)
MEASURE = "tests/long/files/measure.yml"
pytestmark = needs(steps.INPUTS, SMALL)


@pytest.fixture(autouse=True)
def applications(cluster):
    steps.run_applications()
    shop.create()
    shop.take_snapshot()


def test_a_namespace_comes_back_with_its_data(cluster):
    address = client.get("service/stock", IN_SHOP)["spec"]["clusterIP"]
    shop.delete()
    client.kubectl("create", "configmap", "other-work")
    # The newest backup lacks the namespace.
    shop.take_snapshot()
    cluster.run("undelete", "--check", undelete="shop").says("create +Secret clerk-token, db", "left out +Job migrate: it had finished")
    assert "shop" not in client.names("namespaces")

    measured = {**apply.MEASURED, "measured_ca_certificate": CP1.read("/etc/kubernetes/pki/ca.crt")}
    cluster.run(MEASURE, step="start", **measured)
    verbose = ("ansible-playbook", "quorum.kubeadm.undelete", "-i", cluster.inventory.path, "-vvv", "-e", "undelete=shop")
    run = cluster.start_command("undelete", *verbose).succeeds().says("bind +PersistentVolumeClaim data-stock-0: to its volume shop-stock")
    totals = checks.totals(cluster.run(MEASURE, step="stop", **measured))
    assert [(one.reads.failed, one.writes.failed, one.service.failed) for one in totals] == [(0, 0, 0)]
    shop.assert_works()
    assert shop.PASSWORD not in run.output and client.get("secret/db", IN_SHOP)["data"]["password"] not in run.output
    assert client.names("jobs", IN_SHOP) == []
    assert client.get("service/stock", IN_SHOP)["spec"]["clusterIP"] == address
    assert "token" in client.get("secret/clerk-token", IN_SHOP)["data"]
    client.kubectl("delete", "configmap", "other-work")
    # The former field manager has no conflict.
    shop.apply(shop.MANIFESTS.partition("---\napiVersion: batch/v1\nkind: Job")[0].replace("0 0 29 2", "0 1 29 2"))
    checks.assert_changed_nothing(cluster.run("undelete", undelete="shop").says("differs +CronJob report: spec.schedule"))
    shop.assert_nothing_is_left()
    steps.assert_works(SMALL)


def test_one_secret_comes_back_and_is_replaced_only_if_asked(cluster, tmp_path):
    words = {"undelete": "secret/db", "undelete_namespace": "shop"}
    client.kubectl("delete", "secret/db", IN_SHOP)
    cluster.run("undelete", **words, undelete_to=tmp_path / "files")
    assert "db" not in client.names("secrets", IN_SHOP)
    assert list(load(tmp_path / "files/shop/secrets/db.yaml")["data"]) == ["password"]
    cluster.run("undelete", **words)
    assert shop.password() == shop.PASSWORD

    client.kubectl("patch", "secret/db", IN_SHOP, "--patch", json.dumps({"stringData": {"password": "overwritten"}}))
    cluster.run("undelete", **words, undelete_replace="yes").says("replace +Secret db: data.password")
    assert shop.password() == shop.PASSWORD
    cluster.fails("undelete", undelete="secret/bd", undelete_namespace="shop").says(r"none of the \d+ backups .* has secrets/bd in the namespace shop")


def test_it_reads_an_archive_of_an_earlier_release(cluster, vault, tmp_path):
    cluster.use(export("81131ce6", tmp_path / "release"))
    cluster.run("snapshot", vault, cluster_snapshot_directory=tmp_path / "archives")
    cluster.use(ROOT)
    shop.delete()
    client.kubectl("delete", "crd/baskets.shop.example.org", "pv/shop-stock")
    cluster.run("undelete", vault, undelete="shop", undelete_from=next(tmp_path.glob("archives/*.tar"))).says("which was deleted but retained")
    shop.assert_works()
