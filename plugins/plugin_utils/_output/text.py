# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Text for a terminal: without control characters, wrapped to its width, and with short lists of hosts."""

from __future__ import annotations

import re
import textwrap
from collections.abc import Collection, Iterable, Iterator, Sequence
from itertools import groupby

# ECMA-48: control sequences, and control strings such as the one that sets a window's title.
SEQUENCE = re.compile(r"\x1b\[[0-?]*[ -/]*[@-~]|\x1b[\]PX^_][^\x07\x1b\n]*(?:\x07|\x1b\\)")
COLOR = re.compile(r"(\x1b\[[0-9;]*m)")
# C0 without tab and newline, C1, the characters that reverse the direction of text, and bytes that were not UTF-8.
CONTROL = re.compile(r"[\x00-\x08\x0b-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069\ud800-\udfff]")
# A command stays on one line, so that it can be copied: one in backticks, or one that ends the line.
WORD = re.compile(r"(\s*)((?:^|(?<=  )|(?<=: ))(?:ANSIBLE_\w+=.* )?ansible-playbook .*|(?:`[^`]*`|\S)+)")
# What the further lines of a paragraph are indented by: a bullet, a mark, or a first column.
HANGING = re.compile(r"\s*\S.*?  +(?=\S)|\s*(?:[-✓✗!?] |\[[A-Z ]+\]: )?")
GAP = re.compile(r"(?<=\S)  +(?=\S)")
TABLE_GAPS = 4
# What Kubernetes' programs write before a log line: `E0101 18:00:00.123456    4711 memcache.go:265] `.
LOG_HEADER = re.compile(r"\b[IWEF]\d{4} \d\d:\d\d:\d\d\.\d+ +\d+ [\w.-]+:\d+\] ")
# The file in the name of a task that a message quotes: `w1: Enter | Drain the node: …`.
FILE_PREFIX = re.compile(r"(?:(?<=: )|(?<=\())[A-Z]\w+ \| (?=[A-Z][a-z])")
ABOUT_A_HOST = re.compile(r"(\s*(?:- )?)(\S+): (.+)")


def escaped(text: str) -> str:
    """Text in which every control character is written out, as `\\x1b`."""
    return CONTROL.sub(lambda found: found[0].encode("unicode_escape").decode(), text)


def clean(text: str) -> str:
    """What a node has said, without anything that a terminal would act on."""
    return escaped(re.sub(r"\r+\n?", "\n", SEQUENCE.sub("", text)))


def clean_but_colored(text: str) -> str:
    """The same for text that Ansible has colored."""
    return "".join(part if place % 2 else escaped(part) for place, part in enumerate(COLOR.split(text.replace("\r\n", "\n"))))


def without_repeated_logs(text: str) -> str:
    """kubectl logs its error for each attempt, with a time and a process ID that also make it differ between hosts."""
    lines: list[str] = []
    for line in text.split("\n"):
        plain = LOG_HEADER.sub("", line)
        if plain == line or not (lines and lines[-1].endswith(plain.strip())):
            lines.append(plain)
    return "\n".join(lines)


def counted(number: int, noun: str) -> str:
    """`1 host`, `2 hosts`."""
    return f"{number} {noun}{'' if number == 1 else 's'}"


def clock(seconds: float) -> str:
    """`0:07`, `12:40`, `1:02:03`."""
    minutes, second = divmod(int(seconds), 60)
    return f"{minutes}:{second:02}" if minutes < 60 else f"{minutes // 60}:{minutes % 60:02}:{second:02}"


def duration(seconds: float) -> str:
    """`7 s`, `999 s`, `17 min`."""
    return f"{seconds:.0f} s" if seconds < 999.5 else f"{seconds / 60:.0f} min"


def in_order(names: Iterable[str]) -> list[str]:
    """Names as people sort them: w2 before w10."""
    return sorted(set(names), key=lambda name: [(int(part), part) if place % 2 else part for place, part in enumerate(re.split(r"([0-9]+)", name))])


def _ranges(names: Sequence[str]) -> Iterator[Sequence[str]]:
    """Sorted names, in runs that differ only in their last number, which counts up."""

    def run_of(item: tuple[int, str]) -> object:
        found = re.fullmatch(r"(.*?)([0-9]+)([^0-9]*)", item[1])
        return (found[1], int(found[2]) - item[0], found[3]) if found else item

    for _key, run in groupby(enumerate(names), run_of):
        members = [name for _place, name in run]
        yield from [members] if len(members) > 2 else ([name] for name in members)


def host_list(names: Iterable[str], room: int) -> str:
    """Hosts in about `room` columns: `w1, w2, w3`, or `w1..w3`, or `w1 and 2 more`, or `3 hosts`."""
    hosts = in_order(names)
    if len(whole := ", ".join(hosts)) <= room or len(hosts) == 1:
        return whole
    best, named, left = counted(len(hosts), "host"), [], len(hosts)
    for run in _ranges(hosts):
        named.append(run[0] if len(run) == 1 else f"{run[0]}..{run[-1]}")
        left -= len(run)
        if len(", ".join(named)) > room:
            break
        if len(text := ", ".join(named) + (f" and {left} more" if left else "")) <= room:
            best = text
    return best


def condensed(text: str, hosts: Collection[str]) -> str:
    """A message without the files of the tasks that it quotes, and with one line for consecutive hosts of which it says the same."""

    def said(line: str) -> tuple[str, str] | object:
        found = ABOUT_A_HOST.fullmatch(line)
        return (found[1], found[3].replace(f" on {found[2]}: ", ": ", 1)) if found and found[2] in hosts else object()

    lines: list[str] = []
    for key, group in groupby(FILE_PREFIX.sub("", without_repeated_logs(text)).split("\n"), said):
        same = list(group)
        if isinstance(key, tuple) and len(same) > 1:
            same = [f"{key[0]}{host_list((line.removeprefix(key[0]).partition(': ')[0] for line in same), 60)}: {key[1]}"]
        lines += same
    return "\n".join(lines)


def wrapped(line: str, width: int) -> list[str]:
    """A line, broken between words and continued below the start of its text. A word or command that is wider than the terminal stays whole."""
    if len(line) <= width:
        return [line]
    start = found[0] if (found := HANGING.match(line)) else ""
    if len(start) > width // 2:
        start = line[: len(line) - len(line.lstrip())]
        indent = " " * (len(start) + 4)
    else:
        indent = " " * len(start)
    lines, is_empty = [start], True
    for space, word in WORD.findall(line, len(start)):
        if is_empty or len(lines[-1]) + len(space) + len(word) <= width:
            lines[-1] += space + word
        else:
            lines.append(indent + word)
        is_empty = False
    return lines


def is_table_row(line: str) -> bool:
    """Whether a line has so many columns that wrapping it would make it unreadable."""
    return len(GAP.findall(line)) >= TABLE_GAPS and "ansible-playbook " not in line


def narrowed(table: Sequence[str], width: int) -> list[list[str]]:
    """The lines for each row of a table. Where it is too wide, headings and then the widest column of text take several lines."""
    full = max(map(len, table))
    if full <= width or len(table) < 2:
        return [[row] for row in table]
    rows = [row.ljust(full) for row in table]
    used = "".join("x" if any(row[place] != " " for row in rows) else " " for place in range(full))
    columns = [[row[span.start() : span.end()] for row in rows] for span in re.finditer(r"x+(?: x+)*", used)]
    to_right = [all(cell[-1] != " " or not cell.strip() for cell in column) and any(cell[0] == " " for cell in column) for column in columns]
    widths = [max(len(text.strip()) for text in [*column[0].split(), *column[1:]]) for column in columns]
    excess, widest = sum(widths) + 2 * (len(widths) - 1) - width, widths.index(max(widths))
    if excess > 0:
        widths[widest] = max(widths[widest] - excess, *(len(word) for cell in columns[widest] for word in cell.split()))
    folded = []
    for number, row in enumerate(zip(*columns, strict=True)):
        cells = [textwrap.wrap(cell.strip(), size, break_on_hyphens=False) for cell, size in zip(row, widths, strict=True)]
        height = max(map(len, cells))
        cells = [[*cell, *[""] * (height - len(cell))] if number else [*[""] * (height - len(cell)), *cell] for cell in cells]
        layout = "  ".join(f"{{:{'>' if right else '<'}{size}}}" for right, size in zip(to_right, widths, strict=True))
        folded.append([layout.format(*line).rstrip() for line in zip(*cells, strict=True)])
    return folded
