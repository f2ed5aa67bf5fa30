# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How the timers keep out of the way of each other and of playbooks."""

from __future__ import annotations

import contextlib
import functools
from datetime import datetime, timezone
from pathlib import Path
from typing import Callable, Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts, wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.renewal import status
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd, etcd_lock, key_values
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import LEASE
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance import procedure_lease
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ADMIN_KUBECONFIG, read_node_name

# The playbook that continues what a timer has left.
PROCEDURE = "renew_certificates"
LOCK = "quorum.kubeadm/renewal"
# Seconds.
PAUSE, ANSWER = 3.0, 30.0


def _set_lease(kubectl: Kubectl, root: Path, state: str, failed: str = "") -> None:
    run = f"{status.TIMER} on {read_node_name(root)}"
    given = {"state": state, "run": run, "takes_over": "", "procedure": PROCEDURE, "step": "", "options": "", "failed": f"{run}: {failed}", "unattended": True}
    procedure_lease.work(kubectl, given, False, datetime.now(timezone.utc))


def take_lease(root: Path, patience: float, meanwhile: Callable[[], None]) -> None:
    """Wait for a run that holds it, but not for one that has failed."""
    status.note(root, lease=True)
    deadline = Deadline(patience)
    for _attempt in attempts(deadline, PAUSE):
        meanwhile()
        try:
            _set_lease(local_kubectl(Deadline(4 * ANSWER), root), root, "held")
            return
        except KubectlError as error:
            problem = str(error)
        if procedure_lease.RUNNING not in problem:
            break
    raise Refused(problem)


def release_lease(root: Path, failed: str) -> None:
    """With `failed` it stays as a mark, so that no other host repeats what has broken this one."""
    state = "marked" if failed else "free"
    try:
        _set_lease(local_kubectl(Deadline(ANSWER), root), root, state, failed)
    except KubectlError:
        _set_lease(Kubectl(str(root / ADMIN_KUBECONFIG), Deadline(ANSWER)), root, state, failed)
    status.note(root, lease=False)


@contextlib.contextmanager
def among_members(root: Path, prefix: str, patience: float) -> Iterator[None]:
    """A dedicated etcd host has no credentials for the API. It takes a lock in etcd, and sees there whether the Lease exists."""
    endpoints, deadline = etcd.local_endpoints(root), Deadline(patience)
    with etcd_lock.turn(etcd.client(root), endpoints[0], LOCK, patience) as has_lock:
        if not has_lock:
            raise Refused("etcd gives no lock: it has no quorum, or the member on this host is down")
        reader, key = key_values.Reader(endpoints, functools.partial(etcd.client, root)), str(Path("/", prefix, "leases/kube-system", LEASE))
        if not wait_until(lambda: reader.value(key) is None, deadline, PAUSE):
            raise Refused(f"a procedure is running or did not finish: see `kubectl -n kube-system describe lease {LEASE}`")
        yield
