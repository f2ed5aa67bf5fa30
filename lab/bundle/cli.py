"""Make a bundle: the binaries, images and manifests of one Kubernetes version, for nodes that reach no registry."""

from __future__ import annotations

import argparse
import hashlib
import json
import os
import signal
import sys
from collections.abc import Mapping, Sequence
from dataclasses import asdict
from pathlib import Path

from . import assembly, compiled, upstream
from .progress import BundleError, Progress
from .versions import REGISTRIES, RELEASES, UPSTREAM, Release

CHECKOUT = Path(__file__).resolve().parents[2]
MIRRORED = (*UPSTREAM, *REGISTRIES)


def arguments(words: Sequence[str] | None) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="make_bundle.py", description=__doc__)
    parser.add_argument("--output", type=Path, required=True, help="the bundle's directory; what later runs use again is kept in 'cache' beside it")
    parser.add_argument(
        "--source",
        choices=("auto", "download", "compile"),
        default="auto",
        help="download upstream's files, compile Go modules, or (auto) download when upstream answers and compile otherwise",
    )
    parser.add_argument("--version", choices=sorted(RELEASES), default=next(iter(RELEASES)), help="Kubernetes version (default: %(default)s)")
    parser.add_argument(
        "--base",
        metavar="NAME=URL",
        action="append",
        default=[],
        help=f"a mirror with upstream's layout for {', '.join(MIRRORED)}; QUORUM_MIRRORS takes the same, separated by spaces",
    )
    parser.add_argument("--lab", action="store_true", help="give a downloaded bundle the contents of a compiled one: podnet, and neither Calico nor Helm")
    options = parser.parse_args(words)
    options.output = options.output.expanduser().resolve()
    if options.output.is_relative_to(CHECKOUT):
        parser.error(f"--output {options.output} is inside the checkout: name a directory outside of it")
    named = os.environ.get("QUORUM_MIRRORS", "").replace(",", " ").split()
    try:
        options.base = {**UPSTREAM, **mirrors("QUORUM_MIRRORS", named), **mirrors("--base", options.base)}
    except ValueError as error:
        parser.error(str(error))
    return options


def mirrors(origin: str, items: Sequence[str]) -> dict[str, str]:
    found = {}
    for item in items:
        name, _, address = item.rstrip("/").partition("=")
        if name not in MIRRORED or not address:
            raise ValueError(f"{origin} {item}: write NAME=URL with one of {', '.join(MIRRORED)}")
        if name in UPSTREAM and "://" not in address:
            raise ValueError(f"{origin} {item}: begin the URL with https:// or http://")
        found[name] = address.removeprefix("https://") if name in REGISTRIES else address
    return found


def main(words: Sequence[str] | None = None) -> int:
    options = arguments(words)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("stopped; run it again to go on from here"))
    try:
        make(options.output, RELEASES[options.version], options.source, options.base, options.lab)
    except (BundleError, OSError) as error:
        print(f"error: {error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        print("stopped; run it again to go on from here", file=sys.stderr)
        return 130
    return 0


def make(output: Path, release: Release, source: str, base: Mapping[str, str], lab: bool = False) -> None:
    """Make the bundle unless it is there."""
    ways = fingerprints(release, lab)
    accepted = ways if source == "auto" else {source: ways[source]}
    if assembly.finished(output, accepted):
        print(f"{output}: finished before", file=sys.stderr)
        return
    if source == "auto":
        source = "download" if upstream.reachable(release, base) else "compile"
        if source == "compile":
            print(f"{base['kubernetes']} does not answer, or lacks {release.kubernetes}. To download it, name a mirror in QUORUM_MIRRORS.", file=sys.stderr)
    cache = output.parent / "cache"
    progress = Progress(1 + (1 + int(lab) if source == "download" else compiled.steps(release)))
    progress.say(f"Kubernetes {release.kubernetes}: {source}")

    def fill(staging: Path) -> Mapping[str, str]:
        if source == "compile":
            return compiled.build(release, cache, staging, progress)
        details = upstream.fetch(release, base, cache, staging, progress, lab)
        if lab:
            compiled.add_podnet(release, cache, staging, progress)
        return details

    with assembly.exclusive(cache, progress):
        if not assembly.finished(output, accepted):
            assembly.assemble(output, source, ways[source], fill, progress)
    progress.say(f"{output}: finished")


def fingerprints(release: Release, lab: bool = False) -> dict[str, str]:
    """What decides the content of a bundle, by the way it is made."""

    def digest(content: object, *modules: str) -> str:
        code = [Path(__file__).with_name(module).read_text() for module in modules]
        return hashlib.sha256(json.dumps([asdict(release), content, code], sort_keys=True).encode()).hexdigest()

    podnet = digest([compiled.PODNET.key(), compiled.PODNET_MANIFEST.read_text()], "compiled.py") if lab else None
    return {
        "download": digest(podnet, "upstream.py", "oci.py"),
        "compile": digest(compiled.fingerprint(release), "compiled.py", "debian.py", "oci.py"),
    }
