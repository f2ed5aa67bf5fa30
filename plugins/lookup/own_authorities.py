# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# ruff: noqa: E402

from __future__ import annotations

DOCUMENTATION = r"""
name: own_authorities
short_description: Read the CAs of C(cluster_certificate_authorities)
version_added: 0.19.0
author: Quorum contributors (@quorum)
description:
  - Internal to this collection's playbooks and roles.
  - Reads and decrypts the files, and fails if a CA cannot be used. The result contains private keys.
"""

EXAMPLES = r"""
- name: Initialise the first control plane
  ansible.builtin.include_role:
    name: quorum.kubeadm.kubeadm_init
  vars:
    kubeadm_init_authorities: "{{ query('quorum.kubeadm.own_authorities') }}"
"""

RETURN = r"""
_list:
  description: The CAs, as M(quorum.kubeadm.kubeadm_init) takes them.
  type: list
  elements: dict
"""

from typing import Any

from ansible.plugins.lookup import LookupBase

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.own_authorities import of_task


class LookupModule(LookupBase):  # type: ignore[misc]  # the base class is untyped
    """The lookup."""

    def run(self, terms: list[Any], variables: dict[str, Any] | None = None, **kwargs: Any) -> list[dict[str, str]]:
        return [{"name": name, **authority._asdict()} for name, authority in of_task(self._loader, self._templar, variables or {}).items()]
