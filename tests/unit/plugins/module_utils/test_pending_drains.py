# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The taint of nodes that have yet to be drained."""

from __future__ import annotations

import json
from types import SimpleNamespace

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import Answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.pending_drains import TAINT, set_pending, taint_only
from ansible_collections.quorum.kubeadm.plugins.modules import _procedure_lease

OWN = {"key": "example.org/gpu", "effect": "NoSchedule"}


class Nodes:
    def __init__(self, **taints):
        self.taints, self.patched = taints, []

    def node(self, name):
        return {"metadata": {"name": name, "resourceVersion": str(self.taints[name])}, "spec": {"taints": list(self.taints[name])}}

    def pages(self, _path=""):
        return [self.node(name) for name in self.taints]

    def within(self):
        return self

    def __call__(self, method, path, body, _headers):
        name = path.rpartition("/")[2]
        if name not in self.taints:
            return Answer(404, "{}")
        if method == "PATCH":
            patch = json.loads(body)
            if patch["metadata"].get("resourceVersion") not in (None, str(self.taints[name])):
                return Answer(409, "{}")
            self.taints[name] = patch["spec"]["taints"]
            self.patched.append(name)
        return Answer(200, json.dumps(self.node(name)))


def test_only_nodes_that_differ_are_written_and_other_taints_stay():
    nodes = Nodes(new=[OWN], same=[TAINT], stale=[TAINT, OWN], other=[], gone=[TAINT])
    read = nodes.pages()
    del nodes.taints["gone"]
    assert taint_only(nodes, read, ["new", "same"]) == []
    assert nodes.taints == {"new": [OWN, TAINT], "same": [TAINT], "stale": [OWN], "other": []}
    assert nodes.patched == ["new", "stale"]


def test_a_taint_that_came_after_the_reading_is_not_lost():
    nodes = Nodes(w1=[TAINT])
    read = nodes.node("w1")
    nodes.taints["w1"].append(OWN)
    assert set_pending(nodes, read, False) == ""
    assert nodes.taints == {"w1": [OWN]}


def test_a_policy_against_taints_is_a_warning():
    added, removed = taint_only(lambda *_request: Answer(403, '{"message": "denied"}'), Nodes(a=[], b=[], c=[TAINT]).pages(), ["a", "b"])
    assert added.endswith("could not be set on 2 of the nodes. a: denied")
    assert removed.startswith("Run `kubectl taint nodes --all quorum.kubeadm/drain-pending-`")


@pytest.mark.parametrize(
    ("state", "pending", "check_mode", "at_the_lease", "afterwards"),
    [
        ("held", ["b"], False, "a", "b"),
        ("held", [], False, "a", "a"),
        ("free", [], False, "", ""),
        ("marked", [], False, "a", ""),
        ("free", [], True, "a", "a"),
    ],
)
def test_there_are_taints_only_while_there_is_a_lease(monkeypatch, state, pending, check_mode, at_the_lease, afterwards):
    nodes, seen = Nodes(a=[TAINT], b=[]), []

    def look(*_arguments, **_result):
        seen.append("".join(name for name, taints in nodes.taints.items() if taints))

    module = SimpleNamespace(params={"state": state, "pending": pending}, check_mode=check_mode, exit_json=look)
    monkeypatch.setattr(_procedure_lease, "AnsibleModule", lambda **_options: module)
    monkeypatch.setattr(_procedure_lease, "local_kubectl", lambda _deadline: nodes)
    monkeypatch.setattr(_procedure_lease, "local_transport", lambda: nodes)
    monkeypatch.setattr(_procedure_lease, "work", look)
    _procedure_lease.main()
    assert seen == [at_the_lease, afterwards]
