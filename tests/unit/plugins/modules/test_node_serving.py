# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A control plane does not return to service while a new kubelet may still replace its static pods."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance import serving


@pytest.mark.parametrize(("has_static_pods", "age", "serves"), [(True, 1, False), (True, 3.3, False), (True, 9, True), (False, 1, True)])
def test_healthy_components_count_only_after_the_kubelet_has_seen_them(monkeypatch, has_static_pods, age, serves):
    node = {
        "has": lambda *_: has_static_pods,
        "why_unhealthy": lambda *_: None,
        "node_problems": lambda *_: [],
        "run": lambda *_, **__: Result(0, "MainPID=8375\nExecMainStartTimestamp=Tue 2026-12-29 09:44:39 UTC\n", ""),
        "Process": lambda _: SimpleNamespace(started=lambda: 1000),
        "time": SimpleNamespace(time=lambda: 1000 + age),
        "BOOT": SimpleNamespace(read_text=lambda **_: "boot"),
    }
    for name, value in node.items():
        monkeypatch.setattr(serving, name, value)
    problems = serving.look("cp1", "1.37.2", SimpleNamespace(objects=lambda *_: [{}]), None)
    assert problems == ([] if serves else ["its kubelet has only just started"])
