"""Serve compiled bundles on loopback as upstream publishes its files, images, charts and packages, to test downloads without internet access."""

from __future__ import annotations

import argparse
import contextlib
import math
import signal
import sys
from pathlib import Path

from ..bundle import debian
from ..bundle.progress import BundleError
from . import content
from .server import Fault, running_registry, serving

BUNDLES = [content.STATE / "bundles" / name for name in ("1.36.5", "1.37.2+metrics-server")]


def fault(text: str) -> Fault:
    kind, times, pattern = text.split(":", 2)
    if not (kind.isdigit() or kind in ("damage", "cut", "stall")):
        raise ValueError(kind)
    return Fault(pattern, kind, float(times or "inf"))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("directory", type=Path, help="keeps what is added or pushed; while the server is ready, its files `url` and `mirrors` say where it is")
    parser.add_argument("bundles", type=Path, nargs="*", help="bundles to add")
    parser.add_argument("--lab", choices=("full", "small"), help="serve the long tests' cached content instead, read-only")
    parser.add_argument("--port", type=int, default=18080, help="0 chooses a free one (default: %(default)s)")
    parser.add_argument("--login", default="", metavar="USER:PASSWORD", help="require it for files and images")
    parser.add_argument("--tls", action="store_true", help="with a new certificate, DIRECTORY/ca.crt")
    parser.add_argument("--rate", type=float, default=math.inf, help="MB/s of all connections together")
    parser.add_argument(
        "--fault", type=fault, action="append", default=[], metavar="KIND:[TIMES]:PATTERN", help="an HTTP status, damage, cut or stall, as in 429:2:kubelet$"
    )
    options = parser.parse_args()
    if options.lab and options.bundles:
        parser.error("--lab takes no bundles")
    if missing := [bundle for bundle in (BUNDLES if options.lab else options.bundles) if not bundle.is_dir()]:
        parser.error(f"{missing[0]} is not a directory; see docs/development/lab.md")
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    debian.ensure_installed(content.TOOLS)
    directory = options.directory.resolve()
    directory.mkdir(parents=True, exist_ok=True)
    for bundle in options.bundles:
        with running_registry(directory, writable=True) as registry:
            content.add(bundle, directory / "files", registry, {})
    served = content.of_the_lab(BUNDLES, small=options.lab == "small") if options.lab else directory
    certificate = directory / "ca.crt" if options.tls else None
    with serving(served, options.port, options.login, not options.lab, certificate) as mirror, contextlib.suppress(KeyboardInterrupt):
        mirror.faults, mirror.rate, mirror.verbose, url = options.fault, options.rate * 1e6, True, mirror.url
        (directory / "mirrors").write_text(
            f"kubernetes={url}/dl.k8s.io/release github={url}/github.com calico={url}/raw.githubusercontent.com/projectcalico/calico helm={url}/get.helm.sh "
            f"registry.k8s.io={mirror.address}/registry.k8s.io quay.io={mirror.address}/quay.io\n"
        )
        (directory / "url").write_text(f"{url}\n")
        print(f'mirror: ready at {url}; export QUORUM_MIRRORS="$(cat {directory}/mirrors)"', flush=True)
        signal.pause()
    for name in ("url", "mirrors"):
        (directory / name).unlink(missing_ok=True)


if __name__ == "__main__":
    try:
        main()
    except BundleError as error:
        sys.exit(f"mirror: {error}")
