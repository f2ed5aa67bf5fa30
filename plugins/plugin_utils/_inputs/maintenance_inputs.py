# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The inputs with which rolling procedures keep applications up."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.measured_urls import parse_url, url_list
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import Fault
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import _expanded, option
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.gates.gates import gate_faults


def _not_negative(value: int) -> Iterator[Fault]:
    if value < 0:
        yield f"{value} is negative", "write seconds, or 0 not to wait"


def _urls(value: list[str]) -> Iterator[Fault]:
    for number, url in enumerate(value, 1):
        try:
            parse_url(url)
        except ValueError as error:
            yield f"URL {number} {error}", "write one URL in each item, such as https://shop.example.org:8443/healthz, and percent-encode a login or path"


@dataclass(frozen=True)
class MaintenanceInputs:
    """Drains, gates, hooks and measured URLs."""

    drain_job_timeout: int = option(
        60, "Time in seconds that a drain gives the running pods of Jobs to finish before it evicts those that are retried.", check=_not_negative
    )
    drain_replace_first: bool | None = option(
        None,
        "Whether a Deployment of one replica gets its replacement before its pod is evicted, if its strategy and volumes allow that. With `true`, a drain "
        "stops if the replacement does not come. Not set: where that is safe, and otherwise the pod is evicted as usual.",
    )
    gates: list[dict[str, Any]] = option(
        [],
        "Conditions that must hold before the first wave of a rolling procedure and after each wave. Each item has `name`, either `command` or `wait` "
        "(the arguments of `kubectl wait`), and optionally `timeout` and `secret`; see `docs/operations/gates.md`.",
        check=gate_faults,
        example="[{name: shop, wait: --for=condition=Available deployment/shop -n shop}]",
    )
    hook_before_drain: str = option(
        "", "Task file on the controller that runs for each node before it is taken out of service.", convert=_expanded, example="hooks/before.yml"
    )
    hook_after_return: str = option(
        "", "Task file on the controller that runs for each node after it is back in service.", convert=_expanded, example="hooks/after.yml"
    )
    measure_urls: list[str] = option(
        [],
        "URLs of applications that rolling procedures measure as they do the API, from two nodes. A login or a query in them is never printed.",
        check=_urls,
        spelling=url_list,
        example="[https://shop.example.org/healthz]",
    )
