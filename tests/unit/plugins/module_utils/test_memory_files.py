# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A secret as a file without a name."""

from __future__ import annotations

import os
import subprocess

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.memory_files import in_memory


@pytest.mark.needs("linux")
@pytest.mark.parametrize("like_condas", [False, True])
def test_a_child_reads_it_and_nothing_is_left(monkeypatch, like_condas):
    if like_condas:
        monkeypatch.delattr(os, "memfd_create", raising=False)
    with in_memory("secret") as path:
        assert (subprocess.check_output(["cat", path]), os.stat(path).st_nlink) == (b"secret", 0)
    assert not os.path.exists(path)
