"""Run Kubernetes' conformance suite on the lab's cluster. A further run continues with the specs that have no result on that cluster."""

from __future__ import annotations

import argparse
import json
import os
import re
import signal
import sys
import tempfile
from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from xml.etree import ElementTree as ET

from ..bundle.assembly import DESCRIPTION, exclusive
from ..bundle.cli import mirrors
from ..bundle.progress import BundleError, Progress
from . import images
from .cluster import GATEWAY, Cluster, confined, write_kubeconfig
from .registry import serving
from .results import FAILED, NOT_RUN, PASSED, SKIPPED, Results, at_a_time, batches, finished, outcome, select
from .suite import RELEASE, Suite, compiled

STATE = Path(__file__).resolve().parents[1] / ".state"
BUNDLE = STATE / "bundles" / RELEASE.kubernetes
# Short specs that together start every image.
SAMPLE = (
    "should provide DNS for the cluster",  # agnhost, glibc-dns-testing
    "should succeed with pod and pull policy of Always",  # busybox, kitten
    "Update Demo should create and stop a replication controller",  # nautilus
    "Endpoints for Pods matching a Service",  # nginx
    "should not allow privilege escalation when false",  # nonewprivs
    "Sample API Server using the current Aggregator",  # sample-apiserver, etcd
    "StatefulSet.*should have a working scale subresource",  # the earlier agnhost
    "should invoke init containers on a RestartAlways pod",  # pause
)


def arguments(words: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="lab/conformance/run", description=__doc__)
    parser.add_argument("--cache", type=Path, required=True, help=argparse.SUPPRESS)
    chosen = parser.add_mutually_exclusive_group()
    chosen.add_argument("--focus", default="", metavar="REGEX", help="only specs whose names match")
    chosen.add_argument("--sample", dest="focus", action="store_const", const="|".join(SAMPLE), help="a few specs that together start every image")
    parser.add_argument("--part", default="1/1", metavar="K/N", help="only the Kth of N equal parts")
    parser.add_argument("--retry", action="store_true", help="also repeat the specs that have failed or were skipped")
    parser.add_argument("--processes", type=int, default=4, metavar="N", help="specs at a time; N*N if they mostly wait, 1 if serial (default: %(default)s)")
    parser.add_argument("--images", choices=("rebuilt", "upstream"), help="default: upstream if the lab's bundle was downloaded")
    parser.add_argument("--list", action="store_true", help="make the suite and the images, print the selected specs, and use no cluster")
    options = parser.parse_args(words)
    part = re.fullmatch(r"(\d+)/(\d+)", options.part)
    if not part or not 1 <= int(part[1]) <= int(part[2]):
        parser.error("--part takes K/N with K from 1 to N, such as 2/6")
    options.part = int(part[1]), int(part[2])
    if options.processes < 1:
        parser.error("--processes must be 1 or more")
    try:
        options.focus = re.compile(options.focus)
    except re.error as error:
        parser.error(f"--focus is not a regular expression: {error}")
    named = os.environ.get("QUORUM_MIRRORS", "").replace(",", " ").split()
    options.registry = mirrors("QUORUM_MIRRORS", named).get(images.UPSTREAM, images.UPSTREAM)
    return options


def default_images() -> str:
    """A downloaded bundle shows that a registry answers here."""
    description = BUNDLE / DESCRIPTION
    return "upstream" if description.exists() and json.loads(description.read_text())["source"] == "download" else "rebuilt"


def report_of(batch: Path) -> ET.Element:
    # A killed batch has no report, or half of one.
    with suppress(FileNotFoundError, ET.ParseError):
        return ET.parse(batch / "junit_01.xml").getroot()
    return ET.Element("testsuites")


def run_batch(suite: Suite, batch: Sequence[str], processes: int, cluster: Cluster, output: Path, results: Results, progress: Progress) -> None:
    last = max((int(earlier.name) for earlier in output.glob("batches/*")), default=0)
    directory = output / f"batches/{last + 1:04}"
    try:
        status = suite.run(batch, processes, cluster, directory, progress)
    finally:
        report = report_of(directory)
        results.add(report)
    cases = finished(report)
    if missing := set(batch) - set(cases):
        raise BundleError(f"the suite gave no result for {len(missing)} of {len(batch)} specs, such as {min(missing)}; see {directory}/e2e.log")
    if status and FAILED not in map(outcome, cases.values()):
        raise BundleError(f"the suite failed outside its specs; see {directory}/e2e.log")


def run_specs(suite: Suite, selected: Sequence[str], archives: Mapping[str, Path], cluster: Cluster, options: argparse.Namespace, progress: Progress) -> bool:
    """Run those that have no result yet; return whether all selected specs have passed."""
    endpoint = write_kubeconfig(cluster.kubeconfig)
    cluster.check_version(RELEASE.kubernetes)
    # Only some specs need the second node.
    needed, untainted = 1 if options.focus.pattern else 2, len(cluster.untainted())
    if untainted < needed:
        raise BundleError(f"the suite needs two nodes without taints, and the cluster has {untainted}: `make demo` builds three")
    output = STATE / "conformance" / f"{cluster.identity()}-{options.images}"
    output.mkdir(parents=True, exist_ok=True)
    results = Results(suite.specs())
    for earlier in sorted(output.glob("batches/*")):
        results.add(report_of(earlier))
    due = (NOT_RUN, FAILED, SKIPPED) if options.retry else (NOT_RUN,)
    todo = batches([spec for spec in selected if results.of(spec) in due])
    progress.begin(f"running {sum(map(len, todo))} of {len(selected)} selected specs through {endpoint}")
    served = {f"{images.FOLDER}/{image}": archive for image, archive in archives.items()}
    served |= {f"etcd:{RELEASE.etcd_image}": BUNDLE / "images/etcd.tar", f"pause:{RELEASE.pause}": BUNDLE / "images/pause.tar"}
    try:
        if todo:
            with serving(served, GATEWAY) as registry, confined(cluster, registry, [f"{images.REPOSITORY}/{image}" for image in archives], progress):
                for number, batch in enumerate(todo, 1):
                    processes = at_a_time(batch, options.processes)
                    progress.say(f"      batch {number} of {len(todo)}: {len(batch)} specs, {processes} at a time")
                    run_batch(suite, batch, processes, cluster, output, results, progress)
                    for line in (*results.remarks(batch), results.total()):
                        progress.say(f"      {line}")
    finally:
        (output / "junit.xml").write_bytes(results.junit({"suite": RELEASE.kubernetes, "images": options.images, "endpoint": endpoint}))
        print(*results.remarks(results.specs), results.total(), f"JUnit: {output}/junit.xml", sep="\n")
    return all(results.of(spec) == PASSED for spec in selected)


def conformance(options: argparse.Namespace) -> bool:
    progress = Progress(4 if options.list else 5)
    cache = options.cache.resolve() / "conformance"
    options.images = options.images or default_images()
    # For the whole run: a second one would delete this one's namespaces.
    with exclusive(cache, progress), tempfile.TemporaryDirectory() as home:
        suite = compiled(cache, cache.parent / "bundle/cache", progress)
        selected = select(suite.specs(), options.focus, options.part)
        if not selected:
            raise BundleError("no spec is selected; --list alone prints all names")
        progress.begin(f"test images: {options.images}")
        if options.images == "upstream":
            archives = images.downloaded(suite.images(), options.registry, cache, progress)
        else:
            archives = images.rebuilt(suite.images(), suite.programs, suite.module / "test/images", suite.architecture, cache)
        if options.list:
            print(*selected, sep="\n")
            return True
        return run_specs(suite, selected, archives, Cluster(BUNDLE / "bin/kubectl", Path(home)), options, progress)


def main(words: Sequence[str]) -> int:
    for number in (signal.SIGTERM, signal.SIGHUP):
        # Under nohup, SIGHUP stays ignored.
        if signal.getsignal(number) != signal.SIG_IGN:
            signal.signal(number, signal.default_int_handler)
    try:
        return 0 if conformance(arguments(words)) else 1
    except (BundleError, OSError, ValueError) as error:
        print(f"error: {error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        print("interrupted: run the command again to continue", file=sys.stderr)
        return 130


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
