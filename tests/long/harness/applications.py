# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster for real applications: cert-manager's webhook, which fails closed, and PostgreSQL under CloudNativePG."""

from __future__ import annotations

import contextlib
import json

import pytest
import yaml

from . import addons, client
from .commands import FILES, CommandFailed, report
from .inventory import PREVIOUS, PREVIOUS_VERSION, VERSION, image_tag
from .machines import CP1, WORKERS
from .waiting import wait_for

NODES, ADDONS = (CP1, *WORKERS), ("cloudnative-pg", "cert-manager")
BUNDLES = {"cluster_bundle_path": "{{ lab_state }}/bundles/" + addons.bundle(*ADDONS, version="{version}").name}
INPUTS = {**PREVIOUS, **BUNDLES}
UPGRADED = {"cluster_kubernetes_version": VERSION, **BUNDLES}
NEEDS = pytest.mark.needs(INPUTS, nodes=NODES, reusable=True)
NEEDS_UPGRADED = pytest.mark.needs(UPGRADED, nodes=NODES, reusable=True)

NAMESPACES = DATABASE, OPERATOR, WEBHOOK = "database", "cnpg-system", "cert-manager"
VOLUME = "/var/lib/database"
CERT_MANAGER = {
    "name": "cert-manager",
    "namespace": WEBHOOK,
    "chart": "cert-manager",
    "values": {
        "crds": {"enabled": True, "keep": False},
        "webhook": {
            "replicaCount": 2,
            "image": {"pullPolicy": "Never"},
            "securityContext": {"runAsUser": 1000},
            "livenessProbe": {"timeoutSeconds": 5},
            "readinessProbe": {"timeoutSeconds": 5},
        },
        # The lab has no other program of cert-manager.
        "replicaCount": 0,
        "cainjector": {"enabled": False},
        "startupapicheck": {"enabled": False},
        "prometheus": {"enabled": False},
    },
}


def make_bundles():
    """Before the cluster is built. Those that exist stay, as a running cluster may have been made of them."""
    for version in (PREVIOUS_VERSION, VERSION):
        if not addons.bundle(*ADDONS, version=version).is_dir():
            addons.make_bundle(*ADDONS, version=version)


def _manifest(name):
    return (FILES / "applications" / f"{name}.yaml").read_text()


def _apply(what, manifests):
    """Repeated until the CRDs and webhooks that the objects need are served."""
    wait_for(what, lambda: client.kubectl("apply", "--server-side", "--force-conflicts", "--filename=-", stdin=manifests), seconds=180, pause=3)


def _delete(*words, stdin=""):
    client.kubectl("delete", *words, "--ignore-not-found", "--request-timeout=0", "--timeout=240s", stdin=stdin, seconds=300)


def webhook_denies():
    """Raises if the webhook cannot be called."""
    issuer = {"apiVersion": "cert-manager.io/v1", "kind": "Issuer", "metadata": {"name": "of-no-type"}, "spec": {}}
    try:
        client.kubectl("create", "--filename=-", "--dry-run=server", stdin=json.dumps(issuer))
    except CommandFailed as error:
        if '"webhook.cert-manager.io" denied the request' not in str(error):
            raise
        return True
    return False


def install_webhook(cluster):
    """Two replicas without a budget."""
    with contextlib.suppress(CommandFailed):
        if webhook_denies():
            return
    cluster.run("site", cluster_charts=[CERT_MANAGER])
    # In place of the cainjector.
    authority = client.get("secret/cert-manager-webhook-ca", f"--namespace={WEBHOOK}")["data"]["ca.crt"]
    patch = {"webhooks": [{"name": "webhook.cert-manager.io", "clientConfig": {"caBundle": authority}}]}
    for kind in ("validating", "mutating"):
        client.kubectl("patch", f"{kind}webhookconfiguration/cert-manager-webhook", f"--patch={json.dumps(patch)}")
    wait_for("a denial by the webhook", webhook_denies, seconds=60, pause=2)


def remove_webhook():
    if WEBHOOK in client.names("namespaces"):
        addons.helm("uninstall", CERT_MANAGER["name"], f"--namespace={WEBHOOK}", "--ignore-not-found")
        _delete(f"namespace/{WEBHOOK}")


def operator_manifest():
    """Upstream's, for a slow machine without a registry."""
    documents = (addons.bundle(*ADDONS) / "manifests/cloudnative-pg.yaml").read_text().split("\n---\n")
    (place,) = [place for place, text in enumerate(documents) if "\nkind: Deployment\n" in text]
    deployment = yaml.safe_load(documents[place])
    (container,) = deployment["spec"]["template"]["spec"]["containers"]
    container["imagePullPolicy"] = "Never"
    container["args"] += ["--leader-lease-duration=60", "--leader-renew-deadline=50"]
    del container["resources"]["limits"]
    for probe in ("startupProbe", "livenessProbe", "readinessProbe"):
        container[probe]["timeoutSeconds"] = 5
    container["startupProbe"] |= {"periodSeconds": 2, "failureThreshold": 60}
    documents[place] = yaml.safe_dump(deployment)
    return "\n---\n".join(documents)


def _volumes():
    return "".join(_manifest("volume").replace("NODE", node.name) for node in WORKERS)


def database_status():
    return client.get("clusters.postgresql.cnpg.io/postgres", f"--namespace={DATABASE}").get("status", {})


def wait_for_postgresql(seconds=300):
    def state():
        status = database_status()
        return status.get("phase"), status.get("readyInstances")

    wait_for("three instances of PostgreSQL", state, accept=lambda seen: seen == ("Cluster in healthy state", 3), seconds=seconds, pause=3)


def install_postgresql():
    """Three instances, each on a local volume of one worker."""
    if DATABASE not in client.names("namespaces"):
        report("installing CloudNativePG")
        _apply("the operator", operator_manifest())
        wait_for("the operator's certificate", lambda: client.get("secret/cnpg-webhook-cert", f"--namespace={OPERATOR}"), seconds=180, pause=3)
        # The kubelet then mounts the new Secret at once, and not after a minute.
        client.kubectl("annotate", "pods", "--all", f"--namespace={OPERATOR}", "certificate=issued")
    for node in WORKERS:
        node.run("mkdir", "--parents", VOLUME)
    major = image_tag(addons.bundle(*ADDONS) / "images/postgresql.tar")
    _apply("the database", _volumes() + _manifest("database").replace("MAJOR", major))
    wait_for_postgresql(seconds=420)


def remove_postgresql():
    _delete(f"namespace/{DATABASE}", "storageclass/database")
    _delete("--filename=-", stdin=f"{_volumes()}---\n{operator_manifest()}")
    for node in WORKERS:
        node.run("rm", "--recursive", "--force", VOLUME)


def dump(directory):
    """Write what explains a failure to files."""

    def write(name, function, *words):
        try:
            text = function(*words)
        except CommandFailed as error:
            text = str(error)
        (directory / name).write_text(text)

    write("pods.txt", client.kubectl, "get", "nodes,pods,pdb,pvc,endpointslices", "--all-namespaces", "--output=wide")
    write("events.txt", client.kubectl, "events", "--all-namespaces")
    write("database.yaml", client.kubectl, "get", "clusters.postgresql.cnpg.io,pods,pdb", f"--namespace={DATABASE}", "--output=yaml")
    for node in WORKERS:
        for namespace in NAMESPACES:
            write(f"{node}-{namespace}.log", node.shell, 'find /var/log/pods -path "*/$1_*.log" -exec tail --verbose --lines=500 {} +', namespace)
