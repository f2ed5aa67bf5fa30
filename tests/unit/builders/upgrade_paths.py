# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of upgrade paths."""

from __future__ import annotations

from dataclasses import replace

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import make_plan

from builders.cluster_plan import request, with_etcd

PATH = ["1.34.3", "1.35.8", "1.36.5", "1.37.2"]
LISTED = {"cluster_upgrade_path": PATH}


def old(version="1.33.4", etcd="3.5.21-0"):
    cluster = with_etcd(*[etcd] * 3, version=version)
    cluster["cluster"]["addons"] = {}
    return cluster


def upgrade(cluster, online=False, **differs):
    return make_plan(replace(request(**cluster, procedure="upgrade", **differs), online=online))


def refusals(cluster, **differs):
    with pytest.raises(Refused) as refused:
        upgrade(cluster, **differs)
    return [str(problem) for problem in refused.value.problems]
