# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Third-party modules that import the paths of earlier releases run on a target. Ansible packs their imports by other rules than the controller's."""

from __future__ import annotations

import json
import shutil
import sys
from pathlib import Path

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._compat import drill_faults
from ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1 import drill_scene
from ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1 import kubeadm_config, manifests

from ..ansible_programs import run_in
from ..machines import lay_out
from .test_kubeadm_options import RELEASED, released

ROOT = Path(__file__).parents[3]
PACKAGE = "ansible_collections.quorum.kubeadm.plugins.module_utils"


def run_task(directory, task):
    """Run a module of library/ on localhost, and return its result."""
    keep = {"keep": {"content": "{{ result | to_json }}", "dest": str(directory / "result.json")}}
    play = {
        "hosts": "localhost",
        "gather_facts": False,
        "vars": {"ansible_python_interpreter": sys.executable, "ansible_pipelining": True},
        "tasks": [{**task, "register": "result"}, keep],
    }
    (directory / "play.yml").write_text(yaml.safe_dump([play]), encoding="utf-8")
    done = run_in(directory, "ansible-playbook", "play.yml")
    assert done.returncode == 0, done.stdout + done.stderr
    return json.loads((directory / "result.json").read_text(encoding="utf-8"))


def test_a_third_party_module_runs(tmp_path):
    shutil.copytree(ROOT / "molecule/release_0_1/library", tmp_path / "library")
    lay_out(tmp_path / "node/etc/kubernetes", {"pki/ca.crt": "ca.crt", "kubelet.conf": "kubelet.conf"})
    result = run_task(tmp_path, {"third_party_info": {"root": str(tmp_path / "node"), "version_command": ["echo", "Kubernetes v1.37.2"]}})
    assert (result["state"], result["member"], result["unfinished"], result["version"]) == ("worker", True, False, "v1.37.2")


@pytest.mark.parametrize("form", ["from {package}.{file} import {name}", "from {package} import {file}; {file}.{name}"])
def test_every_released_name_of_module_utils_reaches_a_target(tmp_path, form):
    lines = [line for path in ROOT.glob("tests/releases/[0-9]*.txt") for line in path.read_text(encoding="utf-8").splitlines()]
    files = [line.removeprefix("python module_utils.").split(": ") for line in lines if line.startswith("python module_utils.")]
    names = [(file, name) for file, listed in files for name in listed.split()]
    assert len(names) > 500
    imports = "".join(form.format(package=PACKAGE, file=file, name=name) + "\n" for file, name in names)
    (tmp_path / "library").mkdir()
    code = f"from ansible.module_utils.basic import AnsibleModule\n{imports}AnsibleModule({{}}).exit_json(imported=True)\n"
    (tmp_path / "library/importer.py").write_text(code, encoding="utf-8")
    assert run_task(tmp_path, {"importer": {}})["imported"]


def registration(options):
    return kubeadm_config.Registration(
        *(options[name] for name in ("node_name", "node_addresses", "cri_socket", "kubelet_extra_args", "ignore_preflight_errors"))
    )


def test_the_documents_of_init_from_the_old_arguments():
    options = {**RELEASED["init"]["options"], "shutdown_delay": "5s", "name": RELEASED["init"]["options"]["cluster_name"]}
    init = kubeadm_config.init_configuration(registration(options), options["advertise_address"], options["bind_port"], timeouts=options["timeouts"])
    cluster = kubeadm_config.cluster_configuration(kubeadm_config.Cluster(**{name: options[name] for name in kubeadm_config.Cluster._fields}))
    assert [init, cluster] == released("init")[:2]


@pytest.mark.parametrize("kind", ["control_plane", "worker"])
def test_the_document_of_join_from_the_old_arguments(kind):
    options = RELEASED[kind]["options"]
    more = {name: options[name] for name in ("control_plane", "advertise_address", "bind_port", "timeouts")}
    assert [kubeadm_config.join_configuration(registration(options), **options["credentials"], **more)] == released(kind)


def test_the_same_functions_take_the_arguments_of_later_releases():
    assert kubeadm_config.cluster_configuration({"clusterName": "a"}) == {"apiVersion": kubeadm_config.API, "kind": "ClusterConfiguration", "clusterName": "a"}


def test_a_reference_takes_its_fields_in_the_order_of_any_release():
    wanted = {"group": "apps", "kind": "DaemonSet", "namespace": "kube-system", "name": "kube-proxy"}
    assert manifests.Reference("apps", "DaemonSet", "kube-system", "kube-proxy")._asdict() == wanted
    assert manifests.Reference("DaemonSet", "kube-system", "kube-proxy", "apps")._asdict() == wanted
    assert manifests.Reference(**wanted)._asdict() == wanted


def test_a_fault_takes_its_fields_in_the_order_of_any_release():
    recipe = drill_faults.Recipe([], [])
    assert drill_faults.Fault("a", "A", "api_server", "stop", "start")[3:6] == (None, "stop", "start")
    assert drill_faults.Fault("a", "A", "api_server", breaks="stop")[3:6] == (None, "stop", "")
    assert drill_faults.Fault("a", "A", "api_server", recipe, "stop")[3:6] == (recipe, "stop", "")


def test_a_fault_is_found_by_its_earlier_name_and_hits_the_active_router():
    fault = drill_faults.FAULTS["holder_frozen"]
    assert drill_scene.targets_of(fault, 1, holder="cp2", etcd_leader="cp1", nodes={name: {"control_plane": True} for name in ("cp1", "cp2", "cp3")}) == ["cp2"]
    assert drill_faults.own_means("holder_cut_off", drill_faults.Means("eth7")) == drill_faults.own_means("active_router_cut_off", drill_faults.Means("eth7"))
