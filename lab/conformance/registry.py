"""A read-only registry that serves OCI archives where they are, so that nothing has to be installed, pushed or stored twice."""

from __future__ import annotations

import json
import tarfile
import threading
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import NamedTuple


class Blob(NamedTuple):
    archive: Path
    member: tarfile.TarInfo
    digest: str
    media_type: str = "application/octet-stream"


def paths(archives: Mapping[str, Path]) -> dict[str, Blob]:
    """What each path of the API answers, for archives by REPOSITORY:TAG."""
    found: dict[str, Blob] = {}
    for image, file in archives.items():
        repository, tag = image.split(":")
        with tarfile.open(file, "r:") as archive:
            members = {f"sha256:{Path(member.name).name}": member for member in archive if "blobs/sha256/" in member.name}
            index = archive.extractfile("index.json")
            assert index is not None
            (listed,) = json.load(index)["manifests"]
        manifest = Blob(file, members[listed["digest"]], listed["digest"], listed["mediaType"])
        found |= {f"/v2/{repository}/manifests/{name}": manifest for name in (tag, manifest.digest)}
        found |= {f"/v2/{repository}/blobs/{digest}": Blob(file, member, digest) for digest, member in members.items()}
    return found


@contextmanager
def serving(archives: Mapping[str, Path], address: str) -> Iterator[str]:
    """Serve on a free port of this address; yield the URL."""
    blobs = paths(archives)

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            path = self.path.partition("?")[0]
            blob = blobs.get(path)
            self.send_response(200 if blob or path == "/v2/" else 404)
            self.send_header("Content-Length", str(blob.member.size if blob else 0))
            if blob:
                self.send_header("Content-Type", blob.media_type)
                self.send_header("Docker-Content-Digest", blob.digest)
            with suppress(ConnectionError):
                self.end_headers()
                if blob and self.command == "GET":
                    with blob.archive.open("rb") as file:
                        self.connection.sendfile(file, blob.member.offset_data, blob.member.size)

        def do_HEAD(self) -> None:
            self.do_GET()

        def log_request(self, code: int | str = "-", size: int | str = "-") -> None:
            """Some specs ask for missing images on purpose."""

    with ThreadingHTTPServer((address, 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.1,), daemon=True).start()
        try:
            yield f"http://{address}:{server.server_port}"
        finally:
            server.shutdown()
