# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a check reports."""

from __future__ import annotations

from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused


class Problem(NamedTuple):
    """One thing that is wrong: the variable or host, what is wrong with it, and what to write or do."""

    subject: str
    wrong: str
    write: str

    def __str__(self) -> str:
        return f"{self.subject}: {self.wrong}; {self.write}"


class RefusedValue(Refused, ValueError):
    """The refusal of something that the user has given: an inventory, a manifest, an archive, a password. Callers also catch it as a ValueError."""
