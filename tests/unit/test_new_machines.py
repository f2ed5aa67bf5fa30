# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A run waits for SSH on new machines, and on no others."""

from __future__ import annotations

import json
import socket
import tempfile
import time
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host import new_machines
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import RefusedPlan, make_plan, situation_of

from builders.ansible_programs import CONFIGURATION, run_without_modules
from builders.cluster_plan import ADDRESSES, CLUSTER, INPUTS, SIX, cluster, living, node, request

REFUSED = "ssh: connect to host 192.0.2.11 port 22: Connection refused"
NOT_FETCHED = {"cluster_fetch_kubeconfig_to": f"{tempfile.gettempdir()}/never-fetched"}
WITHOUT_W3 = cluster(nodes=[one for one in CLUSTER["nodes"] if one["name"] != "w3"])
RENAMED = cluster(nodes=[{**one, "name": one["name"].replace("w3", "ip-23")} for one in CLUSTER["nodes"]])
# Refuses until the file `attempts` has two lines.
SSH = f"""#!/bin/sh
cat > sent
echo >> attempts
[ $(wc -l < attempts) -gt 2 ] || {{ echo '{REFUSED}' >&2; exit 255; }}
cat answer
"""


@pytest.mark.parametrize(
    ("silent", "said", "state", "waits"),
    [
        (SIX, REFUSED, {"inputs": NOT_FETCHED}, True),
        (SIX, REFUSED, {}, False),
        (("cp2", "w1"), "Connection closed by UNKNOWN port 65535", {}, True),
        (("w3",), REFUSED, {"found": living(), "cluster": WITHOUT_W3}, True),
        (("w3",), REFUSED, {"found": living(), "cluster": CLUSTER}, False),
        (("w3",), REFUSED, {"found": living(), "cluster": RENAMED}, False),
        (("lb1",), REFUSED, {"found": living(), "cluster": CLUSTER, "proxies": ("lb1", "lb2")}, False),
        (SIX[:3], REFUSED, {"found": living()}, False),
        (SIX, REFUSED, {"inputs": {"cluster_fetch_kubeconfig_to": __file__}}, False),
        (SIX, "Permission denied (publickey).", {"inputs": NOT_FETCHED}, False),
        (SIX, REFUSED, {"inputs": {**NOT_FETCHED, "cluster_swap": "maybe"}}, False),
    ],
)
def test_who_is_waited_for(silent: tuple[str, ...], said: str, state: dict[str, Any], waits: bool) -> None:
    asked = replace(request(**state | {"found": state.get("found", {}) | dict.fromkeys(silent)}), silent=dict.fromkeys(silent, said))
    with pytest.raises(RefusedPlan) as refused:
        make_plan(asked)
    assert new_machines.awaited(situation_of(asked)[0], refused.value.problems) == list(silent) * waits


def test_the_wait_is_bounded(monkeypatch: pytest.MonkeyPatch) -> None:
    slept: list[float] = []
    monkeypatch.setattr(time, "sleep", slept.append)
    monkeypatch.setattr(time, "monotonic", lambda: sum(slept))
    assert new_machines.wait(lambda: {"problem": REFUSED}, time.time() + 60)[1] == {"problem": REFUSED} and sum(slept) == 60


@pytest.mark.slow
def test_the_plan_is_made_once_the_machine_answers(tmp_path: Path) -> None:
    variables = {**INPUTS, "ansible_ssh_executable": "./ssh", "ansible_python_interpreter": "python3", "ansible_pipelining": True, "ansible_become": False}
    variables |= NOT_FETCHED
    plays = [{"import_playbook": "quorum.kubeadm.look", "vars": {"procedure": "apply"}}]
    files = {
        "hosts.json": json.dumps({"control_planes": {"hosts": {"cp1": {"ansible_host": ADDRESSES["cp1"]}}}, "all": {"vars": variables}}),
        "answer": json.dumps({"node": node("cp1", clock=time.time())}),
        **{"ansible.cfg": f"{CONFIGURATION}stdout_callback = quorum.kubeadm.terminal\n", "play.yml": json.dumps(plays), "ssh": SSH},
    }
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    (tmp_path / "ssh").chmod(0o755)
    # Nothing is downloaded: the repositories are at a port that refuses.
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        mirrors = (f"-ecluster_{name}_url=http://127.0.0.1:{closed.getsockname()[1]}/v1.37" for name in ("repository", "containerd_repository"))
        done = run_without_modules(tmp_path, "-i", "hosts.json", "play.yml", "-ecluster_pod_network=none cluster_port_test=skip", *mirrors)
    print(done.stdout, done.stderr)
    assert done.returncode == 0 and done.stdout.count("Waiting at most 180 seconds for SSH on cp1 (port 22: Connection refused).") == 1
