# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No key and no node goes while something depends on it."""

from __future__ import annotations

import base64
import json
import re

from harness import client, in_use
from harness.machines import CONTROL_PLANES, CP1

SECOND = {"name": "second", "secret": base64.b64encode(b"not a secret: the lab's next key").decode()}
NAMESPACE = json.dumps({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "gone", "labels": {"team": "lab"}}})
WIDGET = b"/registry/example.org/widgets/left"


def orphan_a_secret():
    if "gone/left" not in client.stored_secrets():
        client.kubectl("apply", "--filename=-", stdin=NAMESPACE)
        CP1.shell("export KUBECONFIG=/etc/kubernetes/admin.conf\n" + in_use.case("orphan_secret.sh").replace("kubectl create namespace gone\n", ""))


def keys_in_etcd():
    return {value.split(b":")[4].decode() for value in client.stored_secrets().values()}


def keys_of_api_servers():
    return {tuple(re.findall(r'"name": "(\w+)"', machine.shell("cat /etc/kubernetes/*/encryption.json"))) for machine in CONTROL_PLANES}


@in_use.NEEDS
def test_a_key_stays_while_etcd_has_an_object_that_needs_it(cluster):
    in_use.furnish()
    orphan_a_secret()
    before, widget = keys_of_api_servers(), {"key": base64.b64encode(WIDGET).decode()}
    cluster.inventory.update(cluster_encryption_keys=[SECOND, in_use.KEY])
    try:
        cluster.fails("rotate_encryption_key").says("/namespaces/gone/secrets/left", "kubectl .*create namespace gone")
        assert keys_of_api_servers() == before

        # As if its CustomResourceDefinition had been removed by force: only etcd shows it.
        client.etcd("kv/put", {**widget, "value": base64.b64encode(client.stored_secrets()["gone/left"]).decode()})
        client.kubectl("apply", "--filename=-", stdin=NAMESPACE)
        cluster.fails("rotate_encryption_key").says(f"no key was removed.* secretbox first: {WIDGET.decode()}")
        assert (keys_of_api_servers(), keys_in_etcd()) == ({("second", "first")}, {"second"})
    finally:
        client.etcd("kv/deleterange", widget)
        with in_use.applied(NAMESPACE):
            client.kubectl("--namespace=gone", "patch", "secret", "left", "--type=merge", '--patch={"metadata":{"finalizers":null}}')
        cluster.inventory.update(cluster_encryption_keys=[in_use.KEY, SECOND])
        back = cluster.run("rotate_encryption_key")
        cluster.inventory.update(cluster_encryption_keys=[in_use.KEY])
    back.says("Delete second from cluster_encryption_keys")
    assert (keys_of_api_servers(), keys_in_etcd()) == ({("first",)}, {"first"})


@in_use.NEEDS
def test_a_node_with_a_local_volume_leaves_only_with_consent(cluster):
    in_use.furnish()
    named = r"ledger \(claim default/data-ledger-0, /var/lib/ledger\)"
    cluster.refuses("remove_node", "--check", remove="w2").says(f"w2: .*{named}.*-e abandon_local_volumes=yes")
    cluster.run("remove_node", "--check", remove="w2", abandon_local_volumes="yes").says("The cluster loses the local volumes of w2")


@in_use.NEEDS
def test_the_host_that_is_the_endpoint_is_not_removed(cluster):
    """The plan takes the endpoint from kubeadm-config, so only that is changed."""

    def store(text):
        client.kubectl("--namespace=kube-system", "patch", "configmap", "kubeadm-config", "--patch", json.dumps({"data": {"ClusterConfiguration": text}}))

    stored = client.get("--namespace=kube-system", "configmap", "kubeadm-config")["data"]["ClusterConfiguration"]
    inputs = {"cluster_endpoint_type": "external", "cluster_endpoint_name": CP1.address, "cluster_endpoint_address": ""}
    store(re.sub("controlPlaneEndpoint: .*", f"controlPlaneEndpoint: {CP1.address}:6443", stored))
    try:
        cluster.refuses("remove_node", "--check", remove="cp1", **inputs).says(f"cp1: the endpoint {CP1.address}:6443 .*quorum.kubeadm.change_endpoint")
        cluster.run("renew_certificates", "--check", "--limit=cp1", renew_all="yes", **inputs).says("Downtime: cp1 is the endpoint")
    finally:
        store(stored)
