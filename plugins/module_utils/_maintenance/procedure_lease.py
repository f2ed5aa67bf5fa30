# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Lease by which procedures keep out of each other's way."""

from __future__ import annotations

import json
import re
from datetime import datetime
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import (
    BORROWER,
    COMPLETED,
    FAILED,
    LEASE,
    OPTIONS,
    PROCEDURE,
    STEPS,
    holding_procedure,
    is_only_borrowed,
    parse_lease,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError, KubernetesObject

NAMESPACE = "--namespace=kube-system"
# Each visit has a few; the last ones tell where a run was. Those that complete a host are all kept.
KEPT_STEPS = 20
RUNNING = "is already running on this cluster"


def lease(run: str, procedure: str, step: str, failed: str, before: KubernetesObject | None, now: datetime, options: str | None = None) -> KubernetesObject:
    """Return the Lease as it has to be; one that was there keeps its version, so that nobody else's change is lost, and its steps."""
    metadata = before["metadata"] if before else {}
    steps = metadata.get("annotations", {}).get(STEPS, "").splitlines()
    if step:
        steps = [*steps, f"{now:%Y-%m-%dT%H:%M:%SZ} {step}"]
        steps = [old for old in steps[:-KEPT_STEPS] if old.partition(" ")[2].startswith(COMPLETED)] + steps[-KEPT_STEPS:]
    moment = now.strftime("%Y-%m-%dT%H:%M:%S.%fZ")
    same = before is not None and before["spec"].get("holderIdentity") == run
    options = metadata.get("annotations", {}).get(OPTIONS) if same and options is None else options
    optional = {**({FAILED: failed} if failed else {}), **({} if options is None else {OPTIONS: options})}
    return {
        "apiVersion": "coordination.k8s.io/v1",
        "kind": "Lease",
        "metadata": {
            "name": LEASE,
            "namespace": "kube-system",
            **({"resourceVersion": metadata["resourceVersion"]} if before else {}),
            "annotations": {PROCEDURE: procedure, STEPS: "\n".join(steps), **optional},
        },
        "spec": {
            "holderIdentity": "" if failed else run,
            "acquireTime": before["spec"].get("acquireTime", moment) if before and same else moment,
            "renewTime": moment,
        },
    }


def borrowed(run: str, procedure: str, before: KubernetesObject | None, now: datetime) -> KubernetesObject:
    """Return the Lease for a run that records no progress. The record of an unfinished procedure stays, and a run of that procedure takes it as usual."""
    told, wanted = parse_lease(before), lease(run, procedure, "", "", before, now)
    if before is None or told is None or is_only_borrowed(told):
        wanted["metadata"]["annotations"][BORROWER] = procedure
    elif told["procedure"] != procedure:
        failed = told["failed"] or f"{told['run']}: it was interrupted"
        wanted["metadata"]["annotations"] = {**before["metadata"].get("annotations", {}), FAILED: failed, BORROWER: procedure}
    return wanted


def _returned(before: KubernetesObject) -> KubernetesObject:
    annotations = {name: value for name, value in before["metadata"]["annotations"].items() if name != BORROWER}
    return {**before, "metadata": {**before["metadata"], "annotations": annotations}, "spec": {**before["spec"], "holderIdentity": ""}}


def read(kubectl: Kubectl) -> KubernetesObject | None:
    return next(iter(kubectl.objects(NAMESPACE, "get", "lease", LEASE, "--ignore-not-found")), None)


def is_borrowed_by(before: KubernetesObject | None, run: str) -> bool:
    told = parse_lease(before)
    return told is not None and told["run"] == run and "borrower" in told


def refusal(before: KubernetesObject | None, run: str, takes_over: str) -> str:
    """Say why the run cannot have the Lease; nothing where it can."""
    told = parse_lease(before)
    if told is None or told["run"] in ("", run, takes_over):
        return ""
    return f"{holding_procedure(told) or 'a procedure'} {RUNNING}, started by {told['run']}: wait until it has ended"


def left_by_another(before: KubernetesObject | None, run: str) -> str:
    """Say which other run has failed. Only a person may pass over that. An unattended run begins its own reason with its name."""
    annotations = before["metadata"].get("annotations", {}) if before else {}
    failed = annotations.get(FAILED, "")
    again = f"run that playbook with {annotations[OPTIONS]}" if annotations.get(OPTIONS) else "run that playbook"
    return f"{annotations.get(PROCEDURE)} did not finish ({failed}): {again}" if failed and not failed.startswith(f"{run}: ") else ""


def work(kubectl: Kubectl, given: dict[str, Any], check_mode: bool, now: datetime) -> bool:
    """Bring the Lease into the state; return whether that counts as a change. Raises KubectlError, also when another run was quicker."""
    while True:
        try:
            return _work(kubectl, given, check_mode, now)
        except KubectlError as error:
            # Somebody has written it since it was read: another run, or this one for another worker that is visited at the same time.
            if not re.search(r"\((?:Conflict|AlreadyExists)\)", str(error)) or not kubectl.deadline.left:
                raise


def _give_back(kubectl: Kubectl, before: KubernetesObject) -> None:
    if is_only_borrowed(parse_lease(before) or {}):
        kubectl(NAMESPACE, "delete", "lease", LEASE, "--ignore-not-found")
    else:
        kubectl("replace", "-f", "-", stdin=json.dumps(_returned(before)))


def _work(kubectl: Kubectl, given: dict[str, Any], check_mode: bool, now: datetime) -> bool:
    before = read(kubectl)
    if given["state"] == "returned":
        if before and is_borrowed_by(before, given["run"]) and not check_mode:
            _give_back(kubectl, before)
        return False
    why = refusal(before, given["run"], given["takes_over"]) or (left_by_another(before, given["run"]) if given.get("unattended") else "")
    if given["state"] == "free":
        if before is None or why:
            return False
        if not check_mode:
            kubectl(NAMESPACE, "delete", "lease", LEASE, "--ignore-not-found")
        return True
    if why:
        raise KubectlError(why)
    if given["state"] == "kept" and before:
        # The record of the procedure goes, and the Lease is as if this run had only borrowed it.
        before = {**before, "metadata": {**before["metadata"], "annotations": dict.fromkeys((PROCEDURE, BORROWER), given["procedure"])}}
    failed = given["failed"] if given["state"] == "marked" else ""
    is_borrowed = given["state"] in ("borrowed", "kept")
    if not check_mode:
        run, procedure = given["run"], given["procedure"]
        wanted = borrowed(run, procedure, before, now) if is_borrowed else lease(run, procedure, given["step"], failed, before, now, given.get("options"))
        # Neither overwrites what another run has written since it was read.
        kubectl("replace" if before else "create", "-f", "-", stdin=json.dumps(wanted))
    return not is_borrowed and (before is None or before["spec"].get("holderIdentity") != given["run"] or bool(given["step"] or failed))
