# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# ruff: noqa: E402

from __future__ import annotations

DOCUMENTATION = r"""
name: _role_template
short_description: Internal. Render a template of a role
author: Quorum contributors (@quorum)
description:
  - Like P(ansible.builtin.template#lookup), which first makes a deep copy of all variables. Those include the plan of every host in the cluster.
options:
  _terms:
    description: The templates.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
# See roles/containerd/vars/main.yml.
"""

from collections.abc import Mapping, Sequence
from typing import Any

from ansible.plugins.loader import lookup_loader
from ansible.plugins.lookup import LookupBase


class _ShallowCopy(dict[str, Any]):
    def __deepcopy__(self, memo: Any) -> dict[str, Any]:
        return dict(self)


class LookupModule(LookupBase):  # type: ignore[misc]  # the base class is untyped
    """The roles' templates modify no variable."""

    def run(self, terms: Sequence[str], variables: Mapping[str, Any], **kwargs: Any) -> list[str]:
        """Return the texts."""
        template = lookup_loader.get("ansible.builtin.template", loader=self._loader, templar=self._templar)
        return list(template.run(terms, _ShallowCopy(variables), **kwargs))
