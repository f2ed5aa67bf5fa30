# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A company's PKI, and the search for private keys where none may be."""

from __future__ import annotations

import base64
import contextlib
import re
from dataclasses import dataclass
from pathlib import Path

from .commands import command
from .waiting import wait_for

PKI = "/etc/kubernetes/pki"
FILES = {"cluster": "ca", "etcd": "etcd/ca", "front_proxy": "front-proxy-ca"}
RSA, ECDSA = ("rsa:2048",), ("ec", "-pkeyopt", "ec_paramgen_curve:P-256")
CA = ("basicConstraints=critical,CA:TRUE", "keyUsage=critical,keyCertSign,cRLSign")
CLIENT = ("basicConstraints=CA:FALSE", "extendedKeyUsage=clientAuth")

# It samples, so it can miss a process that lives for less than a tenth of a second.
RECORDER = """
import contextlib, glob, time
seen = set()
with open("/run/arguments", "wb", buffering=0) as record:
    while True:
        for path in glob.glob("/proc/[0-9]*/cmdline"):
            with contextlib.suppress(OSError), open(path, "rb") as file:
                line = file.read()
                if line not in seen:
                    seen.add(line)
                    record.write(ascii(line).encode() + bytes([10]))
        time.sleep(0.1)
"""
STATUS = """
import http.client, ssl, sys, tempfile
context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
with tempfile.NamedTemporaryFile(buffering=0) as file:
    file.write(sys.stdin.buffer.read())
    context.load_cert_chain(file.name)
connection = http.client.HTTPSConnection(sys.argv[1], context=context, timeout=20)
try:
    connection.request("GET", sys.argv[2])
    print(connection.getresponse().status)
except (ssl.SSLError, ConnectionResetError, BrokenPipeError):
    print(0)
"""


@dataclass(frozen=True)
class Issued:
    certificate: Path
    key: Path
    chain: Path
    """The certificate, followed by its issuers."""

    @property
    def entry(self):
        """For cluster_certificate_authorities."""
        return {"certificate": str(self.chain), "key": str(self.key)}


class Company:
    """A root, a CA for all platforms below it, and below that those of clusters. What the directory has is used again, as --running needs it."""

    def __init__(self, directory):
        self.directory = directory

    def issue(self, name, issuer, subject="", algorithm=RSA, extensions=CA):
        made = Issued(*(self.directory / f"{name}.{suffix}" for suffix in ("crt", "key", "pem")))
        if not made.chain.exists():
            self.directory.mkdir(parents=True, exist_ok=True)
            words = ["-newkey", *algorithm, "-subj", subject or f"/O=Example/CN={name}", "-keyout", made.key, "-out", made.certificate]
            words += ["-CA", issuer.certificate, "-CAkey", issuer.key] if issuer else []
            command("openssl", "req", "-x509", "-nodes", "-days", "3650", *words, *(word for one in extensions for word in ("-addext", one)))
            made.chain.write_text(made.certificate.read_text() + (issuer.chain.read_text() if issuer else ""))
        return made

    def intermediate(self, name):
        """That of etcd has an ECDSA key."""
        return self.issue(name, self.issue("platforms", self.issue("root", None)), algorithm=ECDSA if name.startswith("etcd") else RSA)

    def authorities(self, generation=""):
        """A value of cluster_certificate_authorities."""
        return {name: self.intermediate(name + generation).entry for name in FILES}

    def administrator(self, authority):
        """The chain and key of a member of system:masters, from the intermediate of this name."""
        made = self.issue(f"admin-of-{authority}", self.intermediate(authority), "/O=system:masters/CN=admin", ECDSA, CLIENT)
        return made.chain.read_text() + made.key.read_text()

    def keys(self):
        return [path.read_text() for path in self.directory.glob("*.key")]


def status(machine, credentials, port=6443, path="/api/v1/nodes"):
    """The HTTP status that a server of the machine gives to a client with this certificate and key; 0 if it ends the handshake."""
    return int(machine.run("python3", "-c", STATUS, f"{machine.loopback if port == 2379 else '127.0.0.1'}:{port}", path, stdin=credentials))


def keys_of(control_plane):
    return [control_plane.read(f"{PKI}/{name}.key") for name in (*FILES.values(), "sa")]


def _traces(key):
    """A private part of a key, as in its PEM, and as in that PEM in base64 at each alignment."""
    lines = re.findall(r"^[A-Za-z0-9+/]{64}$", key, re.MULTILINE)
    # RSA ends with private numbers. ECDSA has its own in the first line, or in the second after the header of PKCS#8.
    part = lines[-1] if len(lines) > 8 else lines[0][12:48] if "EC PRIVATE" in key else lines[1][:24]
    return [part, *(base64.b64encode(part[offset:].encode()).decode()[:-4] for offset in range(3))]


def assert_no_key(keys, texts):
    """`texts` are by the places that they are from."""
    assert keys
    assert all(texts.values())
    for key in keys:
        planted = {"plain": repr(key), "encoded": base64.b64encode(key.encode()).decode()}
        places = [place for place, text in {**planted, **texts}.items() if any(trace in text for trace in _traces(key))]
        assert places == list(planted)


@contextlib.contextmanager
def recorded(machines):
    """Yields a mapping for assert_no_key that has, afterwards, each machine's journal and the arguments of its processes."""
    texts = {}
    for machine in machines:
        machine.run("systemd-run", "--collect", "--unit=arguments", "python3", "-c", RECORDER)
    wait_for("the recorders", lambda: all(machine.exists("/run/arguments") for machine in machines), seconds=30)
    try:
        yield texts
    finally:
        for machine in machines:
            machine.run("systemctl", "stop", "arguments")
    for machine in machines:
        texts[f"arguments on {machine}"] = machine.read("/run/arguments")
        texts[f"journal of {machine}"] = machine.run("journalctl", "--all", "--output=json")
