#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the files that hold the settings of a host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: adoption_info
short_description: Read the files that hold the settings of a host
version_added: 0.4.0
author: Quorum contributors (@quorum)
description:
  - Returns the static pod manifests, the configurations of HAProxy, keepalived, the pod network and the package repositories, and the files that this
    collection has written. M(quorum.kubeadm.cluster_adoption) derives an inventory from them.
  - The files can contain secrets, so Ansible never shows the result. The key of the cluster CA is not read.
  - Requires C(become), to read the files.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.internal
options:
  files:
    description: Further files to return, if they exist.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Read the settings of the host
  quorum.kubeadm.adoption_info:
    files: [/etc/kubernetes/audit/policy.yaml]
  register: settings
"""

RETURN = r"""
files:
  description: The C(content) and C(mode) of each file, by its path. The content is None if the file is not text, or larger than 1 MiB.
  returned: success
  type: dict
  sample: {/etc/hosts: {content: "127.0.0.1 localhost\n", mode: "0644"}}
ca_key:
  description: Whether the host has the key of the cluster CA.
  returned: success
  type: bool
"""

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._state.node_state import certificates_dir
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.settings_files import read_files

ROOT = Path("/")


def main() -> None:
    """Entry point."""
    module = AnsibleModule(argument_spec={"files": {"type": "list", "elements": "str", "default": []}}, supports_check_mode=True)
    try:
        module.exit_json(changed=False, files=read_files(ROOT, module.params["files"]), ca_key=(ROOT / certificates_dir(ROOT) / "ca.key").exists())
    except OSError as error:
        module.fail_json(msg=f"{error.filename} cannot be read: {error.strerror}")


if __name__ == "__main__":
    main()
