# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which errors a module reports by their message alone."""

from __future__ import annotations

from unittest.mock import Mock

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused, failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import NoControlPlane
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.comparison import Harmful


@pytest.mark.parametrize("kind", [Refused, NoControlPlane, KubectlError, Harmful, PermissionError])
def test_an_expected_error_fails_the_module(kind):
    with failing(module := Mock(), pods=[]):
        raise kind("why")
    module.fail_json.assert_called_once_with(msg="why", pods=[])


def test_a_bug_keeps_its_traceback():
    with pytest.raises(KeyError), failing(Mock()):
        raise KeyError("name")
