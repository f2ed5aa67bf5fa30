"""One server on loopback: a registry below /v2/, and each download site below its host name. It logs requests, limits the bandwidth and injects faults."""

from __future__ import annotations

import base64
import contextlib
import http.client
import http.server
import io
import json
import math
import re
import ssl
import subprocess
import tempfile
import threading
import time
import urllib.parse
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ..bundle import debian
from ..bundle.progress import BundleError, run

STATE = Path(__file__).resolve().parents[1] / ".state"
CHUNK = 1 << 18


@dataclass
class Fault:
    pattern: str
    """Searched for in the path."""
    kind: str
    """An HTTP status; or what happens in the middle of the body: `damage`, `cut`, or `stall` until the fault is removed."""
    times: float = math.inf


@dataclass
class Request:
    method: str
    path: str
    began: float
    proxied: bool
    status: int = 0
    sent: int = 0
    """Bytes of the body."""
    ended: float = math.inf


def registry_program() -> Path:
    """Unpacked from its package, whose installation would enable a service that listens on all addresses."""
    program = STATE / "docker-registry"
    if not program.exists():
        STATE.mkdir(exist_ok=True)
        with tempfile.TemporaryDirectory(dir=STATE) as work:
            debian._apt(["apt-get", "download", "--quiet", "docker-registry"], cwd=Path(work))
            run(["dpkg-deb", "--extract", *Path(work).glob("*.deb"), work])
            Path(work, "usr/bin/docker-registry").rename(program)
    return program


@contextlib.contextmanager
def running_registry(directory: Path, writable: bool = False, login: str = "") -> Iterator[str]:
    with tempfile.TemporaryDirectory() as name:
        file, log, logins = (Path(name, one) for one in ("registry.yml", "log", "logins"))
        maintenance = {"readonly": {"enabled": not writable}, "uploadpurging": {"enabled": False}}
        storage = {"filesystem": {"rootdirectory": str(directory / "registry")}, "maintenance": maintenance}
        settings: dict[str, object] = {"version": "0.1", "storage": storage, "http": {"addr": "127.0.0.1:0"}}
        if login:
            run(["htpasswd", "-bBc", "-C4", logins, *login.split(":", 1)])
            settings["auth"] = {"htpasswd": {"realm": "mirror", "path": str(logins)}}
        file.write_text(json.dumps(settings))
        with log.open("w") as output, subprocess.Popen([registry_program(), "serve", file], stdout=output, stderr=output) as process:
            try:
                deadline = time.monotonic() + 120
                while not (listening := re.search(r"listening on ([\d.:]+)", log.read_text())):
                    if process.poll() is not None or time.monotonic() > deadline:
                        raise BundleError(f"the registry does not start: {log.read_text()}")
                    time.sleep(0.05)
                yield listening[1]
            finally:
                process.terminate()


class Mirror(http.server.ThreadingHTTPServer):
    """It also answers as an HTTP proxy, with its own content for every host. It never connects to one."""

    request_queue_size = 128

    def __init__(self, directory: Path, registry: str, port: int, login: str, tls: ssl.SSLContext | None) -> None:
        super().__init__(("127.0.0.1", port), Handler)
        self.files, self.registry, self.login, self.tls = directory / "files", registry, login, tls
        self.address, self.scheme = f"127.0.0.1:{self.server_port}", "https" if tls else "http"
        self.url = f"{self.scheme}://{self.address}"
        self.requests: list[Request] = []
        self.faults: list[Fault] = []
        self.rate = math.inf  # bytes per second, of all connections together
        self.verbose = False
        self._lock, self._busy_until = threading.Lock(), 0.0

    def finish_request(self, request: Any, client_address: Any) -> None:
        # Clients are killed, or refuse the certificate.
        with contextlib.suppress(OSError), self.tls.wrap_socket(request, server_side=True) if self.tls else request as connection:
            super().finish_request(connection, client_address)

    def take_fault(self, path: str) -> Fault:
        with self._lock:
            fault = next((one for one in self.faults if one.times > 0 and re.search(one.pattern, path)), Fault("", ""))
            fault.times -= 1
        return fault

    def pace(self, size: int) -> None:
        with self._lock:
            # A little credit makes up for sleeping too long.
            self._busy_until = until = max(self._busy_until, time.monotonic() - 0.02) + size / self.rate
        time.sleep(max(0, until - time.monotonic()))


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: Mirror

    def handle(self) -> None:
        if isinstance(self.rfile, io.BufferedReader) and self.rfile.peek(1).startswith(b"\x16"):
            # Clients of a registry try TLS first.
            self.wfile.write(b"HTTP/1.0 400 Bad Request\r\n\r\n")
        else:
            super().handle()

    def log_message(self, *arguments: Any) -> None:
        """`do_GET` logs a request when it has ended."""

    def do_GET(self) -> None:
        url = urllib.parse.urlsplit(self.path)
        path = urllib.parse.unquote(url.path)
        self.logged = Request(self.command, path.removeprefix("/storage"), time.monotonic(), proxied=bool(url.netloc))
        self.server.requests.append(self.logged)
        # dl.k8s.io and GitHub redirect to where they store a file, and that needs no login.
        redirected = path.startswith(("/dl.k8s.io/", "/github.com/"))
        self.fault = Fault("", "") if redirected else self.server.take_fault(self.logged.path)
        login = f"Basic {base64.b64encode(self.server.login.encode()).decode()}"
        try:
            body = self.body()
            if self.fault.kind.isdigit():
                self.answer(int(self.fault.kind), {"Retry-After": "1"} if self.fault.kind == "429" else {})
            elif path.startswith("/v2/"):
                self.ask_registry(url._replace(scheme="", netloc="").geturl(), body)
            elif self.server.login and not path.startswith("/storage/") and self.headers["Authorization"] != login:
                self.answer(401, {"WWW-Authenticate": 'Basic realm="mirror"'})
            elif redirected:
                self.answer(302, {"Location": f"/storage{url.path}?signature=none"})
            else:
                self.send_file(self.server.files / self.logged.path.lstrip("/"))
        finally:
            self.logged.ended = time.monotonic()
            if self.server.verbose:
                print(self.command, self.logged.path, self.logged.status, self.logged.sent, self.fault.kind, flush=True)

    do_HEAD = do_POST = do_PUT = do_PATCH = do_DELETE = do_GET

    def body(self) -> bytes:
        if self.headers["Transfer-Encoding"] != "chunked":
            return self.rfile.read(int(self.headers["Content-Length"] or 0))
        del self.headers["Transfer-Encoding"]
        chunks = []
        while size := int(self.rfile.readline() or b"0", 16):
            chunks.append(self.rfile.read(size + 2)[:-2])
        self.rfile.readline()
        return b"".join(chunks)

    def ask_registry(self, path: str, body: bytes) -> None:
        with contextlib.closing(http.client.HTTPConnection(self.server.registry, timeout=600)) as registry:
            headers = {name: ", ".join(self.headers.get_all(name, [])) for name in self.headers}
            registry.request(self.command, path, body or None, {**headers, "X-Forwarded-Proto": self.server.scheme})
            response = registry.getresponse()
            headers = {name: value for name, value in response.getheaders() if name not in ("Transfer-Encoding", "Date")}
            if "Content-Length" in headers:
                self.answer(response.status, headers, response)
            else:
                body = response.read()
                self.answer(response.status, {**headers, "Content-Length": str(len(body))}, io.BytesIO(body))

    def send_file(self, file: Path) -> None:
        if ".." in file.parts or not file.is_file():
            return self.answer(404, {})
        size, headers = file.stat().st_size, {"Accept-Ranges": "bytes", "Last-Modified": self.date_time_string(int(file.stat().st_mtime))}
        if self.headers["If-Modified-Since"] == headers["Last-Modified"]:
            return self.answer(304, headers)
        first = int(wanted[1]) if (wanted := re.fullmatch(r"bytes=(\d+)-", self.headers["Range"] or "")) else 0
        if wanted:
            if first >= size:
                return self.answer(416, {"Content-Range": f"bytes */{size}"})
            headers["Content-Range"] = f"bytes {first}-{size - 1}/{size}"
        with file.open("rb") as content:
            content.seek(first)
            return self.answer(206 if wanted else 200, {**headers, "Content-Length": str(size - first)}, content)

    def answer(self, status: int, headers: Mapping[str, str], content: io.BufferedIOBase | None = None) -> None:
        self.logged.status = status
        self.send_response(status)
        for name, value in {"Content-Length": "0", **headers}.items():
            self.send_header(name, value)
        self.end_headers()
        if content is None or self.command == "HEAD":
            return
        size = int(headers["Content-Length"])
        self.send(content, size // 2)
        while self.fault.kind == "stall" and self.fault in self.server.faults:
            time.sleep(0.05)
        if self.fault.kind in ("cut", "stall"):
            self.close_connection = True
            return
        if self.fault.kind == "damage":
            # A digit keeps a checksum file well-formed.
            self.send(io.BytesIO(b"1" if content.read(1) == b"0" else b"0"), size)
        self.send(content, size)

    def send(self, content: io.BufferedIOBase, until: int) -> None:
        while chunk := content.read(min(CHUNK, until - self.logged.sent)):
            self.server.pace(len(chunk))
            self.wfile.write(chunk)
            self.logged.sent += len(chunk)


def self_signed(certificate: Path) -> ssl.SSLContext:
    key, context = certificate.with_suffix(".key"), ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=mirror -addext subjectAltName=IP:127.0.0.1"
    run([*request.split(), "-keyout", key, "-out", certificate])
    context.load_cert_chain(certificate, key)
    return context


@contextlib.contextmanager
def serving(directory: Path, port: int = 0, login: str = "", writable: bool = False, certificate: Path | None = None) -> Iterator[Mirror]:
    """`login` is USER:PASSWORD. With `certificate`, the server uses TLS, and writes its certificate to that file."""
    tls = self_signed(certificate) if certificate else None
    with running_registry(directory, writable, login) as registry, Mirror(directory, registry, port, login, tls) as mirror:
        threading.Thread(target=mirror.serve_forever, args=(0.05,), daemon=True).start()
        try:
            yield mirror
        finally:
            mirror.faults.clear()
            mirror.shutdown()
