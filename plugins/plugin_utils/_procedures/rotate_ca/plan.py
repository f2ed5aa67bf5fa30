# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The part of the plan that the tasks of `rotate_ca` read."""

from __future__ import annotations

from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import CLUSTER, Rotation
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.key_pairs import public_blocks
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.rotation.progress import DISTRUST, ISSUE, SERVE, TRUST
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates import rotation as state
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.lineage import authorities_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.rotation import IGNORE_DEPENDENTS, RESTART_PODS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.rotate_ca.step import CATCH_UP, WAIT, Step, behind, next_step, trusted


def visited(step: Step, situation: Situation) -> list[str]:
    return behind(step, step.kind, situation) if step.kind in (TRUST, ISSUE, DISTRUST) else []


def todo(situation: Situation) -> list[str]:
    """Work outside the visits needs the Lease and the measuring clients too, which only a run with a host to work on gets."""
    step = next_step(situation)
    has_other_work = step.kind == DISTRUST or (step.kind == WAIT and situation.said(RESTART_PODS))
    cheapest = [host.host for host in sorted(situation.members, key=lambda host: host.control_plane)]
    return visited(step, situation) or (cheapest[:1] if has_other_work else [])


def _missed(host: str, situation: Situation) -> Rotation:
    """From whatever a worker has to the cluster's CA."""
    own, new = authorities_of(situation.hosts[host].found), trusted(situation)[CLUSTER]
    had = [*public_blocks(own["trusted"].get(CLUSTER, "")), own["rotation"]["old"].get(CLUSTER, "") if own["rotation"] else ""]
    return Rotation(
        old={CLUSTER: next((pem for pem in had if pem not in (new, "")), new)}, new={CLUSTER: new}, old_issuers="", issuers="", at_once=True, reverted=False
    )


def planned(situation: Situation) -> dict[str, Any]:
    step, found = next_step(situation), situation.request.found
    rotation, recorded = step.rotation, state.current(found)
    sources = [host.host for host in situation.control_planes if recorded and authorities_of(host.found)["rotation"] == recorded]
    hosts = behind(step, DISTRUST, situation)
    is_reverted = bool(rotation and rotation["reverted"])
    proxied = [host.host for host in situation.hosts.values() if host.in_run and host.found and (host.in_service or host.found["own_proxies"])]
    return {
        "rotate_ca": {
            "step": step.kind,
            "names": step.names,
            "record": rotation,
            "source": (sources or [situation.course.primary])[0],
            "reverted": is_reverted,
            "missed": {host: _missed(host, situation) for host in hosts} if step.kind == CATCH_UP else {},
            "hosts": hosts,
            "serving_old": behind(step, SERVE, situation),
            "proxied": proxied if CLUSTER in step.names and (situation.proxies or situation.inputs.balancer_has_reporters) else [],
            "other_nodes": [host.name for host in situation.nodes if not host.in_run or (step.kind == CATCH_UP and host.host not in hosts)],
            "restarts_pods": situation.said(RESTART_PODS),
            "refuses_dependents": step.kind == DISTRUST and not situation.said(IGNORE_DEPENDENTS) and not (rotation and state.is_irreversible(rotation, found)),
        }
    }
