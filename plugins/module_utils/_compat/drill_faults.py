# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""module_utils.drill_faults, with the names that it had in release 0.1.0."""

# ruff: noqa: F401, F403
# pylint: disable=unused-import,unused-wildcard-import,wildcard-import,function-redefined

from __future__ import annotations

from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._compat.drill_names import FAULT_ALIASES, current_fault
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill import drill_faults as current
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_faults import *


class Fault(current.Fault):  # type: ignore[no-redef]
    """Release 0.1.0 had no field `how`, and a string in its place."""

    def __new__(cls, *fields: Any, **named: Any) -> Fault:  # type: ignore[misc]
        if len(fields) > 3 and isinstance(fields[3], str):
            fields = (*fields[:3], None, *fields[3:])
        return super().__new__(cls, *fields, **(named if len(fields) > 3 else {"how": None, **named}))


class _Faults(dict[str, current.Fault]):
    """Lists the current names, and finds the earlier ones too."""

    def __missing__(self, name: str) -> current.Fault:
        if name not in FAULT_ALIASES:
            raise KeyError(name)
        return self[FAULT_ALIASES[name]]

    def __contains__(self, name: object) -> bool:
        return name in FAULT_ALIASES or super().__contains__(name)


FAULTS = _Faults(current.FAULTS)


def own_means(fault: str, means: current.Means) -> current.Recipe:  # type: ignore[no-redef]
    """Accept the earlier names of faults."""
    return current.own_means(current_fault(fault), means)
