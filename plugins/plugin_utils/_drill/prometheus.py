# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask a Prometheus for a cluster's targets, rules and alerts."""

from __future__ import annotations

import json
import re
from collections.abc import Callable
from typing import Any
from urllib.parse import urlencode

from ansible.module_utils.urls import open_url

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import DOWNLOAD_FAILURES
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.files import read_stream
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.durations import duration
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import RefusedValue

JOB = "quorum"


def _get(url: str) -> bytes:
    """Ansible's client takes a login from ~/.netrc."""
    with open_url(url, timeout=15) as answer:
        return read_stream(answer)


class Prometheus:
    """All methods raise RefusedValue."""

    def __init__(self, url: str, cluster: str, get: Callable[[str], bytes] = _get, patience: float = 10) -> None:
        if not re.fullmatch(r"https?://[^@\s?]+", url):
            raise RefusedValue("drill_prometheus is not a URL, or contains credentials: write one such as http://192.0.2.40:9090, and a login into ~/.netrc")
        self.url, self.cluster, self._get, self._patience = url.rstrip("/"), cluster, get, patience
        # kube-prometheus-stack gives its own targets no label cluster.
        self._selector = f"cluster=~`{re.escape(cluster)}|`"

    def _data(self, path: str, **query: object) -> Any:
        for _attempt in attempts(Deadline(self._patience), 1.0):
            try:
                return json.loads(self._get(f"{self.url}/api/v1/{path}?{urlencode(query)}"))["data"]
            except DOWNLOAD_FAILURES as error:
                problem = str(getattr(error, "reason", error))
            except (ValueError, KeyError, TypeError):
                problem = "the answer is not that of Prometheus' API"
        raise RefusedValue(f"the controller cannot query {self.url}: {problem}")

    def targets(self) -> list[dict[str, Any]]:
        """Those of the cluster's exporters."""
        active = self._data("targets", state="active")["activeTargets"]
        return [one for one in active if (one["labels"].get("job"), one["labels"].get("cluster")) == (JOB, self.cluster)]

    def delays(self) -> dict[str, float]:
        """The seconds within which each alert fires, by the settings of this Prometheus."""
        scraping = max((sum(duration(one[name]) or 0 for name in ("scrapeInterval", "scrapeTimeout")) for one in self.targets()), default=0)
        groups = self._data("rules", type="alert")["groups"]
        return {rule["name"]: scraping + 2 * group["interval"] + rule["duration"] for group in groups for rule in group["rules"]}

    def active(self) -> set[str]:
        """The alerts that fire or are pending."""
        return {one["metric"]["alertname"] for one in self._data("query", query=f"ALERTS{{{self._selector}}}")["result"]}

    def firing(self, start: float, end: float) -> dict[str, list[float]]:
        """The times at which each alert was firing, one second apart."""
        query = f'count by (alertname) (ALERTS{{alertstate="firing", {self._selector}}})'
        found = self._data("query_range", query=query, start=start, end=end, step=1)["result"]
        return {one["metric"]["alertname"]: [time for time, _value in one["values"]] for one in found}
