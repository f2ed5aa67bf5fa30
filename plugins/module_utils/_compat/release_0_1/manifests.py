# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""module_utils.manifests, with the names that it had in release 0.1.0."""

# ruff: noqa: F401, F403
# pylint: disable=unused-import,unused-wildcard-import,wildcard-import,function-redefined

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube import kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.manifests import *


class Reference(kubectl.Reference):
    """Release 0.1.0 had the group first. A kind begins with a capital letter, and a namespace never does."""

    def __new__(cls, *fields: str, **named: str) -> Reference:
        if len(fields) > 1 and fields[1][:1].isupper():
            return super().__new__(cls, *fields[1:], group=fields[0], **named)  # type: ignore[misc]
        return super().__new__(cls, *fields, **named)
