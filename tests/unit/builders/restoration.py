# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of restoration."""

from __future__ import annotations

import copy
from datetime import datetime, timezone
from dataclasses import replace
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.restoration import Snapshot
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import make_plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.plan_types import Plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore.plan import restoring

from builders.cluster_plan import CLUSTER, CONTROL_PLANES, OURS, WORKERS, node, request, worker

NOW = datetime(2026, 11, 28, 17, 43, tzinfo=timezone.utc)
SNAPSHOT = Snapshot(
    path="/srv/kubernetes-20261128T170000Z.tar",
    host="",
    taken="2026-11-28T17:00:00+00:00",
    revision=48213,
    ca_hash=OURS,
    ca_certificate="the CA",
    cluster=copy.deepcopy(CLUSTER),  # type: ignore[typeddict-item]
    encryption={},
)
RECORD = {"revision": 48213, "first_revision": 1_000_048_213, "uid": None}
DEAD = {host: node(host) for host in CONTROL_PLANES}
WORKING = {host: worker(host) for host in WORKERS}


def restored(found: dict[str, Any], snapshot: Snapshot | None = SNAPSHOT, problem: Problem | None = None, **differs: Any) -> Plan:
    asked = replace(request(found=found, procedure="restore", **differs), now=NOW)
    return make_plan(restoring(asked, snapshot, problem))


def refused(*arguments: Any, **differs: Any) -> list[str]:
    with pytest.raises(Refused) as error:
        restored(*arguments, **differs)
    heading, *problems = str(error.value).splitlines()
    assert heading == "quorum.kubeadm.restore cannot begin; nothing on any host was changed."
    return problems
