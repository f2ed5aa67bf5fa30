"""A part of Debian's archive, signed with a key of its own. apt-ftparchive writes the indexes, and each package keeps its path in Debian's pool."""

from __future__ import annotations

import gzip
import re
import tempfile
import urllib.parse
from pathlib import Path

from ..bundle.progress import run
from .files import publish

ARCHITECTURES = ("amd64", "arm64")
SUITE = "bookworm"
KEY = "deb.debian.org/archive-key.asc"
# With all that they depend on. The second line is what the lab's machines have, and tini stands in for other programs.
PACKAGES = """
    age conntrack ethtool haproxy ipset iptables ipvsadm keepalived nftables socat tini
    ?priority(required) ca-certificates dbus iproute2 kmod openssh-server procps python3-apt sudo systemd-sysv
""".split()


def download(arch: str, archive: Path) -> None:
    with tempfile.TemporaryDirectory() as name:
        work = Path(name)
        for directory in ("lists", "archives"):
            (work / directory / "partial").mkdir(parents=True)
        (work / "sources.list").write_text(f"deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian {SUITE} main\n")
        settings = {
            "Dir::State": work,
            "Dir::State::status": "/dev/null",
            "Dir::Cache": work,
            "Dir::Cache::pkgcache": "pkgcache.bin",
            "Dir::Etc::SourceList": work / "sources.list",
            "Dir::Etc::SourceParts": "/dev/null",
            "APT::Architecture": arch,
            "APT::Architectures": arch,
            "Debug::NoLocking": 1,
        }
        # The hooks of this machine's apt would clean its own cache.
        (work / "apt.conf").write_text("#clear APT::Update;\n" + "".join(f'{key} "{value}";\n' for key, value in settings.items()))
        apt = ["apt-get", "--quiet", "--yes", f"--config-file={work}/apt.conf"]
        run([*apt, "update"])
        install = [*apt, "install", "--download-only", "--no-install-recommends", *PACKAGES]
        listed = re.findall(r"/(pool/\S+)' (\S+)", run([*install, "--print-uris"]))
        run(install)
        for path, file in listed:
            publish(archive / urllib.parse.unquote(path), work / "archives" / file)


def publish_debian(files: Path) -> None:
    """The suites of updates are empty."""
    archive = files / "deb.debian.org/debian"
    for arch in ARCHITECTURES:
        download(arch, archive)
    with tempfile.TemporaryDirectory() as home:
        gpg = ["gpg", f"--homedir={home}", "--batch", "--yes", "--armor"]
        run([*gpg, "--passphrase=", "--quick-generate-key", "Lab <lab@example.com>", "ed25519", "sign", "never"])
        run([*gpg, f"--output={files / KEY}", "--export"])
        for root, suite in ((archive, SUITE), (archive, f"{SUITE}-updates"), (archive.with_name("debian-security"), f"{SUITE}-security")):
            directory = root / "dists" / suite
            for arch in ARCHITECTURES:
                index = directory / f"main/binary-{arch}/Packages"
                index.parent.mkdir(parents=True)
                index.write_text(run(["apt-ftparchive", f"--arch={arch}", "packages", "pool"], cwd=root) if suite == SUITE else "")
                index.with_suffix(".gz").write_bytes(gzip.compress(index.read_bytes()))
            fields = f"Origin: Debian\nSuite: {suite}\nCodename: {suite}\nArchitectures: {' '.join(ARCHITECTURES)}\nComponents: main\n"
            (directory / "Release").write_text(fields + run(["apt-ftparchive", "release", directory]))
            run([*gpg, f"--output={directory}/InRelease", "--clearsign", directory / "Release"])
            run([*gpg, f"--output={directory}/Release.gpg", "--detach-sign", directory / "Release"])


def small_program(arch: str, files: Path) -> bytes:
    (package,) = files.glob(f"deb.debian.org/debian/pool/main/t/tini/*_{arch}.deb")
    with tempfile.TemporaryDirectory() as root:
        run(["dpkg-deb", "--extract", package, root])
        return Path(root, "usr/bin/tini-static").read_bytes()
