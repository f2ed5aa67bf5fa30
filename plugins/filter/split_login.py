# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: split_login
short_description: Take the login out of a URL
version_added: 0.25.0
author: Quorum contributors (@quorum)
description:
  - Internal to this collection's playbooks and roles.
  - For programs that log their URLs, and take a login separately.
options:
  _input:
    description: A URL.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Show a repository
  ansible.builtin.debug:
    msg: "{{ (kubernetes_repository_url | quorum.kubeadm.split_login).url }}"
"""

RETURN = r"""
_value:
  description: The C(url) without its login, and the decoded C(username) and C(password), which are empty if it has none.
  type: dict
"""

from collections.abc import Callable
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls.logins import login_of, without_login


def split_login(url: str) -> dict[str, str]:
    return {"url": without_login(url), "username": "", "password": "", **login_of(url)}


class FilterModule:
    """The filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """By name."""
        return {"split_login": split_login}
