# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Draining a node in the forwarder."""

from unittest.mock import Mock

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.forwarding.forwarded_nodes import RECOVERING, Forwarder
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.steps import forwarded_node

from builders.machines import FIXTURES


class Proxy:
    """As HAProxy 2.6 answered. Port 80: w1 and w2 have a connection each, and w3 is down. Port 443: w1 is up, and w2 is in MAINT."""

    def __init__(self):
        self.now, self.told = 0, []
        self.forwarder, self.deadline = Forwarder(self.ask, self.sleep), Deadline(30, lambda: self.now)

    def ask(self, command):
        if command.startswith("show "):
            return (FIXTURES / "proxy/forwarder_in_use.csv").read_text()
        self.told.append((round(self.now), command))
        return "\n"

    def sleep(self, seconds):
        self.now += seconds


def test_connections_get_their_time_and_a_port_keeps_its_last_node():
    proxy = Proxy()
    assert proxy.forwarder.drain("w1", proxy.deadline) == (1, ["port_443"])
    assert proxy.told == [(RECOVERING, "set server port_80/w1 state drain"), (RECOVERING + 30, "shutdown sessions server port_80/w1")]


@pytest.mark.parametrize(("name", "before"), [("w2", ["w1", "w2", "w3"]), ("w3", ["w1", "w2"]), ("w3", ["w1", "w3"])], ids=["serves", "never did", "replaced"])
def test_a_node_is_back_at_once_except_where_its_owner_has_disabled_it(name, before):
    proxy = Proxy()
    proxy.forwarder.put_back(name, {"port_80": before}, proxy.deadline)
    assert (proxy.told, proxy.now) == ([(0, f"set server port_80/{name} state ready")], 0)


def test_a_node_that_served_has_to_serve_again():
    proxy = Proxy()
    with pytest.raises(Refused, match="w3 passed the forwarder's check of port_80 before"):
        proxy.forwarder.put_back("w3", {"port_80": ["w1", "w2", "w3"]}, proxy.deadline)
    assert round(proxy.now) == 30


@pytest.mark.parametrize("state", ["drained", "ready"])
def test_a_stopped_forwarder_does_not_stop_a_visit(state, tmp_path, monkeypatch):
    module = Mock(params={"name": "w1", "state": state}, **{"exit_json.side_effect": SystemExit, "fail_json.side_effect": AssertionError})
    for name, value in {"CONFIGURATION": tmp_path, "SOCKET": tmp_path / "admin.sock"}.items():
        monkeypatch.setattr(forwarded_node, name, value)
    with pytest.raises(SystemExit):
        forwarded_node.main(module)
    assert "does not run" in module.warn.call_args.args[0]
