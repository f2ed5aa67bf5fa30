"""Serve a directory over HTTP: package repositories, and below /v2 a registry from which images can be pulled.

Usage: server.py ADDRESS PORT DIRECTORY
"""

from __future__ import annotations

import json
import sys
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from os import PathLike
from pathlib import Path


class Handler(SimpleHTTPRequestHandler):
    def guess_type(self, path: str | PathLike[str]) -> str:
        """containerd takes the type of a manifest from this header."""
        if Path(path).parent.name == "manifests" and Path(path).is_file():
            return str(json.loads(Path(path).read_bytes())["mediaType"])
        return super().guess_type(path)


if __name__ == "__main__":
    ThreadingHTTPServer((sys.argv[1], int(sys.argv[2])), partial(Handler, directory=sys.argv[3])).serve_forever()
