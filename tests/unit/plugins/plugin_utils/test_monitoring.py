# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan of exposed metrics, and the files of the playbook monitoring."""

from __future__ import annotations

import json
import subprocess

import pytest
import yaml

from builders.cluster_plan import ADDRESSES, CLUSTER, SIX, living, node, plan, request
from builders.firewall_rules import let_in
from builders.machines import lay_out
from builders.refusals import told
from builders.verification import healthy

EXPOSED = {"cluster_metrics_networks": "192.0.2.40, nodes"}


def listener(process, address):
    return [{"port": 10257, "address": address, "process": process}]


def test_the_firewall_and_the_exporter_admit_the_same_sources():
    made = plan(inputs=EXPOSED)
    opened = {host: {int(port[:-4]) for port, sources in let_in(made, host).items() if sources == ["192.0.2.40", "nodes"]} for host in ("cp1", "w1")}
    assert opened == {"cp1": {1080, 2381, 10249, 10257, 10259, 16446}, "w1": {10249, 16446}}
    assert made["metrics"]["networks"] == ["192.0.2.40", *(ADDRESSES[host] for host in SIX)]
    assert made["places"] == plan()["places"]


def test_an_exporter_that_is_no_longer_wanted_is_removed():
    made = plan(found={"w1": {**node("w1"), "exposes_metrics": True}})
    assert [host for host, ways in made["ways"].items() if "metrics" in ways] == ["w1"]


@pytest.mark.parametrize(
    ("value", "words"), [("0.0.0.0/0", "matches all sources"), ("192.0.2.4/24", "write 192.0.2.0/24"), ("prometheus", "not a network"), ("pods", "add nodes")]
)
def test_networks_that_would_not_work(value, words):
    (line,) = told(request(inputs={"cluster_metrics_networks": value}))
    assert words in line


def test_a_component_that_listens_on_all_addresses_is_pointed_out_and_a_forwarded_port_is_not():
    found = living()
    found["cp1"]["listening"] = listener("kube-controller-manager", "::")
    for host in ("cp2", "cp3"):
        found[host]["listening"] = listener("kube-controller-manager", "127.0.0.1") + listener("quorum-metrics", ADDRESSES[host])
    (line,) = told(request(inputs=EXPOSED, found=found, cluster=CLUSTER))
    assert line.startswith("kube-controller-manager on cp1 serves")


def written(tmp_path, addons, **words):
    cluster = {**CLUSTER, "addons": addons}
    return plan(procedure="monitoring", inputs=EXPOSED, found=living(), cluster=cluster, words={"monitoring_output": str(tmp_path), **words})["monitoring"]


@pytest.mark.parametrize("addons", [{"kube-proxy": "kube-proxy:v1.37.2"}, {}])
@pytest.mark.needs("promtool")
def test_promtool_accepts_the_configuration(tmp_path, addons):
    files = written(tmp_path, addons)["files"]
    subprocess.run(["promtool", "check", "config", lay_out(tmp_path, {**files, "token": ""}) / "prometheus.yml"], check=True)
    jobs = {job["static_configs"][0]["labels"]["job"]: len(job["static_configs"]) for job in yaml.safe_load(files["prometheus.yml"])["scrape_configs"]}
    assert jobs == {"quorum": 6, "kube-etcd": 3, "kube-controller-manager": 3, "kube-scheduler": 3, **dict.fromkeys(addons, 6)}


def test_the_operator_gets_the_same_targets_rules_and_dashboard_and_no_token(tmp_path):
    plain, for_operator = written(tmp_path, {})["files"], written(tmp_path, {}, monitoring_release="kps")
    scraping, rules, dashboard = yaml.safe_load_all(for_operator["files"]["manifests.yml"])
    assert scraping["spec"]["staticConfigs"] == yaml.safe_load(plain["prometheus.yml"])["scrape_configs"][0]["static_configs"]
    assert rules["spec"] == yaml.safe_load(plain["rules.yml"])
    assert json.loads(*dashboard["data"].values()) == json.loads(plain["dashboard.json"])
    assert (rules["metadata"]["labels"], for_operator["token"]) == ({"release": "kps"}, "")


def test_verify_names_the_hosts_without_an_exporter():
    world = healthy()
    world.plan["inputs"]["metrics_networks"] = ["192.0.2.40"]
    for host, found in world.found.items():
        found["listening"] = [] if host == "w2" else [{"port": 16446, "process": "quorum-metrics"}]
    (check,) = (one for one in world.verdict() if one.name.startswith("Metrics"))
    assert (check.passed, check.detail[:16]) == (False, "w2: the exporter")
