# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""All diagnoses, and the order of their causes."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import replace

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair import (
    activity,
    address,
    authorities,
    checkpoints,
    cloud_controller,
    dead_workers,
    dns_and_api,
    files,
    lost_keys,
    machine,
    objects,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.cause import Cause
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.etcd import diagnosis as etcd
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts

# Within a rank, causes keep this order: machine, address, files, etcd, objects.
DIAGNOSES: tuple[Callable[[Facts], Iterable[Cause]], ...] = (
    machine.diagnose,
    checkpoints.diagnose,
    activity.diagnose,
    address.diagnose,
    authorities.diagnose,
    files.diagnose,
    etcd.diagnose,
    lost_keys.diagnose,
)
FROM_THE_API = (dead_workers.diagnose, cloud_controller.diagnose, objects.diagnose, dns_and_api.diagnose)
# With these causes, an API server that answers may have an etcd that has started empty, or that is about to be discarded.
API_IN_DOUBT = {"etcd_quorum_lost", "etcd_no_quorum", "etcd_no_survivor", "etcd_empty", "etcd_two_clusters", "etcd_unfinished"}


def _casts_doubt(cause: Cause, facts: Facts) -> bool:
    """A foreign member does so only if this run can rebuild it, or it would keep the rest of the cluster from being repaired."""
    return cause.kind in API_IN_DOUBT or (cause.title == etcd.FOREIGN and bool(cause.step) and all(facts.hosts[host].in_run for host in cause.hosts))


def diagnose(facts: Facts) -> list[Cause]:
    """All causes, the most urgent first."""
    causes = [cause for diagnosis in DIAGNOSES for cause in diagnosis(facts)]
    seen = [cause for diagnosis in FROM_THE_API for cause in diagnosis(facts)]
    if not any(_casts_doubt(cause, facts) for cause in causes):
        causes += seen
    elif hidden := next((cause for cause in seen if cause.refuses), None):
        # Other procedures would ask the same API server.
        causes = [replace(one, refuses=True, handled_by=hidden.handled_by) if _casts_doubt(one, facts) and not one.refuses else one for one in causes]
    return sorted(causes, key=lambda cause: cause.rank)
