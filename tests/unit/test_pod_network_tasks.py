# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The tasks that install a pod network from manifests, and those that look for edits of it."""

import json

import pytest
import yaml

from builders.ansible_programs import run_without_modules
from builders.cluster_plan import plan
from builders.task_files import ROOT

pytestmark = pytest.mark.slow

MANIFEST = str(ROOT / "molecule/calico/files/calico.yaml")
WORKLOADS = [{"kind": "DaemonSet", "namespace": "kube-system", "name": "calico-node"}]
# In place of ssh: records each module and its arguments.
SSH = f"""#!/bin/sh\ncat >> sent\necho '{json.dumps({"workloads": WORKLOADS})}'\n"""
HOST = {"ansible_ssh_executable": "./ssh", "ansible_python_interpreter": "python3", "ansible_pipelining": True}


def calls(directory, network, **own):
    """The modules and their arguments, of a check for edits and then an installation."""
    calico = {"cluster_calico_encapsulation": "ipip", "cluster_calico_image_registry": "r.example.org/calico", "cluster_calico_mtu": 1400}
    made = plan(inputs={"cluster_pod_network": "calico", **calico})
    inputs = {**made["inputs"], "pod_network": network, "pod_network_manifests": [MANIFEST]}
    variables = {"plan": {**made, "inputs": inputs, "calico_manifest": MANIFEST}, "living": {"cluster": {"reachable": True}}}
    tasks = [
        {"import_tasks": str(ROOT / "playbooks/tasks/drift/pod_network.yml"), "vars": {"__edits_stage": "check"}},
        {"import_tasks": str(ROOT / f"playbooks/tasks/pod_network/{network}.yml")},
    ]
    (directory / "ssh").write_text(SSH)
    (directory / "ssh").chmod(0o755)
    (directory / "hosts.json").write_text(json.dumps({"all": {"hosts": {"cp1": {**HOST, **variables, **own}}}}))
    (directory / "play.yml").write_text(yaml.safe_dump([{"hosts": "all", "gather_facts": False, "tasks": tasks}]))
    done = run_without_modules(directory, "-i", "hosts.json", "play.yml")
    assert done.returncode == 0, done.stdout + done.stderr
    sent = [json.loads(line[2:]) for line in (directory / "sent").read_text().splitlines() if line.startswith("# {")]
    return [(arguments["_ansible_module_name"].rpartition(".")[2], arguments) for arguments in sent]


@pytest.mark.parametrize("own", [{}, {"calico_address_detection": "interface=eth1"}])
def test_calico_is_compared_with_what_the_role_applies_and_gets_its_pings_before_the_wait(tmp_path, own):
    (_unused, images), (_unused, compared), (_unused, applied), (_unused, pings), (last, wait) = calls(tmp_path, "calico", **own)
    assert compared["definitions"] == applied["definitions"] != []
    assert '"veth_mtu": "1400"' in json.dumps(applied["definitions"])
    assert images["definitions"] == [one for one in applied["definitions"] if one["kind"] != "CustomResourceDefinition"]
    assert pings["ping_budgets"] and (last, wait["workloads"]) == ("wait_for_cluster", WORKLOADS)


def test_other_manifests_are_compared_with_what_the_role_applies(tmp_path):
    (_unused, compared), (_unused, applied), _wait = calls(tmp_path, "manifests")
    assert compared["definitions"] == applied["definitions"] != []
