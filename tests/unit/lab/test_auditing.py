# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the judges of `lab/audit` find is compared with the table of docs/reference/cis-benchmark.md."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible_collections.quorum.kubeadm.lab.auditing import programs
from ansible_collections.quorum.kubeadm.lab.auditing.verdict import BY_DECISION, WITHOUT_PROFILE, Result, TableError, compare, decisions, lines
from ansible_collections.quorum.kubeadm.lab.bundle.compiled import Product
from ansible_collections.quorum.kubeadm.lab.bundle.toolchain import Go

PAGE = """\
# Security

| Check | Reason |
|---|---|
| a table of something else | |

## What fails by decision

Two kinds of checks.

| Check | Reason |
|---|---|
| `1.1.12` the owner of etcd's data | etcd runs as root; kubeadm's `RootlessControlPlane` is alpha |
| `bootstrap token should exist and be properly configured` | tokens are revoked \\| after each join |

## Who can read what

| Check | Reason |
|---|---|
| `9.9.9` | of another section |
"""
ROWS = PAGE[PAGE.index("| `1.1.12`") : PAGE.index("\n## Who")]


def test_the_table_below_the_heading_is_read() -> None:
    assert decisions(PAGE) == {
        "1.1.12": "etcd runs as root; kubeadm's `RootlessControlPlane` is alpha",
        "bootstrap token should exist and be properly configured": "tokens are revoked | after each join",
    }
    assert decisions(PAGE.replace(ROWS, "")) == {}


@pytest.mark.parametrize(
    ("old", "new", "complaint"),
    [
        ("by decision", "on purpose", '0 headings have the words "by decision"'),
        ("Who can read what", "Also by decision", '2 headings have the words "by decision"'),
        ("Two kinds of checks.\n\n| Check | Reason |", "| Check | Why |", "the table below line 7 has to begin with"),
        ("| `1.1.12` the owner", "| 1.1.12 the owner", "line 13: write | `CHECK` words"),
        ("| `1.1.12` the owner", "| `1.1.12`, `1.1.13` the owner", "line 13: write | `CHECK` words"),
        (" | tokens are revoked \\| after each join |", " | |", "line 14: write"),
        ("revoked \\| after", "revoked | after", "line 14: write"),
        ("`bootstrap token should exist and be properly configured`", "`1.1.12`", "line 14: 1.1.12 is in the table twice"),
    ],
)
def test_a_row_that_is_not_understood_is_refused(old: str, new: str, complaint: str) -> None:
    assert old in PAGE
    with pytest.raises(TableError) as refused:
        decisions(PAGE.replace(old, new))
    assert complaint in str(refused.value)


def test_what_fails_without_a_decision_and_decisions_that_nothing_needs_are_told() -> None:
    found = [
        Result("1.1.12", "Ensure that the etcd data directory ownership is set to etcd:etcd", "FAIL", "cp1"),
        Result("4.1.1", "Ensure that the kubelet service file permissions are set to 600", "PASS", "cp1"),
        Result("4.1.1", "Ensure that the kubelet service file permissions are set to 600", "FAIL", "w1"),
        Result("4.2.1", "Ensure that the --anonymous-auth argument is set to false", "PASS", "w1"),
    ]
    verdict = compare(found, {"1.1.12": "", "4.2.1": "", "9.9.9": ""})
    assert not verdict.holds
    assert list(lines(verdict, "security.md")) == [
        "cp1    1 PASS    1 FAIL    0 WARN",
        "w1     1 PASS    1 FAIL    0 WARN",
        "",
        "1 fail and are not in the table of security.md:",
        "  4.1.1  Ensure that the kubelet service file permissions are set to 600  (w1)",
        "2 are in the table of security.md and do not fail; take them out:",
        "  4.2.1  (PASS on w1)",
        "  9.9.9  (no such check ran)",
        "1 fail by decision: 1.1.12",
    ]
    assert compare(found, {"1.1.12": "", "4.1.1": ""}).holds


def test_without_a_security_profile_all_fails_that_it_mends() -> None:
    found = [Result(check, "", "FAIL", "cp1") for check in ("1.1.12", "1.2.15", "1.2.16")]
    without = compare(found, {"1.1.12": ""}, profile=["1.2.15", "1.2.16"])
    assert without.holds and list(lines(without, ""))[-1] == "2 fail because the cluster has no security profile: 1.2.15, 1.2.16"
    # With a part of it the cluster is judged as one that has it.
    partly = compare(found, {"1.1.12": ""}, profile=["1.2.15", "1.2.16", "1.3.2"])
    assert list(partly.undecided) == ["1.2.15", "1.2.16"] and not partly.unprofiled


def test_few_checks_fail_by_decision() -> None:
    page = (Path(__file__).parents[3] / "docs/reference/cis-benchmark.md").read_text(encoding="utf-8")
    decided, mended = decisions(page, BY_DECISION), decisions(page, WITHOUT_PROFILE)
    assert 0 < len(decided) <= 10 and mended and not decided.keys() & mended.keys()


def test_programs_and_benchmarks_come_into_a_directory_that_is_not_there(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "module/cfg").mkdir(parents=True)
    (tmp_path / "module/cfg/config.yaml").touch()

    def compiled(product: Product, *_others: object) -> Path:
        directory = tmp_path / "products" / product.name
        directory.mkdir(parents=True)
        for program in product.programs:
            (directory / program).touch()
        return directory

    monkeypatch.setattr(programs, "find_go", lambda *_arguments: Go(Path("go"), "1.27", "amd64", tmp_path))
    monkeypatch.setattr(programs, "compile_product", compiled)
    monkeypatch.setattr(programs, "run", lambda *_arguments, **_others: json.dumps({"Dir": str(tmp_path / "module")}))
    programs.make(tmp_path / "cache/judges", tmp_path / "cache")
    made = {str(path.relative_to(tmp_path / "cache/judges")) for path in (tmp_path / "cache/judges").rglob("*") if path.is_file()}
    assert made == {"kube-bench", "e2e_kubeadm.test", "cfg/config.yaml"}
