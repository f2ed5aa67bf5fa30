"""Access to one release: its programs in a bundle or from conda-forge, and its sources in Go modules."""

from __future__ import annotations

import json
import shutil
import subprocess
import tarfile
from collections.abc import Iterator
from pathlib import Path
from typing import IO, Any

from ..bundle.progress import BundleError, run
from ..bundle.toolchain import Go

GOTYPES = Path(__file__).parent / "gotypes"
ETCD_MODULE = "go.etcd.io/etcd/server/v3"
SECONDS = 60


class Sources:
    """The Go modules of a release of Kubernetes and of its etcd, downloaded when they are first needed."""

    def __init__(self, version: str, etcd: str, go: Go, scratch: Path) -> None:
        self._version, self._etcd, self._go, self._gotypes = version, etcd, go, scratch / "gotypes"
        self._modules: dict[str, Path] = {}
        self._declarations: dict[str, Any] = {}

    def path(self, name: str) -> Path:
        """Return the directory of an import path, or a file in it."""
        module = ETCD_MODULE if name.startswith(ETCD_MODULE) else "/".join(name.split("/")[:2])
        if module not in self._modules:
            # The staging modules of Kubernetes 1.X.Y are published as 0.X.Y.
            version = {ETCD_MODULE: self._etcd, "k8s.io/kubernetes": self._version}.get(module, f"0{self._version[1:]}")
            answer = run([self._go.command, "mod", "download", "-json", f"{module}@v{version}"], cwd=self._gotypes.parent, env=self._go.environment())
            self._modules[module] = Path(json.loads(answer)["Dir"])
        return self._modules[module] / name.removeprefix(module).lstrip("/")

    def text(self, name: str) -> str:
        return self.path(name).read_text(encoding="utf-8")

    def code(self, *names: str) -> Iterator[str]:
        """Yield the text of each Go file below these import paths, without tests."""
        files = (file for name in names for file in self.path(name).rglob("*.go"))
        return (file.read_text(encoding="utf-8") for file in files if not file.name.endswith("_test.go"))

    def declarations(self, package: str) -> Any:
        if not self._gotypes.exists():
            run([self._go.command, "build", "-trimpath", "-o", self._gotypes, "."], cwd=GOTYPES, env=self._go.environment())
        if package not in self._declarations:
            self._declarations[package] = json.loads(run([self._gotypes, package, self.path(package)]))
        return self._declarations[package]


def program(bundle: Path, name: str, scratch: Path, image_name: str = "") -> Path:
    """Return a program of a bundle: from bin/, or extracted from an image, by default that of its own name."""
    if (bundle / "bin" / name).exists():
        return bundle / "bin" / name
    image = bundle / "images" / f"{image_name or name}.tar"
    with tarfile.open(image) as archive:

        def blob(descriptor: Any) -> IO[bytes]:
            return _content(archive, f"blobs/{descriptor['digest'].replace(':', '/')}")

        manifest = json.load(blob(json.load(_content(archive, "index.json"))["manifests"][0]))
        for descriptor in reversed(manifest["layers"]):
            with tarfile.open(fileobj=blob(descriptor)) as layer:
                for member in (member for member in layer.getnames() if member.lstrip("./") == f"usr/local/bin/{name}"):
                    with (scratch / name).open("wb") as output:
                        shutil.copyfileobj(_content(layer, member), output)
                    (scratch / name).chmod(0o755)
                    return scratch / name
    raise BundleError(f"{image} has no /usr/local/bin/{name}")


def _content(archive: tarfile.TarFile, name: str) -> IO[bytes]:
    found = archive.extractfile(name)
    if found is None:
        raise BundleError(f"{name} in an image is not a file")
    return found


def output(*command: str | Path) -> str:
    """Return what a program prints on both streams, whatever its exit status."""
    return subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=SECONDS, check=False).stdout
