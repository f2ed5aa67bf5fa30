# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tasks written for release 0.1.0 get the results of that release. The fixtures are its output."""

from __future__ import annotations

import json
import shutil
import sys
from pathlib import Path

import yaml

from ansible_collections.quorum.kubeadm.plugins.action import drill_record, drill_report

from ..ansible_programs import run_in
from ..plugins.action.conftest import run_action
from ..plugins.action.test_cluster_plan import inventory

FIXTURES = Path(__file__).parents[1] / "fixtures" / "release_0_1"
ROUND = FIXTURES / "holder_frozen-01.json"


def play(directory, hosts, tasks, kept):
    """Run tasks on the controller, and return the value of an expression after them."""
    keep = {"keep": {"content": f"{{{{ {kept} | to_json }}}}", "dest": str(directory / "kept.json")}, "delegate_to": "localhost"}
    (directory / "hosts.yml").write_text(yaml.safe_dump(hosts), encoding="utf-8")
    playbook = [{"hosts": "all:!others", "gather_facts": False, "run_once": True, "tasks": [*tasks, keep]}]
    (directory / "play.yml").write_text(yaml.safe_dump(playbook), encoding="utf-8")
    result = run_in(directory, "ansible-playbook", "-i", "hosts.yml", "play.yml")
    assert result.returncode == 0, result.stdout + result.stderr
    return json.loads((directory / "kept.json").read_text(encoding="utf-8"))


def reduced(value, like):
    """Return the keys of a value that another has, at every depth."""
    return {key: reduced(value[key], like[key]) for key in like} if isinstance(like, dict) else value


def test_the_plan(tmp_path):
    released = json.loads((FIXTURES / "plan.json").read_text(encoding="utf-8"))
    # Sentences for a person.
    del released["summary"]
    released["kubeadm"]["etcd_extra_args"].append({"name": "bootstrap-defrag-threshold-megabytes", "value": "100"})
    hosts = inventory(
        vaulted_password="a password",
        cluster_calico_image_registry="registry.example.com",
        cluster_calico_version=released["pod_network"]["calico"]["version"],
        cluster_kube_proxy_config={"mode": "nftables"},
        cluster_node_loss_budget=0,
        # A generated key is named after the time.
        cluster_encryption_provider="identity",
        cluster_kubelet_serving_certificates=False,
        cluster_proxy_dead_interval=released["proxy_timings"]["dead_interval"],
    )
    tasks = [
        {"quorum.kubeadm.cluster_plan": {}, "register": "whole"},
        {"quorum.kubeadm.cluster_plan": {"run_hosts": ["cp1", "cp2", "cp3"]}, "register": "limited"},
        {"quorum.kubeadm.cluster_plan": {"control_planes": []}, "register": "refused", "ignore_errors": True},
        {"quorum.kubeadm.cluster_plan": {"procedure": "site"}, "register": "current"},
    ]
    whole, limited, refused, current = play(tmp_path, hosts, tasks, "[whole.plan, limited.plan, refused, current.plan]")
    assert reduced(whole, released) == released
    assert limited["joining"] == ["cp2", "cp3"]
    assert [problem["subject"] for problem in refused["problems"]] == ["control_planes"]
    assert "kubernetes" not in current and reduced(whole, current) == current


def test_a_fault_of_the_holder_is_one_of_the_active_router(tmp_path):
    """The tasks are those of the role drill, up to the fault itself."""
    proxy = {"holds_vip": True, "worth": None, "haproxy": {"active": True, "backends": [{"up": True}]}, "keepalived": {"active": True}}
    scene = {
        "fault": "{{ item }}",
        "looked": [{"item": "cp1", "proxy": proxy}],
        "nodes": {"cp1": {"name": "cp1", "control_plane": True}, "w1": {"name": "w1", "control_plane": False}},
        "proxies": ["cp1"],
        "commands": {"power_off": ["off", "{host}"], "power_on": ["on", "{host}"]},
    }
    role = Path(__file__).parents[3] / "roles" / "drill"
    spec = yaml.safe_load((role / "meta/argument_specs.yml").read_text(encoding="utf-8"))["argument_specs"]["main"]["options"]["drill_faults"]
    tasks = [
        {"ansible.builtin.validate_argument_spec": {"argument_spec": {"drill_faults": spec}}},
        {"ansible.builtin.include_vars": str(role / "vars/main.yml")},
        {"quorum.kubeadm.drill_scene": scene, "loop": "{{ __drill_rounds | map('last') + ['active_router_powered_off'] }}", "register": "scenes"},
    ]
    local = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
    hosts = {"all": {"hosts": {"localhost": local}, "vars": {"drill_faults": ["holder_powered_off"], "drill_repeats": 1, "drill_stacked_etcd": True}}}
    old, new = play(tmp_path, hosts, tasks, "scenes.results")
    assert (old["item"], old["scene"]) == ("holder_powered_off", new["scene"])
    assert (old["scene"]["holder"], old["scene"]["active_router"], old["scene"]["break_command"]) == ("cp1", "cp1", ["off", "cp1"])


def test_a_round_is_recorded_with_the_old_keys(tmp_path):
    released = json.loads(ROUND.read_text(encoding="utf-8"))
    measured = [{"item": "w1", "records": "\n".join(map(json.dumps, released["records"]["w1"]))}]
    scene = {"holder": released["holder"], "target": released["target"]}
    path = tmp_path / "round.json"
    result = run_action(drill_record, {"path": str(path), "fault": "holder_frozen", "scene": scene, "events": released["events"], "measured": measured})
    stored, figures = json.loads(path.read_text(encoding="utf-8")), result["figures"]["w1"]
    assert (stored["fault"], stored["holder"], stored["active_router"]) == ("holder_frozen", released["holder"], released["holder"])
    assert (figures["deaf"], figures["stalled"]) == (figures["watch_stalled"], figures["writes_stalled"])
    assert set(released["figures"]["w1"]) <= set(figures)


def test_a_stored_round_is_reported_with_old_and_new_keys(tmp_path):
    (tmp_path / "rounds").mkdir()
    shutil.copy(ROUND, tmp_path / "rounds")
    configured = [{"timings": {"advert": 100, "advertisement": 100}}]
    result = run_action(drill_report, {"directory": str(tmp_path), "configured": configured, "timings": {"advert": 200}})
    report, figures = (json.loads(path.read_text(encoding="utf-8")) for path in (tmp_path / "drill.json", ROUND))
    (row,), figures = report["faults"], figures["figures"]["w1"]
    assert (row["fault"], row["title"], result["faults"]) == ("holder_frozen", "active router frozen", [row])
    assert (row["deaf"], row["stalled"]) == (row["watch_stalled"], row["writes_stalled"]) == (figures["deaf"], figures["stalled"])
    assert (report["timings"]["advert"], report["timings"]["advertisement"]) == (200, 200)
