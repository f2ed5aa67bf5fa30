# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: _sudo_hosts
short_description: Internal. List the hosts of the cluster that need become
author: Quorum contributors (@quorum)
description:
  - Returns the hosts of the cluster whose SSH user is not root, and for which neither the inventory nor Ansible's configuration sets C(become).
  - Returns none if the run includes a playbook that is not this collection's.
"""

EXAMPLES = r"""
# See playbooks/sudo.yml.
"""

from collections.abc import Mapping, Sequence
from typing import Any

from ansible.plugins.lookup import LookupBase

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.inventory_groups import CANDIDATES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.settings import needing_sudo


class LookupModule(LookupBase):  # type: ignore[misc]  # the base class is untyped
    """Includes hosts outside --limit, to which tasks are delegated."""

    def run(self, terms: Sequence[str], variables: Mapping[str, Any], **kwargs: Any) -> list[str]:
        hosts = dict.fromkeys(str(host) for group in CANDIDATES for host in variables["groups"].get(group, ()))
        return needing_sudo(hosts, variables["hostvars"])
