# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What counts for all Python tests."""

from __future__ import annotations

from pathlib import Path

import pytest
from hypothesis import HealthCheck, settings

from ansible_collections.quorum.kubeadm.plugins.module_utils._state import backups

# A busy machine is no failure of what is tested.
settings.register_profile("unhurried", deadline=None, suppress_health_check=[HealthCheck.too_slow])
settings.load_profile("unhurried")


@pytest.fixture(autouse=True)
def backup_directory(tmp_path_factory: pytest.TempPathFactory, monkeypatch: pytest.MonkeyPatch, request: pytest.FixtureRequest) -> Path:
    """Keep backups and checksums away from this machine's /var/lib. The directory is made when it is needed."""
    directory = tmp_path_factory.getbasetemp() / "state" / f"{hash(request.node.nodeid):x}"
    monkeypatch.setattr(backups, "DIRECTORY", directory)
    return directory
