# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the cluster itself says, through kubectl and etcd's gateway on a control plane."""

from __future__ import annotations

import base64
import itertools
import json
import time
from datetime import datetime

from .commands import ROOT, CommandFailed
from .machines import CONTROL_PLANES
from .waiting import wait_for

KUBECTL = ("kubectl", "--kubeconfig=/etc/kubernetes/admin.conf", "--request-timeout=30s")
SERVED_PORT = 30088

# The beginning of a Python program that talks to the etcd member of its machine.
ETCD_CONTEXT = """
import ssl
pki = "/etc/kubernetes/pki/etcd"
context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
context.load_verify_locations(f"{pki}/ca.crt")
context.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN
context.load_cert_chain(f"{pki}/healthcheck-client.crt", f"{pki}/healthcheck-client.key")
"""


def serving():
    """A control plane on which kubectl gets an answer."""
    errors = []
    # One that hangs is passed over quickly, unless all are slow.
    for seconds, machine in itertools.product((2, 15), CONTROL_PLANES):
        try:
            machine.run(*KUBECTL, "get", "--raw=/readyz", f"--request-timeout={seconds}s")
        except CommandFailed as error:
            errors.append(str(error))
        else:
            return machine
    raise CommandFailed("\n".join(["no control plane serves:", *errors]))


def kubectl(*words, **options):
    return serving().run(*KUBECTL, *words, **options)


def kubectl_at(machine, *words):
    """At the API server of this control plane, not through the endpoint."""
    return machine.run(*KUBECTL, f"--server=https://{machine.address}:6443", *words)


def get(*words):
    return json.loads(kubectl("get", *words, "--output=json"))


def not_terminating(*words):
    """A deleted object is listed until it has ended."""
    return [item for item in get(*words)["items"] if "deletionTimestamp" not in item["metadata"]]


def names(*words):
    return sorted(item["metadata"]["name"] for item in get(*words)["items"])


def nodes():
    return {node["metadata"]["name"]: node for node in get("nodes")["items"]}


def ready_condition(node):
    return next((condition for condition in node["status"].get("conditions", []) if condition["type"] == "Ready"), {})


def readiness():
    """Of each node: "True", "False" or "Unknown"."""
    return {name: ready_condition(node).get("status") for name, node in nodes().items()}


def last_heartbeat(machine):
    return datetime.fromisoformat(get("lease", machine.name, "--namespace=kube-node-lease")["spec"]["renewTime"]).timestamp()


def current_readiness(machine):
    """A Node stays Ready for 50 seconds after its last heartbeat, so "True" counts only if none is overdue. A kubelet sends one every ten."""
    status = readiness().get(machine.name)
    return "overdue" if status == "True" and time.time() - last_heartbeat(machine) > 15 else status


def wait_for_readiness(machine, status, seconds=120):
    wait_for(f"Ready={status} of {machine}", lambda: current_readiness(machine), accept=lambda seen: seen == status, seconds=seconds, pause=2)


def kubelet_versions():
    return {name: node["status"]["nodeInfo"]["kubeletVersion"].removeprefix("v") for name, node in nodes().items()}


def cordoned():
    return [name for name, node in nodes().items() if node["spec"].get("unschedulable")]


def lease_holder():
    return kubectl("get", "lease", "quorum.kubeadm", "--namespace=kube-system", "--ignore-not-found", "--output=jsonpath={.spec.holderIdentity}")


def pods_ready():
    pods = get("pods", "--all-namespaces", "--field-selector=status.phase!=Succeeded")["items"]
    return {f"{pod['metadata']['namespace']}/{pod['metadata']['name']}": ready_condition(pod).get("status") == "True" for pod in pods}


def wait_for_pods():
    def unready():
        return [name for name, ready in (pods_ready() or {"no pod exists": False}).items() if not ready]

    wait_for("every pod to be Ready", unready, accept=lambda pods: not pods, seconds=240, pause=2)


def wait_for_served_pods(seconds=120):
    kubectl("rollout", "status", "deployment/served", "--namespace=served-pods", f"--timeout={seconds}s", "--request-timeout=0")


def run_served_pods(on_control_planes=False):
    """Two pods with a disruption budget, behind a Service on SERVED_PORT of every node."""
    kubectl("apply", "--filename=-", stdin=(ROOT / "molecule/served_pods/files/served.yaml").read_text())
    if on_control_planes:
        tolerating = {"spec": {"template": {"spec": {"tolerations": [{"key": "node-role.kubernetes.io/control-plane"}]}}}}
        kubectl("patch", "deployment/served", "--namespace=served-pods", "--patch", json.dumps(tolerating))
    wait_for_served_pods()


def etcd(path, request, machine=None):
    program = """
import sys, urllib.request
print(urllib.request.urlopen(sys.argv[1], sys.stdin.buffer.read(), timeout=60, context=context).read().decode())
"""
    machine = machine or serving()
    return json.loads(machine.run("python3", "-c", ETCD_CONTEXT + program, f"https://{machine.loopback}:2379/v3/{path}", stdin=json.dumps(request)))


def stored_secrets(machine=None):
    """The bytes that etcd has for each Secret, by namespace/name."""
    prefix = "/registry/secrets/"
    begin, end = (base64.b64encode(key.encode()).decode() for key in (prefix, "/registry/secrets0"))
    pairs = etcd("kv/range", {"key": begin, "range_end": end}, machine).get("kvs", [])
    return {base64.b64decode(pair["key"]).decode().removeprefix(prefix): base64.b64decode(pair["value"]) for pair in pairs}


def waste_space(machine):
    """Leave four MiB of free pages in etcd's database."""
    key = base64.b64encode(b"/ballast").decode()
    for _ in range(4):
        etcd("kv/put", {"key": key, "value": base64.b64encode(bytes(1 << 20)).decode()}, machine)
    etcd("kv/compaction", {"revision": etcd("kv/deleterange", {"key": key}, machine)["header"]["revision"], "physical": True}, machine)


def database_size(machine):
    """What counts against the quota. The file is no measure: the first write that needs a new page extends it by 16 MiB."""
    return int(etcd("maintenance/status", {}, machine)["dbSize"])
