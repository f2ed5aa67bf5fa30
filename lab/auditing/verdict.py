"""Compares what kube-bench and Kubernetes' suite for kubeadm clusters found on a cluster with the tables of docs/reference/cis-benchmark.md.

    python -m lab.auditing.verdict docs/reference/cis-benchmark.md lab/.state/audit
"""

from __future__ import annotations

import json
import re
import sys
from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

HEADER = ("Check", "Reason")
# The words of the headings above the tables: of what fails on every cluster, and of what fails besides where no security profile is set.
BY_DECISION, WITHOUT_PROFILE = "by decision", "without the profile"
# How Ginkgo ends a test (types.SpecState), in kube-bench's words. What is not here (panicked, timedout, interrupted, aborted) is a failure.
GINKGO_STATES = {"passed": "PASS", "skipped": "SKIP", "pending": "SKIP"}


class TableError(Exception):
    """Says which line of the table is wrong, and how to write it."""


@dataclass(frozen=True)
class Result:
    """How one check ended in one place."""

    check: str  # kube-bench's number, or the text of a test without the tags that all have in common
    title: str
    state: str  # PASS, FAIL, WARN (to be judged by a person), INFO or SKIP
    place: str  # a host, or the suite that ran on the whole cluster


def kube_bench_results(report: Mapping[str, Any], host: str) -> list[Result]:
    """From the report that `kube-bench run --json` writes (check.OverallControls in its source)."""
    return [
        Result(check["test_number"], check["test_desc"], check["status"], host)
        for controls in report["Controls"]
        for group in controls["tests"]
        for check in group["results"]
    ]


def ginkgo_results(reports: Sequence[Mapping[str, Any]], suite: str) -> list[Result]:
    """From a report of `--ginkgo.json-report` (types.Report in Ginkgo's source)."""
    results = []
    for spec in (spec for report in reports for spec in report["SpecReports"] or []):
        text = " ".join([*(spec["ContainerHierarchyTexts"] or []), spec["LeafNodeText"]])
        state = GINKGO_STATES.get(spec["State"], "FAIL")
        # Nodes that are no test (BeforeSuite and the like) count when they fail: nothing else says then that the suite did not run.
        if spec["LeafNodeType"] == "It" or state == "FAIL":
            results.append(Result(re.sub(r"^(\[[^]]*\] )+", "", text) or spec["LeafNodeType"], "", state, suite))
    return results


def decisions(page: str, words: str = BY_DECISION) -> dict[str, str]:
    """Reason by check, from the only table below the heading that has these words.

    A row is "| `CHECK` words for the reader | reason |". The table is as strict as this because a row that is not understood would be a check that is not
    compared.
    """
    lines = page.splitlines()
    headings = [number for number, line in enumerate(lines) if re.match(rf"#+ .*\b{words}\b", line, re.IGNORECASE)]
    if len(headings) != 1:
        raise TableError(f'{len(headings)} headings have the words "{words}": write one, with the table below it')
    below = lines[headings[0] + 1 :]
    section = below[: next((number for number, line in enumerate(below) if line.startswith("#")), len(below))]
    rows = [(headings[0] + 2 + number, _cells(line)) for number, line in enumerate(section) if line.startswith("|")]
    if [cells for _line, cells in rows[:1]] != [HEADER] or len(rows) < 2 or any(cell.strip("-") for cell in rows[1][1]):
        raise TableError(f'the table below line {headings[0] + 1} has to begin with "| {" | ".join(HEADER)} |" and "|---|---|"')
    reasons: dict[str, str] = {}
    for number, cells in rows[2:]:
        check = re.match(r"`([^`]+)`( |$)", cells[0])
        if len(cells) != len(HEADER) or not check or not cells[1]:
            raise TableError(f"line {number}: write | `CHECK` words for the reader | reason |")
        if check.group(1) in reasons:
            raise TableError(f"line {number}: {check.group(1)} is in the table twice")
        reasons[check.group(1)] = cells[1]
    return reasons


def _cells(line: str) -> tuple[str, ...]:
    """Of a Markdown row; a bar inside a cell is written with a backslash."""
    return tuple(cell.strip().replace("\\|", "|") for cell in re.split(r"(?<!\\)\|", line.strip().removeprefix("|").removesuffix("|")))


@dataclass(frozen=True)
class Verdict:
    """What a cluster's checks say of the table."""

    counts: Mapping[str, Counter[str]]  # states by place
    undecided: Mapping[str, Sequence[Result]]  # what fails and is not in the table, by check
    obsolete: Mapping[str, Sequence[Result]]  # what is in the table and fails nowhere; no results for what did not run
    decided: Sequence[str]
    unprofiled: Sequence[str]  # what fails because the cluster has no security profile

    @property
    def holds(self) -> bool:
        return not self.undecided and not self.obsolete


def compare(results: Iterable[Result], reasons: Mapping[str, str], profile: Collection[str] = ()) -> Verdict:
    """A check fails if it fails in one of the places in which it ran.

    profile: the checks that a security profile mends. Where all of them fail, the cluster has none; where some do, it is judged as one that has it.
    """
    counts: dict[str, Counter[str]] = {}
    by_check: dict[str, list[Result]] = {}
    for result in results:
        counts.setdefault(result.place, Counter())[result.state] += 1
        by_check.setdefault(result.check, []).append(result)
    failed = {check: [result for result in ended if result.state == "FAIL"] for check, ended in by_check.items()}
    unprofiled = list(profile) if all(failed.get(check) for check in profile) else []
    return Verdict(
        counts,
        undecided={check: ended for check, ended in failed.items() if ended and check not in (*reasons, *unprofiled)},
        obsolete={check: by_check.get(check, []) for check in reasons if not failed.get(check)},
        decided=[check for check in reasons if failed.get(check)],
        unprofiled=unprofiled,
    )


def lines(verdict: Verdict, page: str) -> Iterable[str]:
    """What a person reads."""
    width = max(map(len, verdict.counts), default=0)
    for place, states in verdict.counts.items():
        yield f"{place:<{width}}  " + "  ".join(f"{states[state]:>3} {state}" for state in ("PASS", "FAIL", "WARN", "SKIP") if states[state] or state != "SKIP")
    yield ""
    if verdict.undecided:
        yield f"{len(verdict.undecided)} fail and are not in the table of {page}:"
        for check, ended in verdict.undecided.items():
            yield f"  {check}  {ended[0].title + '  ' if ended[0].title else ''}({', '.join(result.place for result in ended)})"
    if verdict.obsolete:
        yield f"{len(verdict.obsolete)} are in the table of {page} and do not fail; take them out:"
        for check, ended in verdict.obsolete.items():
            yield f"  {check}  ({', '.join(f'{result.state} on {result.place}' for result in ended) or 'no such check ran'})"
    yield f"{len(verdict.decided)} fail by decision{': ' + ', '.join(verdict.decided) if verdict.decided else ''}"
    if verdict.unprofiled:
        yield f"{len(verdict.unprofiled)} fail because the cluster has no security profile: {', '.join(verdict.unprofiled)}"


def main(words: Sequence[str]) -> int:
    page, reports = map(Path, words)
    results = ginkgo_results(json.loads((reports / "e2e_kubeadm.json").read_text(encoding="utf-8")), "e2e_kubeadm")
    for report in sorted(reports.glob("kube-bench-*.json"), reverse=True):
        host = report.stem.removeprefix("kube-bench-")
        results[:0] = kube_bench_results(json.loads(report.read_text(encoding="utf-8")), host)
    try:
        text = page.read_text(encoding="utf-8")
        verdict = compare(results, decisions(text), decisions(text, WITHOUT_PROFILE))
    except TableError as error:
        print(f"error: {page}: {error}", file=sys.stderr)
        return 1
    print("\n".join(lines(verdict, str(page))))
    return 0 if verdict.holds else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
