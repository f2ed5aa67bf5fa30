# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Code that runs on the controller.

Ansible compiles a file of a collection whenever it imports it. Python's own loader imports the shared code instead, and keeps it in __pycache__.
"""

from __future__ import annotations

import sys
from collections.abc import Sequence
from importlib.machinery import ModuleSpec
from importlib.util import spec_from_file_location
from pathlib import Path
from types import ModuleType

SHARED = tuple(f"ansible_collections.quorum.kubeadm.plugins.{side}." for side in ("module_utils", "plugin_utils"))


class _Finder:
    """Finds files; packages are left to Ansible."""

    def find_spec(self, name: str, path: Sequence[str] | None, _target: ModuleType | None = None, /) -> ModuleSpec | None:
        """See importlib.abc.MetaPathFinder."""
        files = (Path(directory, f"{name.rpartition('.')[2]}.py") for directory in path or () if name.startswith(SHARED))
        return next((spec_from_file_location(name, file) for file in files if file.is_file()), None)


sys.meta_path.insert(0, _Finder())
