# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The exception for a failure whose message is all that the operator needs."""

from __future__ import annotations


class Refused(RuntimeError):
    """The work cannot be done, or did not succeed. The message says why and what to do, and contains no secret.

    A module or action plugin catches it and fails with that message. Define another class only for an error that a caller handles differently.
    """
