# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The real rclone, and a server whose ETags are no MD5 sums, like those of a bucket that is encrypted with KMS."""

import base64
import hashlib
import http.server
import ssl
import subprocess
import threading

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.uploads.destination import Bucket

pytestmark = pytest.mark.needs("rclone", "openssl")
ETAG = "0123456789abcdef" * 2


class Handler(http.server.BaseHTTPRequestHandler):
    """One object, which may come in parts. It accepts no data without the right Content-MD5."""

    protocol_version = "HTTP/1.1"

    def answer(self, status, body=b""):
        self.send_response(status)
        for name, value in {"Content-Length": len(body), "ETag": f'"{ETAG}"', "Last-Modified": self.date_time_string()}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(b"" if self.command == "HEAD" else body)

    def do_GET(self):
        self.answer(200 if self.server.stored else 404, self.server.stored)

    do_HEAD = do_GET

    def do_PUT(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        is_whole = self.headers["Content-MD5"] == base64.b64encode(hashlib.md5(body).digest()).decode()
        self.server.stored = body if is_whole else b""
        self.server.puts += 1
        self.answer(200 if is_whole else 400)

    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.answer(200, b"<Result><UploadId>1</UploadId></Result>")

    def do_DELETE(self):
        self.server.stored = b""
        self.answer(204)


@pytest.fixture
def server(tmp_path):
    command = "openssl req -x509 -newkey ed25519 -nodes -subj /CN=s3 -addext subjectAltName=IP:127.0.0.1 -keyout key -out ca"
    subprocess.run(command.split(), cwd=tmp_path, check=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / "ca", tmp_path / "key")
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as made:
        made.socket, made.stored, made.puts = context.wrap_socket(made.socket, server_side=True), b"", 0
        threading.Thread(target=made.serve_forever, args=(0.01,), daemon=True).start()
        yield made
        made.shutdown()


@pytest.mark.parametrize(("cutoff", "mark"), [("200M", ""), ("0", ""), ("200M", "\ufeff")], ids=["whole", "in parts", "CA with a byte-order mark"])
def test_an_archive_is_uploaded_once_and_comes_back(server, tmp_path, cutoff, mark):
    settings = {"endpoint": f"https://127.0.0.1:{server.server_port}", "provider": "Minio", "access_key_id": "reader", "secret_access_key": "secret"}
    bucket = Bucket("s3://backups", {**settings, "ca": mark + (tmp_path / "ca").read_text()}, {"RCLONE_S3_UPLOAD_CUTOFF": cutoff})
    (tmp_path / "archive").write_bytes(b"encrypted")
    bucket.put(tmp_path / "archive", "lab.age")
    assert (bucket.get("lab.age", tmp_path).read_bytes(), server.puts) == (b"encrypted", 1)
