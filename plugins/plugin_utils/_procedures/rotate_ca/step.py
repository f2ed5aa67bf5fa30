# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a run of `rotate_ca` does next, by what the hosts have."""

from __future__ import annotations

import re
from datetime import timedelta
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import AUTHORITIES, CLUSTER, ETCD, Rotation, turned_back
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import validity
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.key_pairs import is_certificate
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.rotation.progress import BEFORE, DISTRUST, ISSUE, SERVE, STAGES, TRUST, is_before
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates import rotation as state
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.lineage import authorities_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.rotation import FINISH, NAMES, REVERT, ROTATE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

# Beside the stages: between the second and the last one, after an expiry, for workers that have missed a rotation, and without work.
WAIT, REVIVE, CATCH_UP, NOTHING = "wait", "revive", "catch_up", "nothing"
SPELLINGS = {**{name.replace("-", "_"): ours for name, ours in NAMES.items()}, "kubernetes": CLUSTER, "sa": "service_account"}


class Step(NamedTuple):
    """One pass over the hosts."""

    kind: str
    names: list[str]
    rotation: Rotation | None
    """None until the first control plane has made the new keys."""
    reached: dict[str, str]
    """By the hosts that take part."""


def requested(situation: Situation) -> list[str]:
    """The authorities that -e rotate names, also misspelt ones."""
    said = situation.request.words.get(ROTATE, "")
    words = re.split(r"[,\s]+", (",".join(map(str, said)) if isinstance(said, (list, tuple)) else str(said)).lower().replace("-", "_"))
    every = [name for name in AUTHORITIES if name != ETCD or situation.etcd.ours]
    return list(dict.fromkeys(name for word in words if word for name in (every if word == "all" else [SPELLINGS.get(word, word)])))


def trusted(situation: Situation) -> dict[str, str]:
    return authorities_of(situation.hosts[situation.course.primary].found)["trusted"]


def expired(side: dict[str, str], situation: Situation) -> list[str]:
    """Those that have expired by the clocks of the controller and of every control plane."""
    ahead = [max(host.found["clock_ahead"]) for host in situation.control_planes if host.found]
    now = situation.request.now + timedelta(seconds=min([0.0, *ahead]))
    return [name for name, pem in side.items() if is_certificate(pem) and validity(pem).not_after <= now and (name != ETCD or situation.etcd.ours)]


def next_step(situation: Situation) -> Step:
    found = situation.request.found
    rotation = state.current(found)
    if rotation is None:
        names = [name for name in requested(situation) if name in AUTHORITIES]
        if not names:
            late = [host for host in state.missed(found) if situation.hosts[host].in_run]
            return Step(CATCH_UP, [CLUSTER], None, dict.fromkeys(late, BEFORE)) if late else Step(NOTHING, [], None, {})
        reached = {host: BEFORE for host, one in found.items() if state.takes_part(one, names)}
    else:
        rotation = turned_back(rotation) if situation.said(REVERT) else rotation
        names, reached = [name for name in AUTHORITIES if name in rotation["new"]], state.stages(rotation, found)
    least = min(reached.values(), key=STAGES.index, default=BEFORE)
    gone = expired(rotation["old"] if rotation else trusted(situation), situation)
    central = min((stage for host, stage in reached.items() if found[host]["state"] != "worker"), key=STAGES.index, default=BEFORE)
    if (rotation and rotation["at_once"]) or (CLUSTER in gone and is_before(central, SERVE)) or (ETCD in gone and is_before(central, ISSUE)):
        return Step(REVIVE, names, rotation, reached)
    return Step({BEFORE: TRUST, TRUST: ISSUE}.get(least, DISTRUST if situation.said(FINISH) else WAIT), names, rotation, reached)


def behind(step: Step, stage: str, situation: Situation) -> list[str]:
    """The hosts of the run that have not reached a stage: etcd hosts, control planes, workers."""
    hosts = [situation.hosts[host] for host, reached in step.reached.items() if is_before(reached, stage)]
    return [host.host for host in sorted(hosts, key=lambda host: (not host.etcd_only, not host.control_plane)) if host.in_run]
