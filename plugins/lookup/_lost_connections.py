# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# ruff: noqa: E402

from __future__ import annotations

DOCUMENTATION = r"""
name: _lost_connections
short_description: Internal. List the connection errors in a host's registered results
author: Quorum contributors (@quorum)
description:
  - A play that must reach its end sets C(ignore_unreachable). Ansible then runs the next task after a lost connection, and no C(rescue) section notices it.
  - As the condition of a block, this lookup skips every task after a lost connection, also in included files and roles. An assertion after the block turns
    the loss into a failure.
  - Each task in such a block must register its result under a name of its own that O(_terms) matches, since a skipped task overwrites its variable.
options:
  _terms:
    description:
      - Regular expressions that match the beginning of the names of registered variables.
      - By default, C(__visit_) and the prefixes of the roles that procedures run on a node while they hold the Lease.
    type: list
    elements: str
"""

EXAMPLES = r"""
# See playbooks/tasks/maintenance/none_lost.yml.
"""

import re
from collections.abc import Mapping, Sequence
from typing import Any

from ansible.plugins.lookup import LookupBase

# Not every variable: a lost measurement stops no procedure, nor does a result that the user's own playbook has registered.
WATCHED = "__visit_|(__)?(containerd|control_plane_files|firewall|kubeadm_patches|kubelet_certificates|kubernetes|node_reset|reboot)_"


def messages(result: Mapping[str, Any]) -> list[str]:
    """The connection errors of a result. Those of a loop are in its items."""
    lost = [item for item in result.get("results") or [] if item.get("unreachable")] or [result]
    return [str(one.get("msg") or "the host is unreachable").strip() for one in lost]


class LookupModule(LookupBase):  # type: ignore[misc]  # the base class is untyped
    """Reads the variables as they are stored, without templating any."""

    def run(self, terms: Sequence[str], variables: Mapping[str, Any], **kwargs: Any) -> list[str]:
        """Return the messages."""
        watched = re.compile("|".join(terms) or WATCHED)
        values = [variables[name] for name in variables if watched.match(name)]
        lost = [value for value in values if isinstance(value, Mapping) and value.get("unreachable")]
        return list(dict.fromkeys(message for result in lost for message in messages(result)))
