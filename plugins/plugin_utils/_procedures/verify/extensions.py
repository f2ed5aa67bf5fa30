# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verify what extends the API server: aggregated APIs and admission webhooks."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.evidence import Check, Evidence, _judge, _listed, _together

APIS = "Every API is available"
WEBHOOKS = "No admission webhook is down"
STATES = {"no_service": "does not exist", "no_endpoint": "has no ready endpoint"}


def _apis(evidence: Evidence) -> Iterator[Check]:
    if evidence.extensions is None:
        return
    every = evidence.extensions["api_services"]
    problems = [
        f"the APIService {one['name']} is unavailable ({one['problem']}): "
        + (
            f"repair the workload behind the Service {one['service']}, or if that was uninstalled, run `kubectl delete apiservice {one['name']}`"
            if one["service"]
            else f"see `kubectl describe apiservice {one['name']}`"
        )
        for one in every
        if one["problem"]
    ]
    effect = ["until then, no namespace can be deleted completely"] if problems else []
    fine = f"{len(every)} APIServices, {sum(bool(one['service']) for one in every)} of them aggregated"
    yield _judge(APIS, problems + effect, fine, unchecked="" if every else "the API server lists no APIService")


def _exemptions(evidence: Evidence) -> Iterator[Check]:
    if exempted := (evidence.extensions or {}).get("exempted"):
        advice = "run that playbook again; if it has nothing left to do, `ansible-playbook quorum.kubeadm.renew_certificates` ends the exemption"
        yield Check("Admission rules apply to all requests", False, f"an unfinished restore or renewal is still exempt from {_listed(exempted)}: {advice}")


def _why_down(webhook: Mapping[str, Any], evidence: Evidence) -> str:
    if webhook["state"] in STATES:
        return f"the Service {webhook['service']} {STATES[webhook['state']]}"
    # Only a call shows an expired certificate, a closed port or a dead URL.
    failed = f'failed calling webhook "{webhook["name"]}": '
    return next((words.partition(failed)[2] for words in (evidence.pods or {}).get("rejections", ()) if failed in words), "")


def _consequence(webhook: Mapping[str, Any]) -> str:
    effect = "are rejected" if webhook["fails_closed"] else "pass without it"
    return f"matching requests {effect}; repair it, or if it was uninstalled, run `kubectl delete {webhook['kind'].lower()} {webhook['configuration']}`"


def _webhooks(evidence: Evidence) -> Iterator[Check]:
    if evidence.extensions is None:
        return
    every = evidence.extensions["webhooks"]
    down = [(one, why) for one in every if (why := _why_down(one, evidence))]
    ready, external = (_listed(dict.fromkeys(one["name"] for one in every if one["state"] == state)) for state in ("ready", "external"))
    outside = f"{external} outside the cluster"
    fine = f"there are ready endpoints for {ready}" + (f"; not checked: {outside}" if external else "") if every else "the cluster has none"
    problems = _together((one["name"], f"{why}, so {_consequence(one)}") for one, why in down)
    judged = _judge(WEBHOOKS, problems, fine, unchecked=outside if external and not ready else "")
    yield judged._replace(passed=True, warning=True) if down and not any(one["fails_closed"] for one, _why in down) else judged
