#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generate, pass on and write the keys of encryption at rest."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _encryption_keys
short_description: Internal. Generate, pass on and write the keys of encryption at rest
author: Quorum contributors (@quorum)
description: >-
  Runs on a control plane. Every key that its API server has had stays in C(/etc/kubernetes/api-server/encryption-keys.json), for earlier snapshots. So do those
  of C(secrets), but for a first one that is yet to replace another key.
options:
  state:
    description:
      - V(offered) returns C(offer), which is secret. It first generates the keys of C(layout) that have the mark V(new), once for each name.
      - V(written) writes the API server's EncryptionConfiguration.
    type: str
    choices: [offered, written]
    required: true
  layout:
    description: The providers of each resource without their secrets, from C(_plan:make).
    type: dict
    default: {}
  offers:
    description: C(offer) of other control planes.
    type: list
    elements: str
    default: []
  secrets:
    description: The inventory's keys, as a JSON list of names and secrets in base64.
    type: str
"""

EXAMPLES = r"""
# See playbooks/tasks/nodes/encryption.yml.
"""

import base64
import json
from pathlib import Path
from typing import Any, Mapping

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.restored_node import STAGED_KEYS
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_if_readable
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption import encryption_keys
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import by_mark, secrets_in
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import SilentModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import answer

ROOT = Path("/")


def work(params: Mapping[str, Any], check_mode: bool, _runner: Runner, root: Path = ROOT) -> dict[str, Any]:
    """`answer` holds a lock, so control planes that ask at the same time get the same new key."""
    if params["state"] == "offered":
        changed = not check_mode and encryption_keys.generate(params["layout"], root)
        secrets = {**secrets_in(text_if_readable(root / STAGED_KEYS[1:])), **encryption_keys.held(root)}
        return {"changed": changed, "offer": base64.b64encode(encryption_keys.keyring(secrets).encode()).decode()}
    offered = encryption_keys.united(base64.b64decode(offer).decode() for offer in params["offers"])
    given = by_mark(json.loads(base64.b64decode(params["secrets"])) if params["secrets"] else [])
    return {"changed": encryption_keys.write(params["layout"], offered, given, root, check_mode)}


def main() -> None:
    """Entry point."""
    module = SilentModule(
        argument_spec={
            "state": {"type": "str", "choices": ["offered", "written"], "required": True},
            "layout": {"type": "dict", "default": {}},
            "offers": {"type": "list", "elements": "str", "default": [], "no_log": True},
            "secrets": {"type": "str", "no_log": True},
        },
        supports_check_mode=True,
    )
    answer(module, work, Refused)


if __name__ == "__main__":
    main()
