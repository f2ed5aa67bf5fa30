# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which results of the long tests count."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.kubeadm.tests.long.harness import results
from ansible_collections.quorum.kubeadm.tests.long.harness.results import Result

# Releases 0.13.0 and 0.19.0.
OLDER, NEWER = "b9713e08", "c8901692"
TEST = "test_restore.py::test_it"


def result(commit=NEWER, outcome="passed", core="2.22.1", test=TEST, ended="1"):
    return Result(test, commit, outcome, "60", ended, core)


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
    assert results.summary(rows) == "**1 of 3** (2.22)"
    assert results.current(rows, [f"{TEST}[seed-{seed}]" for seed in (4, 5, 6)]) == rows


def test_a_pass_at_the_second_try_is_named():
    assert results.passed_at_second_try([result(outcome="failed"), result()]) == [TEST]
    assert results.passed_at_second_try([result(OLDER, "failed"), result()]) == []


def test_the_page_counts_the_tests_of_a_row():
    rows = [result(), result(core="2.19", test=f"{TEST}2"), Result("test_ways.py::test_it")]
    page = "| Restore | all | `restore` |{}| none |\n| Both | all | `restore`, `ways` |{}| |\n| Other | all | `make compat` |{}| |\n"
    assert results.page(page.format(" 9 ", " ", " 1 "), rows) == page.format(" 2 (2.19) ", " **2 of 3** (2.19) ", " ")


def test_the_page_is_up_to_date():
    """`tests/long/record` writes it."""
    text = results.PAGE.read_text(encoding="utf-8")
    assert results.page(text, results.read(results.KEPT)) == text
