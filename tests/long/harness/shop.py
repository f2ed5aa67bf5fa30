# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A namespace to delete and to undelete."""

from __future__ import annotations

import base64
import json
import urllib.request

from . import client
from .commands import FILES
from .machines import CP1, W1
from .waiting import wait_for

IN_SHOP = "--namespace=shop"
PASSWORD, STOCK = "planted-in-the-shop-91c2", "17 umbrellas\n"
MANIFESTS = (FILES / "shop.yaml").read_text().replace("@NODE@", W1.name)


def apply(text):
    client.kubectl("apply", "--server-side", "--field-manager=gitops", "--filename=-", stdin=text)


def create():
    """The basket owns a ConfigMap, as an operator's custom resource would."""
    if "migrate" in client.names("jobs", IN_SHOP):
        return
    W1.write("/var/lib/shop/rows", STOCK)
    apply(MANIFESTS)
    client.kubectl("wait", "--for=condition=Established", "crd/baskets.shop.example.org")
    apply(json.dumps({"apiVersion": "shop.example.org/v1", "kind": "Basket", "metadata": {"name": "first", "namespace": "shop"}, "spec": {"items": 3}}))
    owner = {"apiVersion": "shop.example.org/v1", "kind": "Basket", "name": "first", "uid": uid("basket/first"), "controller": True}
    apply(json.dumps({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "receipt", "namespace": "shop", "ownerReferences": [owner]}}))
    client.kubectl("wait", "--for=condition=Complete", "job/migrate", IN_SHOP, "--timeout=120s", "--request-timeout=0")
    assert_works()


def delete():
    client.kubectl("delete", "namespace", "shop", "--timeout=180s", "--request-timeout=0", seconds=200)


def uid(name):
    return client.get(name, IN_SHOP)["metadata"]["uid"]


def password():
    return base64.b64decode(client.get("secret/db", IN_SHOP)["data"]["password"]).decode()


def take_snapshot(machine=CP1):
    """As the timer does; returns what it has logged."""
    machine.run("systemctl", "start", "quorum-etcd-snapshots", seconds=600)
    return machine.run("journalctl", "--unit=quorum-etcd-snapshots", "--output=cat", "--lines=12")


def _answer():
    try:
        return urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://{W1.address}:30099/data/rows", timeout=3).read().decode()
    except OSError as error:
        return str(error)


def assert_works():
    wait_for("the shop's answer", _answer, accept=lambda text: text == STOCK, seconds=120)
    client.kubectl("rollout", "status", "deployment/web", IN_SHOP, "--timeout=120s", "--request-timeout=0")
    assert password() == PASSWORD
    assert client.kubectl("auth", "can-i", "get", "configmaps", IN_SHOP, "--as=system:serviceaccount:shop:clerk").strip() == "yes"
    assert (client.names("cronjobs", IN_SHOP), client.get("basket/first", IN_SHOP)["spec"]) == (["report"], {"items": 3})
    assert [owner["uid"] for owner in client.get("configmap/receipt", IN_SHOP)["metadata"]["ownerReferences"]] == [uid("basket/first")]


def assert_nothing_is_left(machine=CP1):
    """Of a sandbox."""
    assert not machine.has_process("name=sandbox|[t]oken-auth-file=/proc")
    assert "quorum.kubeadm." not in machine.read("/proc/mounts")
