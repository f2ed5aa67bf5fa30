# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of timings."""

from __future__ import annotations

import importlib.util
from pathlib import Path
from typing import Any

from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template

ROLES = Path(__file__).parents[3] / "roles"


def configured(role: str, template: str, **given: Any) -> str:
    """A template of a role, by its defaults."""
    loader = DataLoader()
    variables = {
        **loader.load_from_file(str(ROLES / role / "defaults" / "main.yml"), trusted_as_template=True),
        **loader.load_from_file(str(ROLES / role / "vars" / "main.yml"), trusted_as_template=True),
        "haproxy_backends": [{"name": "cp1", "address": "192.0.2.11"}],
        **given,
    }
    text = (ROLES / role / "templates" / template).read_text(encoding="utf-8")
    return str(Templar(loader=loader, variables=variables).template(trust_as_template(text)))


def program_of(name: str) -> Any:
    (path,) = ROLES.glob(f"*/files/{name}.py")
    spec = importlib.util.spec_from_file_location(f"{name}_timings", path)
    assert spec is not None and spec.loader is not None
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module
