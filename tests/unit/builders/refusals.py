# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of refusals."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import make_plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Request


def told(asked: Request) -> list[str]:
    """Everything that a plan says is wrong: each line of a refusal, or else the warnings."""
    try:
        return make_plan(asked)["warnings"]
    except Refused as refused:
        heading, *lines = str(refused).splitlines()
        assert heading.endswith("nothing on any host was changed.")
        return [line.removeprefix("- ") for line in lines]
