"""Images as upstream's registries have them: a list of platforms, each with several layers in gzip's format."""

from __future__ import annotations

import gzip
import io
import json
import struct
import tarfile
import urllib.request
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from .files import sha256

# The media types below application/vnd. of a configuration, a layer, a manifest and an index.
DOCKER = (
    "docker.container.image.v1+json",
    "docker.image.rootfs.diff.tar.gzip",
    "docker.distribution.manifest.v2+json",
    "docker.distribution.manifest.list.v2+json",
)
OCI = ("oci.image.config.v1+json", "oci.image.layer.v1.tar+gzip", "oci.image.manifest.v1+json", "oci.image.index.v1+json")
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


def read(archive: Path) -> tuple[str, dict[str, Any], Iterator[bytes]]:
    """The name, the settings and the layers of an OCI archive."""

    def member(name: str) -> bytes:
        with tarfile.open(archive) as image:
            file = image.extractfile(name.replace("sha256:", "blobs/sha256/"))
            return file.read() if file else b""

    (entry,) = json.loads(member("index.json"))["manifests"]
    manifest = json.loads(member(entry["digest"]))
    layers = (part for layer in manifest["layers"] for part in split(member(layer["digest"])))
    return entry["annotations"]["io.containerd.image.name"], json.loads(member(manifest["config"]["digest"]))["config"], layers


def push(registry: str, reference: str, settings: Mapping[str, object], platforms: Mapping[str, Sequence[bytes]], kinds: Sequence[str] = DOCKER) -> None:
    """Push the layers of each architecture as REGISTRY/REFERENCE, in a list whose first image is for yet another one."""
    of_config, of_layer, of_manifest, of_index = kinds
    name, _, tag = reference.rpartition(":")
    repository = f"http://{registry}/v2/{name}"

    def put(url: str, kind: str, content: bytes) -> dict[str, object]:
        urllib.request.urlopen(urllib.request.Request(url, content, {"Content-Type": f"application/vnd.{kind}"}, method="PUT"), timeout=600).close()
        return {"mediaType": f"application/vnd.{kind}", "digest": f"sha256:{sha256(content)}", "size": len(content)}

    def blob(kind: str, content: bytes) -> dict[str, object]:
        with urllib.request.urlopen(f"{repository}/blobs/uploads/", b"", timeout=600) as upload:
            return put(f"{upload.headers['Location']}&digest=sha256:{sha256(content)}", kind, content)

    def document(kind: str, tag: str = "", **fields: object) -> dict[str, object]:
        content = json.dumps({"schemaVersion": 2, "mediaType": f"application/vnd.{kind}", **fields}).encode()
        return put(f"{repository}/manifests/{tag or 'sha256:' + sha256(content)}", kind, content)

    settings = {**settings, **SETTINGS.get(name.rpartition("/")[2], {})}
    listed = []
    for platform, layers in {"s390x": [bytes(1024)], **platforms}.items():
        architecture, _, variant = platform.partition("/")
        target = {"architecture": architecture, "os": "unknown" if platform == "unknown" else "linux", **({"variant": variant} if variant else {})}
        described = {**target, "config": settings, "rootfs": {"type": "layers", "diff_ids": [f"sha256:{sha256(layer)}" for layer in layers]}}
        config = blob(of_config, json.dumps(described).encode())
        compressed = [blob(of_layer, gzip.compress(layer, 0, mtime=0)) for layer in layers]
        listed.append({**document(of_manifest, config=config, layers=compressed), "platform": target})
    document(of_index, tag, manifests=listed)
