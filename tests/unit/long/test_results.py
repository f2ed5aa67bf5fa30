# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which results of the long tests count."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.kubeadm.tests.long.harness import results
from ansible_collections.quorum.kubeadm.tests.long.harness.release import SUITE
from ansible_collections.quorum.kubeadm.tests.long.harness.results import Result

# Releases 0.13.0 and 0.19.0.
OLDER, NEWER = "b9713e08", "c8901692"
TEST = "test_restore.py::test_it"


def result(commit=NEWER, outcome="passed", core="2.22.1", test=TEST, ended="1", code="a"):
    return Result(test, commit, outcome, "60", ended, core, code)


@pytest.mark.needs("git", "history")
@pytest.mark.parametrize(
    ("rows", "since", "counts"),
    [
        ([result()], NEWER, True),
        ([result(core="2.22.0")], OLDER, True),
        ([result(OLDER)], NEWER, False),
        ([result("0000000")], NEWER, False),
        ([result(core="2.19.15")], NEWER, False),
        ([result(), result(outcome="failed")], NEWER, False),
        ([Result(TEST)], NEWER, False),
    ],
)
def test_a_pass_counts_from_a_commit_and_a_version_on(rows, since, counts):
    assert results.passed_since(rows, since, "2.22.1") == ({TEST} if counts else set())


@pytest.mark.parametrize(
    ("rows", "code", "counts"),
    [
        ([result("0000000")], "a", True),
        ([result()], "b", False),
        ([result(code="")], "", False),
        ([result(core="2.19.15")], "a", False),
        ([result(), result(outcome="failed")], "a", False),
    ],
)
def test_a_pass_counts_for_the_same_shipped_files_on_any_commit(rows, code, counts):
    assert results.passed_on(rows, code, "2.22.1") == ({TEST} if counts else set())


def test_a_result_of_uncommitted_code_is_not_read(tmp_path):
    rows = [result(ended="2"), result(OLDER), result(f"{NEWER}-dirty", "failed", ended="3"), result(core="")]
    (tmp_path / "results.tsv").write_text("".join("\t".join(row) + "\n" for row in [Result._fields, *rows]))
    assert results.read(tmp_path / "results.tsv", tmp_path / "missing") == [rows[1], rows[0]]


def test_the_kept_results_are_those_of_the_tests_that_exist():
    assert results.current([result(), result(test="test_gone.py::test_it")], [TEST, "test_new.py::test_it"]) == [Result("test_new.py::test_it"), result()]


def test_a_failed_seed_stays_until_it_has_passed():
    rows = [result(OLDER, test=f"{TEST}[seed-1]"), result(OLDER, "failed", test=f"{TEST}[seed-2]"), result(test=f"{TEST}[seed-3]", ended="2")]
    assert results.current(rows, [f"{TEST}[seed-9]"]) == rows[1:]


def test_a_later_round_replaces_only_the_oldest():
    rows = [result(commit, test=f"{TEST}[seed-{seed}]", ended=str(seed)) for seed, commit in enumerate([OLDER, OLDER, NEWER])]
    assert results.current(rows, [f"{TEST}[seed-8]", f"{TEST}[seed-9]"]) == rows[1:]


def test_missing_rounds_have_not_run():
    rows = results.current([result(test=f"{TEST}[seed-1]")], [f"{TEST}[seed-{seed}]" for seed in (7, 8, 9)])
    assert [row.outcome for row in rows] == ["not run", "not run", "passed"]
    assert results.current(rows, [f"{TEST}[seed-{seed}]" for seed in (4, 5, 6)]) == rows


def test_a_pass_at_the_second_try_is_named():
    assert results.passed_at_second_try([result(outcome="failed"), result()]) == [TEST]
    assert results.passed_at_second_try([result(OLDER, "failed"), result()]) == []


def test_the_list_adds_the_times_of_passes():
    rows = [result()._replace(seconds="3600"), result(outcome="failed", test=f"{TEST}2")]
    *tests, selected, due = results.listing(rows, [TEST, f"{TEST}2", f"{TEST}3"], due={f"{TEST}2", f"{TEST}3"})
    assert [" ".join(line.split()[:-2]) for line in tests] == ["passed 3600", "to run ?", "to run ?"]
    assert selected == "selected: 3 tests, 1.0 hours as recorded, and no time for 2 of them"
    assert due == "to run: 2 tests, 0.0 hours as recorded, and no time for 2 of them"


@pytest.mark.parametrize("other", [{"code": "b"}, {"code": ""}, {"outcome": "failed"}, {"outcome": "skipped"}])
def test_the_suite_has_passed_only_as_a_whole_on_the_same_code(other):
    first, *rest = [result(test=test, ended="2") for test in SUITE]
    assert "suite has passed" in results.summary([first, *rest])
    assert "has not yet passed" in results.summary(rest)
    said = results.summary([first._replace(ended="1", **other), *rest])
    assert "has not yet passed" in said
    assert f"{len(rest)} have passed on the shipped code of commit {NEWER}" in said


def test_the_page_names_what_has_failed_or_not_run():
    page = results.page("Before.\n\n**The release suite has passed:**\nall.\n\nAfter.\n", [result(outcome="failed"), Result("test_ways.py::test_it")])
    assert page.startswith("Before.\n\n**The release suite has not yet passed")
    assert " ".join(page.split()).endswith("Recorded as failed: `it`. Some tests of `ways` have not run. After.")


def test_the_page_is_up_to_date():
    """`tests/long/record` writes it."""
    text = results.PAGE.read_text(encoding="utf-8")
    assert results.page(text, results.read(results.KEPT)) == text
