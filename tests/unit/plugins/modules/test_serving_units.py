# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The units of a suspended node."""

from __future__ import annotations

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.steps import serving_units


@pytest.mark.parametrize(
    ("enabled", "is_on", "check_mode", "commands"),
    [
        (False, True, False, ["disable --now quorum-api-health.service", "disable --now keepalived.service"]),
        (True, False, False, ["enable --now quorum-api-health.service", "enable keepalived.service"]),
        (False, True, True, []),
        (False, False, False, []),
        (True, True, False, []),
    ],
)
def test_the_units_that_the_host_has_stay_off_after_a_boot(run_module, monkeypatch, enabled, is_on, check_mode, commands):
    given = []

    def systemctl(argv):
        if not argv[1].startswith("is-"):
            given.append(" ".join(argv[1:]))
            return Result(0, "", "")
        return Result(int(not is_on), "not-found" if "timer" in argv[-1] else "enabled" if is_on else "disabled", "")

    monkeypatch.setattr(serving_units, "run", systemctl)
    assert run_module("_visit.serving_units", check_mode, enabled=enabled, keepalived=True)["changed"] is (enabled is not is_on)
    assert given == commands
