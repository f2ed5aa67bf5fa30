"""Make repositories of rpm packages of a bundle's binaries, laid out and signed as upstream's are, with a newer version of each.

Usage: make_rpm.py BUNDLE OUTPUT. Needs rpmbuild, rpmsign, createrepo_c and gpg. The key is made for the occasion and thrown away.
"""

from __future__ import annotations

import os
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from make import Package, containerd, containerd_version, cri_tools, fill, kubernetes, kubernetes_version, run, signing_key

SPEC = """
Name: {name}
Version: {version}
Release: {release}
Summary: made of a bundle for the lab
License: none
AutoReqProv: no
{relations}
%description
%install
cp --archive {tree}/. %{{buildroot}}
%files
{files}
"""
# Unlike Debian's packages, these start no service.
POST = "%post\nsystemctl daemon-reload\n"
# As upstream's say them, for EL.
NEEDS = {
    "kubelet": "iptables >= 1.4.21, util-linux, kubernetes-cni >= 1.2.0",
    "containerd.io": "container-selinux, libseccomp, systemd",
}
# What the system's own packages have to offer; the programs are the machine's.
OFFERS = {
    "bash": "/bin/sh",
    "container-selinux": "",
    "iptables": "",
    "libseccomp": "",
    "systemd": "",
    "util-linux": "",
}


def build(package: Package, bundle: Path, directory: Path) -> None:
    """Build the package into the directory of its architecture, below this one."""
    version, _, release = package.version.partition("-")
    files = [*package.files.values(), *package.texts]
    with tempfile.TemporaryDirectory() as work:
        tree, spec = Path(work, "tree"), Path(work, "package.spec")
        tree.mkdir()
        fill(package, bundle, tree)
        relations = [f"{kind}: {table[package.name]}" for kind, table in (("Requires", NEEDS), ("Provides", OFFERS)) if table.get(package.name)]
        text = SPEC.format(
            name=package.name,
            version=version,
            release=release,
            relations="\n".join(relations),
            tree=tree,
            files="\n".join(("%config(noreplace) /" if path.startswith("etc/") else "/") + path for path in files),
        )
        spec.write_text(text + (POST if package.unit else ""))
        macros = {"_topdir": work, "_rpmdir": directory, "_binary_payload": "w0.gzdio", "_build_id_links": "none", "__os_install_post": "%{nil}"}
        run("rpmbuild", "-bb", *(f"--define={name} {value}" for name, value in macros.items()), spec)


def repository(root: Path, packages: list[tuple[Package, Path]], key: Path) -> None:
    """Make a signed repository of packages, each of its bundle, with the key beside the list."""
    for package, bundle in packages:
        build(package, bundle, root)
    macros = {"__gpg": "/usr/bin/gpg", "_gpg_name": "lab@example.com", "_gpg_path": key}
    run("rpmsign", "--addsign", *(f"--define={name} {value}" for name, value in macros.items()), *root.glob("*/*.rpm"))
    run("createrepo_c", root)
    run("gpg", "--homedir", key, "--batch", "--armor", "--detach-sign", root / "repodata/repomd.xml")
    run("gpg", "--homedir", key, "--armor", "--output", root / "repodata/repomd.xml.key", "--export")


@contextmanager
def newer(bundle: Path) -> Iterator[Path]:
    """Make a bundle whose programs say that they are newer. What they say has its place in them, so it keeps its length."""
    with tempfile.TemporaryDirectory() as directory:
        programs = Path(directory, "bin")
        programs.mkdir()
        for file in (bundle / "bin").iterdir():
            if file.is_dir():
                (programs / file.name).symlink_to(file)
                continue
            version = kubernetes_version(bundle) if file.name.startswith("kube") else containerd_version(bundle)
            (programs / file.name).write_bytes(file.read_bytes().replace(version.encode(), f"{version[:-1]}9".encode()))
            (programs / file.name).chmod(0o755)
        yield Path(directory)


def main(bundle: Path, output: Path) -> None:
    """Make the repositories of Kubernetes, of Docker, and of a system that has what their packages need."""
    with signing_key() as key, newer(bundle) as other:
        version = kubernetes_version(bundle)
        of_kubernetes = [(package, one) for one in (bundle, other) for package in kubernetes(kubernetes_version(one), "150500.1.1", "etc/sysconfig/kubelet")]
        tools = [(package, bundle) for package in cri_tools(bundle, "150500.1.1")]
        repository(output / f"core:/stable:/v{version.rpartition('.')[0]}/rpm", [*of_kubernetes, *tools], key)
        of_docker = [(package, one) for one in (bundle, other) for package in containerd("containerd.io", f"{containerd_version(one)}-1.el9")]
        repository(output / "docker/centos/9/x86_64/stable", of_docker, key)
        (output / "docker/centos/gpg").symlink_to("9/x86_64/stable/repodata/repomd.xml.key")
        system = [Package(name, "9-1.el9") for name in OFFERS]
        # An update that the system gets.
        system += [Package("tzdata", f"{year}a-1.el9") for year in (2025, 2026)]
        repository(output / "system", [(package, bundle) for package in system], key)


if __name__ == "__main__":
    os.umask(0o022)
    main(Path(sys.argv[1]), Path(sys.argv[2]))
