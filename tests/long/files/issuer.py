# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An issuer of OIDC tokens for a test, by Python's and openssl's own means.

It signs one token for each audience, named like it, then serves what an API server needs to verify them.

Usage: issuer.py ADDRESS DIRECTORY AUDIENCE...      DIRECTORY gets ca.pem, and AUDIENCE.token for each
"""

from __future__ import annotations

import base64
import http.server
import json
import pathlib
import ssl
import subprocess
import sys
import time

address, directory, *audiences = sys.argv[1:]
place = pathlib.Path(directory)
place.mkdir(mode=0o700, parents=True)
key, certificate, url = place / "key.pem", place / "ca.pem", f"https://{address}:8443"


def openssl(*words: object, given: bytes = b"") -> bytes:
    return subprocess.run(["openssl", *map(str, words)], input=given, stdout=subprocess.PIPE, check=True).stdout


def encoded(content: bytes) -> str:
    """Base64 as in RFC 7515, section 2."""
    return base64.urlsafe_b64encode(content).rstrip(b"=").decode()


def token(audience: str) -> str:
    claims = {"iss": url, "aud": audience, "sub": "ada", "groups": ["readers"], "exp": int(time.time()) + 3600}
    signed = ".".join(encoded(json.dumps(part).encode()) for part in ({"alg": "RS256", "kid": "1"}, claims))
    return f"{signed}.{encoded(openssl('dgst', '-sha256', '-sign', key, given=signed.encode()))}"


openssl("req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", key, "-out", certificate, "-subj", "/CN=issuer", "-addext", f"subjectAltName=IP:{address}")
modulus = bytes.fromhex(openssl("rsa", "-in", key, "-noout", "-modulus").decode().strip().partition("=")[2])
documents = {
    "/.well-known/openid-configuration": {"issuer": url, "jwks_uri": f"{url}/keys", "id_token_signing_alg_values_supported": ["RS256"]},
    "/keys": {"keys": [{"kty": "RSA", "use": "sig", "alg": "RS256", "kid": "1", "n": encoded(modulus), "e": "AQAB"}]},
}


class Handler(http.server.BaseHTTPRequestHandler):
    """Two documents."""

    def do_GET(self) -> None:
        content = json.dumps(documents[self.path]).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)


server = http.server.ThreadingHTTPServer((address, 8443), Handler)
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain(certificate, key)
server.socket = context.wrap_socket(server.socket, server_side=True)
for one in audiences:
    (place / f"{one}.token").write_text(token(one))
server.serve_forever()
