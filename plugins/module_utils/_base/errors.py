# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The exceptions for failures whose message is all that the operator needs."""

from __future__ import annotations

import contextlib
from typing import Any, Iterator


class ExpectedError(RuntimeError):
    """An error that is shown without a traceback."""


class Refused(ExpectedError):
    """The work cannot be done, or did not succeed. The message says why and what to do, and contains no secret.

    A module or action plugin catches it and fails with that message. Define another class only for an error that a caller handles differently.
    """


class Failed(Exception):
    """The node did not come up with what is new; the text is for the operator."""

    def __init__(self, why: str, restored: bool) -> None:
        """Say why, and whether the node serves with its old settings again."""
        super().__init__(why)
        self.restored = restored
        self.returned = {"restored": restored}


@contextlib.contextmanager
def failing(module: Any, **result: Any) -> Iterator[None]:
    """Fail an AnsibleModule with the message of an expected error, or of one of the operating system."""
    try:
        yield
    except (ExpectedError, OSError) as error:
        module.fail_json(msg=str(error), **result)
