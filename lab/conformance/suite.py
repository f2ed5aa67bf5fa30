"""Upstream's suite: compiling it, asking what it has, and running a batch of its specs."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import time
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

import yaml

from ..bundle.assembly import exclusive
from ..bundle.compiled import Product, compile_product, products
from ..bundle.progress import BundleError, Progress, run
from ..bundle.toolchain import find_go, needed_version
from ..bundle.versions import RELEASES
from . import images, results
from .cluster import Cluster

RELEASE = RELEASES["1.37.2"]
BUNDLED = {product.name: product for product in products(RELEASE)}
E2E = Product("e2e", "conformance", ("e2e.test",), minutes=3, target="k8s.io/kubernetes/test/e2e", variables=BUNDLED["kubernetes"].variables)
TOOLS = Product("e2e-tools", "conformance", ("ginkgo", "nonewprivs", "sample-apiserver"), minutes=1)
BATCH_SECONDS = 4 * 3600
CLEANUP_SECONDS = 300


@dataclass(frozen=True)
class Suite:
    programs: dict[str, Path]
    module: Path
    architecture: str

    def specs(self) -> list[str]:
        """Upstream's own list, against which every run is counted."""
        return sorted(entry["codename"] for entry in yaml.safe_load((self.module / "test/conformance/testdata/conformance.yaml").read_bytes()))

    def images(self) -> list[str]:
        return images.wanted(run([self.programs["e2e.test"], "--list-images"], env={}))

    def command(self, batch: Sequence[str], processes: int, directory: Path) -> list[str | Path]:
        ginkgo = [f"--procs={processes}", f"--timeout={BATCH_SECONDS}s", "--no-color", "--silence-skips", f"--focus={results.focus(batch)}"]
        return [self.programs["ginkgo"], *ginkgo, self.programs["e2e.test"], "--", "--provider=skeleton", "--disable-log-dump", f"--report-dir={directory}"]

    def run(self, batch: Sequence[str], processes: int, cluster: Cluster, directory: Path, progress: Progress) -> int:
        """Run these specs, with the log and the report in a new directory; return Ginkgo's exit status."""
        directory.mkdir(parents=True)
        log, repositories = directory / "e2e.log", cluster.home / "repositories.yaml"
        repositories.write_text(f"promoterE2eRegistry: {images.REPOSITORY}\n")
        # Not the flag of that name: some specs read their image before the flags are parsed.
        environment = {**cluster.environment, "KUBE_TEST_REPO_LIST": str(repositories)}
        command = self.command(batch, processes, directory)
        deadline = time.monotonic() + BATCH_SECONDS + CLEANUP_SECONDS
        with log.open("wb") as output:
            process = subprocess.Popen(command, env=environment, cwd=cluster.home, stdin=subprocess.DEVNULL, stdout=output, stderr=output, process_group=0)
        try:
            while time.monotonic() < deadline:
                with suppress(subprocess.TimeoutExpired):
                    return process.wait(30)
                text = log.read_text(encoding="utf-8", errors="replace")
                progress.say(f"      {text.count('•')} of {len(batch)} finished, {text.count('• [FAILED]')} failed")
            raise BundleError(f"the suite did not end at its timeout; see {log}")
        except KeyboardInterrupt:
            os.killpg(process.pid, signal.SIGINT)
            progress.say("      interrupted: the running specs clean up")
            with suppress(subprocess.TimeoutExpired):
                process.wait(CLEANUP_SECONDS)
            raise
        finally:
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()


def compiled(cache: Path, bundle_cache: Path, progress: Progress) -> Suite:
    """Compile with the bundle's compiler, flags and build cache, which has most of the packages."""
    with exclusive(bundle_cache, progress):
        go = find_go(needed_version([E2E.source / "go.mod"]), bundle_cache, progress)
        built = [compile_product(BUNDLED["agnhost"], go, bundle_cache, progress)]
    built += [compile_product(product, go, cache, progress) for product in (E2E, TOOLS)]
    module = json.loads(run([go.command, "mod", "download", "-json", "k8s.io/kubernetes"], cwd=E2E.source, env=go.environment()))
    return Suite({program.name: program for directory in built for program in sorted(directory.iterdir())}, Path(module["Dir"]), go.architecture)
