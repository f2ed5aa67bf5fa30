# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks of new machines, applied to the members that a procedure visits.

An upgrade can wait, and is refused for all of them. Urgent work is refused only for what would make it fail, and a reboot, which may be the cure, never.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed, verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.machine_checks import apart, clocks, disks, kept_free_mb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade import upgrade


def check_writable(situation: Situation, visited: Sequence[Host]) -> Iterator[Problem]:
    """A file system that the kernel has remounted read-only, as it does after disk errors."""
    written = situation.request.procedure.writes
    for host in visited:
        read_only = [path for path in host.found["condition"]["read_only"] if path in written] if host.found else []
        if read_only:
            yield Problem(host.host, f"{listed(read_only)} cannot be written", "see `findmnt --target` and `lsattr -d` of it there")


def check_clocks(situation: Situation, visited: Sequence[Host]) -> Iterator[Problem]:
    """An upgrade and a renewal both sign certificates by the clock of each control plane."""
    procedure, hosts = situation.request.procedure, {host.host: host for host in visited}
    for name, ahead in clocks(situation):
        if name in hosts and procedure.refuses_clock(hosts[name], ahead):
            yield Problem(name, apart(ahead), "synchronise it with chrony or systemd-timesyncd: see `timedatectl` there")


def _disk_pressure(situation: Situation, host: Host) -> Iterator[Problem]:
    """Where the kubelet evicts pods for lack of space or inodes, now or with the files of a new version."""
    if host.found is None:
        return
    following, facts = situation.upgrade, host.found["upgrade"]
    etcd_mb = facts["etcd_mb"] if facts and following and host.host in following["nodes"] else None
    for disk in disks(host):
        needed = 0 if etcd_mb is None else sum(upgrade.room_mb(place["path"], host.control_plane, etcd_mb) for place in disk)
        free, kept_free = disk[0]["free_mb"], max(kept_free_mb(host, place) for place in disk)
        if kept_free and free < needed + kept_free:
            takes = f"the upgrade takes up to {needed} MB, and " if needed else ""
            paths = [place["path"] for place in disk]
            wrong = f"{listed(paths)} {verb(paths, 'has', 'have')} {free} MB left; {takes}the kubelet evicts pods with less than {kept_free} MB free"
            yield Problem(host.host, wrong, "make room there, or lower evictionHard in cluster_kubelet_config")
    few = host.found["condition"]["few_inodes"]
    if few and not host.inputs.kubelet_config.get("evictionHard"):
        yield Problem(
            host.host, f"{listed(few)} {verb(few, 'has', 'have')} less than 5% free inodes, so the kubelet evicts pods", "delete files: see `df -i` there"
        )


def check_disks(situation: Situation, visited: Sequence[Host]) -> Iterator[Problem]:
    """Under disk pressure the kubelet also deletes the images that an upgrade has just pulled."""
    for host in visited if situation.request.procedure.replaces_packages else ():
        yield from _disk_pressure(situation, host)


def warn_of_disks(situation: Situation, visited: Sequence[Host]) -> Iterator[str]:
    """The same for the other procedures, which need next to no space."""
    for host in visited if not situation.request.procedure.replaces_packages else ():
        yield from (f"{problem}." for problem in _disk_pressure(situation, host) if host not in situation.leaving)
