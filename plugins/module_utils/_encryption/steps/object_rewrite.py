# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rewrite all objects of some resources, to encrypt them with the current key.

Objects that are modified in the meantime are read and written again. A second run causes no writes to etcd, because the API server skips objects that are
already stored correctly.
Run it on one control plane, after all API servers write with the new key. `encryption_in_force` waits for that.
Its success does not prove that a key is unused. `stored_encryption` checks that.
"""

from __future__ import annotations

import time
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.object_rewrite import RewriteError, advice, asker, rewrite_all
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import NoControlPlane, read_control_plane

ROOT = Path("/")


def main(module: AnsibleModule) -> None:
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


STEP = ModuleStep(
    main,
    argument_spec={
        "resources": {"type": "list", "elements": "str", "required": True},
        "retired": {"type": "list", "elements": "str", "default": []},
        "dry_run": {"type": "bool", "default": False},
        "settle": {"type": "int", "default": 60},
        "timeout": {"type": "int", "default": 3600},
    },
    supports_check_mode=True,
)
