# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the tests of actions share: an action run as a task runs it, and what it prints."""

from __future__ import annotations

import pytest
from ansible.utils.display import Display


@pytest.fixture(name="printed")
def printed_lines(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """Return the lines that the action prints, as it prints them."""
    lines: list[str] = []
    monkeypatch.setattr(Display, "display", lambda _self, line, **_more: lines.append(line))
    return lines
