"""The images that the conformance specs start, as OCI archives: upstream's, or equivalents made of Go modules and the distribution's packages."""

from __future__ import annotations

import hashlib
import json
import shutil
import tempfile
from collections.abc import Mapping, Sequence
from contextlib import ExitStack
from pathlib import Path
from typing import IO, NamedTuple

from ..addons.root_files import files_below, of_packages
from ..bundle import debian
from ..bundle.oci import SEARCH_PATH, Directory, File, Link, Tree, sha256, write_archive, write_layer
from ..bundle.progress import Progress, run

UPSTREAM = "registry.k8s.io"
FOLDER = "e2e-test-images"
# Under upstream's name, the nodes already have the bundle's agnhost, which has no shell if it was compiled.
REPOSITORY = f"quorum.test/{FOLDER}"
NAMES = ("agnhost", "busybox", "glibc-dns-testing", "kitten", "nautilus", "nginx", "nonewprivs", "sample-apiserver")
BASE: Tree = {
    "etc/passwd": File(b"root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/:/bin/false\n", 0o644),
    "etc/group": File(b"root:x:0:\nnogroup:x:65534:\n", 0o644),
    "etc/nsswitch.conf": File(b"hosts: files dns\n", 0o644),
    "root": Directory(0o700),
    "usr/bin/sh": Link("busybox"),
}
NGINX: Tree = {
    "etc/nginx/nginx.conf": File(b"daemon off;\nerror_log stderr;\nevents {}\nhttp { access_log off; server { listen 80; listen [::]:80; } }\n", 0o644),
    "usr/share/nginx/html/index.html": File(b"nginx\n", 0o644),
    "var/lib/nginx": Directory(),
    "var/log/nginx": Directory(),
}
# The spec of image volumes knows the mounted image by the name of upstream's base in this file.
KITTEN: Tree = {"etc/os-release": File(b'NAME="Rebuilt from deb packages, in place of Alpine Linux"\n', 0o644)}


class Recipe(NamedTuple):
    layers: Sequence[Tree]
    entrypoint: Sequence[str] = ()
    arguments: Sequence[str] = ()


def wanted(listed: str) -> list[str]:
    """NAME:TAG of those in the suite's --list-images that conformance specs use."""
    images = {line.removeprefix(f"{UPSTREAM}/{FOLDER}/") for line in listed.split()}
    return sorted(image for image in images if image.partition(":")[0] in NAMES)


def recipes(programs: Mapping[str, Path], sources: Path, cache: Path) -> dict[str, Recipe]:
    """What the specs use of each image. `sources` is test/images of Kubernetes' module, which has upstream's recipes and the files that they add."""

    def packages(*names: str) -> Tree:
        return {path: entry for path, entry in of_packages(names, cache).items() if "/gconv/" not in path and path not in {*BASE, *debian.CALLED}}

    # Not busybox-static, whose shell prefers its own nc and nslookup to those in PATH.
    shell = packages("busybox")
    busybox = shell["usr/bin/busybox"]
    assert isinstance(busybox, File) and isinstance(busybox.content, Path)
    base = {**{f"usr/bin/{applet}": Link("busybox") for applet in run([busybox.content, "--list"]).split()}, **shell, **BASE}
    tools = {**packages("bash", "bind9-dnsutils", "bind9-libs", "curl", "libc-bin", "netcat-openbsd", "zlib1g"), "usr/bin/nc": Link("nc.openbsd")}
    keys = {name: File(sources / "agnhost/porter" / name, 0o644) for name in ("localhost.crt", "localhost.key")}
    agnhost: list[Tree] = [base, tools, {"agnhost": File(programs["agnhost"]), "agnhost-2": Link("agnhost"), "uploads": Directory(), **keys}]
    return {
        "agnhost": Recipe(agnhost, ["/agnhost"], ["pause"]),
        # The shell of Debian's busybox drops variables with names such as data-1, which specs expect from `sh -c env`.
        # /bin/sh stays, since another spec compares its error message.
        "busybox": Recipe([base, {**packages("bash"), "usr/local/bin/sh": Link("/usr/bin/bash")}], arguments=["sh"]),
        "glibc-dns-testing": Recipe([base, tools], arguments=["bash"]),
        "kitten": Recipe([*agnhost, {**files_below(sources / "kitten/html"), **KITTEN}], ["/agnhost"], ["test-webserver"]),
        "nautilus": Recipe([*agnhost, files_below(sources / "nautilus/html")], ["/agnhost"], ["test-webserver"]),
        "nginx": Recipe([base, {**packages("nginx", "zlib1g"), **NGINX}], arguments=["nginx"]),
        "nonewprivs": Recipe([base, {"usr/local/bin/nnp": File(programs["nonewprivs"], 0o6755)}], arguments=["nnp"]),
        "sample-apiserver": Recipe([base, {"sample-apiserver": File(programs["sample-apiserver"])}], ["/sample-apiserver"]),
    }


def write(output: Path, image: str, recipe: Recipe, architecture: str) -> None:
    with ExitStack() as files:
        layers: list[IO[bytes]] = []
        for tree in recipe.layers:
            layers.append(files.enter_context(tempfile.TemporaryFile(dir=output.parent)))
            write_layer(tree, layers[-1])
        # The label gives each tag its own ID. Otherwise a container's status could name the other tag.
        settings = {"Entrypoint": recipe.entrypoint, "Cmd": recipe.arguments, "Env": [SEARCH_PATH], "WorkingDir": "/", "Labels": {"quorum.test/image": image}}
        rootfs = {"type": "layers", "diff_ids": [f"sha256:{sha256(layer)}" for layer in layers]}
        config = json.dumps({"architecture": architecture, "os": "linux", "config": settings, "rootfs": rootfs})
        write_archive(output, f"{REPOSITORY}/{image}", config.encode(), layers)


def archives(images: Sequence[str], directory: Path) -> dict[str, Path]:
    return {image: directory / f"{image.replace(':', '-')}.tar" for image in images}


def rebuilt(images: Sequence[str], programs: Mapping[str, Path], sources: Path, architecture: str, cache: Path) -> dict[str, Path]:
    # A program's path has the digest of its sources.
    key = hashlib.sha256(repr((images, programs, debian.release_name())).encode() + Path(__file__).read_bytes()).hexdigest()[:16]
    finished = cache / "rebuilt" / key
    if not finished.is_dir():
        shutil.rmtree(finished.parent, ignore_errors=True)
        partial = finished.with_suffix(".partial")
        partial.mkdir(parents=True)
        known = recipes(programs, sources, cache)
        for image, archive in archives(images, partial).items():
            write(archive, image, known[image.partition(":")[0]], architecture)
        partial.rename(finished)
    return archives(images, finished)


def downloaded(images: Sequence[str], registry: str, cache: Path, progress: Progress) -> dict[str, Path]:
    found = archives(images, cache / "upstream")
    plain = ["--src-tls-verify=false"] if registry.startswith(("http://", "127.0.0.1:", "localhost:")) else []
    registry = registry.removeprefix("http://")
    for image, archive in found.items():
        if not archive.exists():
            if shutil.which("skopeo") is None:
                debian.ensure_installed(["skopeo"])
            progress.say(f"      downloading {registry}/{FOLDER}/{image}")
            archive.parent.mkdir(exist_ok=True)
            partial = archive.with_suffix(".partial")
            run(["skopeo", "--command-timeout=15m", "copy", *plain, f"docker://{registry}/{FOLDER}/{image}", f"oci-archive:{partial}"])
            partial.rename(archive)
    return found
