# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The services run without Ansible and without the rest of the collection."""

from __future__ import annotations

import subprocess
import sys

import pytest
from ansible_collections.quorum.kubeadm.plugins.lookup.host_program import program_files
from ansible_collections.quorum.kubeadm.tests.unit.machines import lay_out


@pytest.mark.parametrize("module", ["_metrics.exporter", "_renewal.renewer", "_uploads.uploader"])
def test_a_program_has_all_that_it_imports(module, tmp_path):
    lay_out(tmp_path, {file["path"]: file["content"] for file in program_files(module, "own/program")})
    done = subprocess.run([sys.executable, "-BSE", tmp_path / "own/program"], capture_output=True, text=True, check=False)
    assert "TypeError: main() missing" in done.stderr
