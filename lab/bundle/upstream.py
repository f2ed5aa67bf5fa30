"""A bundle's programs and images as upstream publishes them."""

from __future__ import annotations

import contextlib
import http.client
import os
import platform
import re
import select
import subprocess
import tarfile
import tempfile
import threading
import time
import urllib.parse
import urllib.request
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path

from .assembly import place
from .oci import from_docker_save, sha256
from .progress import HEARTBEAT_SECONDS, BundleError, Progress, run
from .versions import HELM, LATER_ETCD, LATER_ETCD_3_5, UPSTREAM, Release

ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}
PROBE_SECONDS = 5.0
STALL_SECONDS = 60.0
ADVICE = """\
Run the command again: what has arrived is kept. If it fails again, name a mirror in QUORUM_MIRRORS (see docs/development/lab.md),
or compile the programs instead: QUORUM_BUNDLE=compile for make, --source compile for make_bundle.py."""


@dataclass(frozen=True)
class Download:
    """A published file, and what of it goes where in the bundle."""

    url: str
    target: str = ""  # the file itself
    members: Mapping[str, str] = field(default_factory=dict)  # of an archive, by their place in the bundle
    checksum: str = ""  # URL of the published SHA-256, where there is one

    @property
    def name(self) -> str:
        return self.url.rpartition("/")[2]


def architecture() -> str:
    machine = platform.machine()
    if machine not in ARCHITECTURES:
        raise BundleError(f"{machine}: only {', '.join(ARCHITECTURES)} can be had")
    return ARCHITECTURES[machine]


def downloads(release: Release, arch: str, base: Mapping[str, str], lab: bool = False) -> tuple[Download, ...]:
    kubernetes = f"{base['kubernetes']}/v{release.kubernetes}/bin/linux/{arch}"
    containerd = f"{base['github']}/containerd/containerd/releases/download/v{release.containerd}/containerd-static-{release.containerd}-linux-{arch}.tar.gz"
    runc = f"{base['github']}/opencontainers/runc/releases/download/v{release.runc}"
    plugins = f"{base['github']}/containernetworking/plugins/releases/download/v{release.cni_plugins}/cni-plugins-linux-{arch}-v{release.cni_plugins}.tgz"
    crictl = f"{base['github']}/kubernetes-sigs/cri-tools/releases/download/v{release.cri_tools}/crictl-v{release.cri_tools}-linux-{arch}.tar.gz"
    helm = f"{base.get('helm', UPSTREAM['helm'])}/helm-v{HELM}-linux-{arch}.tar.gz"
    programs = (
        *(Download(f"{kubernetes}/{name}", f"bin/{name}", checksum=f"{kubernetes}/{name}.sha256") for name in ("kubeadm", "kubelet", "kubectl")),
        Download(
            containerd,
            members={f"bin/{name}": f"bin/{name}" for name in ("containerd", "containerd-shim-runc-v2", "ctr")},
            checksum=f"{containerd}.sha256sum",
        ),
        Download(f"{runc}/runc.{arch}", "bin/runc", checksum=f"{runc}/runc.sha256sum"),
        Download(
            plugins,
            members={f"bin/cni/{name}": name for name in ("bridge", "host-local", "loopback", "portmap", "ptp")},
            checksum=f"{plugins}.sha256",
        ),
        Download(crictl, members={"bin/crictl": "crictl"}, checksum=f"{crictl}.sha256"),
    )
    if lab:
        return programs
    return (
        *programs,
        Download(helm, members={"bin/helm": f"linux-{arch}/helm"}, checksum=f"{helm}.sha256sum"),
        Download(f"{base['calico']}/v{release.calico}/manifests/calico.yaml", "manifests/calico.yaml"),
    )


def images(release: Release, lab: bool = False) -> dict[str, str]:
    """References by archive name. The lab takes only those that a compiled bundle has too."""
    later = {"etcd-later": LATER_ETCD_3_5 if release.etcd.startswith("3.5.") else LATER_ETCD}
    common = {**release.control_plane_images(), "agnhost": release.agnhost_image}
    if lab:
        return common | later if release.later_etcd else common
    return common | later | release.calico_images()


def reachable(release: Release, base: Mapping[str, str]) -> bool:
    """Ask once, and wait no longer than the bound, whatever hangs (name resolution has no time limit of its own)."""
    request = urllib.request.Request(f"{base['kubernetes']}/v{release.kubernetes}/bin/linux/{architecture()}/kubeadm.sha256", method="HEAD")
    answers: list[int] = []

    def ask() -> None:
        try:
            with urllib.request.urlopen(request, timeout=PROBE_SECONDS) as response:
                answers.append(response.status)
        except (OSError, ValueError, http.client.HTTPException):
            return

    thread = threading.Thread(target=ask, daemon=True)
    thread.start()
    thread.join(PROBE_SECONDS)
    return answers == [200]


def steps(release: Release, base: Mapping[str, str], lab: bool = False) -> int:
    return len(downloads(release, architecture(), base, lab)) + len(images(release, lab))


def fetch(release: Release, base: Mapping[str, str], cache: Path, staging: Path, progress: Progress, lab: bool = False) -> dict[str, str]:
    """Fill bin/, images/ and manifests/ of the staging directory."""
    kept = cache / "downloads" / release.kubernetes
    kept.mkdir(parents=True, exist_ok=True)
    files, wanted = downloads(release, architecture(), base, lab), images(release, lab)
    try:
        # The smallest image goes first: it shows at once whether Docker reaches the registry.
        fetch_images({"pause": wanted.pop("pause")}, base, kept.parent, staging, progress)
        fetch_files(files, kept, staging, progress)
        release.check_images(staging / "bin/kubeadm")
        fetch_images(wanted, base, kept.parent, staging, progress)
    except BundleError as error:
        raise BundleError(f"{error}\n{ADVICE}") from error
    return {}


def fetch_images(wanted: Mapping[str, str], base: Mapping[str, str], kept: Path, staging: Path, progress: Progress) -> None:
    for name, reference in wanted.items():
        registry, _, path = reference.partition("/")
        source = f"{base.get(registry, registry)}/{path}"
        archive = kept / f"{urllib.parse.quote(reference, safe='')}.tar"
        progress.begin(f"{source}: {'fetched before' if archive.exists() else 'pulling'}")
        if not archive.exists():
            fetch_image(source, reference, archive, progress)
        place(archive, staging / "images" / f"{name}.tar")


def fetch_files(wanted: tuple[Download, ...], kept: Path, staging: Path, progress: Progress) -> None:
    for download in wanted:
        file = kept / download.name
        progress.begin(f"{download.url}: {'fetched before' if file.exists() else 'fetching'}")
        if not file.exists():
            fetch_file(download, file, progress)
        if download.target:
            place(file, staging / download.target)
        if download.members:
            extract(file, {member: staging / target for target, member in download.members.items()})


def fetch_file(download: Download, file: Path, progress: Progress) -> None:
    """Fetch a file and compare it with its published checksum; only then it gets its name."""
    partial = file.with_name(f"{file.name}.partial")
    try:
        expected = ""
        if download.checksum:
            with urllib.request.urlopen(download.checksum, timeout=STALL_SECONDS) as response:
                expected = published_checksum(response.read().decode(), download.name)
        with urllib.request.urlopen(download.url, timeout=STALL_SECONDS) as response, partial.open("w+b") as output:
            last, size = time.monotonic(), int(response.headers.get("Content-Length") or 0)
            while chunk := response.read1(1 << 20):
                output.write(chunk)
                if time.monotonic() - last > HEARTBEAT_SECONDS:
                    last = time.monotonic()
                    progress.say(f"      {output.tell() >> 20} of {size >> 20} MB")
            if output.tell() < size:
                raise BundleError(f"{download.url}: the connection was closed after {output.tell()} of {size} bytes")
            found = sha256(output)
    except TimeoutError as error:
        raise BundleError(f"{download.url}: nothing has arrived for {STALL_SECONDS:g} s") from error
    except http.client.IncompleteRead as error:
        raise BundleError(f"{download.url}: the connection was closed before the end") from error
    except (OSError, ValueError, http.client.HTTPException) as error:
        raise BundleError(f"{download.url}: {error}") from error
    if expected not in ("", found):
        raise BundleError(f"{download.url} has SHA-256 {found}, published is {expected}: it was damaged or replaced on its way")
    partial.chmod(0o755 if download.target.startswith("bin/") else 0o644)
    partial.rename(file)


def published_checksum(text: str, name: str) -> str:
    """Of a checksum file: a bare digest, or lines of `sha256sum` for one or more files."""
    for line in text.splitlines():
        words = line.split()
        if words and (len(words) == 1 or words[-1].lstrip("*").rpartition("/")[2] == name):
            return words[0].lower()
    raise ValueError(f"no checksum of {name} is published")


def extract(archive: Path, wanted: Mapping[str, Path]) -> None:
    """Take the wanted members (by name) out of an archive of programs."""
    missing = set(wanted)
    with tarfile.open(archive) as content:
        for member in content:
            name = member.name.removeprefix("./")
            if name in missing and (source := content.extractfile(member)):
                wanted[name].write_bytes(source.read())
                wanted[name].chmod(0o755)
                missing.remove(name)
    if missing:
        raise BundleError(f"{archive.name} lacks {', '.join(sorted(missing))}")


def fetch_image(source: str, reference: str, archive: Path, progress: Progress) -> None:
    """Docker fetches the image; the archive of it is ours, since Docker's own differs by its version."""
    was_there = run(["docker", "images", "--quiet", source]).strip()
    pull(source, progress)
    try:
        with tempfile.TemporaryDirectory(dir=archive.parent) as directory:
            saved, partial = Path(directory, "saved.tar"), Path(directory, "image.tar")
            run(["docker", "save", "--output", saved, source])
            from_docker_save(saved, partial, reference)
            partial.rename(archive)
    except ValueError as error:
        raise BundleError(f"{source}: {error}") from error
    finally:
        # It takes space, and can make `docker save` leave out the layers that the next image shares with it.
        if not was_there:
            with contextlib.suppress(BundleError):
                run(["docker", "rmi", source])


def pull(source: str, progress: Progress) -> None:
    """Docker waits for a stalled registry without a limit, and shows only to a terminal that it advances."""
    ours, theirs = os.openpty()
    command = ["docker", "pull", source]
    with open(ours, "rb", buffering=0) as terminal, subprocess.Popen(command, stdout=theirs, stderr=subprocess.PIPE, text=True) as docker:
        os.close(theirs)
        seen: set[bytes] = set()
        rest = b""
        started = advanced = said = time.monotonic()
        try:
            while docker.poll() is None:
                now = time.monotonic()
                if now - advanced > 2 * STALL_SECONDS:
                    raise BundleError(f"docker pull {source}: nothing has arrived for {2 * STALL_SECONDS:g} s")
                if now - said > HEARTBEAT_SECONDS:
                    said = now
                    progress.say(f"      {now - started:.0f} s")
                if select.select([terminal], [], [], 0.2)[0]:
                    try:
                        *lines, rest = re.split(rb"[\r\n]", rest + terminal.read(1 << 16))
                    except OSError:  # Docker has closed the terminal
                        break
                    if not seen.issuperset(lines):
                        advanced = now
                        seen.update(lines)
        except BaseException:
            docker.kill()
            raise
        complaint = docker.communicate()[1]
    if docker.returncode:
        raise BundleError(f"docker pull {source}: {complaint.strip()}")
