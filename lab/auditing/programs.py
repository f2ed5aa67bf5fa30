"""The programs that judge a cluster, compiled from Go modules as a bundle's are: kube-bench, and Kubernetes' suite for kubeadm clusters.

    python -m lab.auditing.programs ~/.cache/quorum.kubeadm/judges ~/.cache/quorum.kubeadm/bundle/cache
"""

from __future__ import annotations

import json
import shutil
import sys
from collections.abc import Sequence
from pathlib import Path

from ..bundle.assembly import exclusive, place
from ..bundle.compiled import Product, compile_product
from ..bundle.progress import BundleError, Progress, run
from ..bundle.toolchain import find_go, needed_version

KUBE_BENCH = Product("kube-bench", "kube-bench", ("kube-bench",), minutes=2)
KUBEADM_SUITE = Product("e2e-kubeadm", "e2e-kubeadm", ("e2e_kubeadm.test",), minutes=5)


def make(output: Path, cache: Path) -> None:
    """Put the programs into a directory, and kube-bench's benchmarks as `cfg` beside them.

    `cache` is that of a bundle: most packages of the suite are those of Kubernetes' programs.
    """
    products = (KUBE_BENCH, KUBEADM_SUITE)
    progress = Progress(len(products))
    with exclusive(cache, progress):
        # The compiler that makes a bundle: packages that another one compiled are compiled again.
        go = find_go(needed_version(product.source / "go.mod" for product in products), cache, progress)
        built = [compile_product(product, go, cache, progress) for product in products]
        module = run([go.command, "mod", "download", "-json", "github.com/aquasecurity/kube-bench"], cwd=KUBE_BENCH.source, env=go.environment())
        shutil.rmtree(output, ignore_errors=True)
        output.mkdir(parents=True)
        for program in (program for directory in built for program in directory.iterdir()):
            place(program, output / program.name)
        shutil.copytree(Path(json.loads(module)["Dir"]) / "cfg", output / "cfg")


def main(words: Sequence[str]) -> int:
    try:
        make(*map(Path, words))
    except (BundleError, OSError) as error:
        print(f"error: {error}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
