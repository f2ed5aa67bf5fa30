"""Compiles the checker of histories for tests/long/test_faults.py, unless the bundle's cache has it, and prints its path.

python -m lab.auditing.porcupine ~/.cache/quorum.kubeadm/bundle/cache
"""

from __future__ import annotations

import sys
from pathlib import Path

from ..bundle.assembly import exclusive
from ..bundle.compiled import Product, compile_product
from ..bundle.progress import Progress
from ..bundle.toolchain import find_go, needed_version

PORCUPINE = Product("porcupine", "porcupine", ("porcupine",), minutes=0.2, target=".")


def make(cache: Path) -> Path:
    progress = Progress(1)
    with exclusive(cache, progress):
        go = find_go(needed_version([PORCUPINE.source / "go.mod"]), cache, progress)
        return compile_product(PORCUPINE, go, cache, progress) / "porcupine"


if __name__ == "__main__":
    print(make(Path(sys.argv[1])))
