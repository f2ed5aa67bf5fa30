# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clusters under a company's intermediate CAs."""

from __future__ import annotations

import json
import re
import shutil

import pytest
from harness import authorities, by_hand, checks, client, machines, repair
from harness.authorities import FILES, PKI, Company
from harness.commands import STATE, command
from harness.inventory import PREVIOUS, VERSION
from harness.machines import CONTROL_PLANES, CP1, CP2, ETCD_HOSTS, W1

NODES = (*CONTROL_PLANES, W1)
COMPANY = Company(STATE / "company")
INPUT = "cluster_certificate_authorities"
OWN = {name: {"certificate": f"{COMPANY.directory}/{name}.pem", "key": f"{COMPANY.directory}/{name}.key"} for name in FILES}
BUILT = {**PREVIOUS, INPUT: OWN}
DEDICATED = {INPUT: OWN, "cluster_etcd_topology": "dedicated", "cluster_endpoint_type": "node_local", "cluster_endpoint_address": ""}
ACCOUNT = "/run/account"
# The lab has no image with curl, so the pod runs the controller's, with its libraries. Python, unlike curl, wants a self-signed root.
REQUESTS = f"""
set -e
curl() {{ /usr/local/curl/ld-* --library-path /usr/local/curl /usr/local/curl/curl "$@"; }}
curl --silent --show-error --fail --cacert {ACCOUNT}/ca.crt --header "Authorization: Bearer $(cat {ACCOUNT}/token)" https://kubernetes.default.svc/api
python3 -c 'import ssl; ssl.get_server_certificate(("kubernetes.default.svc", 443), ca_certs="{ACCOUNT}/ca.crt"); print("verified to the root")'
"""

built = pytest.mark.needs(BUILT, nodes=NODES, reusable=True)


@pytest.fixture(scope="module", autouse=True)
def company():
    assert COMPANY.authorities() == OWN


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
    client.kubectl("create", "--filename=-", stdin=json.dumps({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "curl"}, "spec": spec}))
    client.kubectl("wait", "pod/curl", "--for=jsonpath={.status.phase}=Succeeded", "--timeout=50s")
    output = client.kubectl("logs", "curl")
    client.kubectl("delete", "pod/curl")
    assert "APIVersions" in output
    assert "verified to the root" in output


@pytest.mark.needs(BUILT, nodes=NODES, built=False, reusable=True)
def test_site_shows_no_key(cluster, vault, tmp_path):
    cluster.inventory.describe({**BUILT, INPUT: {"cluster": {**OWN["cluster"], "key": OWN["etcd"]["key"]}}})
    cluster.refuses("site", "-vvv").says("its key does not belong to")
    command("ansible-vault", "encrypt", vault, f"--output={tmp_path}/key", OWN["cluster"]["key"])
    encrypted, text = {**OWN["cluster"], "key": f"{tmp_path}/key"}, {**OWN["etcd"], "key": COMPANY.intermediate("etcd").key.read_text()}
    cluster.inventory.describe({**BUILT, INPUT: {**OWN, "cluster": encrypted, "etcd": text}})
    with authorities.recorded([CP1, CP2]) as texts:
        cluster.run("site", "-vvv", "--diff", vault)
    cluster.inventory.describe(BUILT)
    authorities.assert_no_key(COMPANY.keys() + authorities.keys_of(CP1), {**texts, **{str(run.log): run.output for run in cluster.runs}})


@built
def test_verify_passes_and_a_sibling_has_no_access(cluster):
    assert not checks.assert_healthy(cluster, NODES).lines(INPUT)
    assert_only_own_cas_are_trusted(CONTROL_PLANES, CONTROL_PLANES)


@built
def test_a_pod_reaches_the_api(cluster, tmp_path):
    assert_pod_reaches_the_api(tmp_path)


@built
def test_another_ca_in_the_input_changes_nothing(cluster):
    run = cluster.run("site", **{INPUT: {"etcd": COMPANY.intermediate("sibling").entry}})
    checks.assert_changed_nothing(run.says("rotate=etcd", "matches the inventory"))


@built
def test_repair_copies_a_lost_chain(cluster):
    CP2.run("rm", f"{PKI}/ca-chain.crt")
    repair.repaired(cluster, "copy ca-chain.crt from cp", "^Repaired .*cp2")
    assert CP2.read(f"{PKI}/ca-chain.crt") == COMPANY.intermediate("cluster").chain.read_text()


@built
def test_drill(cluster):
    # `make drill` has the real limits.
    budgets = {"cluster_failover_budget": 60, "drill_write_budget": 60}
    checks.assert_drill_holds(cluster, drill_faults=["haproxy_killed", "api_server_hung", "etcd_leader_frozen"], drill_repeats=1, **budgets)


@pytest.mark.needs(BUILT, nodes=NODES)
def test_upgrade_without_the_input(cluster, tmp_path):
    cluster.inventory.describe({})
    checks.assert_no_request_lost(cluster.run("upgrade"))
    checks.assert_version(VERSION, NODES)
    assert_only_own_cas_are_trusted(CONTROL_PLANES, CONTROL_PLANES)
    assert_pod_reaches_the_api(tmp_path)


def test_a_cluster_built_by_hand_is_adopted(cluster):
    """The cluster's CA stands alone, with the chain in a file of the owner's. The file of etcd's CA has the whole chain."""
    machines.create(CP1)
    by_hand.install(CP1, VERSION)
    for name, file in FILES.items():
        made = COMPANY.intermediate(name)
        CP1.write(f"{PKI}/{file}.crt", (made.chain if name == "etcd" else made.certificate).read_text())
        CP1.write(f"{PKI}/{file}.key", made.key.read_text())
    CP1.write(f"{PKI}/company.pem", COMPANY.intermediate("cluster").chain.read_text())
    by_hand.initialise(VERSION, controllerManager={"extraArgs": [{"name": "root-ca-file", "value": f"{PKI}/company.pem"}]})
    client.kubectl("rollout", "status", "deployment/coredns", "--namespace=kube-system", "--timeout=240s", "--request-timeout=0", seconds=300)
    warning = "etcd's CA also contains its issuer"
    by_hand.adopt(cluster).says("^Cannot be managed: nothing", warning)
    assert not checks.assert_healthy(cluster, [CP1]).says(warning).lines("cluster CA also contains")
    assert authorities.status(CP1, COMPANY.administrator("sibling")) == 401
    assert authorities.status(CP1, COMPANY.administrator("sibling"), 2379, "/version") == 200


@pytest.mark.needs(DEDICATED, (CP1, ETCD_HOSTS[0]))
def test_a_dedicated_etcd(cluster):
    assert_only_own_cas_are_trusted([CP1], ETCD_HOSTS[:1])
    checks.assert_changed_nothing(cluster.run("site"))
