# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks of uploaded archives, of the renewal timers and of the metrics exporter."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from datetime import datetime, timedelta
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import EXPORTER, METRICS
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import SUSPENDED
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.defaults.upkeep import OFF_SITE, RENEWAL
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.evidence import NO_HOST, Check, Evidence, _judge, _listed, _together

# As in the alert QuorumSnapshotTooOld.
OVERDUE = timedelta(hours=1)
# Those that the role renewal_timer stores on the hosts.
RENEWAL_FIELDS = ("certificateValidityPeriod", "encryptionAlgorithm")


def is_off(evidence: Evidence, protection: str) -> bool:
    """Then the warning about protections says what is missing, and no other line repeats it."""
    return any(one["name"] == protection and not one["is_on"] for one in evidence.plan.get("protections", ()))


def _storage(found: Mapping[str, Mapping[str, Any]], newest: str) -> list[str]:
    """A directory is shared only if every control plane sees there the archive that one of them has uploaded last."""
    seen = {host: one["storage"] for host, one in found.items() if "storage" in one}
    lost = "the newest archive is not in the directory: mount the same storage there on all control planes"
    problems = {host: one["problem"] or (lost if newest and newest not in one["archives"] else "") for host, one in seen.items()}
    return _together((host, problem) for host, problem in problems.items() if problem and problem != found[host]["problem"])


def _uploads(evidence: Evidence) -> Iterator[Check]:
    if not evidence.plan["inputs"].get("snapshot_destination"):
        return
    found = {host: evidence.found[host]["uploads"] for host in evidence.planned(control_plane=True) if host in evidence.found}
    problems = _together((host, f"the timer does not run: {evidence.run_apply}") for host, one in found.items() if not one["scheduled"])
    problems += _together((host, f"the last upload failed: {one['problem']}") for host, one in found.items() if one["problem"])
    due = max((one["due"] for one in found.values() if one["due"]), default=None)
    if due and evidence.now - datetime.fromisoformat(due) > OVERDUE:
        problems.append(f"the archive that was due at {due} is missing")
    _taken, newest = max(((one["last"], one["url"]) for one in found.values() if one["last"]), default=("", ""))
    problems += _storage(found, newest.rpartition("/")[2])
    if found and not (newest or problems) and is_off(evidence, OFF_SITE):
        return
    state = f"the newest is {newest}" if newest else "none has been uploaded yet"
    failed = [host for host, one in found.items() if one["problem"]]
    advice = f"{state}; to upload now, run `systemctl start quorum-snapshot-uploads` on {_listed(failed) if failed else 'a control plane'}"
    unchecked = "" if found else NO_HOST
    judged = _judge("Archives are uploaded on schedule", [*problems, advice] if problems else [], state if newest else advice, unchecked)
    yield judged._replace(warning=bool(judged.passed) and not newest)


def _renewal(evidence: Evidence) -> Iterator[Check]:
    plan = evidence.plan
    if not plan["inputs"].get("renewal_schedule"):
        return
    found = {host: one["renewal"] for host, one in evidence.found.items() if host in plan["nodes"] or host in plan["etcd_hosts"]}
    # suspend_node stops the timer.
    suspended = {name for name, node in evidence.nodes.items() if SUSPENDED in node.get("annotations", ())}
    found = {host: one for host, one in found.items() if plan["nodes"].get(host, {}).get("name") not in suspended}
    if is_off(evidence, RENEWAL) and not (found := {host: one for host, one in found.items() if one["installed"]}):
        return
    problems = _together((host, one["problem"]) for host, one in found.items() if one["problem"])
    advice = ["see `journalctl -u quorum-renewal` there"] if problems else []
    wanted = plan["kubeadm"]["cluster_configuration"]
    stale = [host for host, one in found.items() if any(one["configuration"].get(name) != wanted.get(name) for name in RENEWAL_FIELDS)]
    detail = f"but on {_listed(stale)} not with the inventory's lifetime and algorithm: {evidence.run_apply}" if stale else _listed(found)
    judged = _judge("Certificates are renewed on schedule", [*problems, *advice], detail, unchecked="" if found else NO_HOST)
    yield judged._replace(warning=bool(judged.passed and stale))


def _metrics(evidence: Evidence) -> Iterator[Check]:
    networks = evidence.plan["inputs"].get("metrics_networks")
    if networks:
        idle = [host for host, found in evidence.found.items() if all((one["port"], one["process"]) != (METRICS, EXPORTER) for one in found["listening"])]
        problems = _together((host, f"the exporter does not run: {evidence.run_apply}, or see `journalctl -u quorum-metrics`") for host in idle)
        yield _judge("Metrics are exposed", problems, f"to {_listed(networks)}", unchecked="" if evidence.found else NO_HOST)
