# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The inputs of a cluster under a company's intermediate CAs, and what must be true of it."""

from __future__ import annotations

import json
import re
import shutil

from . import authorities, client, machines
from .authorities import FILES, PKI, Company
from .commands import STATE, command
from .machines import W1

COMPANY = Company(STATE / "company")
INPUT = "cluster_certificate_authorities"
OWN = {name: {"certificate": f"{COMPANY.directory}/{name}.pem", "key": f"{COMPANY.directory}/{name}.key"} for name in FILES}
# The hardened profile allows host paths only here.
SYSTEM = "--namespace=kube-system"
ACCOUNT = "/run/account"
# The lab has no image with curl, so the pod runs the controller's, with its libraries. Python, unlike curl, wants a self-signed root.
REQUESTS = f"""
set -e
curl() {{ /usr/local/curl/ld-* --library-path /usr/local/curl /usr/local/curl/curl "$@"; }}
curl --silent --show-error --fail --cacert {ACCOUNT}/ca.crt --header "Authorization: Bearer $(cat {ACCOUNT}/token)" https://kubernetes.default.svc/api
python3 -c 'import ssl; ssl.get_server_certificate(("kubernetes.default.svc", 443), ca_certs="{ACCOUNT}/ca.crt"); print("verified to the root")'
"""


def assert_only_own_cas_are_trusted(control_planes, members):
    for machine in control_planes:
        for name, file in FILES.items():
            assert machine.read(f"{PKI}/{file}.crt") == COMPANY.intermediate(name).certificate.read_text()
        assert machine.read(f"{PKI}/ca-chain.crt") == COMPANY.intermediate("cluster").chain.read_text()
        assert f"--root-ca-file={PKI}/ca-chain.crt" in machine.read("/etc/kubernetes/manifests/kube-controller-manager.yaml")
        assert [authorities.status(machine, COMPANY.administrator(name)) for name in ("cluster", "sibling", "etcd")] == [200, 401, 401]
    for machine in members:
        assert [authorities.status(machine, COMPANY.administrator(name), 2379, "/version") for name in ("etcd", "sibling", "cluster")] == [200, 0, 0]


def assert_pod_reaches_the_api(directory):
    curl = shutil.which("curl")
    command("tar", "-chf", directory / "curl.tar", "--transform=s,.*/,,", curl, *re.findall(r"/\S+", command("ldd", curl)))
    machines.docker("cp", directory / "curl.tar", f"{W1.container}:/var/tmp/curl.tar")
    W1.shell("mkdir -p /usr/local/curl && tar -C /usr/local/curl -xf /var/tmp/curl.tar")
    image = client.kubectl("get", "deployment/coredns", "--namespace=kube-system", "--output=jsonpath={..containers[0].image}")
    programs = [name for name in ("usr", "lib", "lib64") if W1.exists(f"/{name}")]
    account = {"sources": [{"serviceAccountToken": {"path": "token"}}, {"configMap": {"name": "kube-root-ca.crt"}}]}
    mounts = [{"name": "account", "mountPath": ACCOUNT}, *({"name": name, "mountPath": f"/{name}", "readOnly": True} for name in programs)]
    spec = {
        "nodeName": W1.name,
        "restartPolicy": "OnFailure",
        "containers": [{"name": "curl", "image": image, "command": ["/usr/bin/sh", "-c", REQUESTS], "volumeMounts": mounts}],
        "volumes": [{"name": "account", "projected": account}, *({"name": name, "hostPath": {"path": f"/{name}"}} for name in programs)],
    }
    client.kubectl("create", SYSTEM, "--filename=-", stdin=json.dumps({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "curl"}, "spec": spec}))
    client.kubectl("wait", SYSTEM, "pod/curl", "--for=jsonpath={.status.phase}=Succeeded", "--timeout=50s")
    output = client.kubectl("logs", SYSTEM, "curl")
    client.kubectl("delete", SYSTEM, "pod/curl")
    assert "APIVersions" in output
    assert "verified to the root" in output
