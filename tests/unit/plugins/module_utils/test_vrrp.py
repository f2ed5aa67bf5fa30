# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What keepalived 2.2.7 advertises."""

from __future__ import annotations

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint import vrrp

# With a priority of 200, and a track file that says 1 with a weight of 127; of an IPv4 and of an IPv6 address.
ADVERTISEMENTS = ["3105fe01000a2617c612c80a", "3105fe01000ad921fd000005000000000000000000000010"]


@pytest.mark.parametrize("packet", ADVERTISEMENTS)
def test_the_priority_of_an_active_router(packet: str) -> None:
    assert vrrp.priority(bytes.fromhex(packet), 5) == 254
    assert vrrp.priority(bytes.fromhex(packet), 6) is None and vrrp.priority(bytes.fromhex(packet)[:4], 5) is None
    # Version 2 has its priority in the same place, and is nobody's here.
    assert vrrp.priority(bytes.fromhex("21" + packet[2:]), 5) is None
