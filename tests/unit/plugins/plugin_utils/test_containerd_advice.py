# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each way that a refusal of containerd's version advises ends in a plan."""

from __future__ import annotations

import re
from itertools import product
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import RefusedPlan, make_plan

from builders.cluster_plan import SIX, node, request

INSTALLED = [(None, None, None), *product(["1.7.24", "2.1.5"], ["containerd"], [None, "docker.io"]), ("1.7.24", "containerd.io", "docker-ce")]


def advice(there: dict[str, Any], inputs: dict[str, Any]) -> list[str]:
    try:
        make_plan(request(inputs=inputs, found={host: node(host, containerd=there) for host in SIX}))
    except RefusedPlan as refused:
        return [problem.write for problem in refused.problems]
    return []


@pytest.mark.parametrize("installed", INSTALLED, ids=str)
@pytest.mark.parametrize("source", ["repository", "distribution"])
@pytest.mark.parametrize("candidate", ["1.7.24", "2.1.6"])
@pytest.mark.parametrize("wanted", [None, "1.7.20", "2.3.7"])
def test_each_way_of_the_advice_ends_in_a_plan(installed: tuple[str | None, ...], source: str, candidate: str, wanted: str | None) -> None:
    there = {**dict(zip(("version", "package", "docker"), installed, strict=True)), "candidate": candidate}
    inputs = {"cluster_containerd_source": source, "cluster_containerd_version": wanted}
    for way in (way for write in advice(there, inputs) for way in re.split("[;,] or ", write)):
        followed: dict[str, Any] = {**inputs, **dict.fromkeys(re.findall(r"leave out (cluster_\w+)", way))}
        followed |= dict(re.findall(r"set (cluster_\w+) to ([\w.]+)", way))
        assert advice({**there, "docker": None} if "remove docker" in way else there, followed) == [], way
