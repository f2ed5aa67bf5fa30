# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The packages of module_utils and plugin_utils: their size, and the direction of imports."""

from __future__ import annotations

import ast
from pathlib import Path

import pytest

PLUGINS = Path(__file__).parents[2] / "plugins"
PREFIX = "ansible_collections.quorum.kubeadm.plugins."
# A package imports from those before it, and from no other.
LAYERS = [
    "module_utils._base",
    "module_utils._host",
    "module_utils._endpoint",
    "module_utils._pki",
    "module_utils._state",
    "module_utils._kubeadm",
    "module_utils._software",
    "module_utils._kube",
    "module_utils._etcd",
    "module_utils._cluster",
    "module_utils._node",
    "module_utils._drill",
    "module_utils._compat",
]


def imported_by(path):
    """Return the dotted names below plugins/ that a file imports."""
    names = set()
    for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
        if isinstance(node, ast.ImportFrom):
            assert not node.level, f"{path} has a relative import"
            names |= {f"{node.module}.{alias.name}" for alias in node.names}
        elif isinstance(node, ast.Import):
            names |= {alias.name for alias in node.names}
    return {name.removeprefix(PREFIX) for name in names if name.startswith(PREFIX)}


@pytest.mark.parametrize("layer", LAYERS)
def test_a_package_imports_only_from_those_below_it(layer):
    allowed = tuple(f"{name}." for name in LAYERS[: LAYERS.index(layer) + 1])
    files = sorted(PLUGINS.joinpath(*layer.split(".")).rglob("*.py"))
    assert files
    assert [(path.name, name) for path in files for name in imported_by(path) if not name.startswith(allowed)] == []


def test_every_file_is_in_a_package():
    assert {".".join(path.relative_to(PLUGINS).parts[:2]) for path in PLUGINS.glob("module_utils/**/*.py")} == set(LAYERS)


def test_modules_import_nothing_of_the_controller():
    assert [(path.name, name) for path in PLUGINS.glob("modules/*.py") for name in imported_by(path) if not name.startswith("module_utils.")] == []


def test_a_folder_has_at_most_15_files():
    sizes = {str(folder.relative_to(PLUGINS)): len(list(folder.glob("*.py"))) for folder in PLUGINS.glob("module_utils/**/")}
    assert {folder: size for folder, size in sizes.items() if size > 15} == {}


def test_a_file_has_at_most_500_lines():
    sizes = {str(path.relative_to(PLUGINS)): path.read_text(encoding="utf-8").count("\n") for path in PLUGINS.glob("module_utils/**/*.py")}
    assert {path: size for path, size in sizes.items() if size > 500} == {}
