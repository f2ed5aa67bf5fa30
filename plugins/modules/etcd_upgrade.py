#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the etcd member of a control plane from another image."""

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_upgrade
short_description: Run a control plane's etcd member from another image
version_added: 0.3.0
author: Quorum contributors (@quorum)
description:
  - Replaces the image in the manifest of etcd's static pod, and waits until the new member is ready. Nothing else in the manifest changes, so use it only
    for another patch release of the same minor version.
  - If the new member does not become ready, the module restores the old manifest.
  - The ConfigMap C(kubeadm-config) is not changed. The next C(kubeadm upgrade) writes the manifest again, with its own image if that is newer.
  - While etcd restarts, the kubelet uses the API server of another control plane, if there is one. The kubelet is restarted for that, before and after.
  - Run it on one control plane at a time, inside the role R(quorum.kubeadm.node_maintenance,ansible_collections.quorum.kubeadm.node_maintenance_role).
extends_documentation_fragment: quorum.kubeadm.attributes.changes
attributes: {diff_mode: {support: full}}
options:
  image:
    description: The image, with its tag. The node has it, or can pull it.
    type: str
    required: true
  timeout:
    description:
      - Seconds until the member must be ready. The old one gets as long when it is restored.
      - A longer startup probe or grace period than kubeadm's default adds to that.
    type: int
    default: 300
seealso:
  - module: quorum.kubeadm.kubeadm_upgrade
"""

EXAMPLES = r"""
- name: Raise etcd to the release that etcd 3.7 requires
  quorum.kubeadm.etcd_upgrade:
    image: registry.k8s.io/etcd:3.6.11-0
"""

RETURN = r"""
restored:
  description: Whether the member runs from its old image again.
  returned: when the new member did not become ready
  type: bool
"""

import re
from pathlib import Path
from typing import Any, Mapping

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Failed, Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import last_check
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import kubelet_server, old_manifests, static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import MANIFESTS, image
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import ETCD, NotUp

ROOT = Path("/")


def run_from(manifest: str, timeout: float, root: Path, gone: list[int]) -> None:
    """Write etcd's manifest, and wait for a member that is none of these processes."""
    old_manifests.replace_manifest(root, ETCD, manifest)
    static_pods.wait_up(ETCD, gone, timeout, root)


def upgrade(params: Mapping[str, Any], check_mode: bool, runner: Runner, root: Path = ROOT) -> dict[str, Any]:
    """Give the member the image; raise Failed with the old manifest back."""
    old = old_manifests.read_manifests(root).get(ETCD, "")
    there, wanted, timeout = image(old), params["image"], params["timeout"]
    if there is None:
        raise Refused(f"this host runs no etcd member of kubeadm's: {root / MANIFESTS / 'etcd.yaml'} names no image")
    changed = there != wanted
    if not check_mode:
        # Also where nothing changes: a run that was killed may have left the kubelet with another API server, and the member starting.
        with kubelet_server.elsewhere(runner, root, when=changed):
            if changed:
                last_check.wait_until_spare(root)
                replace(old, re.sub(rf"(?<=[\s\"']){re.escape(there)}(?=[\s\"']|$)", wanted, old), timeout, root)
            else:
                static_pods.wait_up(ETCD, [], timeout, root)
    return {"changed": changed, "diff": {"before": f"etcd: {there}\n", "after": f"etcd: {wanted}\n"}}


def replace(old: str, new: str, timeout: float, root: Path) -> None:
    """Run the member from the new manifest, or else from the old one again."""
    before = static_pods.pids(ETCD, root)
    try:
        run_from(new, timeout, root, before)
    except NotUp as error:
        try:
            # The old process may never have been stopped.
            run_from(old, timeout, root, [process.pid for process in static_pods.processes(ETCD, root) if process.pid not in before])
        except NotUp as again:
            raise Failed(f"{error}\nThe manifest names {image(old)} again, but the member is not ready with it either: {again}", False) from None
        raise Failed(f"{error}\nThe member runs from {image(old)} again.", True) from None


def main() -> None:
    """Entry point."""
    module = AnsibleModule(argument_spec={"image": {"type": "str", "required": True}, "timeout": {"type": "int", "default": 300}}, supports_check_mode=True)
    answer(module, upgrade, NotUp, Refused, Failed)


if __name__ == "__main__":
    main()
