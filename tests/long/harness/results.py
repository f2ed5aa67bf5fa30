# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of the long tests: those of this machine, and those that the repository keeps."""

from __future__ import annotations

import functools
import re
from collections import Counter
from typing import NamedTuple

from .commands import ROOT, STATE, CommandFailed, command

KEPT = ROOT / "tests/long/results.tsv"
# What `make test` has shown need not run again.
LOCAL = (STATE / "long/results.tsv", STATE / "test/results.tsv")
PAGE = ROOT / "docs/reference/tested.md"


class Result(NamedTuple):
    test: str
    commit: str = ""
    outcome: str = "not run"
    seconds: str = ""
    ended: str = ""
    core: str = ""
    """The version of ansible-core."""

    @property
    def subject(self):
        return self.test.partition(".py")[0].removeprefix("test_")

    @property
    def minor(self):
        return tuple(int(number) for number in self.core.split(".")[:2] if number)


def read(*paths):
    """In the order of time. A result says nothing if its code was not committed, or if its version of ansible-core is not known."""
    rows = [Result(*line.split("\t")) for path in paths if path.exists() for line in path.read_text().splitlines() if line.startswith("test_")]
    return sorted((row for row in rows if not row.commit.endswith("-dirty") and (row.core or not row.commit)), key=lambda row: row.ended)


def latest(results):
    return {row.test: row for row in results}


@functools.cache
def contains(commit, earlier):
    try:
        command("git", "merge-base", "--is-ancestor", earlier, commit)
    except CommandFailed:
        return False
    return True


def passed_since(results, commit, core):
    """The tests whose last result is a pass, on this commit or a later one, with this minor version of ansible-core or a later one."""
    oldest = Result("", core=core).minor
    return {row.test for row in latest(results).values() if row.outcome == "passed" and row.minor >= oldest and contains(row.commit, commit)}


def without_seed(test):
    return test.partition("[seed-")[0]


def current(results, tests):
    """The last result of each of these tests. Of one with random seeds, as many of the last rounds as a run has, and every other round that has not passed."""
    last, rows = latest(results), []
    for name, rounds in Counter(map(without_seed, tests)).items():
        own = sorted((row for row in last.values() if without_seed(row.test) == name and row.commit), key=lambda row: row.ended)
        rows += [row for row in own[:-rounds] if row.outcome != "passed"] + own[-rounds:]
        rows += [Result(name)] * (rounds - len(own))
    return sorted(rows)


def passed_at_second_try(results):
    """On the same commit. Such a test has found a fault, in the collection or in itself."""
    failed = {(row.test, row.commit) for row in results if row.outcome == "failed"}
    return sorted(row.test for row in latest(results).values() if row.outcome == "passed" and (row.test, row.commit) in failed)


def summary(results):
    """How many have passed, and with which oldest version of ansible-core."""
    passed = [row for row in results if row.outcome == "passed"]
    count = f"{len(passed)}" if len(passed) == len(results) else f"**{len(passed)} of {len(results)}**"
    return count + (" ({}.{})".format(*min(row.minor for row in passed)) if passed else "")


def page(text, results):
    """tested.md with its column "Passed", from the subjects in the column before it."""

    def row(found):
        names = re.findall(r"`(\w+)`", found[2].replace("`make test`", "`lifecycle`"))
        own = [one for one in results if one.subject in names]
        return f"{found[1]}{found[2]}| {summary(own) + ' ' if own else ''}|"

    return re.sub(r"(?m)^(\| (?!Subject )[^|]*\|[^|]*\|)([^|]*)\|[^|]*\|", row, text)
