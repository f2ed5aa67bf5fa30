"""The download sites. Nothing here is taken from the code that downloads: each layout follows the release script or the page that its comment names."""

from __future__ import annotations

import hashlib
import re
import shutil
import subprocess
import tarfile
from collections.abc import Mapping
from pathlib import Path

CHARTS = "kubernetes-sigs.github.io/metrics-server"


def sha256(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()


def version(*command: str | Path) -> str:
    return str(re.findall(r"\d+\.\d+\.\d+", subprocess.check_output(command, text=True, timeout=120))[0])


def publish(file: Path, content: Path | Mapping[str, Path], sums: str = "", line: str = "{digest}  {name}\n") -> None:
    """A file, or an archive of files by their names in it; and its checksum in the file `sums` beside it."""
    if not file.exists():
        file.parent.mkdir(parents=True, exist_ok=True)
        partial = file.with_name("partial")
        if isinstance(content, Path):
            shutil.copyfile(content, partial)
        else:
            with tarfile.open(partial, "w:gz", compresslevel=1, dereference=True) as archive:
                for name, path in content.items():
                    archive.add(path, name)
        partial.rename(file)
    if sums:
        file.with_name(sums.format(file.name)).write_text(line.format(digest=sha256(file.read_bytes()), name=file.name))


def publish_programs(native: Path, programs: Path, arch: str, files: Path) -> None:
    """The files of `programs`, under the versions that those of `native` report."""

    def github(project: str, release: str) -> Path:
        return files / f"github.com/{project}/releases/download/v{release}"

    # https://kubernetes.io/docs/tasks/tools/install-kubectl-linux/: the digest alone.
    release = version(native / "kubeadm", "version", "--output=short")
    for name in ("kubeadm", "kubelet", "kubectl"):
        publish(files / f"dl.k8s.io/release/v{release}/bin/linux/{arch}/{name}", programs / name, "{}.sha256", "{digest}")
    # cmd/kubeadm/app/util/version.go reads this marker.
    (files / f"dl.k8s.io/release/stable-{release.rpartition('.')[0]}.txt").write_text(f"v{release}")
    # Makefile, static-release.
    release = version(native / "containerd", "--version")
    members = {f"bin/{path.name}": path for path in (*programs.glob("containerd*"), programs / "ctr")}
    publish(github("containerd/containerd", release) / f"containerd-static-{release}-linux-{arch}.tar.gz", members, "{}.sha256sum")
    # script/release_build.sh and release_sign.sh: one list for all architectures, inside a cleartext signature.
    runc = github("opencontainers/runc", version(native / "runc", "--version"))
    publish(runc / f"runc.{arch}", programs / "runc")
    listed = sha256(b"") + "  runc.386\n" + "".join(f"{sha256(file.read_bytes())}  {file.name}\n" for file in sorted(runc.glob("runc.*64")))
    signed = f"-----BEGIN PGP SIGNED MESSAGE-----\nHash: SHA256\n\n{listed}-----BEGIN PGP SIGNATURE-----\n\nAAAA\n-----END PGP SIGNATURE-----\n"
    (runc / "runc.sha256sum").write_text(signed)
    # .github/workflows/release.yaml. A compiled plugin has its version only in Go's build information.
    said = subprocess.check_output([native / "cni/ptp"], stderr=subprocess.STDOUT, timeout=120) + (native / "cni/ptp").read_bytes()
    release = re.findall(rb"(?:ptp plugin |\tgithub.com/containernetworking/plugins\t)v([\d.]+)", said)[0].decode()
    publish(github("containernetworking/plugins", release) / f"cni-plugins-linux-{arch}-v{release}.tgz", {".": programs / "cni"}, "{}.sha256")
    # hack/release.sh.
    release = version(native / "crictl", "--version")
    archive = github("kubernetes-sigs/cri-tools", release) / f"crictl-v{release}-linux-{arch}.tar.gz"
    publish(archive, {"crictl": programs / "crictl"}, "{}.sha256", "{digest}\n")


def publish_helm(native: Path, helm: Path, arch: str, files: Path) -> None:
    # Makefile, dist and checksum.
    archive, members = files / f"get.helm.sh/helm-v{version(native, 'version', '--short')}-linux-{arch}.tar.gz", {f"linux-{arch}/helm": helm}
    publish(archive, members, "{}.sha256sum")
    publish(archive, members, "{}.sha256", "{digest}\n")


def publish_calico(manifest: Path, files: Path, tag: str = "") -> None:
    tag = tag or re.findall(r"calico/node:(\S+)", manifest.read_text())[0]
    publish(files / f"raw.githubusercontent.com/projectcalico/calico/{tag}/manifests/calico.yaml", manifest)


def publish_metrics_server(helm: Path, chart: Path, files: Path) -> None:
    # .github/workflows/release-chart.yaml: the index is on GitHub Pages, and the chart in a release. Here its URL has no host, since the port varies.
    release = f"github.com/kubernetes-sigs/metrics-server/releases/download/metrics-server-helm-chart-{chart.stem.rpartition('-')[2]}"
    publish(files / release / chart.name, chart)
    subprocess.run([helm, "repo", "index", files / release, f"--url=/{release}"], check=True, timeout=120)
    (files / CHARTS).mkdir(parents=True, exist_ok=True)
    (files / release / "index.yaml").rename(files / CHARTS / "index.yaml")
