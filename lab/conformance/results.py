"""Which specs run next, and one JUnit report of all batches."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from xml.etree import ElementTree as ET

PASSED, FAILED, SKIPPED, NOT_RUN = "passed", "failed", "skipped by the suite", "not run"
SUITE = "Kubernetes e2e suite"
SPEC = "[It] "
# Ginkgo reports only when it ends, so a killed run loses its batch.
PARALLEL_BATCH, SERIAL_BATCH = 140, 10
# Parts of the names of specs that mostly wait, up to minutes: for etcd's compaction, a schedule, probes, or the kubelet's next update of a volume.
WAITING = ("[Slow]", "CronJob should", "Probing container", "updates should be reflected in volume", "rolling updates", "issue 500 podspec updates")


def is_serial(spec: str) -> bool:
    return "[Serial]" in spec


def is_waiting(spec: str) -> bool:
    return not is_serial(spec) and any(words in spec for words in WAITING)


def select(specs: Sequence[str], pattern: re.Pattern[str], part: tuple[int, int]) -> list[str]:
    number, parts = part
    return [spec for spec in sorted(specs) if pattern.search(spec)][number - 1 :: parts]


def batches(specs: Sequence[str]) -> list[list[str]]:
    # The waiting ones share a batch, so that not every batch ends by waiting for one.
    groups = (
        ([spec for spec in specs if not is_serial(spec) and not is_waiting(spec)], PARALLEL_BATCH),
        ([spec for spec in specs if is_waiting(spec)], PARALLEL_BATCH),
        ([spec for spec in specs if is_serial(spec)], SERIAL_BATCH),
    )
    return [group[start : start + size] for group, size in groups for start in range(0, len(group), size)]


def at_a_time(batch: Sequence[str], processes: int) -> int:
    if is_serial(batch[0]):
        return 1
    # Waiting takes no processor time. The square keeps a run with one process in series.
    return min(processes**2 if is_waiting(batch[0]) else processes, len(batch))


def focus(specs: Iterable[str]) -> str:
    """A regular expression for Ginkgo that matches exactly these."""
    return f"^{SUITE} ({'|'.join(map(re.escape, specs))})$"


def outcome(case: ET.Element) -> str:
    status = case.get("status")
    if status == "skipped":
        # Only a spec that has skipped itself gives a reason.
        return NOT_RUN if case.find("skipped[@message='skipped']") is not None else SKIPPED
    return {"passed": PASSED, "interrupted": NOT_RUN, "pending": NOT_RUN}.get(str(status), FAILED)


def finished(report: ET.Element) -> dict[str, ET.Element]:
    """The specs that have a result in a report of the suite."""
    cases = {case.attrib["name"]: case for case in report.iter("testcase")}
    return {name.removeprefix(SPEC): case for name, case in cases.items() if name.startswith(SPEC) and outcome(case) != NOT_RUN}


@dataclass
class Results:
    specs: Sequence[str]
    attempts: dict[str, list[ET.Element]] = field(default_factory=dict)

    def add(self, report: ET.Element) -> None:
        for spec, case in finished(report).items():
            self.attempts.setdefault(spec, []).append(case)

    def of(self, spec: str) -> str:
        return outcome(self.attempts[spec][-1]) if spec in self.attempts else NOT_RUN

    def counts(self) -> Counter[str]:
        return Counter(map(self.of, self.specs))

    def total(self) -> str:
        return f"{len(self.specs)} specs: " + ", ".join(f"{self.counts()[kind]} {kind}" for kind in (PASSED, FAILED, SKIPPED, NOT_RUN))

    def remarks(self, specs: Iterable[str]) -> list[str]:
        """A line for each spec that has run, and did not pass at once."""
        histories = {spec: ", then ".join(map(outcome, self.attempts[spec])) for spec in specs if spec in self.attempts}
        return [f"{history}: {spec}" for spec, history in histories.items() if history != PASSED]

    def junit(self, properties: Mapping[str, str]) -> bytes:
        """One test case for each spec, from its last attempt."""
        root = ET.Element("testsuites")
        suite = ET.SubElement(root, "testsuite", name=SUITE)
        listed = ET.SubElement(suite, "properties")
        for name, value in properties.items():
            ET.SubElement(listed, "property", name=name, value=value)
        for spec in self.specs:
            if spec in self.attempts:
                suite.append(self.attempts[spec][-1])
            else:
                ET.SubElement(ET.SubElement(suite, "testcase", name=SPEC + spec, classname=SUITE, status="skipped", time="0"), "skipped", message=NOT_RUN)
        ET.SubElement(suite, "system-out").text = "\n".join(self.remarks(self.specs))
        for name, path in (("tests", "testcase"), ("failures", "testcase/failure"), ("errors", "testcase/error"), ("skipped", "testcase/skipped")):
            suite.set(name, str(len(suite.findall(path))))
        suite.set("time", f"{sum(float(case.attrib['time']) for case in suite.iter('testcase')):.1f}")
        ET.indent(root)
        return bytes(ET.tostring(root, encoding="utf-8", xml_declaration=True))
