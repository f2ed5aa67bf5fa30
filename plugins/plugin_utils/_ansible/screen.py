# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes the terminal's lines through Ansible's Display, above a status line."""

from __future__ import annotations

import os
import sys
from collections.abc import Callable

from ansible import constants

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.layout import fitted, truncated
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.progress import Text

COLORS = {"ok": "COLOR_OK", "changed": "COLOR_CHANGED", "warning": "COLOR_WARN", "error": "COLOR_ERROR", "faint": "COLOR_SKIP"}
ERASE = "\r\x1b[K"
DEFAULT_WIDTH = 100


class Screen:
    """Standard output. If it is not a terminal, lines are neither wrapped nor rewritten."""

    def __init__(self, display: Callable[..., None], errors_to_stderr: bool) -> None:
        self._display, self._errors_to_stderr = display, errors_to_stderr
        self._is_terminal = sys.stdout.isatty()
        self._status = ""

    @property
    def width(self) -> int:
        """The number of columns, which the user may change during a run."""
        try:
            return os.get_terminal_size(sys.stdout.fileno()).columns or DEFAULT_WIDTH
        except OSError:
            return DEFAULT_WIDTH

    @property
    def has_status_line(self) -> bool:
        """Whether the terminal can rewrite a line, and the run is not in the background."""
        if not self._is_terminal or os.environ.get("TERM", "dumb") == "dumb":
            return False
        try:
            return os.tcgetpgrp(sys.stdout.fileno()) == os.getpgrp()
        except OSError:  # not the controlling terminal, so no shell shares it
            return True

    def show(self, texts: list[Text]) -> None:
        """Print lines."""
        self.status("")
        for one in fitted(texts, self.width) if self._is_terminal else texts:
            color = one.color or (getattr(constants, COLORS[one.style]) if one.style in COLORS else None)
            self._display(one.text, color=color if one.text else None, stderr=one.stderr or (one.style == "error" and self._errors_to_stderr))
            sys.stdout.flush()

    def status(self, line: str) -> None:
        """Replace the status line; an empty one removes it."""
        line = truncated(line, self.width - 1) if line else ""
        if line != self._status:
            self._status = line
            self._display(ERASE + line, screen_only=True, newline=False)
            sys.stdout.flush()
