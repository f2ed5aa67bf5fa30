# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Test which backends answer through a load balancer.

Opens rounds of connections from this host through a layer-4 load balancer, and returns the backends that answered. A round has enough connections to reach
every backend, even if the load balancer chooses by a hash of the ports.
Continues until every backend other than this host has answered, or for `wait` seconds, because a load balancer can take minutes to find a backend healthy.
On a backend, it continues for up to 30 seconds to determine whether the host reaches itself (hairpin).
An unreachable backend is reported in the result and does not fail the task.
"""

from __future__ import annotations

import socket
import ssl
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from typing import Any, NamedTuple, Sequence

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import chain_context, unverified
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import CertificateError, common_name
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.tls_answer import subject_alt_names
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.balancer import (
    USER_AGENT,
    Backend,
    Outcome,
    alone,
    connections_needed,
    finished,
    hairpin,
    identify,
    leads_past,
    parse_greeting,
    tally,
)

AT_A_TIME = 32
TIMEOUTS = (socket.timeout, TimeoutError)  # one and the same from Python 3.10 on


class Target(NamedTuple):
    """Where to connect, and how to know who answers."""

    name: str
    port: int
    backends: Sequence[Backend]
    authority: str
    timeout: float

    def context(self, verify: bool) -> ssl.SSLContext:
        """Return a context that verifies by the CA alone: balancer and backends have other names."""
        return chain_context(self.authority) if verify else unverified()


def subject(server: ssl.SSLSocket) -> str:
    """Tell whose certificate it is."""
    certificate = server.getpeercert(binary_form=True)
    try:
        name = common_name(ssl.DER_cert_to_PEM_cert(certificate)) if certificate else None
    except CertificateError:
        name = None
    return name or "nobody in particular"


def ask(server: ssl.SSLSocket, target: Target) -> Outcome:
    """Ask a server that has shaken hands who it is."""
    if target.authority:
        names = subject_alt_names(server.getpeercert() or {})
        backend = identify(names, target.backends)
        return Outcome("answered", backend) if backend else Outcome("stranger", detail=f"an API server of this cluster for {', '.join(names)}")
    certified = subject(server)  # not to be had any more when the server has hung up
    server.sendall(f"GET /readyz HTTP/1.0\r\nHost: {target.name}\r\nUser-Agent: {USER_AGENT}\r\nConnection: close\r\n\r\n".encode())
    response = b""
    while len(response) < 4096 and (chunk := server.recv(4096)):
        response += chunk
    found = parse_greeting(response.partition(b"\r\n\r\n")[2].decode(errors="replace"))
    return Outcome("answered", *found) if found else Outcome("stranger", detail=f"a TLS server with a certificate for {certified}")


def connect(address: str, target: Target, verify: bool) -> Outcome:
    """Make one connection."""
    try:
        plain = socket.create_connection((address, target.port), timeout=target.timeout)
    except ConnectionRefusedError:
        return Outcome("refused")
    except TIMEOUTS:
        return Outcome("timed_out")
    except OSError as error:
        return Outcome("unreachable", detail=(error.strerror or str(error)).lower())
    with plain:
        try:
            with target.context(verify).wrap_socket(plain, server_hostname=target.name) as server:
                if target.authority and not verify:
                    return Outcome("stranger", detail=f"a TLS server that the cluster's CA has not certified, with a certificate for {subject(server)}")
                return ask(server, target)
        except ssl.SSLCertVerificationError:
            # Who it was can be told by a connection that does not verify alone.
            return connect(address, target, verify=False)
        except (ssl.SSLEOFError, ssl.SSLZeroReturnError, ConnectionError):
            return Outcome("closed")
        except TIMEOUTS:
            return Outcome("mute")
        except ssl.SSLError as error:
            plain_text = error.reason in ("WRONG_VERSION_NUMBER", "HTTP_REQUEST", "RECORD_LAYER_FAILURE", "PACKET_LENGTH_TOO_LONG", "UNKNOWN_PROTOCOL")
            return Outcome("stranger", detail="a server without TLS" if plain_text else f"a server whose TLS fails ({error.reason})")
        except OSError as error:
            return Outcome("unreachable", detail=(error.strerror or str(error)).lower())


def probe(target: Target, addresses: Sequence[str], own: str, wait: float) -> dict[str, Any]:
    """Go on until nothing is to be added."""
    names = [backend.name for backend in target.backends]
    each = connections_needed(len(names))
    reached: Counter[tuple[str, str]] = Counter()
    begun, complete_since, alone_since, pause, rounds = time.monotonic(), None, None, 0.5, 0
    while True:
        rounds += 1
        with ThreadPoolExecutor(max_workers=AT_A_TIME) as side_by_side:
            outcomes = list(side_by_side.map(lambda address: connect(address, target, bool(target.authority)), list(addresses) * each))
        reached.update((outcome.backend, outcome.mark) for outcome in outcomes if outcome.kind == "answered")
        seen = {name for name, _mark in reached}
        own_way = hairpin(own, seen, outcomes)
        now = time.monotonic()
        if complete_since is None and set(names) - {own} <= seen:
            complete_since = now
        alone_since = (alone_since or now) if alone(own, seen, outcomes) else None
        nothing_new = finished(own, names, seen, own_way, now - complete_since if complete_since else 0.0, now - alone_since if alone_since else 0.0)
        if nothing_new or now - begun >= wait or not addresses:
            break
        # The load balancer's next health check is nothing that one could wait for here.
        time.sleep(max(0.0, min(pause, begun + wait - now)))
        pause = min(pause * 2, 5.0)
    return {
        "host": own,
        "addresses": list(addresses),
        "reached": [{"name": name, "mark": mark, "connections": count} for (name, mark), count in sorted(reached.items())],
        "hairpin": own_way,
        "last": tally(outcomes),
        "rounds": rounds,
        "connections": rounds * each * len(addresses),
        "seconds": round(time.monotonic() - begun, 1),
    }


def resolve(module: AnsibleModule, name: str, port: int) -> list[str]:
    """Ask the resolver for the load balancer's addresses."""
    try:
        return list(dict.fromkeys(str(found[4][0]) for found in socket.getaddrinfo(name, port, type=socket.SOCK_STREAM)))
    except OSError as error:
        module.fail_json(
            msg=f"{name}, the load balancer's name, cannot be resolved on this host ({error.strerror}), and there is no address of it in addresses"
        )
    return []


def main(module: AnsibleModule) -> None:
    """Probe and tell."""
    parameters = module.params
    backends = [Backend(**backend) for backend in parameters["backends"]]
    if not backends or parameters["host"] not in ("", *(backend.name for backend in backends)):
        module.fail_json(msg="backends must list the expected backends, and host must be one of them or empty")
    target = Target(parameters["name"], parameters["port"], backends, parameters["ca_certificate"], parameters["timeout"])
    try:
        target.context(bool(target.authority))
    except (ssl.SSLError, ValueError) as error:
        module.fail_json(msg=f"ca_certificate: no PEM certificate: {error}")
    addresses = parameters["addresses"] or [
        address for address in resolve(module, target.name, target.port) if not (parameters["host"] and leads_past(address, backends))
    ]
    module.exit_json(changed=False, probe=probe(target, addresses, parameters["host"], parameters["wait"]))


STEP = ModuleStep(
    main,
    argument_spec={
        "name": {"type": "str", "required": True},
        "addresses": {"type": "list", "elements": "str", "default": []},
        "port": {"type": "int", "default": 6443},
        "backends": {
            "type": "list",
            "elements": "dict",
            "required": True,
            "options": {"name": {"type": "str", "required": True}, "address": {"type": "str", "required": True}},
        },
        "host": {"type": "str", "default": ""},
        "ca_certificate": {"type": "str", "default": ""},
        "wait": {"type": "float", "default": 180.0},
        "timeout": {"type": "float", "default": 2.0},
    },
    supports_check_mode=True,
)
