# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A copy of the lab's inventory that a test may change."""

from __future__ import annotations

import contextlib
import json
import shutil
import tarfile

import yaml

from .commands import ROOT, STATE
from .machines import DEMO, NETWORK, NODES


def load(path):
    return yaml.safe_load(path.read_text())


def image_tag(archive):
    with tarfile.open(archive) as image:
        return json.load(image.extractfile("index.json"))["manifests"][0]["annotations"]["io.containerd.image.name"].rpartition(":")[2]


LAB = ROOT / "inventories/lab"
CONTAINERS = load(LAB / "group_vars/all/containers.yml")
VERSION = load(LAB / "group_vars/all/cluster.yml")["cluster_kubernetes_version"]
# The inputs of a cluster of the minor before, which can be upgraded to the lab's own inputs.
PREVIOUS = load(ROOT / "molecule/life/inputs/built.yml")
PREVIOUS_VERSION = PREVIOUS["cluster_kubernetes_version"]
PREVIOUS_ETCD = PREVIOUS["cluster_kubeadm_config"]["etcd"]["local"]
# A bundle of one's own may have another patch release.
with contextlib.suppress(OSError, KeyError):
    PREVIOUS_ETCD["imageTag"] = image_tag(STATE / "bundles" / PREVIOUS_VERSION / "images/etcd-later.tar")


class Inventory:
    # Ansible reads it after the lab's cluster.yml and containers.yml.
    DESCRIBED = "group_vars/all/described.yml"

    def __init__(self, path):
        self.path = path

    def reset(self, inputs=None, nodes=NODES, source=LAB):
        shutil.rmtree(self.path, ignore_errors=True)
        # Earlier releases have optional inputs in that file. A test names those that it wants.
        shutil.copytree(source, self.path, ignore=shutil.ignore_patterns("availability.yml"))
        for file in self.path.rglob("*.yml"):
            text = file.read_text().replace(DEMO.addresses, NETWORK.addresses).replace(DEMO.containers + "{host}", NETWORK.containers + "{host}")
            file.write_text(text.replace("{{ inventory_dir }}/../..", str(ROOT)))
        self.describe(inputs or {})
        with self.editing("hosts.yml") as groups:
            for group in filter(None, groups.values()):
                group["hosts"] = {node.name: group["hosts"][node.name] for node in nodes if node.name in group["hosts"]}
                group["hosts"] |= {node.name: {"ansible_host": node.ipv6} for node in nodes if node.name in group["hosts"] and node.families == "ipv6"}
            if etcd_hosts := {node.name: {"ansible_host": node.ansible_host} for node in nodes if node.is_etcd_host}:
                groups["etcd"] = {"hosts": etcd_hosts}

    @property
    def inputs(self):
        """What it says besides the lab's."""
        return self.read(self.DESCRIBED)

    def describe(self, inputs):
        """These inputs take the place of all earlier ones."""
        self.write(self.DESCRIBED, inputs)

    def update(self, **inputs):
        self.describe({**self.inputs, **inputs})

    def read(self, file):
        return load(self.path / file)

    def write(self, file, content):
        (self.path / file).parent.mkdir(parents=True, exist_ok=True)
        # The order of hosts counts.
        (self.path / file).write_text(yaml.safe_dump(content, sort_keys=False))

    @contextlib.contextmanager
    def editing(self, file):
        content = self.read(file)
        yield content
        self.write(file, content)

    def replace_host(self, old, new, **variables):
        """Another host takes the place of one, in its group and its order."""
        with self.editing("hosts.yml") as groups:
            (group,) = [group for group in groups.values() if group and old in (group["hosts"] or ())]
            group["hosts"] = dict((new, variables) if name == old else (name, kept) for name, kept in group["hosts"].items())
