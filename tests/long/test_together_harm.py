# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A run stops at the first harm, and a new issuer of tokens does none."""

from __future__ import annotations

import base64
import contextlib
import json
import sys

import pytest
import yaml
from harness import checks, client, harmful, in_use, together
from harness.commands import AS_ROOT, FILES, report
from harness.inventory import CONTAINERS
from harness.machines import CONTROL_PLANES, CP1, NETWORK, W1

pytestmark = together.NEEDS
MANIFEST = "/etc/kubernetes/manifests/kube-apiserver.yaml"
RECORD = "/var/lib/quorum-kubeadm/answers-before-visit.json"
OUT_OF_SERVICE = "/run/quorum-renewal/out-of-service"
AT_THE_ENDPOINT = (f"--server=https://{NETWORK.addresses}10:16443", f"--certificate-authority={harmful.PKI}/ca.crt")
NEW_ISSUER, OLD_ISSUER = "https://issuer.example.org", "https://kubernetes.default.svc.cluster.local"
# In the network of a pod, with the token that it has now.
IN_POD = """
rm -f /run/asked
pid=$(crictl inspect --output=go-template --template='{{.info.pid}}' "$(crictl ps --quiet --name='^ledger$')")
exec nsenter --net --target="$pid" python3 /run/ask_api.py 10.96.0.1 443 "/proc/$pid/root/var/run/secrets/kubernetes.io/serviceaccount" /run/asked
"""
IDLE = """
import http.client, socket, ssl, sys
context = ssl.create_default_context(cafile="/etc/kubernetes/pki/ca.crt")
connection = http.client.HTTPSConnection(sys.argv[1], 16443, context=context, timeout=40)
connection.request("GET", "/readyz")
print("connected", connection.getresponse().read())
socket.socket.recv(connection.sock, 1)
"""


@contextlib.contextmanager
def nobody_loses_a_request(cluster, tmp_path):
    """Neither a pod that uses the Service `kubernetes`, nor a client of the endpoint outside the cluster."""
    in_use.furnish(W1)
    config = yaml.safe_load(CP1.read("/etc/kubernetes/admin.conf"))
    user = config["users"][0]["user"]
    (tmp_path / "ca.crt").write_bytes(base64.b64decode(config["clusters"][0]["cluster"]["certificate-authority-data"]))
    (tmp_path / "client.pem").write_bytes(base64.b64decode(user["client-certificate-data"]) + base64.b64decode(user["client-key-data"]))
    port = config["clusters"][0]["cluster"]["server"].rpartition(":")[2]
    W1.write("/run/ask_api.py", (FILES / "ask_api.py").read_text())
    clients = [
        cluster.start_command("pod", AS_ROOT, "docker", "exec", W1.container, "sh", "-ec", IN_POD),
        cluster.start_command("outside", sys.executable, FILES / "ask_api.py", f"{NETWORK.addresses}10", port, tmp_path, tmp_path / "asked"),
    ]
    yield
    W1.write("/run/asked", "")
    (tmp_path / "asked").touch()
    results = [json.loads(one.succeeds(60).output) for one in clients]
    report(f"the pod's answers: {results[0]}; the outside client's: {results[1]}")
    assert [list(one) for one in results] == [["201"], ["201"]]


def assert_stopped_at_the_first(cluster, settings, *lines):
    before = [node.checksum(MANIFEST) for node in CONTROL_PLANES]
    apis = client.names("apiservices")
    run = cluster.fails("reconfigure", cluster_kubeadm_config=settings)
    assert client.names("apiservices") == apis
    report(*run.lines("^[✓?~!✗]  |^- .*before: "))
    run.says(*lines)
    assert len(run.lines("^✗  ")) == 1
    assert run.lines(r"^[✓?~!]  (cp|w)\d") == []
    assert [node.checksum(MANIFEST) for node in CONTROL_PLANES] == before
    assert [node for node in CONTROL_PLANES if node.exists(RECORD) or node.running("exe")] == []
    assert settings["apiServer"]["extraArgs"][0]["name"] not in client.kubectl("get", "configmap", "kubeadm-config", "--namespace=kube-system", "--output=yaml")


@pytest.mark.parametrize("name", harmful.SETTINGS)
def test_a_harmful_setting_reaches_no_client(cluster, tmp_path, name):
    settings, line = harmful.SETTINGS[name]
    with nobody_loses_a_request(cluster, tmp_path):
        assert_stopped_at_the_first(cluster, settings, "tried in a second API server", line)


def test_a_setting_that_only_the_real_api_server_can_show_is_taken_back(cluster):
    assert_stopped_at_the_first(cluster, harmful.IN_PLACE, *harmful.TAKEN_BACK)


def test_a_kubelet_that_rejects_all_api_servers_is_taken_back(cluster):
    config = CONTAINERS["cluster_kubelet_config"]
    wrong = {"authentication": {"x509": {"clientCAFile": "/etc/ssl/certs/ca-certificates.crt"}}}
    before = [node.checksum("/var/lib/kubelet/config.yaml") for node in together.NODES]
    cluster.fails("reconfigure", cluster_kubelet_config={**config, **wrong}).says("reaches the kubelet, as for logs: 401", *harmful.TAKEN_BACK)
    assert [node.checksum("/var/lib/kubelet/config.yaml") for node in together.NODES] == before


def test_an_idle_client_notices_when_a_procedure_moves_the_vip(cluster):
    """Like kube-proxy with its watch, but without any keepalive."""
    vip = f"{NETWORK.addresses}10"
    (active,) = [node for node in CONTROL_PLANES if node.run("ip", "address", "show", "to", vip)]
    clients = [cluster.start_command(node.name, AS_ROOT, "docker", "exec", node.container, "python3", "-uc", IDLE, vip) for node in (W1, active)]
    for one in clients:
        one.wait_for("its connection", lambda one=one: one.lines("^connected"))
    for state in ("away", "present"):
        module = ("--module-name=quorum.kubeadm._proxy_traffic", "--args=" + json.dumps({"address_handover": {"address": str(vip), "state": state}}))
        cluster.start_command(state, "ansible", active.name, "-i", cluster.inventory.path, "--become", *module).succeeds()
    for one in clients:
        one.fails().says("^Connection(Reset|Aborted)Error")


def test_a_new_issuer_is_introduced_in_two_steps(cluster, tmp_path):
    refused = cluster.fails("reconfigure", cluster_kubeadm_config=harmful.flags(("service-account-issuer", NEW_ISSUER)))
    refused.says("nothing on any host was changed", f"would reject the tokens of all pods, whose issuer is {OLD_ISSUER}")
    cluster.inventory.update(**yaml.safe_load(refused.output.partition("# --- group_vars/all")[2].partition("# --- end")[0]))
    with nobody_loses_a_request(cluster, tmp_path):
        run = checks.assert_no_request_lost(cluster.run("reconfigure"))
    assert len(run.lines(r"^[✓?~!]  cp\d")) == 6
    for node in CONTROL_PLANES:
        assert json.loads(client.kubectl_at(node, "get", "--raw=/.well-known/openid-configuration"))["issuer"] == NEW_ISSUER
    checks.assert_healthy(cluster, together.NODES)


def test_a_timers_turn_keeps_a_harmful_api_server_out_of_service(cluster):
    """The restart loads a key that somebody has left in the wrong place."""
    cluster.inventory.update(cluster_renewal_schedule="yearly")
    cluster.run("site")
    public = f"{harmful.PKI}/sa.pub"
    right = CP1.read(public)
    CP1.write(public, CP1.run("openssl", "pkey", "-pubout", "-in", f"{harmful.PKI}/front-proxy-client.key"))
    CP1.write("/var/lib/quorum-kubeadm/renewal/status.json", json.dumps({"stage": "waiting"}))
    assert CP1.shell("systemctl start quorum-renewal || echo failed", seconds=400) == "failed\n"
    assert "from before the change asks who it is: 401" in CP1.run("journalctl", "--identifier=quorum-renewal")
    assert CP1.exists(OUT_OF_SERVICE)
    token = client.kubectl("create", "token", "default").strip()
    for _request in range(12):
        client.serving().run("kubectl", "--kubeconfig=/dev/null", *AT_THE_ENDPOINT, f"--token={token}", "auth", "whoami")

    CP1.write(public, right)
    CP1.run("systemctl", "start", "quorum-renewal", seconds=400)
    assert (CP1.exists(OUT_OF_SERVICE), CP1.exists(RECORD), client.lease_holder()) == (False, False, "")
