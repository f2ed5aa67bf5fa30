# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# ruff: noqa: E402

from __future__ import annotations

DOCUMENTATION = r"""
name: _own_authorities
short_description: Internal. Read the CAs of C(cluster_certificate_authorities)
author: Quorum contributors (@quorum)
description:
  - Reads and decrypts the files, and fails if a CA cannot be used. The result contains private keys.
"""

EXAMPLES = r"""
# See playbooks/site_init.yml.
"""

from typing import Any

from ansible.plugins.lookup import LookupBase

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.own_authorities import of_task


class LookupModule(LookupBase):  # type: ignore[misc]  # the base class is untyped
    """The lookup."""

    def run(self, terms: list[Any], variables: dict[str, Any] | None = None, **kwargs: Any) -> list[dict[str, str]]:
        return [{"name": name, **authority._asdict()} for name, authority in of_task(self._loader, self._templar, variables or {}).items()]
