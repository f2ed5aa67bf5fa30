# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What dpkg leaves when it is killed: packages that are installed by half, after which apt installs nothing any more."""

from __future__ import annotations

import fcntl
import re
import shutil
from pathlib import Path
from typing import Callable

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.run_processes import take_lock
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.apt_packages import BUNDLED, KEEPING, Apt, errors, only_from
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.package_locks import holders, still_running, wait_for_locks

JOURNAL = "var/lib/dpkg/updates"
STATUS = "var/lib/dpkg/status"
# A package of the roles whose files are there, so that no role installs it, and that dpkg has not configured ("Package states" in dpkg(1)). What others have
# left so does not stand in the way of a cluster.
_UNCONFIGURED = re.compile(
    rb"^Package: (haproxy|keepalived|nftables|containerd(\.io)?|kube(adm|ctl|let))\nStatus: (install|hold) \w+ (unpacked|half-\w+)$", re.MULTILINE
)
# Held by whoever calls dpkg; apt holds it while it works (dpkg's doc/frontend.txt).
LOCK = "var/lib/dpkg/lock-frontend"
CONFIGURE = ("dpkg", "--configure", "--pending", *KEEPING)
# What was not even unpacked whole is unpacked again.
MEND = ("--fix-broken", "--no-remove", "install")
# Seconds for dpkg.
LONGEST = 900.0

Run = Callable[..., Result]


def is_interrupted(root: Path) -> bool:
    """Tell whether dpkg has not come to its end, by what keeps apt from working (debSystem::CheckUpdates in apt-pkg/deb/debsystem.cc), or apt itself.

    apt calls dpkg once to unpack, and once to configure. Between both the journal is empty.
    """
    journal, status = root / JOURNAL, root / STATUS
    if journal.is_dir() and any(entry.name.isdigit() for entry in journal.iterdir()):
        return True
    return status.is_file() and _UNCONFIGURED.search(status.read_bytes()) is not None


def complete(patience: float, run: Run, root: Path = Path("/")) -> bool:
    """Bring dpkg to its end, and return whether there was need: one that is at work is waited for, and has left nothing then."""
    deadline = Deadline(patience)
    # Not for the frontend's lock alone: dpkg outlives an apt that was killed.
    wait_for_locks(deadline, root)
    with (root / LOCK).open("a", encoding="ascii") as lock:
        if not take_lock(fcntl.lockf, lock.fileno(), deadline.left):
            raise still_running(patience, "; ".join(holders(root)))
        if not is_interrupted(root):
            return False
        # It may fail for a package that another one needs, which apt then brings.
        run(CONFIGURE, extra_environment={"DEBIAN_FRONTEND": "noninteractive", "DPKG_FRONTEND_LOCKED": "true"}, timeout=LONGEST)
    apt = Apt(patience, run, root)
    if (root / BUNDLED / "Packages").exists() and not apt.get(*only_from(root / BUNDLED), *MEND).rc:
        shutil.rmtree(root / BUNDLED)
        return True
    mended = apt.get(*MEND)
    if mended.rc:
        raise Refused(f"dpkg was killed here, and its packages cannot be completed: {errors(mended)}. See `dpkg --audit`, and `apt-get --fix-broken install`")
    return True
