# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The token of Prometheus is replaced only if another key signs tokens now."""

from __future__ import annotations

import base64
import json

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._metrics.steps import metrics_token


def token(**header: str) -> str:
    return base64.urlsafe_b64encode(json.dumps(header).encode()).decode().rstrip("=") + ".eyJzdWIiOiJtIn0.c2ln"


@pytest.mark.parametrize(
    ("stored", "is_renewed"), [(token(kid="old"), True), (token(kid="new?>", typ="JWT"), False), (token(alg="RS256"), True), ("damaged", True), ("", False)]
)
def test_a_token_of_another_key_is_renewed(stored: str, is_renewed: bool) -> None:
    patches = []

    def run(argv: list[str], *_others: object) -> Result:
        assert not stored or stored not in " ".join(argv)
        if "patch" in argv:
            patches.append(json.loads(argv[-1].partition("=")[2]))
        return Result(0, base64.b64encode(stored.encode()).decode() if "get" in argv else token(alg="RS256", kid="new?>"), "")

    assert metrics_token.renew(Kubectl("admin.conf", Deadline(60), run)) is is_renewed
    assert patches == [{"data": {"token": None}}] * is_renewed
