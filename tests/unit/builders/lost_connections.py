# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of lost connections."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any, NamedTuple

import yaml

from builders.ansible_programs import run_without_modules

# Records each module with its state, and answers for it. Nothing runs on any host.
SSH = r"""#!/bin/sh
sent=$(grep -aoE "module_fqn='[a-z_.]+'|step=..[a-z_]+\"|\"state\": \"[a-z]+\"" | sed -E "s/.*[.\"]([a-z_]+)['\"]$/\1/" | paste -sd:)
node=$(echo "$*" | sed -E 's/.* [ns]([0-9]+) .*/\1/; t; s/.*/primary/')
case $sent in "") exit 0 ;; ping) echo '{"ping": "pong"}'; exit 0 ;; esac
echo "$sent" >> "calls.$node"
[ "$(wc -l < "calls.$node")" = "$node" ] && echo "Connection reset by peer" >&2 && exit 255
cat answer.json
"""
FOUND = {
    "system": {"packages": "deb", "id": "debian", "codename": "bookworm"},
    "state": "control_plane",
    "firewall": ["nftables"],
    "kubelet_serving": {"approver": ""},
    "patches": [],
    "reboot_required": False,
    "kubelet": {"version": "1.36.5"},
    "kubeadm": {"version": "1.36.5", "package": "kubeadm"},
    "containerd": {"version": "2.3.7", "package": "containerd.io", "registries": [], "proxied": False, "imports": False, "foreign_crictl_config": False},
    "condition": {"missing_programs": []},
}
ANSWER = {"node": FOUND, "missing": False, "missing_units": [], "idle_units": [], "known": True, "fetches": False, "where": "/var/snapshot", "remaining": 1}
INPUTS = {
    **dict.fromkeys(["containerd_repository_url", "containerd_repository_key_url", "repository_url", "repository_key_url", "image_repository"], ""),
    "measure": False,
    "drain_timeout": 1,
    "drain_job_timeout": 1,
    "orderly_shutdown": False,
    "pod_network_timeout": 1,
    "pod_subnets": [],
    "containerd_version": "2.3.9",
    "restrict_oom_score_adj": False,
    "install_source": "packages",
}
NODE = {
    **dict.fromkeys(["init_configuration", "upgrade_configuration", "encryption"], {}),
    "marks": ["rack=a"],
    "control_plane": True,
    "runs_etcd": True,
    "version": "1.37.2",
    "patches": [],
    "files": [{"path": "/etc/policy.yaml", "content": ""}],
    "keeps_containerd": False,
    "existing_programs": False,
    "existing_runtime": "",
    "bundle_path": "",
    "sandbox_image": "pause",
    "inputs": {"containerd_config": {}},
}
# hostvars, from which a play takes the size of its batches, is undefined until one play has run.
FIRST = {"hosts": "primary", "gather_facts": False}
END = {"ansible.builtin.import_playbook": "quorum.kubeadm.end"}


class Run(NamedTuple):
    code: int
    output: str
    # The modules of each node by its number, and of the primary.
    calls: dict[str, list[str]]


def inventory(numbers: list[int], **visit: Any) -> dict[str, Any]:
    """All nodes are in one batch, so that one run shows that each goes its own way."""
    nodes = [f"n{number}" for number in numbers]
    common = {"control_plane": True, "address": "192.0.2.10", "later": [], "enters": False, "returns": False, **visit}
    plan = {
        "reconfigure": {"room": {}},
        "primary": "primary",
        "order": {"control_planes": []},
        "nodes": dict.fromkeys(nodes, NODE),
        "etcd_hosts": {},
        "etcd": {"stacked": True, "serving": {}},
        "visits": {node: {"name": node, "serving": f"s{node[1:]}", "proxies": [f"s{node[1:]}"], **common} for node in nodes},
        "leaving": dict.fromkeys(nodes, {"dead": False, "address": "192.0.2.11"}),
        "upgrade": {"nodes": dict.fromkeys(nodes, {"mode": "node"}), "own_etcd": True, "snapshot": "before"},
        "encryption": {"readable": dict.fromkeys(nodes, {}), "written": {}, "described": {}, "unused": ["/etc/key"], "new_key": "", "holders": ["primary"]},
        "kubeadm": dict.fromkeys(["cluster_configuration", "kubelet_configuration", "kube_proxy_configuration"], {}),
        "kubelet_certificates": {"requested": True},
        "containerd": {"source": "repository", "version": "", "preferred_version": "", "systemd_cgroup": True},
        "http_proxy": {"direct": [], "exceptions": []},
        "left_behind": {"hosts": [], "nodes": [], "notice": ""},
        "lease": {"run": "this", "left": False},
        "words": {"reboot_update": True},
        "inputs": INPUTS,
        "clients": {},
        "todo": [],
        "change_endpoint": None,
        "drains": True,
        "replacement": {"first": False, "fall_back": False},
    }
    variables = {
        "ansible_ssh_executable": "./ssh",
        "ansible_python_interpreter": "python3",
        "ansible_pipelining": True,
        "ansible_become": False,
        "procedure": "reboot",
        "planned": {"plan": plan},
        "found": {"node": FOUND},
        "walk": {"visits": {"nodes": nodes, "control_planes": nodes, "at_once": len(nodes)}},
        "preserved": {"documents": {}},
        # For reconfigure.
        "changes": {"shared": []},
        "change": {"labels": {}, "taints": [], "absent_taints": [], "components": [], "certificate": False},
        "files": NODE["files"],
        "file_paths": [],
    }
    others = dict.fromkeys(["primary", *(f"s{number}" for number in numbers)])
    return {"all": {"vars": variables, "hosts": others}, "workers": {"children": {"visited_workers": {"hosts": dict.fromkeys(nodes)}}}}


def run(directory: Path, plays: list[dict[str, Any]], hosts: dict[str, Any], playbook: str = "play.yml") -> Run:
    for name, text in {playbook: yaml.safe_dump([FIRST, *plays]), "hosts.json": json.dumps(hosts), "answer.json": json.dumps(ANSWER), "ssh": SSH}.items():
        (directory / name).write_text(text, encoding="utf-8")
    (directory / "ssh").chmod(0o755)
    done = run_without_modules(directory, "-i", "hosts.json", playbook)
    return Run(done.returncode, done.stdout + done.stderr, {path.suffix[1:]: path.read_text(encoding="utf-8").split() for path in directory.glob("calls.*")})
