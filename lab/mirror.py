"""Serve compiled bundles on loopback as upstream publishes its files and images, to test the download without internet access.

Nothing here is taken from the bundle maker: each layout follows the release script that its comment names, and each version is the program's own.
"""

from __future__ import annotations

import argparse
import contextlib
import functools
import gzip
import hashlib
import http.server
import io
import json
import platform
import re
import shutil
import signal
import socket
import struct
import subprocess
import sys
import tarfile
import time
import urllib.request
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

ARCH = {"x86_64": "amd64", "aarch64": "arm64"}.get(platform.machine())
DOCKER = "application/vnd.docker"
# From the Dockerfiles of Kubernetes (build/pause, build/server-image, test/images/agnhost), CoreDNS and etcd.
SETTINGS: Mapping[str, Mapping[str, object]] = {
    "pause": {"User": "65535:65535"},
    "coredns": {"User": "65532:65532"},
    "agnhost": {"Cmd": ["pause"]},
    "etcd": {"Entrypoint": None, "Cmd": ["/usr/local/bin/etcd"], "WorkingDir": "/var/lib/etcd/"},
}
BINDING = ("coredns", "usr/local/bin/kube-apiserver")
# What `setcap cap_net_bind_service=+ep` writes.
CAPABILITY = {"SCHILY.xattr.security.capability": struct.pack("<5I", 0x02000001, 1 << 10, 0, 0, 0).decode()}


def sha256(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()


def version(*command: str | Path) -> str:
    return str(re.findall(r"\d+\.\d+\.\d+", subprocess.check_output(command, text=True, timeout=120))[0])


def publish(file: Path, content: Path | Mapping[str, Path], sums: str = "", line: str = "{digest}  {name}\n") -> None:
    """A file, or an archive of files by their names in it; and its checksum in the file `sums` beside it."""
    file.parent.mkdir(parents=True, exist_ok=True)
    if isinstance(content, Path):
        shutil.copyfile(content, file)
    else:
        with tarfile.open(file, "w:gz", compresslevel=1, dereference=True) as archive:
            for name, path in content.items():
                archive.add(path, name)
    if sums:
        file.with_name(sums.format(file.name)).write_text(line.format(digest=sha256(file.read_bytes()), name=file.name))


def publish_programs(programs: Path, files: Path) -> None:
    def github(project: str, release: str) -> Path:
        return files / f"github.com/{project}/releases/download/v{release}"

    # The instructions for installing kubectl: the digest alone.
    release = version(programs / "kubeadm", "version", "--output=short")
    for name in ("kubeadm", "kubelet", "kubectl"):
        publish(files / f"dl.k8s.io/release/v{release}/bin/linux/{ARCH}/{name}", programs / name, "{}.sha256", "{digest}")
    # Makefile, static-release.
    release = version(programs / "containerd", "--version")
    members = {f"bin/{path.name}": path for path in (*programs.glob("containerd*"), programs / "ctr")}
    publish(github("containerd/containerd", release) / f"containerd-static-{release}-linux-{ARCH}.tar.gz", members, "{}.sha256sum")
    # script/release_build.sh and release_sign.sh: one list for all architectures, inside a cleartext signature.
    listed = sha256(b"") + "  runc.386\n{digest}  {name}\n"
    signed = f"-----BEGIN PGP SIGNED MESSAGE-----\nHash: SHA256\n\n{listed}-----BEGIN PGP SIGNATURE-----\n\nAAAA\n-----END PGP SIGNATURE-----\n"
    publish(github("opencontainers/runc", version(programs / "runc", "--version")) / f"runc.{ARCH}", programs / "runc", "runc.sha256sum", signed)
    # .github/workflows/release.yaml. A compiled plugin has its version only in Go's build information.
    release = re.findall(rb"\tgithub.com/containernetworking/plugins\tv([\d.]+)", (programs / "cni/ptp").read_bytes())[0].decode()
    publish(github("containernetworking/plugins", release) / f"cni-plugins-linux-{ARCH}-v{release}.tgz", {".": programs / "cni"}, "{}.sha256")
    # hack/release.sh.
    release = version(programs / "crictl", "--version")
    archive = github("kubernetes-sigs/cri-tools", release) / f"crictl-v{release}-linux-{ARCH}.tar.gz"
    publish(archive, {"crictl": programs / "crictl"}, "{}.sha256", "{digest}\n")


def publish_helm(helm: Path, files: Path) -> None:
    # Makefile, dist and checksum.
    publish(files / f"get.helm.sh/helm-v{version(helm, 'version', '--short')}-linux-{ARCH}.tar.gz", {f"linux-{ARCH}/helm": helm}, "{}.sha256sum")


def publish_calico(manifest: Path, files: Path) -> None:
    tag = re.findall(r"calico/node:(\S+)", manifest.read_text())[0]
    publish(files / f"raw.githubusercontent.com/projectcalico/calico/{tag}/manifests/calico.yaml", manifest)


def split(layer: bytes) -> Iterator[bytes]:
    """As upstream's images: the base first, and then a layer for each program."""
    with tarfile.open(fileobj=io.BytesIO(layer)) as whole:
        programs = [member for member in whole.getmembers() if member.isfile() and str(Path(member.name).parent) in (".", "usr/local/bin")]
        base = [member for member in whole.getmembers() if member not in programs]
        for members in filter(None, [base, *([program] for program in programs)]):
            content = io.BytesIO()
            with tarfile.open(fileobj=content, mode="w") as part:
                for member in members:
                    if member.name in BINDING:
                        member.pax_headers = CAPABILITY
                    part.addfile(member, whole.extractfile(member) if member.isfile() else None)
            yield content.getvalue()


def push(archive: Path, registry: str) -> None:
    """Push an OCI archive as REGISTRY/its name: with compressed layers, in a list whose first image is for another platform."""
    with tarfile.open(archive) as image:
        blobs = {Path(member.name).name: file.read() for member in image if (file := image.extractfile(member))}
    (entry,) = json.loads(blobs["index.json"])["manifests"]
    name, _, tag = entry["annotations"]["io.containerd.image.name"].rpartition(":")
    repository = f"http://{registry}/v2/{name}"

    def read(descriptor: Any) -> bytes:
        return blobs[descriptor["digest"].partition(":")[2]]

    def put(url: str, kind: str, content: bytes) -> dict[str, object]:
        urllib.request.urlopen(urllib.request.Request(url, content, {"Content-Type": f"{DOCKER}.{kind}"}, method="PUT"), timeout=600).close()
        return {"mediaType": f"{DOCKER}.{kind}", "digest": f"sha256:{sha256(content)}", "size": len(content)}

    def blob(kind: str, content: bytes) -> dict[str, object]:
        with urllib.request.urlopen(f"{repository}/blobs/uploads/", b"", timeout=600) as upload:
            return put(f"{upload.headers['Location']}&digest=sha256:{sha256(content)}", kind, content)

    def document(kind: str, reference: str = "", **fields: object) -> dict[str, object]:
        content = json.dumps({"schemaVersion": 2, "mediaType": f"{DOCKER}.{kind}", **fields}).encode()
        return put(f"{repository}/manifests/{reference or 'sha256:' + sha256(content)}", kind, content)

    manifest = json.loads(read(entry))
    settings = {**json.loads(read(manifest["config"]))["config"], **SETTINGS.get(name.rpartition("/")[2], {})}
    listed = []
    for architecture, layers in (("s390x", [bytes(1024)]), (ARCH, [part for layer in manifest["layers"] for part in split(read(layer))])):
        target = {"architecture": architecture, "os": "linux"}
        described = {**target, "config": settings, "rootfs": {"type": "layers", "diff_ids": [f"sha256:{sha256(layer)}" for layer in layers]}}
        config = blob("container.image.v1+json", json.dumps(described).encode())
        compressed = [blob("image.rootfs.diff.tar.gzip", gzip.compress(layer, 1, mtime=0)) for layer in layers]
        listed.append({**document("distribution.manifest.v2+json", config=config, layers=compressed), "platform": target})
    document("distribution.manifest.list.v2+json", tag, manifests=listed)


class Files(http.server.SimpleHTTPRequestHandler):
    def send_head(self) -> Any:
        """dl.k8s.io and GitHub redirect to where they store a file."""
        if self.path.startswith(("/dl.k8s.io/", "/github.com/")):
            self.send_response(302)
            self.send_header("Location", f"/storage{self.path}?signature=none")
            self.end_headers()
            return None
        self.path = self.path.removeprefix("/storage")
        return super().send_head()


@contextlib.contextmanager
def running_registry(directory: Path, port: int) -> Iterator[str]:
    # Fails if the port is another server's.
    socket.create_server(("127.0.0.1", port)).close()
    address, settings, log = f"127.0.0.1:{port}", directory / "registry.yml", directory / "registry.log"
    settings.write_text(json.dumps({"version": "0.1", "storage": {"filesystem": {"rootdirectory": str(directory / "registry")}}, "http": {"addr": address}}))
    with log.open("w") as output, subprocess.Popen(["docker-registry", "serve", settings], stdout=output, stderr=output) as process:
        try:
            deadline = time.monotonic() + 120
            while "listening on" not in log.read_text():
                if process.poll() is not None or time.monotonic() > deadline:
                    sys.exit(f"mirror: the registry does not start; see {log}")
                time.sleep(0.1)
            yield address
        finally:
            process.terminate()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("directory", type=Path, help="keeps what is served; while the servers are ready, its file `mirrors` has the value for QUORUM_MIRRORS")
    parser.add_argument("bundles", type=Path, nargs="*", help="bundles to add; of bin/, bin/helm, images/ and manifests/calico.yaml, what each has")
    parser.add_argument("--port", type=int, default=18080, help="of the files; the registry has the next one (default: %(default)s)")
    options = parser.parse_args()
    if shutil.which("docker-registry") is None:
        parser.error("docker-registry is not on PATH: install the package of that name")
    if missing := [bundle for bundle in options.bundles if not bundle.is_dir()]:
        parser.error(f"{missing[0]} is not a directory")
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    files, ready = options.directory / "files", options.directory / "mirrors"
    files.mkdir(parents=True, exist_ok=True)
    server = http.server.ThreadingHTTPServer(("127.0.0.1", options.port), functools.partial(Files, directory=files))
    with server, running_registry(options.directory, options.port + 1) as registry, contextlib.suppress(KeyboardInterrupt):
        for bundle in options.bundles:
            print(f"mirror: adding {bundle}", flush=True)
            if (bundle / "bin/kubeadm").exists():
                publish_programs(bundle / "bin", files)
            if (bundle / "bin/helm").exists():
                publish_helm(bundle / "bin/helm", files)
            if (bundle / "manifests/calico.yaml").exists():
                publish_calico(bundle / "manifests/calico.yaml", files)
            for archive in bundle.glob("images/*.tar"):
                if archive.stem != "podnet":
                    push(archive, registry)
        url = f"http://127.0.0.1:{options.port}"
        ready.write_text(
            f"kubernetes={url}/dl.k8s.io/release github={url}/github.com calico={url}/raw.githubusercontent.com/projectcalico/calico helm={url}/get.helm.sh "
            f"registry.k8s.io={registry}/registry.k8s.io quay.io={registry}/quay.io\n"
        )
        print(f'mirror: ready; export QUORUM_MIRRORS="$(cat {ready})"', flush=True)
        server.serve_forever()
    ready.unlink(missing_ok=True)


if __name__ == "__main__":
    main()
