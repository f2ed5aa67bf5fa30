"""The owner's edits of CoreDNS, kube-proxy, manifests and releases survive. The cluster has one node, and leaves the lab's other machines alone."""

import json

import pytest
from harness import addons, machines
from harness.checks import assert_changed_nothing
from harness.commands import FILES
from harness.inventory import CONTAINERS, PREVIOUS, VERSION, Inventory
from harness.machines import CP1, Machine

SOLO = Machine("solo", "198.18.64.41")
INPUTS = {**PREVIOUS, "cluster_endpoint_address": "198.18.64.40", "cluster_fetch_kubeconfig_to": ""}
PLAYBOOK = str(FILES / "edits.yml")
CONTAINER = "/spec/template/spec/containers/0"
# None removes the field.
EDITS = [
    ("deployment/coredns", f"{CONTAINER}/resources/limits/memory", "512Mi"),
    ("deployment/coredns", f"{CONTAINER}/resources/requests/cpu", None),
    ("daemonset/kube-proxy", f"{CONTAINER}/env/1", {"name": "TOKEN", "value": "not-to-be-shown"}),
    ("daemonset/kube-proxy", "/spec/minReadySeconds", 7),
    ("service/kube-dns", "/spec/trafficDistribution", "PreferSameZone"),
    ("serviceaccount/coredns", "/imagePullSecrets", [{"name": "mirror"}]),
    ("clusterrole/system:coredns", "/rules/2", {"apiGroups": [""], "resources": ["nodes"], "verbs": ["get"]}),
]


def kubectl(*words):
    return SOLO.run("kubectl", "--kubeconfig=/etc/kubernetes/admin.conf", "--namespace=kube-system", *words)


def field(name, pointer):
    value = json.loads(kubectl("get", name, "--output=json"))
    for step in pointer.split("/")[1:]:
        value = dict(enumerate(value)).get(int(step)) if isinstance(value, list) else value.get(step)
    return value


def edit(name, pointer, value):
    kubectl("patch", name, "--type=json", "--patch", json.dumps([{"op": "remove" if value is None else "add", "path": pointer, "value": value}]))


def edited():
    return [(name, pointer, field(name, pointer)) for name, pointer, _value in EDITS]


def build(cluster, directory):
    cluster.inventory = Inventory(directory / "inventory")
    cluster.inventory.reset(INPUTS, [CP1])
    cluster.inventory.replace_host("cp1", SOLO.name, ansible_host=SOLO.address)
    cluster.run("site")


@pytest.fixture
def cluster(bare_cluster, tmp_path, request):
    machines.create(SOLO)
    request.addfinalizer(lambda: machines.destroy(SOLO))
    build(bare_cluster, tmp_path)
    return bare_cluster


def test_edits_in_the_cluster_are_kept(cluster, tmp_path, vault):
    corefile = field("configmap/coredns", "/data/Corefile").replace("max_concurrent 1000", "failover SERVFAIL")
    network = ("daemonset/podnet", "/spec/template/spec/priorityClassName", "system-cluster-critical")
    for one in [*EDITS, ("configmap/coredns", "/data/Corefile", corefile), network]:
        edit(*one)

    cluster.run("site").says("DaemonSet kube-system/podnet has priorityClassName")
    assert field(*network[:2]) == network[2]

    cluster.inventory.update(cluster_kube_proxy_config={**CONTAINERS["cluster_kube_proxy_config"], "iptables": {"syncPeriod": "45s"}})
    cluster.run("reconfigure").says("Plan: keep these edits")
    assert "syncPeriod: 45s" in field("configmap/kube-proxy", "/data/config.conf")
    assert edited() == EDITS

    replica_sets = set(kubectl("get", "replicasets", "--output=name").split())
    patches = cluster.inventory.path / ".patches"
    limited = {"spec": {"template": {"spec": {"containers": [{"name": "coredns", "resources": {"limits": {"memory": "300Mi"}}}]}}}}
    cluster.inventory.write(patches / "corednsdeployment.yaml", limited)
    cluster.inventory.update(cluster_kubernetes_version=VERSION, cluster_kubeadm_config={}, cluster_kubeadm_patches=str(patches))
    refused = cluster.fails("upgrade").says("has forward failover, which kubeadm cannot migrate", "512Mi, which kubeadm would not write")
    assert VERSION not in SOLO.run("kubeadm", "version")

    name, _newline, lines = refused.output.split("# --- ")[1].partition("\n")
    (patches / name).write_text(lines)
    ignored = CONTAINERS["cluster_ignore_preflight_errors"]
    cluster.inventory.update(cluster_ignore_preflight_errors=[*ignored, "CoreDNSUnsupportedPlugins", "CoreDNSMigration"])
    cluster.run("upgrade").says(r"resources.requests.cpu \(removed\)")
    assert edited() == EDITS
    assert field("configmap/coredns", "/data/Corefile") == corefile
    assert field("daemonset/kube-proxy", f"{CONTAINER}/image").endswith(VERSION)
    # One rollout, so no pod has run without the edits.
    assert len(set(kubectl("get", "replicasets", "--output=name").split()) - replica_sets) == 1

    cluster.run("verify").says("✓ Edits in the cluster survive", "kept: service/kube-dns has spec.trafficDistribution")
    cluster.run("adopt", "--check", vault, adopt_to=tmp_path / "adopted").says("add-on edit +deployment/coredns has .*removed")
    assert not any("not-to-be-shown" in run.output for run in cluster.runs)


@pytest.fixture
def bundle():
    """One with Helm."""
    addons.make_bundle("flannel", "metrics-server")
    return addons.bundle("flannel", "metrics-server")


def test_a_release_is_not_upgraded_over_edits(bundle, cluster):
    def apply(discard=False, **values):
        return cluster.start(PLAYBOOK, bundle=bundle, chart_values=values, discard=discard)

    apply(greeting="hello", login="one").succeeds()
    edit("configmap/sample", "/data/greeting", "mine")
    apply(greeting="hello", login="two").fails().says("would undo edits: ConfigMap kube-system/sample has data.greeting")
    apply(greeting="mine", login="two").succeeds()

    machines.docker("cp", FILES / "chart", f"{SOLO.container}:/srv/")
    helm = ("/usr/local/libexec/quorum-kubeadm/helm", "--kubeconfig=/etc/kubernetes/admin.conf", "--namespace=kube-system")
    SOLO.run(*helm, "upgrade", "sample", "/srv/chart", "--reuse-values", "--set=login=three")
    apply(greeting="mine", login="two").fails().says("differs from the inventory in login")
    edit("configmap/sample", "/data/greeting", "another")
    apply(greeting="hello", login="two", discard=True).succeeds()
    assert field("configmap/sample", "/data") == {"greeting": "hello", "database": "user:two@db"}


def manifest(version):
    """Two containers of one version, and a resource of a kind that the manifest defines."""
    labels = {"app": "sample"}
    containers = [{"name": name, "image": f"{name}:{version}", "env": [{"name": "MTU", "value": "0"}]} for name in ("agent", "helper")]
    workload = {"replicas": 0, "selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": {"containers": containers}}}
    served = {"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": {"type": "object"}}}
    kind = {"group": "example.org", "scope": "Cluster", "names": {"kind": "Pool", "plural": "pools"}, "versions": [served]}
    return [
        {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "sample", "namespace": "kube-system"}, "spec": workload},
        {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": {"name": "pools.example.org"}, "spec": kind},
        {"apiVersion": "example.org/v1", "kind": "Pool", "metadata": {"name": "first"}},
    ]


def test_a_manifest_of_another_version_keeps_edits_or_is_not_applied(cluster):
    cluster.run(PLAYBOOK, definitions=manifest(1), edits="keep")
    kubectl("set", "env", "deployment/sample", "MTU=1400")
    cluster.run(PLAYBOOK, definitions=manifest(2), edits="keep").says(r"env\[MTU\]")
    assert [field("deployment/sample", f"{CONTAINER}/{name}") for name in ("image", "env/0/value")] == ["agent:2", "1400"]

    kubectl("set", "image", "deployment/sample", "agent=fixed:2")
    assert_changed_nothing(cluster.run(PLAYBOOK, definitions=manifest(2), edits="keep"))
    cluster.fails(PLAYBOOK, definitions=manifest(3), edits="keep").says("Nothing of the manifest was applied.*fixed:2")
    assert_changed_nothing(cluster.run(PLAYBOOK, definitions=manifest(3), edits="defer"))
