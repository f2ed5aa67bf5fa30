# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which containerd a node gets that joins later."""

from __future__ import annotations

from typing import Any

import pytest

from builders.cluster_plan import CONTROL_PLANES, cluster, living, plan


def joining(runtimes: str, inputs: dict[str, Any]) -> Any:
    """w3 joins under --limit, so w1 and w2 are known only from their Nodes."""
    of = dict(zip((*CONTROL_PLANES, "w1", "w2"), (one if "://" in one else f"containerd://{one}" for one in runtimes.split()), strict=True))
    found = {host: node for host, node in living("w3").items() if host not in ("w1", "w2")}
    for host in CONTROL_PLANES:
        found[host]["containerd"] = {**found[host]["containerd"], "version": of[host].partition("://")[2]}
    nodes = [{**node, "runtime": of[node["name"]]} for node in cluster()["nodes"] if node["name"] in of]
    return plan(found=found, cluster=cluster(nodes=nodes), run=("w3",), inputs=inputs)


@pytest.mark.parametrize(
    ("runtimes", "inputs", "preferred"),
    [
        ("2.3.7 2.3.7 2.3.7 2.3.7 2.3.7", {}, "2.3.7"),
        ("2.3.9 2.3.9 2.3.7 2.3.7 2.3.7~ds1", {}, "2.3.7"),
        ("2.3.9 2.3.9 2.3.10 2.3.10 cri-o://2.3.9", {}, "2.3.10"),
        ("1.7.24 1.7.24 1.7.24 1.7.24 1.7.24", {}, ""),
        ("1.7.24 1.7.24 1.7.24 1.7.24 1.7.24", {"cluster_allow_old_containerd": True}, "1.7.24"),
        ("2.3.7 2.3.7 2.3.7 2.3.7 2.3.7", {"cluster_containerd_version": "2.3.9"}, ""),
    ],
)
def test_the_version_of_most_members_is_preferred_and_not_required(runtimes: str, inputs: dict[str, Any], preferred: str) -> None:
    made = joining(runtimes, inputs)
    assert (made["containerd"]["preferred_version"], made["containerd"]["version"]) == (preferred, inputs.get("cluster_containerd_version", ""))
