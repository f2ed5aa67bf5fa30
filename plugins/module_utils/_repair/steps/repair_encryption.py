# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find, rescue or delete objects in etcd whose encryption key is gone.

Runs on a control plane, and reaches etcd with the endpoints and the certificate of its API server, which need not be ready.
It decrypts nothing, and returns no value.
"""

from __future__ import annotations

import base64
import json
from pathlib import Path
from typing import Any, Callable, Mapping

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption import encryption_keys, stored_objects
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import FILE
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd import EtcdError
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import NotUp
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair import lost_keys

ROOT = Path("/")


def _secrets(params: Mapping[str, Any]) -> dict[str, str]:
    """The archive's come last, since it is named for a key that the inventory lacks or has wrong."""
    kept = encryption_keys.united(base64.b64decode(offer).decode() for offer in params["keyrings"])
    secrets = {name: secret for (name, _mark), secret in kept.items()}
    secrets |= {str(key["name"]): str(key["secret"]) for key in json.loads(base64.b64decode(params["secrets"]))} if params["secrets"] else {}
    if params["offer"]:
        offer = json.loads(base64.b64decode(params["offer"]))
        if offer["problem"]:
            raise Refused(f"{offer['host']} cannot provide the key: {offer['problem']}")
        secrets.update({name: secret for (name, _mark), secret in encryption_keys.among(offer["copies"]).items()})
    return secrets


def counted(warn: Callable[[str], None], root: Path = ROOT) -> list[lost_keys.Group]:
    """An etcd that cannot be read must not keep the other causes from being found."""
    try:
        return lost_keys.survey(*stored_objects.read_objects(root))
    except (EtcdError, OSError) as error:
        warn(f"it is not known whether all objects in etcd can be decrypted: {error}")
        return []


def work(params: Mapping[str, Any], check_mode: bool, runner: Runner, root: Path = ROOT) -> dict[str, Any]:
    """Reach one of the other states."""
    state, groups = params["state"], params["groups"]
    if state == "unreadable":
        lost_keys.require_unreadable(groups, root)
        return {"changed": False}
    if check_mode:
        return {"changed": True}
    if state == "readable":
        then = "Run `ansible-playbook quorum.kubeadm.rotate_encryption_key`"
        note = f"{FILE} has {', '.join(sorted({group['name'] for group in groups}))} again. {then}"
        return {"changed": True, "note": note} if lost_keys.add_keys(groups, _secrets(params), runner, root) else {"changed": False}
    count, copy = lost_keys.delete(groups, root)
    return {"changed": True, "note": f"objects deleted from etcd: {count}. Their encrypted values are in {copy}"} if count else {"changed": False}


def main(module: AnsibleModule) -> None:
    if module.params["state"] == "counted":
        module.exit_json(changed=False, groups=counted(module.warn))
    answer(module, work, Refused, NotUp, EtcdError)


STEP = ModuleStep(
    main,
    argument_spec={
        "state": {"type": "str", "choices": ["counted", "readable", "unreadable", "deleted"], "required": True},
        "groups": {"type": "list", "elements": "dict", "default": []},
        "secrets": {"type": "str", "no_log": True},
        "keyrings": {"type": "list", "elements": "str", "default": [], "no_log": True},
        "offer": {"type": "str", "no_log": True},
    },
    supports_check_mode=True,
)
