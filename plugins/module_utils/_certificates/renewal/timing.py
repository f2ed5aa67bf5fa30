# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which certificates the timer renews, and when."""

from __future__ import annotations

import re
from datetime import datetime, timedelta
from pathlib import Path
from typing import Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.kubelet_serving import SELF_SIGNED
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.node_certificates import (
    DUE,
    ETCD_CLIENT,
    RENEWED_BY_KUBEADM,
    Certificate,
    has_expired,
    moment,
    read_certificates,
    time_left,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import read_external
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ETCD_CA_KEY, located

# For how long after a scheduled time a renewal may begin.
WINDOW = timedelta(hours=1)
# CertificateBackdate in cmd/kubeadm/app/constants/constants.go.
BACKDATED = timedelta(minutes=5)


def renewable(root: Path) -> list[Certificate]:
    """Not what a kubelet rotates itself, nor the client certificate for someone else's etcd."""
    foreign = [ETCD_CLIENT] if read_external(root) and not located(root, ETCD_CA_KEY).exists() else []
    return [one for one in read_certificates(root) if one["name"] not in foreign and (one["name"] in RENEWED_BY_KUBEADM or one["path"] == f"/{SELF_SIGNED}")]


def margin(certificate: Certificate) -> timedelta:
    """How long before its end a certificate is due: well before `verify` and the alerts warn of it."""
    since, until = certificate["not_before"], certificate["not_after"]
    return min(2 * DUE, (moment(until) - moment(since) - BACKDATED) / 2) if since and until else 2 * DUE


def is_invalid(certificate: Certificate, now: datetime) -> bool:
    """Also one that was signed while the clock was ahead."""
    return has_expired(certificate, now) or moment(str(certificate["not_before"])) > now


def is_due(certificate: Certificate, now: datetime) -> bool:
    return is_invalid(certificate, now) or time_left(certificate, now) < margin(certificate)


def is_last_chance(certificate: Certificate, now: datetime) -> bool:
    return is_invalid(certificate, now) or time_left(certificate, now) < margin(certificate) / 4


def postponed_until(due: Sequence[Certificate], schedule: str, now: datetime, runner: Runner) -> datetime | None:
    """Return the scheduled time to wait for; None within a window, and if half of a margin would be gone by the next one."""
    shown = runner(["systemd-analyze", "calendar", f"--base-time=@{(now - WINDOW).timestamp():.0f}", schedule])
    if shown.rc:
        raise Refused(f"systemd cannot read the schedule: {shown.stderr.strip()}")
    found = re.search(r"(?:Next elapse|\(in UTC\)): \w+ (\S+ \S+) UTC", shown.stdout)
    start = moment(found[1]) if found else now
    return start if start > now and all(time_left(one, start) > margin(one) / 2 for one in due) else None
