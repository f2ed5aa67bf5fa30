# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: _split_login
short_description: Internal. Take the login out of a URL
author: Quorum contributors (@quorum)
description:
  - For programs that log their URLs, and take a login separately.
options:
  _input:
    description: A URL.
    type: str
    required: true
"""

EXAMPLES = r"""
# See roles/containerd/tasks/rpm.yml.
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
        return {"_split_login": split_login}
