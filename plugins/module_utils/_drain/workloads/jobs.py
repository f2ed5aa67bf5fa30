# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a Job fails for good if its pods are stopped, as pkg/controller/job of k8s.io/kubernetes decides it."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import condition

# The controller removes it from a pod that it has counted.
TRACKING = "batch.kubernetes.io/job-tracking"
INDEX_FAILURES = "batch.kubernetes.io/job-index-failure-count"
# Of a process that SIGKILL or SIGTERM has ended, and containerd's for one that did not outlive a reboot.
KILLED, TERMINATED, UNKNOWN = 137, 143, 255
WAY_OUT = "add `-e fail_jobs=yes`"
_DECIDED = ("Complete", "Failed", "SuccessCriteriaMet", "FailureTarget")


class JobPod(NamedTuple):
    """A pod of a Job that has not ended."""

    uid: str
    index_failures: int
    is_counted: bool

    @classmethod
    def of(cls, pod: Mapping[str, Any]) -> JobPod:
        """Keep what matters of a Pod."""
        metadata = pod["metadata"]
        failures = metadata.get("annotations", {}).get(INDEX_FAILURES, "")
        is_counted = bool(metadata.get("deletionTimestamp")) and TRACKING not in metadata.get("finalizers", ())
        return cls(metadata["uid"], int(failures) if failures.isdecimal() else 0, is_counted)


def _matches(rule: Mapping[str, Any], code: int, evicted: bool) -> bool:
    if "onExitCodes" in rule:
        return (code in rule["onExitCodes"]["values"]) is (rule["onExitCodes"]["operator"] == "In")
    has = {"DisruptionTarget": "True" if evicted else None, "Ready": "False", "ContainersReady": "False"}
    return any(has.get(one["type"]) == one.get("status", "True") for one in rule.get("onPodConditions", ()))


def _actions(spec: Mapping[str, Any], evicted: bool) -> Iterator[str]:
    """What the podFailurePolicy does for each way in which the pod may end. The first rule that matches decides."""
    rules = spec.get("podFailurePolicy", {}).get("rules", ())
    for code in (KILLED, TERMINATED, *([] if evicted else [UNKNOWN])):
        yield next((rule["action"] for rule in rules if _matches(rule, code, evicted)), "Count")


def why_fatal(job: Mapping[str, Any] | None, pods: Iterable[JobPod], evicted: bool = True) -> str:
    """Say why a Job would not complete after losing these pods; nothing if it would retry. Unless they are `evicted`, they stop in a reboot."""
    lost = [pod for pod in pods if not pod.is_counted]
    if not job or not lost or job["metadata"].get("deletionTimestamp") or any(condition(job, name).get("status") == "True" for name in _DECIDED):
        return ""
    spec, status = job["spec"], job.get("status", {})
    actions = set(_actions(spec, evicted))
    if fatal := sorted(actions & {"FailJob", "FailIndex"}):
        return f"its podFailurePolicy says {fatal[0]}"
    if actions == {"Ignore"}:
        return ""
    per_index = spec.get("backoffLimitPerIndex")
    if per_index is not None and any(pod.index_failures >= per_index for pod in lost):
        return f"backoffLimitPerIndex: {per_index} leaves no retry"
    failures = status.get("failed", 0) + len({*status.get("uncountedTerminatedPods", {}).get("failed", ()), *(pod.uid for pod in lost)})
    # The API server sets it in every Job.
    limit = spec.get("backoffLimit", float("inf"))
    return f"backoffLimit: {limit} leaves no retry" if failures > limit else ""
