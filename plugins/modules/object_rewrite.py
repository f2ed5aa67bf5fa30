#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write all objects of some resources anew, so that they are encrypted by the present key."""

from __future__ import annotations

DOCUMENTATION = r"""
module: object_rewrite
short_description: Rewrite all objects of some resources, to encrypt them with the current key
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Reads all objects of each resource, page by page, and writes each back unchanged. The API server stores it according to its current encryption
    configuration.
  - Objects that are modified in the meantime are read and written again. A second run causes no writes to etcd, because the API server skips objects that are
    already stored correctly.
  - Run it on one control plane, after all API servers write with the new key. M(quorum.kubeadm.encryption_in_force) waits for that.
  - Its success does not prove that a key is unused. M(quorum.kubeadm.stored_encryption) checks that.
  - Requires C(become), to read the client certificate.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.changes
  - quorum.kubeadm.internal
options:
  resources:
    description: Plural names, with the group if there is one, such as V(secrets) and V(widgets.example.org).
    type: list
    elements: str
    required: true
  retired:
    description: Those of them that are not to be encrypted any more. It is no error if the cluster does not have them.
    type: list
    elements: str
    default: []
  dry_run:
    description: Only ask the API server whether it would admit each write. This does not wait, and also runs in check mode.
    type: bool
    default: false
    version_added: 0.14.0
  settle:
    description: >-
      Seconds to wait before. A request that began before the API server had the new key may still write by the old one, and lasts as long as the API server's
      C(--request-timeout).
    type: int
    default: 60
  timeout:
    description: Seconds that all of it may take after that.
    type: int
    default: 3600
seealso:
  - module: quorum.kubeadm.encryption_in_force
"""

EXAMPLES = r"""
- name: Encrypt all Secrets by the present key
  quorum.kubeadm.object_rewrite:
    resources: [secrets]
"""

RETURN = r"""
written:
  description: The number of objects by resource.
  returned: success, but not in check mode
  type: dict
  sample: {secrets: 512}
"""

import time
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.object_rewrite import RewriteError, advice, asker, rewrite_all
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import NoControlPlane, read_control_plane

ROOT = Path("/")


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "resources": {"type": "list", "elements": "str", "required": True},
            "retired": {"type": "list", "elements": "str", "default": []},
            "dry_run": {"type": "bool", "default": False},
            "settle": {"type": "int", "default": 60},
            "timeout": {"type": "int", "default": 3600},
        },
        supports_check_mode=True,
    )
    dry_run = module.params["dry_run"]
    if module.check_mode and not dry_run:
        module.exit_json(changed=True)
    try:
        server = read_control_plane(ROOT).api_server
        time.sleep(0 if dry_run else module.params["settle"])
        ask = asker(server, ROOT, Deadline(module.params["timeout"]))
        written = rewrite_all(ask, module.params["resources"], module.params["retired"], dry_run)
    except (RewriteError, NoControlPlane, OSError) as error:
        module.fail_json(msg=f"not all objects {'can be' if dry_run else 'were'} rewritten: {error}{advice(str(error))}")
    module.exit_json(changed=not dry_run, written=written)


if __name__ == "__main__":
    main()
