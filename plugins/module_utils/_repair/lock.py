# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep other runs away during a repair: by a file on each host, and by the Lease if the cluster takes writes."""

from __future__ import annotations

import fcntl
import os
from collections.abc import Collection
from contextlib import suppress
from datetime import datetime, timezone
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.run_processes import take_lock
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import parse_lease
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance import procedure_lease
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.activity import LOCK

NAME = "repair"


def _running(procedure: str, holder: str) -> Refused:
    return Refused(f"{procedure} is already running on this cluster, started by {holder}: wait until it has ended")


def set_file(root: Path, hold: bool, run: str, dead: Collection[str]) -> None:
    """Write or remove the file, unless a living run has it."""
    path = root / LOCK
    with os.fdopen(os.open(path, os.O_RDWR | os.O_CREAT | os.O_NOFOLLOW, 0o600), "r+", encoding="utf-8") as file:
        holder = file.read() if take_lock(fcntl.flock, file.fileno(), 10) else "another run"
        if holder not in ("", run, *dead):
            if hold:
                raise _running(NAME, holder)
        elif hold:
            file.seek(0)
            file.write(run)
            file.truncate()
        else:
            path.unlink(missing_ok=True)


def set_lease(kubectl: Kubectl, hold: bool, run: str, dead: Collection[str]) -> bool:
    """Take or delete the Lease; return False if the cluster does not allow it. That of an unfinished procedure stays, since it records the progress."""
    # The second attempt sees a run that was quicker.
    for _attempt in range(2):
        with suppress(KubectlError):
            lease = parse_lease(procedure_lease.read(kubectl))
            if lease and lease["run"] not in ("", run, *dead):
                if hold:
                    raise _running(lease["procedure"], lease["run"])
            elif lease["procedure"] == NAME if lease else hold:
                given = {"state": "held" if hold else "free", "run": run, "takes_over": lease["run"] if lease else "", "procedure": NAME, "step": ""}
                procedure_lease.work(kubectl, given, False, datetime.now(timezone.utc))
            return True
    return False
