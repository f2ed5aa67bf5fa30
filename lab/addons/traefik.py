"""Makes an image of conda-forge's Traefik for x86-64, unless the bundle's cache has it, and prints its path. Needs micromamba.

python -m lab.addons.traefik ~/.cache/quorum.kubeadm/bundle/cache
"""

from __future__ import annotations

import sys
import tempfile
from pathlib import Path

from ..bundle.assembly import exclusive
from ..bundle.compiled import BASE_FILES
from ..bundle.oci import File, sha256, write_image
from ..bundle.progress import BundleError, Progress, run

VERSION = "3.7.1"
IMAGE = f"quorum.test/traefik:v{VERSION}"
PACKAGE = f"https://conda.anaconda.org/conda-forge/linux-64/traefik-{VERSION}-h1266ff2_0.conda"
# Of the program, because micromamba does not check a package that it has in its cache.
SHA256 = "d7c2a9516e14603c86653449dbca21a8cdad7169c6a434d2178be9d36f81f158"
# The program needs no library, but is position-independent.
LOADER = "lib64/ld-linux-x86-64.so.2"


def make(cache: Path) -> Path:
    output = cache / f"traefik-{SHA256[:16]}.tar"
    with exclusive(cache, Progress(1)), tempfile.TemporaryDirectory(dir=cache) as work:
        if not output.exists():
            program, partial = Path(work, "prefix/bin/traefik"), Path(work, "image.tar")
            run(["micromamba", "create", "--quiet", "--yes", "--no-deps", f"--prefix={work}/prefix", PACKAGE])
            with program.open("rb") as content:
                if sha256(content) != SHA256:
                    raise BundleError(f"the program in {PACKAGE} does not have the checksum {SHA256}")
            write_image(partial, IMAGE, {**BASE_FILES, "traefik": File(program), LOADER: File(Path("/", LOADER))}, ["/traefik"], "amd64")
            partial.rename(output)
    return output


if __name__ == "__main__":
    print(make(Path(sys.argv[1])))
