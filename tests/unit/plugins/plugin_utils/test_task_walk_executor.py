# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""task_walk.py makes the calls that Ansible's executor makes: the same modules with the same arguments, in the same order."""

from __future__ import annotations

import json
from itertools import combinations

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle import cluster_bundle
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import ENDPOINT_TYPES

from builders.ansible_programs import PRELOAD, run_in
from builders.cluster_plan import CLUSTER, INPUTS, living, plan
from builders.existing_clusters import by_hand
from builders.host_differences import EL, member
from builders.task_files import ROOT, plays_of
from builders.uploads import INPUTS as UPLOADS
from builders.worker_expectations import COMPARED, MIRRORS, NODE_LOCAL

# An action that writes down the walker's calls. Once Ansible has imported it, the executor's modules are written down too, and none runs.
WALK = """
import json, os, pathlib
from ansible.plugins.action import ActionBase
from ansible.plugins.loader import action_loader
from ansible.utils.vars import load_extra_vars
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible import expectations, task_walk
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.worker_view import filled_in, variables_of

def record(way, variables, module, arguments):
    with open(f"{variables['inventory_hostname']}.{way}", "a") as file:
        print(json.dumps([module, task_walk.plain(arguments)]), file=file)

def unchanged(module):
    name = module.removeprefix("quorum.kubeadm.")
    known = expectations.PREDICTIONS.get(name)
    return {"changed": False, **(known.unchanged if known else expectations.SEPARATE.get(name, {"level": "registered"}))}

def get(*given, original=action_loader.get, **named):
    action, task = original(*given, **named), named.get("task")
    if task and task.action.rpartition(".")[2] not in ("walk", "assert", "debug", "set_fact", "validate_argument_spec"):
        action.run = lambda task_vars: record("executed", task_vars, task.action, task.args) or unchanged(task.action)
    return action

action_loader.get = get
if os.path.isdir("roles"):
    task_walk.ROLES = pathlib.Path("roles").resolve()

class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        self.walk("walked", task_vars, task_vars, {})
        if "planned" in task_vars and (worker := expectations.as_worker(task_vars, self._templar)):
            self.walk("shared", task_vars, {**worker.variables, **variables_of(worker.view, task_vars["planned"]["plan"])}, worker.view.identity)
        return {}

    def walk(self, way, task_vars, variables, identity):
        def call(one):
            record(way, task_vars, one.module, filled_in(one.arguments, identity))
            return unchanged(one.module)

        file = pathlib.Path(self._task.args["file"]).resolve()
        scope = task_walk.Scope(file.parent, variables, extra=load_extra_vars(self._loader))
        try:
            task_walk.TaskWalk(self._loader, self._templar, call).file(file.name, scope)
        except task_walk.Unpredictable as task:
            record(way, task_vars, "unpredictable", f"{task}: {task.__cause__}")
"""


def calls_of(directory, plays, hosts, extra, files=None):
    """Run plays, and return the calls by host and way."""
    # Nothing is sent to these hosts, and nothing could be.
    inventory = {"all": {"hosts": hosts, "vars": {"ansible_ssh_executable": "false"}}}
    for name, content in {"action_plugins/walk.py": PRELOAD + WALK, "play.yml": plays, "hosts.yml": inventory, "extra.yml": extra, **(files or {})}.items():
        (directory / name).parent.mkdir(parents=True, exist_ok=True)
        (directory / name).write_text(content if isinstance(content, str) else yaml.dump(json.loads(json.dumps(content)), Dumper=yaml.CSafeDumper))
    done = run_in(directory, "ansible-playbook", "play.yml", "-i", "hosts.yml", "-e", "@extra.yml")
    assert done.returncode == 0, done.stdout + done.stderr
    return {host: {path.suffix[1:]: list(map(json.loads, path.read_text().splitlines())) for path in directory.glob(f"{host}.*")} for host in hosts}


EVERYTHING = {
    **MIRRORS,
    **{f"cluster_{name}": value for name, value in UPLOADS.items()},
    "cluster_firewall": "nftables",
    "cluster_metrics_networks": ["192.0.2.0/24"],
    "cluster_orderly_shutdown": True,
    "cluster_https_proxy": "http://proxy.example.org:3128",
}
BUNDLE = {"cluster_install_source": "bundle", "cluster_bundle_path": "/srv/bundle"}
REPORTED = {"cluster_balancer_check": "reporter", "cluster_orderly_shutdown": True, "cluster_renewal_schedule": "daily"}
# For each type: the inputs, the hosts that are compared, and their system. One run has them all, so no host is named twice.
CLUSTERS = {
    "vip": (EVERYTHING, ["cp2"], {}),
    "node_local": (NODE_LOCAL, ["w1"], EL),
    "load_balancer": ({**BUNDLE, **REPORTED, "cluster_endpoint_port": 16443}, ["w2", "cp3"], {}),
    "external": ({"cluster_endpoint_address": "", "cluster_endpoint_port": 16443}, ["w3"], {}),
    "none": ({}, ["cp1"], {}),
}


def hosts_of(endpoint_type):
    """The variables of members when the plan is made."""
    inputs, hosts, system = CLUSTERS[endpoint_type]
    usual = {"found": living(), "cluster": CLUSTER, "inputs": {**inputs, "cluster_endpoint_type": endpoint_type}}
    given = by_hand() if endpoint_type == "none" else usual
    found = {host: {**member(node, system), "uploads": {"programs": ["age", "rclone"], "last": None}} for host, node in given["found"].items()}
    made = plan(**{**given, "found": found, "hosts": {"w3": {"cluster_kubelet_config": {"maxPods": 50}}}})
    assert made["inputs"]["endpoint_type"] == endpoint_type
    # The name is set on every host, which is all that two of the types do.
    return {host: {**INPUTS, **inputs, "found": {"node": found[host]}, "planned": {"plan": {**made, "unnamed": hosts}}} for host in hosts}


@pytest.fixture(name="site", scope="module")
def calls_of_site(tmp_path_factory):
    """The walker reads compared.yml, and the executor runs the plays of site.yml that it stands for."""
    directory = tmp_path_factory.mktemp("site")
    (directory / "tasks").symlink_to(ROOT / "playbooks/tasks")
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(cluster_bundle, "faults", lambda *_given, **_named: [])
        patch.setattr(cluster_bundle, "containerd_version", lambda _path: "2.3.7")
        hosts = {host: variables for endpoint_type in ENDPOINT_TYPES for host, variables in hosts_of(endpoint_type).items()}
    shipped = {play["name"]: {**play, "hosts": "all"} for play in plays_of("site.yml")}
    network = shipped["Configure and test network access"]
    plays = [
        {**shipped["Compare the hosts with the plan"], "tasks": [{"walk": {"file": str(COMPARED)}}]},
        # The other tasks test the network.
        {**network, "tasks": network["tasks"][:1]},
        shipped["Prepare the nodes"],
        shipped["Install Kubernetes on the nodes"],
        {**shipped["Finish"], "tasks": [{"ansible.builtin.include_tasks": "tasks/drift/files.yml"}]},
        shipped["Set up the control plane endpoint"],
    ]
    return calls_of(directory, plays, hosts, {"haproxy_maxconn": 1234})


@pytest.mark.slow
@pytest.mark.parametrize("endpoint_type", ENDPOINT_TYPES)
def test_the_task_files_of_site(site, endpoint_type):
    for host in CLUSTERS[endpoint_type][1]:
        executed = site[host]["executed"]
        assert {"quorum.kubeadm.node_settings", "quorum.kubeadm._kubeadm_files"} <= {module for module, _arguments in executed}
        assert ("maxconn 1234" in str(executed)) is (endpoint_type in ("vip", "node_local"))
        assert site[host]["walked"] == executed
        if host.startswith("w"):
            assert site[host]["shared"] == executed


@pytest.mark.slow
def test_a_control_plane_behind_a_load_balancer_gets_a_reporter_and_its_services_know_the_balancer(site):
    control_plane, worker = (str(site[host]["executed"]) for host in ("cp3", "w2"))
    for text in ("/api-health 0.0.0.0 16445 6443 2381 97 2000 ", "QUORUM_BALANCER=198.18.64.10 16443 180", "TimeoutStopSec=360s", '"wait": 180'):
        assert (text in control_plane, text in worker) == (True, False), text
    assert "stop\\nTimeoutStopSec=120s\\n" in worker


def write(value, **keywords):
    return {"name": "Write", "ansible.builtin.ping": {"data": value}, **keywords}


def builtin(action, arguments, **keywords):
    return {"name": action, f"ansible.builtin.{action}": arguments, **keywords}


# One variable for each pair of places, in which both define it. A host's variable that a task or import redefines is in UNKNOWN.
PLACES = ("default", "role", "block", "caller", "file", "task", "extra")
PAIRS = [*combinations(PLACES, 2), *(("inventory", place) for place in ("default", "role", "extra")), *(("registered", place) for place in PLACES)]


def defined_in(place):
    return {"_".join(("r", *pair)): {"level": place} for pair in PAIRS if place in pair}


def precedence(role, file):
    return [{"name": "Block", "vars": defined_in("block"), "block": [builtin(role, {"name": "r", "tasks_from": file}, vars=defined_in("caller"))]}]


FILES = {
    "roles/r/defaults/main.yml": defined_in("default"),
    "roles/r/vars/main.yml": defined_in("role"),
    **{f"roles/r/tasks/{action}.yml": [builtin(action, "pairs.yml", vars=defined_in("file"))] for action in ("include_tasks", "import_tasks")},
    "roles/r/tasks/pairs.yml": [
        *(write(name, register=name) for name in defined_in("registered")),
        write({name: f"{{{{ {name}.level }}}}" for place in PLACES for name in defined_in(place)}, vars=defined_in("task")),
    ],
    "roles/s/defaults/main.yml": {"s_port": 1, "s_value": "default"},
    "roles/s/vars/other.yml": {"s_value": "other"},
    "roles/s/tasks/main.yml": [write("{{ s_value }}")],
    "cases/inner.yml": [write("{{ applied | default(0) }}", register="inner")],
}
SAME = {
    "included_role": precedence("include_role", "import_tasks"),
    "imported_role": precedence("import_role", "include_tasks"),
    "parameter_over_fact": [builtin("include_role", {"name": "s"}, vars={"s_value": "parameter"})],
    "equal_fact": [builtin("import_role", {"name": "s"}, vars={"s_value": "{{ 'fact' }}"})],
    "parameter_from_default": [builtin("include_role", {"name": "s"}, vars={"s_value": "{{ s_port | default(2) }}"})],
    "omitted_parameter": [builtin("include_role", {"name": "s"}, vars={"s_value": "{{ omit }}"})],
    "skipped_block": [write(1, register="one"), {"name": "Block", "when": "false", "block": [write(2, register="one")]}, write("{{ one is skipped }}")],
    "skipped_import": [builtin("import_tasks", "inner.yml", when="false"), write("{{ inner is defined }}")],
    "skipped_include": [builtin("include_tasks", "inner.yml", when="false"), write("{{ inner is defined }}")],
    "empty_loop": [write(1, loop=[], register="one"), write("{{ [one is skipped, one.results | default('unset')] }}")],
}
UNKNOWN = {
    "fact_over_import": [builtin("import_role", {"name": "s"}, vars={"s_value": "import"})],
    "fact_over_task": [write("{{ s_value }}", vars={"s_value": "task"})],
    "changing_condition": [{"name": "Block", "when": "one is undefined", "block": [write(1, register="one"), write(2)]}],
    "always_changed": [write(1, changed_when=True, register="one"), write(2, when="one is changed")],
    "applied": [builtin("include_tasks", {"file": "inner.yml", "apply": {"vars": {"applied": 1}}})],
    "other_variables": [builtin("include_role", {"name": "s", "vars_from": "other"})],
}


@pytest.fixture(name="cases", scope="module")
def calls_of_cases(tmp_path_factory):
    """Each case has a host and a play of its own."""
    cases = SAME | UNKNOWN
    plays = [
        {"hosts": "*fact*", "tasks": [{"set_fact": {"s_value": "fact"}}]},
        {"hosts": "all", "tasks": [{"walk": {"file": "cases/{{ inventory_hostname }}.yml"}}]},
        *({"hosts": case, "tasks": [{"import_tasks": f"cases/{case}.yml"}]} for case in cases),
    ]
    files = {**FILES, **{f"cases/{case}.yml": tasks for case, tasks in cases.items()}}
    hosts = dict.fromkeys(cases, defined_in("inventory"))
    return calls_of(tmp_path_factory.mktemp("cases"), [{**play, "gather_facts": False} for play in plays], hosts, defined_in("extra"), files)


@pytest.mark.interfaces
@pytest.mark.parametrize("case", SAME)
def test_variables_and_registered_results(cases, case):
    assert cases[case]["walked"] == cases[case]["executed"]


@pytest.mark.interfaces
@pytest.mark.parametrize("case", UNKNOWN)
def test_the_walker_gives_up_rather_than_differs(cases, case):
    assert cases[case]["walked"][-1][0] == "unpredictable" or cases[case]["walked"] == cases[case]["executed"]
