# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make conformance` accounts for every spec, and serves its images."""

from __future__ import annotations

import hashlib
import json
import re
from contextlib import closing
from http.client import HTTPConnection
from pathlib import Path
from xml.etree import ElementTree as ET

from ansible_collections.quorum.kubeadm.lab.conformance import images, registry, results, suite

# Test cases of the suite's reports, without their logs.
REPORT = Path(__file__).parents[1] / "fixtures/conformance_junit.xml"
PASSING = "[sig-api-machinery] server version should find the server version [Conformance]"
FAILING = "[sig-architecture] Conformance Tests should have at least two untainted nodes [Conformance]"
INTERRUPTED = "[sig-node] InitContainer should invoke init containers on a RestartAlways pod [Conformance] [NodeConformance]"
UNSELECTED = "[sig-network] DNS should provide DNS for the cluster [Conformance]"


def after(*reports: str) -> results.Results:
    found = results.Results([PASSING, FAILING, INTERRUPTED, UNSELECTED, "in no report"])
    for report in reports:
        found.add(ET.fromstring(report))
    return found


def test_every_spec_is_in_the_report_once() -> None:
    found = after(REPORT.read_text())
    assert list(map(found.of, found.specs)) == ["passed", "failed", "not run", "not run", "not run"]
    written = ET.fromstring(found.junit({}))[0]
    assert [case.get("name") for case in written.iter("testcase")] == [f"[It] {spec}" for spec in found.specs]
    assert [written.get(name) for name in ("tests", "failures", "errors", "skipped")] == ["5", "1", "0", "3"]


def test_a_second_attempt_and_a_skip_are_named() -> None:
    later = REPORT.read_text().replace(FAILING, "another").replace(PASSING, FAILING).replace('message="skipped"', 'message="skipped - a reason"')
    found = after(REPORT.read_text(), later)
    assert found.remarks(found.specs) == [f"failed, then passed: {FAILING}", f"skipped by the suite: {UNSELECTED}"]
    assert found.total() == "5 specs: 2 passed, 0 failed, 1 skipped by the suite, 2 not run"


def test_parts_and_batches_have_each_spec_once_and_the_serial_ones_last() -> None:
    specs = [f"{number}{'' if number % 7 else ' [Serial]'}" for number in range(462)]
    parts = [results.batches(results.select(specs, re.compile(""), (number, 2))) for number in (1, 2)]
    assert sorted(spec for part in parts for batch in part for spec in batch) == sorted(specs)
    assert [set(map(results.is_serial, batch)) for batch in parts[0]] == [{False}, {False}, {True}, {True}, {True}, {True}]


def test_waiting_specs_share_a_batch_with_more_processes() -> None:
    waiting, quick, serial = ["a [Slow]", *(f"Probing container {number}" for number in range(9))], list("bcdef"), ["g [Slow] [Serial]", "h [Serial]"]
    todo = results.batches([*serial, *waiting, *quick])
    assert todo == [quick, waiting, serial]
    assert [[results.at_a_time(batch, processes) for batch in todo] for processes in (1, 3, 8)] == [[1, 1, 1], [3, 9, 1], [5, 10, 1]]


def test_the_focus_matches_whole_names() -> None:
    names = [PASSING, FAILING, f"{PASSING} [Serial]", f"other {FAILING}"]
    assert [name for name in names if re.search(results.focus(names[:2]), f"{results.SUITE} {name}")] == names[:2]


def test_the_suite_has_the_modules_of_the_bundle() -> None:
    ours, bundled = ((product.source / "go.mod").read_text().splitlines() for product in (suite.E2E, suite.BUNDLED["kubernetes"]))
    assert [line for line in bundled if re.match(r"\t.* v\d", line) and line not in ours] == []


def test_two_tags_of_one_recipe_are_served_as_two_images(tmp_path: Path) -> None:
    archives = images.archives(["agnhost:1", "agnhost:2"], tmp_path)
    for image, archive in archives.items():
        images.write(archive, image, images.Recipe([images.BASE]), "amd64")
    with registry.serving(archives, "127.0.0.1") as url, closing(HTTPConnection(url.removeprefix("http://"), timeout=30)) as connection:

        def get(path: str, status: int = 200) -> bytes:
            connection.request("GET", f"/v2/agnhost/{path}?ns=quorum.test")
            response = connection.getresponse()
            assert response.status == status
            return response.read()

        first, second = (json.loads(get(f"manifests/{tag}")) for tag in (1, 2))
        assert first["config"] != second["config"] and first["layers"] == second["layers"]
        for digest in (blob["digest"] for blob in (first["config"], *first["layers"])):
            assert f"sha256:{hashlib.sha256(get(f'blobs/{digest}')).hexdigest()}" == digest
        get("manifests/3", 404)
