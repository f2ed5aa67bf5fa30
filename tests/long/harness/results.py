# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of the long tests: those of this machine, and those that the repository keeps."""

from __future__ import annotations

import functools
import re
import textwrap
from collections import Counter
from typing import NamedTuple

from .commands import ROOT, STATE, CommandFailed, command
from .release import SUITE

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
    code: str = ""
    """The checksum of the shipped files."""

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


def _passes(results, core):
    """The last results that are a pass, with this minor version of ansible-core or a later one."""
    oldest = Result("", core=core).minor
    return [row for row in latest(results).values() if row.outcome == "passed" and row.minor >= oldest]


def passed_since(results, commit, core):
    """The tests that have passed on this commit or a later one."""
    return {row.test for row in _passes(results, core) if contains(row.commit, commit)}


def passed_on(results, code, core):
    """The tests that have passed on these shipped files."""
    return {row.test for row in _passes(results, core) if code and row.code == code}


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


def listing(results, tests, due):
    """The lines of --list."""
    rows = [latest(results).get(test, Result(test)) for test in tests]

    def total(rows):
        times = [int(row.seconds) for row in rows if row.outcome == "passed"]
        return f"{len(rows)} tests, {sum(times) / 3600:.1f} hours as recorded, and no time for {len(rows) - len(times)} of them"

    lines = [f"{'to run' if row.test in due else 'passed'} {row.seconds if row.outcome == 'passed' else '?':>5} s  {row.test}" for row in rows]
    return [*lines, f"selected: {total(rows)}", f"to run: {total([row for row in rows if row.test in due])}"]


def summary(results):
    """How far the release suite is on the code of its last result, and what has failed or not run."""
    suite = [row for row in results if row.test in SUITE]
    last = max((row for row in suite if row.code), key=lambda row: row.ended, default=None)
    passed = sum(row.outcome == "passed" and row.code == last.code for row in suite) if last else 0
    if passed == len(SUITE):
        said = [f"**The release suite has passed:** all {passed} tests on the shipped code of commit {last.commit}."]
    else:
        said = ["**The release suite has not yet passed on one state of the code.**"]
        earlier = sum(row.outcome == "passed" for row in suite) - passed
        on_last = f"{passed} have passed on the shipped code of commit {last.commit}, and " if last else ""
        said.append(f"Of its {len(SUITE)} tests, {on_last}{earlier} have passed on earlier code.")
    if failed := [f"`{row.test.partition('::test_')[2]}`" for row in results if row.outcome == "failed"]:
        said.append(f"Recorded as failed: {', '.join(failed)}.")
    if never := sorted({f"`{row.subject}`" for row in results if not row.commit}):
        said.append(f"Some tests of {', '.join(never)} have not run.")
    return " ".join(said)


def page(text, results):
    """tested.md with its paragraph of results."""
    paragraph = textwrap.fill(summary(results), 160, break_long_words=False, break_on_hyphens=False)
    before, after = re.split(r"(?m)^\*\*The release suite has (?:.+\n)+", text)
    return f"{before}{paragraph}\n{after}"
