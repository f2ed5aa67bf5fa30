# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fits output to the width of a terminal."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import groupby

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.inventory_lines import BEGIN, END
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.progress import Text
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.text import is_table_row, narrowed, wrapped


def _lines(texts: Sequence[Text]) -> Iterator[Text]:
    """Each line by itself. Those that are meant to be pasted into the inventory stay as they are."""
    is_yaml = False
    for text in texts:
        for line in text.text.split("\n"):
            if line.lstrip().startswith(BEGIN):
                is_yaml = line.strip() != END
            yield text._replace(text=line, verbatim=text.verbatim or is_yaml)


def fitted(texts: Sequence[Text], width: int) -> Iterator[Text]:
    """The lines of some texts: paragraphs wrapped, and tables narrowed."""
    for is_table, group in groupby(_lines(texts), lambda line: not line.verbatim and is_table_row(line.text)):
        rows = list(group)
        if is_table and len(rows) > 1:
            parts = narrowed([row.text for row in rows], width)
        else:
            parts = [[row.text] if row.verbatim else wrapped(row.text.expandtabs(), width) for row in rows]
        yield from (row._replace(text=line) for row, folded in zip(rows, parts, strict=True) for line in folded)


def truncated(status: str, width: int) -> str:
    """A status line that does not wrap. It loses its middle, since its end says how long the task has run."""
    room = width - sum(character > "\u2e7f" for character in status)  # East Asian characters and emoji take two columns
    if len(status) <= room:
        return status
    end = status[status.rindex(" (") :] if status.endswith(")") and " (" in status[-room // 2 :] else ""
    return f"{status[: max(0, room - len(end) - 1)]}…{end}"
