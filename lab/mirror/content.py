"""What the servers have.

Only this machine's architecture is compiled. For the other one, Debian's tini of that architecture stands in for every program, also in the images. That
shows what is transferred and which host gets it, and not that Kubernetes runs there.
"""

from __future__ import annotations

import io
import platform
import re
import shutil
import tempfile
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

from ..bundle import assembly, debian, oci, versions
from ..bundle.progress import Progress, run
from . import files, images, packages
from .server import running_registry

ROOT = Path(__file__).resolve().parents[2]
STATE = ROOT / "lab/.state"
NATIVE, FOREIGN = ("arm64", "amd64") if platform.machine() == "aarch64" else ("amd64", "arm64")
TOOLS = ("apache2-utils", "apt-utils", "curl", "debian-archive-keyring", "gpg", "gpg-agent", "openssl", "skopeo")
# The machine that makes a bundle runs these, so nothing can stand in for them.
RUN = ("kubeadm", "helm")
# Raise it when the same bundles give other content.
FORMAT = 1


def layer(name: str, content: bytes) -> bytes:
    output = io.BytesIO()
    oci.write_layer({name: oci.File(content)}, output)
    return output.getvalue()


def small_layers(reference: str, stand_ins: Mapping[str, bytes]) -> dict[str, list[bytes]]:
    """All images share their first layer, as many of upstream's do."""
    return {arch: [layer("base", program), layer("program", program + reference.encode())] for arch, program in stand_ins.items()}


def add_programs(native: Path, arch: str, stand_in: bytes, sites: Path) -> None:
    with tempfile.TemporaryDirectory() as name:
        programs = Path(name)
        (programs / "cni").mkdir()
        for real in filter(Path.is_file, native.rglob("*")):
            file = programs / real.relative_to(native)
            if not stand_in or (arch == NATIVE and real.name in RUN):
                file.symlink_to(real.resolve())
            else:
                # The appended text makes each file different.
                file.write_bytes(stand_in + f"{real.name} {real.stat().st_size}".encode())
                file.chmod(0o755)
        if (native / "kubeadm").exists():
            files.publish_programs(native, programs, arch, sites)
        if (native / "helm").exists():
            files.publish_helm(native / "helm", programs / "helm", arch, sites)


def add(bundle: Path, sites: Path, registry: str, stand_ins: Mapping[str, bytes]) -> None:
    """`stand_ins` has the small program of each architecture that does not get the bundle's own."""
    print(f"mirror: adding {bundle}", flush=True)
    for arch in {NATIVE, *stand_ins}:
        add_programs(bundle / "bin", arch, stand_ins.get(arch, b""), sites)
    for manifest in bundle.glob("manifests/calico.yaml"):
        files.publish_calico(manifest, sites)
    for manifest in bundle.glob("manifests/podnet.yaml"):
        files.publish(sites / "quorum.test/podnet.yaml", manifest)
    for chart in bundle.glob("charts/metrics-server-*.tgz"):
        files.publish_metrics_server(bundle / "bin/helm", chart, sites)
        run([bundle / "bin/helm", "push", chart, f"oci://{registry}/charts", "--plain-http"])
    for archive in bundle.glob("images/*.tar"):
        reference, settings, layers = images.read(archive)
        images.push(registry, reference, settings, small_layers(reference, stand_ins) | ({} if NATIVE in stand_ins else {NATIVE: list(layers)}))


def cached(name: str, key: str, fill: Callable[[Path], None]) -> Path:
    directory = (STATE / "ssh").resolve().parent / "mirror" / name
    content, stamp = directory / "content", directory / "key"
    with assembly.exclusive(directory, Progress(1)):
        if not stamp.exists() or stamp.read_text() != key:
            stamp.unlink(missing_ok=True)
            shutil.rmtree(content, ignore_errors=True)
            content.mkdir()
            fill(content)
            stamp.write_text(key)
    return content


def of_the_lab(bundles: Sequence[Path], small: bool = False) -> Path:
    """The cached directory with these bundles and Debian's packages, for both architectures. With `small`, tini stands in on both."""
    debian.ensure_installed(TOOLS)
    archive = cached("debian", " ".join(packages.PACKAGES), packages.publish_debian)

    def fill(directory: Path) -> None:
        sites = directory / "files"
        sites.mkdir()
        (sites / "deb.debian.org").symlink_to(archive / "deb.debian.org")
        stand_ins = {arch: packages.small_program(arch, sites) for arch in (FOREIGN, NATIVE) if small or arch == FOREIGN}
        with running_registry(directory, writable=True) as registry:
            for bundle in bundles:
                add(bundle, sites, registry, stand_ins)
            if small:
                calico = ROOT / "molecule/calico/files/calico.yaml"
                files.publish_calico(calico, sites, f"v{versions.Release.calico}")
                for reference in {*re.findall(r"image: (\S+)", calico.read_text()), "docker.io/library/tini:1", "docker.io/library/tini:latest"}:
                    images.push(registry, reference, {}, small_layers(reference, stand_ins))
                reference = "docker.io/library/native-only:1"
                images.push(registry, reference, {}, small_layers(reference, {NATIVE: stand_ins[NATIVE]}))

    return cached("small" if small else "full", str(FORMAT) + "".join((bundle / "SHA256SUMS").read_text() for bundle in bundles), fill)
