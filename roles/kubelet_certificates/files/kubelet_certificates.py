"""Approve the certificates that kubelets of this cluster request for their own port, and no others.

Nothing in Kubernetes does: only the addresses that a Node has tell whether a request is right (kubernetes#73356). What is not approved stays pending, and
the journal says why. The program runs on every control plane; whoever is first approves, and the others find nothing left to do.

It begins as root, which may ask for a token of the service account that approves these requests alone, and goes on as nobody. The token is in memory only.
Before it expires the program ends, and systemd starts it again.
"""

from __future__ import annotations

import base64
import http.client
import ipaddress
import json
import os
import re
import ssl
import subprocess
import sys
import time
import urllib.parse
from pathlib import Path
from typing import Any, Iterable, Mapping

# Not the modules beside this file: they are those of the role etcd_snapshots, which may be of another release.
sys.path.insert(0, str(Path(__file__).with_name("kubelet-certificates")))

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import client_context, connection_to  # noqa: E402
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import CertificateError, alternative_names, read_request  # noqa: E402

SIGNER = "kubernetes.io/kubelet-serving"
REQUESTS = "/apis/certificates.k8s.io/v1/certificatesigningrequests"
NODES = "/api/v1/nodes"
OF_SIGNER = {"fieldSelector": f"spec.signerName={SIGNER}"}
ACCOUNT = "quorum-kubelet-certificates"
NODE_USER = "system:node:"
NODE_GROUP = "system:nodes"
# Keys that are not RSA encipher no other keys (pkg/apis/certificates/helpers.go).
USAGES = ({"digital signature", "server auth"}, {"digital signature", "key encipherment", "server auth"})
CONTROL_PLANE = "node-role.kubernetes.io/control-plane"

KUBERNETES = Path("/etc/kubernetes")
# kubeadm lets the controller manager talk to the API server beside it.
LOCAL_KUBECONFIG = "controller-manager.conf"
# nobody, in Debian as in EL.
NOBODY = 65534
# Seconds.
TOKEN_LIFE = 24 * 3600
ANSWER = 10
PAUSE = 5
# For how long new requests are waited for before all are looked at again: where one is left, its Node may have its addresses by then.
WATCH, WATCH_WITH_SOME_LEFT = 300, 10

Object = Mapping[str, Any]


def say(text: str) -> None:
    """Write one line into the journal, whatever a request has in its names."""
    print(" ".join(text.split()), flush=True)


class Api:
    """The API server of this control plane, asked as the service account."""

    def __init__(self, server: str, token: str, context: ssl.SSLContext) -> None:
        """`server` is its URL."""
        self._server, self._context = urllib.parse.urlsplit(server), context
        kind = "application/json"
        self._headers = {"Authorization": f"Bearer {token}", "Content-Type": kind, "Accept": kind, "Connection": "close"}

    def open(self, method: str, path: str, body: Object | None = None, seconds: float = ANSWER) -> http.client.HTTPResponse:
        """Ask once, and return the answer, which may be a refusal: `work` begins anew after a failure."""
        connection = connection_to(self._server.hostname or "", self._server.port or 443, self._context, seconds)
        connection.request(method, path, None if body is None else json.dumps(body), self._headers)
        return connection.getresponse()

    def get(self, path: str) -> Any:
        """Return what is there; raise Refused for any other answer."""
        answer = self.open("GET", path)
        text = answer.read()
        if answer.status != http.client.OK:
            raise Refused(answer.status, path, text)
        return json.loads(text)


class Refused(Exception):
    """The API server answers, and does not do what it is asked for."""

    def __init__(self, status: int, path: str, text: bytes) -> None:
        """Say what was asked for, and the API server's own words."""
        super().__init__(f"the API server answers {status} to {path.partition('?')[0]}: {text.decode(errors='replace').strip()[:300]}")
        self.status = status


def names_of(node: Object) -> tuple[set[str], set[str]]:
    """Return the DNS names and the addresses that a kubelet asks for, by its Node (addressesToHostnamesAndIPs in pkg/kubelet/certificate/kubelet.go)."""
    dns_names, addresses = set(), set()
    for entry in node.get("status", {}).get("addresses", []):
        try:
            addresses.add(str(ipaddress.ip_address(entry["address"])))
        except ValueError:
            dns_names.add(entry["address"])
    return dns_names, addresses


def as_compared(names: Iterable[str]) -> set[str]:
    """Return names and addresses as clients compare them: in any case, without a last dot, IPv4 also within IPv6 (VerifyHostname in Go's crypto/x509)."""
    compared = set()
    for name in names:
        try:
            compared.add(str(ipaddress.IPv6Address(name).ipv4_mapped or name))
        except ValueError:
            compared.add(name.lower().rstrip("."))
    return compared


def why_not(spec: Object, nodes: Mapping[str, Object], api_server_names: frozenset[str]) -> str:
    """Return why a request is not approved, and nothing where it is.

    spec: of the CertificateSigningRequest; the API server itself has written user and groups there. nodes: by their names. api_server_names: in the certificate
    of the API server. A kubelet writes the addresses of its own Node, so one that was taken over could ask for these, or for those of another node.
    """
    user = spec.get("username", "")
    if spec.get("signerName") != SIGNER:
        return f"its signer is {spec.get('signerName')}"
    if not user.startswith(NODE_USER) or NODE_GROUP not in spec.get("groups", []):
        return f"{user or 'nobody'} is no node"
    if set(spec.get("usages", [])) not in USAGES:
        return f"its usages are {', '.join(spec.get('usages', [])) or 'none'}"
    try:
        requested = read_request(base64.b64decode(spec.get("request", "")).decode("ascii"))
    except (CertificateError, ValueError) as error:
        return f"its request is not a kubelet's: {error}"
    if (requested.common_name, requested.organizations) != (user, [NODE_GROUP]):
        return f"{user} asks for a certificate of {requested.common_name}, {', '.join(requested.organizations) or 'without organisation'}"
    name = user[len(NODE_USER) :]
    if name not in nodes:
        return f"there is no Node {name}"
    known, asked = names_of(nodes[name]), requested.dns_names | requested.addresses
    if (requested.dns_names, requested.addresses) != known:
        return f"{user} asks for {', '.join(sorted(asked)) or 'no name'}, and its Node has {', '.join(sorted(known[0] | known[1])) or 'none'}"
    if any("*" in one for one in asked):
        return f"{user} asks for a name with a wildcard"
    owners = {f"the Node {other} has": set().union(*names_of(node)) for other, node in nodes.items() if other != name}
    if CONTROL_PLANE not in nodes[name]["metadata"].get("labels", {}):
        owners["the API server has"] = set(api_server_names)
    for owner, names in owners.items():
        taken = as_compared(asked) & as_compared(names)
        if taken:
            return f"{user} asks for {', '.join(sorted(taken))}, which {owner} as well"
    return ""


def approved(request: Object) -> dict[str, Any]:
    """Return a request as it is when it is approved."""
    status = request.get("status", {})
    condition = {
        "type": "Approved",
        "status": "True",
        "reason": "IsOfItsNode",
        "message": f"Approved by {ACCOUNT}: names and addresses are those of the Node that asks for them.",
    }
    kind = {"apiVersion": "certificates.k8s.io/v1", "kind": "CertificateSigningRequest"}
    return {**kind, **request, "status": {**status, "conditions": [*status.get("conditions", []), condition]}}


class Approver:
    """What approves requests; it says once why it leaves one."""

    def __init__(self, api: Api, api_server_names: frozenset[str]) -> None:
        """`api_server_names`: see `why_not`."""
        self._api, self._api_server_names = api, api_server_names
        self._left: dict[str, str] = {}

    def look(self) -> tuple[str, bool]:
        """Approve what can be, and return the version of the list, from which on changes can be watched, and whether a request is left."""
        found = self._api.get(f"{REQUESTS}?{urllib.parse.urlencode(OF_SIGNER)}")
        pending = [request for request in found["items"] if not request.get("status", {}).get("conditions")]
        nodes = {node["metadata"]["name"]: node for node in self._api.get(NODES)["items"]} if pending else {}
        self._left = {name: why for request in pending for name, why in [(request["metadata"]["name"], self._judge(request, nodes))] if why}
        return found["metadata"]["resourceVersion"], bool(self._left)

    def _judge(self, request: Object, nodes: Mapping[str, Object]) -> str:
        """Approve a request, or return why it is left."""
        name = request["metadata"]["name"]
        why = why_not(request["spec"], nodes, self._api_server_names)
        if why:
            if self._left.get(name) != why:
                say(f"{name} is not approved: {why}")
            return why
        path = f"{REQUESTS}/{name}/approval"
        answer = self._api.open("PUT", path, approved(request))
        text = answer.read()
        # Another control plane was faster, or the request is gone.
        if answer.status in (http.client.CONFLICT, http.client.NOT_FOUND):
            return "it has changed meanwhile"
        if answer.status != http.client.OK:
            raise Refused(answer.status, path, text)
        say(f"{name} is approved, for {request['spec']['username']}")
        return ""

    def wait(self, version: str, seconds: int) -> None:
        """Return when there is a new request, or after so many seconds."""
        asked = {**OF_SIGNER, "watch": "1", "resourceVersion": version, "timeoutSeconds": str(seconds)}
        answer = self._api.open("GET", f"{REQUESTS}?{urllib.parse.urlencode(asked)}", seconds=seconds + ANSWER)
        if answer.status != http.client.OK:
            raise Refused(answer.status, REQUESTS, answer.read())
        with answer:
            # An approval is a change as well, and no reason to look again.
            for line in answer:
                if json.loads(line)["type"] in ("ADDED", "ERROR"):
                    return


def work(approver: Approver, until: float) -> None:
    """Approve until a moment of `time.monotonic`. An API server that does not answer is waited for; one that no longer knows the token ends this."""
    said = ""
    while time.monotonic() < until:
        trouble = ""
        try:
            version, some_left = approver.look()
            said = ""
            approver.wait(version, WATCH_WITH_SOME_LEFT if some_left else WATCH)
        except Refused as error:
            if error.status == http.client.UNAUTHORIZED:
                raise
            trouble = str(error)
        except ssl.SSLCertVerificationError:
            # The CA may have been replaced. Only root can read it, so systemd has to start this again.
            raise
        except (OSError, ValueError, http.client.HTTPException) as error:
            trouble = f"the API server beside this does not answer: {error or type(error).__name__}"
        if not trouble:
            continue
        if trouble != said:
            say(trouble)
            said = trouble
        time.sleep(PAUSE)


def token(server: str) -> str:
    """Return a token of the service account, which the administrator of this control plane may ask for."""
    # No proxy leads to the API server of this host.
    environment = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
    asked = ["create", "token", ACCOUNT, "--namespace=kube-system", f"--duration={TOKEN_LIFE}s", f"--request-timeout={ANSWER}s"]
    command = ["kubectl", f"--kubeconfig={KUBERNETES / 'admin.conf'}", f"--server={server}", *asked]
    done = subprocess.run(command, capture_output=True, check=False, encoding="utf-8", env=environment)
    if done.returncode:
        sys.exit(f"there is no token of the service account {ACCOUNT}: {done.stderr.strip()}")
    return done.stdout.strip()


def main() -> None:
    """Begin as root, and go on as nobody."""
    kubeconfig = (KUBERNETES / LOCAL_KUBECONFIG).read_text(encoding="utf-8")
    found = re.search(r"^\s+server:\s*[\"']?(\S+?)[\"']?\s*$", kubeconfig, re.MULTILINE)
    if found is None:
        sys.exit(f"{KUBERNETES / LOCAL_KUBECONFIG} names no API server")
    context = client_context(KUBERNETES / "pki/ca.crt")
    api_server_names = frozenset(alternative_names((KUBERNETES / "pki/apiserver.crt").read_text(encoding="utf-8")))
    api = Api(found.group(1), token(found.group(1)), context)
    os.setgroups([])
    os.setgid(NOBODY)
    os.setuid(NOBODY)
    work(Approver(api, api_server_names), time.monotonic() + TOKEN_LIFE / 2)


if __name__ == "__main__":
    try:
        main()
    except (OSError, Refused) as problem:
        sys.exit(str(problem))
