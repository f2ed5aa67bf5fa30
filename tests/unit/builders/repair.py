# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of repair."""

from __future__ import annotations

import json

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import MAINTENANCE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts, Machine

from builders.cluster_plan import at


def world(lease=None, entered="", **reads):
    """A healthy cluster; keyword arguments are what the reader returned on a host."""
    made = json.loads(json.dumps(at("1.37.2")))
    made["cluster"]["lease"] = lease
    for node in made["cluster"]["nodes"]:
        node.update(unschedulable=node["name"] in (entered, "w3"), annotations={MAINTENANCE: "run"} if node["name"] == entered else {})
    for host, read in reads.items():
        made["found"][host]["damage"] = {"activity": {"lock": "", **read}}
    return made


def facts(verdict="dead", excluded="", words=None, **differs):
    made = world(**differs)
    hosts = {host: Machine(host, host, "", "cp" in host, etcd="cp" in host, proxy="cp" in host, in_run=host != excluded) for host in made["found"]}
    return Facts(hosts, made["found"], cluster=made["cluster"], inputs={"name": "lab"}, words=words or {}, judge=lambda _run: verdict)
