# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a check reports."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed

# How `wrong` begins if it continues the sentence of a single subject.
_SINGULAR = ("belongs ", "does ", "encrypts ", "has ", "is ", "lacks ", "needs ", "runs ", "uses ")


class Problem(NamedTuple):
    """One thing that is wrong: the variable or host, what is wrong with it, and what to write or do."""

    subject: str
    wrong: str
    write: str

    def __str__(self) -> str:
        return f"{self.subject}: {self.wrong}; {self.write}"


def of_each(subjects: Sequence[str], wrong: str, write: str) -> Problem:
    """One problem for all that have it, from words that were written for one of them: `cp1 and cp2: each has ...`."""
    return Problem(listed(subjects), f"each {wrong}" if len(set(subjects)) > 1 and wrong.startswith(_SINGULAR) else wrong, write)


class RefusedValue(Refused, ValueError):
    """The refusal of something that the user has given: an inventory, a manifest, an archive, a password. Callers also catch it as a ValueError."""
