#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the files that hold the settings of a host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _adoption_info
short_description: Internal. Read the files that hold the settings of a host
author: Quorum contributors (@quorum)
description:
  - Returns the static pod manifests, the configurations of HAProxy, keepalived, the pod network and the package repositories, and the files that this
    collection has written. C(_export:inventory) derives an inventory from them.
  - The files can contain secrets, so Ansible never shows the result. The key of the cluster CA is not read.
  - Requires C(become), to read the files.
options:
  files:
    description: Further files to return, if they exist.
    type: list
    elements: str
    default: []
  edits:
    description: Also ask the API server of this control plane for edits of the pod network and of Helm releases.
    type: bool
    default: false
"""

EXAMPLES = r"""
# See playbooks/adopt.yml.
"""

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits.applied_edits import without_manifest
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm.release_edits import of_all_releases
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import NoControlPlane, local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import certificates_dir
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.settings_files import read_files

ROOT = Path("/")
SECONDS = 30


def read_edits() -> dict[str, list[str]]:
    found: dict[str, list[str]] = {}
    for subject, read in (("pod network edit", without_manifest), ("Helm edit", of_all_releases)):
        lines = found[subject] = []
        try:
            lines.extend(read(local_kubectl(Deadline(SECONDS))))
        except (KubectlError, NoControlPlane) as error:
            lines.append(f"not all could be read: {error}")
    return found


def main() -> None:
    """Entry point."""
    options = {"files": {"type": "list", "elements": "str", "default": []}, "edits": {"type": "bool", "default": False}}
    module = AnsibleModule(argument_spec=options, supports_check_mode=True)
    try:
        files, edits = read_files(ROOT, module.params["files"]), read_edits() if module.params["edits"] else {}
        module.exit_json(changed=False, files=files, edits=edits, ca_key=(ROOT / certificates_dir(ROOT) / "ca.key").exists())
    except OSError as error:
        module.fail_json(msg=f"{error.filename} cannot be read: {error.strerror}")


if __name__ == "__main__":
    main()
