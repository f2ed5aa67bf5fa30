"""Write the flags, feature gates and configuration fields of a Kubernetes release into the collection, as the tables of its minor version."""

from __future__ import annotations

import argparse
import json
import os
import re
import subprocess
import sys
import tarfile
import tempfile
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from ..bundle import conda
from ..bundle.compiled import SOURCES
from ..bundle.progress import BundleError, Progress, run
from ..bundle.toolchain import find_go, needed_version
from ..bundle.versions import FROM_CONDA, RELEASES
from . import fields, flags, gates
from .release import ETCD_MODULE, GOTYPES, Sources, output, program

CHECKOUT = Path(__file__).resolve().parents[2]
TABLES = CHECKOUT / "plugins/plugin_utils/_inputs/schemas/releases"
CACHE = Path(os.environ.get("QUORUM_CACHE") or Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "quorum.kubeadm")
COMPONENTS = ("kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet")
# Where the components define their flags.
FLAG_SOURCES = ("kubernetes/cmd", "kubernetes/pkg", "apiserver/pkg", "cloud-provider", "component-base", "controller-manager")


def of_sources(sources: Sources, minor: int) -> dict[str, Any]:
    found = dict(gates.GROUPS)
    for name in (*gates.BEFORE_THE_LIST.get(minor, [gates.LIFECYCLE_LIST]), *gates.GO_FILES):
        found.update((gates.of_go_file if name.endswith(".go") else gates.of_lifecycle_list)(sources.text(name), minor))
    return {
        "gates": dict(sorted(gates.by_their_names(found, sources.text(gates.CONSTANTS)).items())),
        "kubeadm_gates": gates.of_kubeadm(sources.text(gates.KUBEADM_FILE)),
        "fields": {kind: fields.expanded(name, sources.declarations) for kind, name in fields.documents(minor).items()},
    }


def of_programs(bundle: Path, version: str, sources: Sources, known_gates: gates.Gates, scratch: Path) -> dict[str, Any]:
    kubeadm = bundle / "bin/kubeadm"
    if not kubeadm.exists() or run([kubeadm, "version", "--output", "short"]).strip() != f"v{version}":
        raise BundleError(f"{bundle} is not a bundle of Kubernetes {version}: make one with `lab/setup --also {version}`")
    # Only the newest minor's flags of etcd are used, and conda-forge has Kubernetes alone.
    paths = {name: program(bundle, name, scratch) for name in (*COMPONENTS, *([] if version in FROM_CONDA else ["etcd"]))}
    helps = {name: output(path, "--help") for name, path in paths.items()}

    def parser(name: str) -> flags.Parser:
        return lambda argument: output(paths[name], argument, f"--{flags.NO_FLAG}")

    hidden = {name for text in sources.code(*(f"k8s.io/{name}" for name in FLAG_SOURCES)) for name in flags.HIDING.findall(text)}
    for name in COMPONENTS:
        gates.check_against_help(known_gates, name, helps[name])
    of_each = {name: flags.by_kind(flags.of_help(helps[name]), hidden, parser(name)) for name in COMPONENTS}
    if "etcd" in paths:
        defined = {name for text in sources.code(f"{ETCD_MODULE}/embed", f"{ETCD_MODULE}/etcdmain") for name in flags.DEFINING.findall(text)}
        of_each["etcd"] = flags.by_kind({}, {*flags.of_etcd_help(helps["etcd"]), *defined}, parser("etcd"))
    return {
        "images": run([kubeadm, "config", "images", "list", "--kubernetes-version", f"v{version}"]).split(),
        "flags": of_each,
        "admission_plugins": flags.admission_plugins(helps["kube-apiserver"]),
        "cipher_suites": flags.cipher_suites(helps["kube-apiserver"]),
        "phases": list(dict.fromkeys(phase for command in ("init", "join") for phase in flags.phases(run([kubeadm, command, "--help"])))),
    }


def module_version(version: str) -> str:
    """The version of the Go module that a bundle is compiled from, which may be a release candidate."""
    directory = RELEASES[version].sources.get("kubernetes") if version in RELEASES else None
    found = re.search(r"\sk8s\.io/kubernetes v(\S+)", (SOURCES / directory / "go.mod").read_text()) if directory else None
    return found[1] if found else version


def generate(version: str, with_programs: bool) -> Path:
    minor = int(version.split(".")[1])
    progress = Progress(1 + with_programs)
    # The bundles' cache has the modules already, but it belongs to root.
    cache = CACHE / "bundle/cache" if os.access(CACHE / "bundle/cache", os.W_OK) else CACHE / "schemas"
    own = RELEASES[version].sources.values() if version in RELEASES else ()
    go = find_go(needed_version(directory / "go.mod" for directory in (GOTYPES, *(SOURCES / name for name in own))), cache, progress)
    with tempfile.TemporaryDirectory() as scratch:
        sources = Sources(module_version(version), RELEASES[version].etcd if version in RELEASES else "", go, Path(scratch))
        progress.begin("reading feature gates and configuration types from the Go modules")
        tables = {"version": version, **of_sources(sources, minor)}
        if with_programs:
            progress.begin("reading flags from the programs")
            bundle = conda.programs(version, cache).parent if version in FROM_CONDA else CACHE / "bundle" / version
            tables.update(of_programs(bundle, version, sources, tables["gates"], Path(scratch)))
        else:
            tables.update(images=[], flags={}, admission_plugins=[], cipher_suites=[], phases=[])
    file = TABLES / f"1.{minor}.json"
    # One entry a line, so that the difference between two releases can be read.
    file.write_text(json.dumps(tables, indent="\t") + "\n", encoding="utf-8")
    return file


def main(words: Sequence[str] | None = None) -> int:
    parser = argparse.ArgumentParser(prog="python -m lab.schemas.generate", description=__doc__)
    parser.add_argument("version", help="a version of lab/bundle/versions.py")
    parser.add_argument("--sources-only", action="store_true", help="use no bundle, and write feature gates and fields only; not for the newest minor")
    options = parser.parse_args(words)
    known = list(dict.fromkeys([*RELEASES, *FROM_CONDA]))
    if options.version not in known:
        parser.error(f"lab/bundle/versions.py has no Kubernetes {options.version}: add it there, or name one of {', '.join(known)}")
    try:
        print(f"wrote {generate(options.version, not options.sources_only).relative_to(CHECKOUT)}")
    except (BundleError, OSError, subprocess.TimeoutExpired, tarfile.TarError) as error:
        print(f"error: {error}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
