# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of restore named."""

from __future__ import annotations

import copy
from typing import Any

from builders.cluster_plan import CLUSTER, WORKERS, node, worker
from builders.restoration import SNAPSHOT


def taken_with(endpoint: str | None) -> Any:
    return {**SNAPSHOT, "cluster": {**copy.deepcopy(CLUSTER), "endpoint": endpoint}}


def workers_at(endpoint: str | None) -> dict[str, Any]:
    return {host: worker(host, endpoint=f"https://{endpoint}") if endpoint else node(host) for host in WORKERS}
