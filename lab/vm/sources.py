"""What guests install from: Debian's packages, and repositories and a registry that are made of the lab's bundle."""

from __future__ import annotations

import json
import shutil
import socket
import sys
import tarfile
import tempfile
import time
from collections.abc import Sequence
from pathlib import Path

from .places import BUNDLE, CACHE, GATEWAY, PREFIX_LENGTH, PROXY_PORT, ROOT, SERVED, SERVER_PORT, STATE
from .processes import Daemon, LabError, run, wait_for

DAY = 86400
# So that the key can have expired.
KEY_AGE_DAYS = 30
# Signatures are this old, because the clocks of emulated guests fall behind.
LAG = DAY // 2
KEY = STATE / "key"
SERVER = Daemon(STATE / "server.pid")
PROXY = Daemon(STATE / "proxy.pid")


def _start(daemon: Daemon, port: int, *command: str | Path) -> None:
    def listens() -> bool:
        daemon.require_running()
        with socket.socket() as probe:
            return probe.connect_ex((GATEWAY, port)) == 0

    daemon.start(*command)
    wait_for(f"port {port} of {GATEWAY}; the log is {daemon.log}", listens, seconds=60)


def start_server() -> None:
    SERVED.mkdir()
    (SERVED / "debian").symlink_to(CACHE / "vm/archive")
    _start(SERVER, SERVER_PORT, sys.executable, "-I", Path(__file__).with_name("server.py"), GATEWAY, str(SERVER_PORT), SERVED)


def start_proxy() -> None:
    """For the package manager of a cloud image, which needs its distribution's archive, and for upstream's repositories and registries."""
    configuration = STATE / "proxy.conf"
    network = f"{GATEWAY.rpartition('.')[0]}.0/{PREFIX_LENGTH}"
    configuration.write_text(f"User nobody\nGroup nogroup\nListen {GATEWAY}\nPort {PROXY_PORT}\nAllow {network}\nConnectPort 443\nLogLevel Connect\n")
    _start(PROXY, PROXY_PORT, "tinyproxy", "-d", "-c", configuration)


def _gpg(home: Path, *words: str, at: float | None = None) -> str:
    clock = [f"--faked-system-time={at:.0f}!"] if at else []
    return run("gpg", "--homedir", home, "--batch", "--passphrase", "", *clock, *words)


def _stop_agent(home: Path) -> None:
    run("gpgconf", "--homedir", home, "--kill", "all")


def exported_key(home: Path, days: int, extended: bool = False) -> str:
    """The public key with an expiry that many days from now. As upstream's, an extended one has only a self-signature that is newer than the repositories."""
    if days <= 1 - KEY_AGE_DAYS:
        raise LabError(f"the key was created {KEY_AGE_DAYS} days ago, and cannot have expired before")
    now = time.time()
    with tempfile.TemporaryDirectory() as directory:
        copy = Path(shutil.copytree(home, Path(directory, "key"), ignore=shutil.ignore_patterns("S.*")))
        try:
            fingerprint = next(line.split(":")[9] for line in _gpg(copy, "--with-colons", "--list-keys").splitlines() if line.startswith("fpr:"))
            expiry = now + days * DAY
            signed = now - (LAG // 2 if extended else (KEY_AGE_DAYS - 1) * DAY)
            _gpg(copy, "--quick-set-expire", fingerprint, time.strftime("%Y%m%dT%H%M%S", time.gmtime(expiry)), at=signed)
            return _gpg(copy, "--armor", "--export")
        finally:
            _stop_agent(copy)


def publish_key(days: int, first: bool = False) -> None:
    """A later key that is valid is an extension. The repositories are not signed again, as those of upstream's ended minor versions."""
    if not KEY.exists():
        raise LabError("no repositories are served: the guests are down, or install from a bundle")
    key = exported_key(KEY, days, extended=days > 0 and not first)
    for file in [*SERVED.glob("core:/stable:/*/deb/Release.key"), *SERVED.glob("docker/*/gpg")]:
        file.write_text(key)


def create_key(home: Path) -> None:
    """One that never expires, and that is never published as it is."""
    home.mkdir(mode=0o700)
    try:
        # RSA, as upstream's.
        _gpg(home, "--quick-generate-key", "lab@example.com", "rsa2048", "sign", "never", at=time.time() - KEY_AGE_DAYS * DAY)
    finally:
        _stop_agent(home)


def make_repositories(system: Sequence[str]) -> None:
    if system[0] not in ("debian", "ubuntu"):
        raise LabError(f"the lab has repositories for Debian and Ubuntu, and the guests have {system[0]}: install from the bundle")
    create_key(KEY)
    try:
        for what in ("kubernetes", "containerd"):
            make = (sys.executable, ROOT / "molecule/package_repository/make.py", what, BUNDLE, SERVED, "--key", KEY, "--system", *system)
            run("faketime", "-f", f"-{LAG}", *make, seconds=900)
    finally:
        _stop_agent(KEY)
    publish_key(days=365, first=True)


def add_image(archive: Path, registry: Path) -> None:
    """Lay an image of lab/bundle/oci.py out at the paths of the registry's API. Its name is without its registry, as containerd asks a mirror for it."""
    with tarfile.open(archive) as tar:

        def read(name: str) -> bytes:
            member = tar.extractfile(name)
            if member is None:
                raise LabError(f"{archive}: {name} is not a file")
            return member.read()

        (listed,) = json.loads(read("index.json"))["manifests"]
        name, _colon, tag = listed["annotations"]["io.containerd.image.name"].partition("/")[2].rpartition(":")
        manifest = read(f"blobs/{listed['digest'].replace(':', '/')}")
        manifests, blobs = registry / name / "manifests", registry / name / "blobs"
        for directory in (manifests, blobs):
            directory.mkdir(parents=True, exist_ok=True)
        for reference in (tag, listed["digest"]):
            (manifests / reference).write_bytes(manifest)
        parts = json.loads(manifest)
        for digest in (blob["digest"] for blob in (parts["config"], *parts["layers"])):
            (blobs / digest).write_bytes(read(f"blobs/{digest.replace(':', '/')}"))


def make_registry() -> None:
    for archive in BUNDLE.glob("images/*.tar"):
        add_image(archive, SERVED / "v2")
