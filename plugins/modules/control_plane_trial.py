#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a control plane with the next minor version in emulation of its present one."""

from __future__ import annotations

DOCUMENTATION = r"""
module: control_plane_trial
short_description: Put a control plane on trial of the next minor version, or take it back
version_added: 0.18.0
author: Quorum contributors (@quorum)
description:
  - Gives the manifests of the API server, the controller manager and the scheduler the image of O(version), the flag C(--emulated-version) with their
    present minor version, and the label C(quorum.kubeadm/trial-from) with their present release. Nothing else in them changes.
  - Waits until the components are healthy. If one is not, the module restores the previous manifests.
    With O(state=absent), it does not if the component runs and is only slow.
  - Run it on one control plane at a time, inside the role R(quorum.kubeadm.node_maintenance,ansible_collections.quorum.kubeadm.node_maintenance_role).
extends_documentation_fragment: quorum.kubeadm.attributes.changes
attributes: {diff_mode: {support: full}}
options:
  state:
    description: V(absent) returns the components to the release in their label.
    type: str
    choices: [present, absent]
    default: present
  version:
    description: A release of the next minor version, without C(v). Required for O(state=present), and ignored otherwise.
    type: str
  only_unhealthy:
    description: Whether healthy components are left as they are. The others keep their new manifests, even if they do not start.
    type: bool
    default: false
  timeout:
    description: Seconds until each component must be healthy. A longer startup probe or grace period than kubeadm's default adds to that.
    type: int
    default: 300
seealso:
  - module: quorum.kubeadm.kubeadm_upgrade
"""

EXAMPLES = r"""
- name: Try Kubernetes 1.37 on a control plane of 1.36
  quorum.kubeadm.control_plane_trial:
    version: 1.37.2

- name: Take it back
  quorum.kubeadm.control_plane_trial:
    state: absent
"""

RETURN = r"""
images:
  description: The images that the changed components get.
  returned: success
  type: list
  elements: str
  sample: ["registry.k8s.io/kube-apiserver:v1.37.2"]
restored:
  description: Whether the node serves with its previous manifests again.
  returned: when a component did not start
  type: bool
"""

import difflib
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Failed, Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import SilentModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import kubelet_server, static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes import comparison
from ansible_collections.quorum.kubeadm.plugins.module_utils._upgrade import emulation, upgrade_trial

ROOT = Path("/")


def difference(component: str, before: str, after: str) -> str:
    """Without context, which may have the owner's environment variables."""
    path = f"/{static_pods.manifest_of(component)}"
    return "".join(difflib.unified_diff(before.splitlines(keepends=True), after.splitlines(keepends=True), path, path, n=0))


def work(params: Mapping[str, Any], check_mode: bool, runner: Runner, root: Path = ROOT) -> dict[str, Any]:
    """Change the manifests, or raise Refused before anything is changed, or Stopped."""
    there = {name: text for name, text in upgrade_trial.manifests(root).items() if not params["only_unhealthy"] or static_pods.why_unhealthy(name, root)}
    if params["state"] == "present":
        wanted = {name: upgrade_trial.on_trial(name, text, params["version"]) for name, text in there.items()}
    else:
        wanted = {name: emulation.reverted(text) for name, text in there.items() if text}
    changed = [name for name in wanted if wanted[name] != there[name]]
    if not check_mode:
        # What a killed run has put on trial has not been seen to work either.
        previous = {name: there[name] if name in changed else emulation.reverted(there[name]) for name in wanted}
        fallback, check = (wanted, lambda: None) if params["only_unhealthy"] else (previous, lambda: comparison.check(root))
        with kubelet_server.kept_ready(runner, root, when=static_pods.KUBE_APISERVER in changed):
            upgrade_trial.replace_components(wanted, fallback, params["timeout"], root, keep_slow=params["state"] == "absent", check=check)
    return {
        "changed": bool(changed),
        "images": [emulation.image(wanted[name]) for name in changed],
        "diff": [{"prepared": difference(name, there[name], wanted[name])} for name in changed],
    }


def main() -> None:
    """Entry point."""
    module = SilentModule(
        argument_spec={
            "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
            "version": {"type": "str"},
            "only_unhealthy": {"type": "bool", "default": False},
            "timeout": {"type": "int", "default": 300},
        },
        required_if=[("state", "present", ["version"])],
        supports_check_mode=True,
    )
    answer(module, work, Refused, Failed)


if __name__ == "__main__":
    main()
