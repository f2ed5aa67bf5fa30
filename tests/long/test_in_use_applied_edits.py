"""Edits of a pod network's manifest and of a release are listed, and stop `site` before it changes anything."""

import json
import re

import pytest
import yaml
from harness import addons, client, in_use
from harness.checks import assert_changed_nothing
from harness.commands import FILES
from harness.machines import CP1, docker

pytestmark = in_use.NEEDS
PLAYBOOK = str(FILES / "edits.yml")
NAMESPACE = {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "edited", "labels": {"team": "network"}}}


def kubectl(*words):
    return client.kubectl("--namespace=edited", *words)


def agent(version):
    labels = {"app": "agent"}
    pod = {"metadata": {"labels": labels}, "spec": {"containers": [{"name": name, "image": f"{name}:{version}"} for name in ("agent", "helper")]}}
    spec = {"replicas": 0, "selector": {"matchLabels": labels}, "template": pod}
    return {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "agent", "namespace": "edited"}, "spec": spec}


@pytest.fixture
def bundle():
    """One with Helm."""
    addons.make_bundle("flannel", "metrics-server")
    return addons.bundle("flannel", "metrics-server")


def shown(run):
    """The output of the commands that a refusal advises."""
    return [yaml.safe_load(CP1.shell(line)) for line in re.findall(r"(?m)^ +(\S+ --kubeconfig=.*)", run.output)]


def test_edits_are_listed_and_refused_with_advice(bundle, cluster, tmp_path, vault):
    def apply(values, **more):
        return cluster.start(PLAYBOOK, bundle=bundle, chart_namespace="edited", chart_values=values, **more)

    def network(version):
        (tmp_path / "network.yaml").write_text(json.dumps(agent(version)))
        return {"cluster_pod_network": "manifests", "cluster_pod_network_manifests": [tmp_path / "network.yaml"]}

    in_use.furnish()
    with in_use.applied(json.dumps(NAMESPACE)):
        first = {"greeting": "hello", "login": "one"}
        apply(first, definitions=[agent(1)]).succeeds()
        docker("cp", FILES / "chart", f"{CP1.container}:/srv/")
        addons.helm("upgrade", "--namespace=edited", "sample", "/srv/chart", "--reuse-values", "--set=login=not-to-be-shown")
        kubectl("patch", "configmap/sample", "--patch", json.dumps({"data": {"greeting": "mine"}}))
        kubectl("set", "image", "deployment/agent", "agent=fixed:1")

        refused = cluster.fails("site", **network(2)).says("would undo edits: .*fixed:1")
        assert "Configure and test network access" not in refused.output
        assert_changed_nothing(refused)
        cluster.run("adopt", "--check", vault, adopt_to=tmp_path / "adopted").says(
            "pod network edit +Deployment edited/agent has .*image", "Helm edit +edited/sample: `helm upgrade`", "edited/sample has data.greeting"
        )

        values, config_map, _all = shown(apply(first).fails())
        apply({**values, "greeting": config_map["data"]["greeting"]}).succeeds()
        assert json.loads(kubectl("get", "configmap/sample", "--output=json"))["data"] == {"greeting": "mine", "database": "user:not-to-be-shown@db"}

        cluster.run("verify", **network(1)).says("kept: Deployment edited/agent has .*fixed:1")
        assert not any("not-to-be-shown" in run.output for run in cluster.runs)
