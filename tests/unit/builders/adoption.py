# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of adoption."""

from __future__ import annotations

import copy
import json

import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._node import settings_files as paths
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.kubeadm_fields import merged
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import RefusedPlan, make_plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.adopt import description as steps
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.adopt.facts import Facts

from builders.machines import FIXTURES
from builders.timings import configured

CAPTURED = json.loads((FIXTURES / "adopt/single.json").read_text(encoding="utf-8"))
ADDRESSES = {"cp1": "198.18.64.11", "w1": "198.18.64.21", "worker-two": "198.18.64.22"}
VIP, KEY = "198.18.64.10", "bm90IGEgc2VjcmV0OiB0aGUgbGFiIGlzIG9ubHkgaGU="


def captured():
    answers = copy.deepcopy(CAPTURED)
    return Facts(
        cluster=answers["cluster_info"]["cluster"],
        connections={host: {"ansible_host": address, "ansible_user": "deploy"} for host, address in ADDRESSES.items()},
        found={host: answers["node_info"][host]["node"] for host in ADDRESSES},
        silent={},
        files={host: answers["adoption_info"][host]["files"] for host in ADDRESSES},
        defaults=answers["defaults"]["shared"],
    )


def put(facts, host, path, content, mode="0600"):
    facts.files[host][path] = {"content": content, "mode": mode}


def store(facts, document="cluster", **fields):
    documents = facts.cluster["documents"]
    documents[document] = yaml.safe_dump(merged(yaml.safe_load(documents[document]), fields))
    facts.cluster["endpoint"] = fields.get("controlPlaneEndpoint", facts.cluster["endpoint"])


def planner(request):
    try:
        return make_plan(request), []
    except RefusedPlan as refused:
        return None, list(refused.problems)


def drafted(facts):
    """The draft, which the collection's own checks accept."""
    description = steps.draft(facts)
    steps.checked_plan(facts, description, planner)
    return description


def notes(description, verdict):
    return "\n".join(f"{note['subject']} {','.join(note['hosts'])}: {note['text']}" for note in description.notes if note["verdict"] == verdict)


def serve(facts, proxies, backends, keepalived=None, **haproxy):
    """Write what the roles write on proxies, the first of which has the highest priority."""
    address = {host: facts.connections[host]["ansible_host"] for host in facts.connections}
    store(facts, controlPlaneEndpoint=f"api.lab.test:{haproxy.get('haproxy_port', 16443)}")
    for position, host in enumerate(proxies):
        given = {"haproxy_statistics_address": address[host], "haproxy_statistics_password": "secret", "haproxy_health_port": 16445, **haproxy}
        put(
            facts,
            host,
            paths.HAPROXY,
            configured("haproxy", "haproxy.cfg.j2", haproxy_backends=[{"name": one, "address": address[one]} for one in backends], **given),
        )
        if keepalived is not None:
            own = {"address": address[host], "peers": [address[one] for one in proxies if one != host], "priority": 200 - position}
            variables = {"vip": VIP, "interface": "eth0", "router_id": 36, **own, **keepalived}
            put(
                facts,
                host,
                paths.KEEPALIVED,
                configured("keepalived", "keepalived.conf.j2", **{f"keepalived_{name}": value for name, value in variables.items()}),
            )
