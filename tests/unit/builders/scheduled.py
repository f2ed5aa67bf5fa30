# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes, pods, volumes and budgets with only the fields that decide where pods run."""

from __future__ import annotations

HOSTNAME, ZONE = "kubernetes.io/hostname", "topology.kubernetes.io/zone"
REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"
GROUPS = {"Job": "batch/v1", "Cluster": "postgresql.cnpg.io/v1", "InstanceManager": "longhorn.io/v1beta2"}
GROUPS |= {"VirtualMachineInstance": "kubevirt.io/v1", "StrimziPodSet": "core.strimzi.io/v1", "Kafka": "kafka.strimzi.io/v1"}


def metadata(name, owner=""):
    """`owner` is a kind and a name."""
    kind, _space, called = owner.partition(" ")
    owners = [{"apiVersion": GROUPS.get(kind, "apps/v1"), "kind": kind, "name": called, "uid": owner, "controller": True}] if owner else []
    return {"namespace": "shop", "name": name, "uid": name, "ownerReferences": owners}


def node(name, zone="a", **spec):
    return {"metadata": {"name": name, "labels": {HOSTNAME: name, ZONE: zone}}, "spec": spec, "status": {"allocatable": {"cpu": "2", "pods": "110"}}}


def pod(name, on, owner="StatefulSet db", ready=True, **spec):
    """Its label `app` is its name up to the first hyphen."""
    status = {"phase": "Running", "conditions": [{"type": "Ready", "status": str(ready)}]}
    return {"metadata": {**metadata(name, owner), "labels": {"app": name.partition("-")[0]}}, "spec": {"nodeName": on, **spec}, "status": status}


def cpu(amount, **container):
    return {"resources": {"requests": {"cpu": amount}}, **container}


def apart(app, key=HOSTNAME, **term):
    return {"podAntiAffinity": {REQUIRED: [{"topologyKey": key, "labelSelector": {"matchLabels": {"app": app}}, **term}]}}


def terms(key, operator, *values):
    return {"nodeSelectorTerms": [{"matchExpressions": [{"key": key, "operator": operator, "values": list(values)}]}]}


def local_volume(on):
    """Its claim has the name of its node."""
    return {"spec": {"claimRef": {"namespace": "shop", "name": on}, "nodeAffinity": {"required": terms(HOSTNAME, "In", on)}}, "status": {"phase": "Bound"}}


def claim(name):
    return [{"persistentVolumeClaim": {"claimName": name}}]


def budget(app, pods, required, owner=""):
    status = {"expectedPods": pods, "currentHealthy": pods, "desiredHealthy": required, "disruptionsAllowed": pods - required}
    return {"metadata": metadata(app, owner), "spec": {"selector": {"matchLabels": {"app": app}}}, "status": status}


def lists(**by_resource):
    """In place of Api.pages."""
    return lambda path, field_selector="", metadata_only=False: iter(by_resource.get(path.rpartition("/")[2], []))
