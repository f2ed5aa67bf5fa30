# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which CAs and keys a cluster trusts, and whose credentials it accepts. What a step remembers is on cp1, so that --running can continue."""

from __future__ import annotations

import base64
import json
import re
from collections import Counter

from . import authorities, client
from .authorities import PKI
from .machines import CONTROL_PLANES, CP1, ETCD_HOSTS

FILES = {**{name: f"{PKI}/{stem}.crt" for name, stem in authorities.FILES.items()}, "service_account": f"{PKI}/sa.pub"}
OF_PROXIES = ("/etc/haproxy/kubernetes-ca.crt", "/var/lib/quorum-kubeadm/api-health/ca.crt")
ORIGINAL = "/root/original.json"
# The kernel keeps 15 letters of a name.
COMPONENTS = ("etcd", "kube-apiserver", "kube-controller", "kube-scheduler")
WITH_TOKEN = """
import http.client, ssl, sys
context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
connection = http.client.HTTPSConnection("127.0.0.1", 6443, context=context, timeout=20)
connection.request("GET", "/api", headers={"Authorization": "Bearer " + sys.stdin.read()})
print(connection.getresponse().status)
"""


def blocks(pem):
    return re.findall(r"-----BEGIN [A-Z ]+-----[^-]+-----END [A-Z ]+-----", pem)


def embedded(kubeconfig, part="certificate-authority"):
    return base64.b64decode(re.search(rf"{part}-data: (\S+)", kubeconfig)[1]).decode()


def trusted(machine, name="cluster"):
    """The first one signs."""
    return blocks(machine.read(FILES[name]))


def signing():
    return {name: trusted(CP1, name)[0] for name in FILES}


def remember(**more):
    CP1.write(ORIGINAL, json.dumps({"signing": signing(), **more}))


def original(part="signing"):
    return json.loads(CP1.read(ORIGINAL))[part]


def assert_all_replaced():
    assert set(signing().values()).isdisjoint(original().values())


def assert_trusts_only(wanted, machines, issuers=()):
    """In files, kubeconfigs, HAProxy and ConfigMaps, with no rotation left. Only pods and proxies may also have the cluster CA's issuers."""
    ca = [wanted["cluster"]]
    for machine in machines:
        assert not machine.exists(f"{PKI}/rotation"), machine
        for name in FILES if machine in CONTROL_PLANES else ["etcd" if machine in ETCD_HOSTS else "cluster"]:
            assert trusted(machine, name) == [wanted[name]], (machine, name)
        kubeconfigs = [] if machine in ETCD_HOSTS else machine.shell("ls /etc/kubernetes/*.conf").split()
        if machine in CONTROL_PLANES:
            kubeconfigs.append("/root/.kube/config")
            for path in OF_PROXIES:
                # HAProxy has an intermediate CA as a TRUSTED CERTIFICATE.
                plain = [machine.run("openssl", "x509", stdin=block).strip() for block in blocks(machine.read(path))]
                assert [block for block in plain if block not in issuers] == ca, (machine, path)
        for path in kubeconfigs:
            assert blocks(embedded(machine.read(path))) == ca, (machine, path)
    assert blocks(embedded(client.get("configmap/cluster-info", "--namespace=kube-public")["data"]["kubeconfig"])) == ca
    aggregation = client.get("configmap/extension-apiserver-authentication", "--namespace=kube-system")["data"]
    assert blocks(aggregation["client-ca-file"]) == ca
    assert blocks(aggregation["requestheader-client-ca-file"]) == [wanted["front_proxy"]]
    of_pods = client.get("configmaps", "--all-namespaces", "--field-selector=metadata.name=kube-root-ca.crt")["items"]
    assert {tuple(blocks(one["data"]["ca.crt"])) for one in of_pods} == {(*ca, *issuers)}


def credentials(token):
    admin = CP1.read("/etc/kubernetes/admin.conf")
    etcd = CP1.run("cat", f"{PKI}/apiserver-etcd-client.crt", f"{PKI}/apiserver-etcd-client.key")
    return {"admin": embedded(admin, "client-certificate") + embedded(admin, "client-key"), "token": token, "etcd": etcd}


def assert_accepted(given, accepted=True):
    """By every control plane. The client verifies no server, so a refusal is the server's."""
    for machine in CONTROL_PLANES:
        token = int(machine.run("python3", "-c", WITH_TOKEN, stdin=given["token"]))
        answers = authorities.status(machine, given["admin"]), token, authorities.status(machine, given["etcd"], 2379, "/version")
        assert answers == ((200, 200, 200) if accepted else (401, 401, 0)), machine


def watch_starts(machine):
    """It samples, so it can miss a process that lives for less than a second."""
    if not machine.exists("/root/processes"):
        machine.run("systemd-run", "sh", "-c", f"while :; do pgrep --list-name --exact '{'|'.join(COMPONENTS)}'; sleep 1; done > /root/processes")


def starts(machine):
    """How often each component has started since `watch_starts`."""
    seen = Counter(line.split()[1] for line in machine.run("sort", "--unique", "/root/processes").splitlines())
    return {name: seen[name] - 1 for name in COMPONENTS}
