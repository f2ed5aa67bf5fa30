# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that plugin_utils.cluster_summary had before it was split."""

from __future__ import annotations

import os
import shlex
from collections.abc import Sequence

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import aligned
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_summary import summary

__all__ = [
    "PLAYBOOK",
    "aligned",
    "summary",
    "verify_command",
]

PLAYBOOK = "quorum.kubeadm.verify"


def verify_command(typed: str, inventories: Sequence[str], collection: str, here: str, options: Sequence[str] = ()) -> str:
    """The command that verifies what a run has built.

    typed: the playbook as the user wrote it, a file or the name of one in a collection. inventories: those that the user gave, absolute or not paths at
    all (`cp1,`). collection: where this collection lies. here: the working directory. options: further words of the command.
    """
    is_ours = os.path.isfile(os.path.join(here, typed)) and os.path.realpath(os.path.join(here, typed)).startswith(os.path.join(collection, ""))
    playbook = os.path.relpath(os.path.join(collection, "playbooks", "verify.yml"), here) if is_ours else PLAYBOOK
    near = [path if not os.path.isabs(path) else min(path, os.path.relpath(path, here), key=len) for path in inventories]
    return shlex.join(["ansible-playbook", playbook, *(word for path in near for word in ("-i", path)), *options])
