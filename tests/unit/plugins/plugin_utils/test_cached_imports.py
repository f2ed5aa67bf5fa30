# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Under Ansible's loader of collections, shared code is compiled once."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).parents[4]
PROGRAM = """
from ansible.plugins.loader import init_plugin_loader
init_plugin_loader()
import ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases
import ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter
"""


def test_the_code_of_both_sides_is_cached(tmp_path):
    environment = {**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(ROOT / "collections"), "PYTHONPYCACHEPREFIX": str(tmp_path), "PYTHONDONTWRITEBYTECODE": ""}
    subprocess.run([sys.executable, "-c", PROGRAM], env=environment, stdin=subprocess.DEVNULL, capture_output=True, check=True)
    assert {"phrases", "waiter"} <= {path.name.partition(".")[0] for path in tmp_path.rglob("*/_base/*.pyc")}
