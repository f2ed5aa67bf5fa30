#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check in etcd that every object can be read with the keys that an API server is about to get."""

from __future__ import annotations

DOCUMENTATION = r"""
module: stored_encryption
short_description: Check in etcd that no object needs an encryption key that is about to be removed
version_added: 0.14.0
author: Quorum contributors (@quorum)
description:
  - Reads all objects from etcd, with the endpoints, prefix and certificate of this host's API server. It decrypts nothing, and returns no value.
  - Fails if an object could not be read with the new providers, and if etcd cannot be read.
  - Requires C(become), to read the certificate.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
options:
  layout:
    description: The new providers of each resource, without their secrets, as M(quorum.kubeadm.node_info) returns them. Empty for no encryption.
    type: dict
    default: {}
  file:
    description: An EncryptionConfiguration on the host that has the new providers, in place of O(layout).
    type: path
"""

EXAMPLES = r"""
- name: Check that encryption can be turned off
  quorum.kubeadm.stored_encryption:
    layout: {}
"""

RETURN = r"""
objects:
  description: The number of objects that were examined.
  returned: success
  type: int
prefix:
  description: What their keys begin with.
  returned: success
  type: str
"""

from pathlib import Path
from typing import Any, Callable, Mapping

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused, failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption import stored_objects
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import FILE, layout_in, read, with_marks
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd import EtcdError

SHOWN = 10
RECOVERY = "Run `ansible-playbook quorum.kubeadm.repair`, which gives the key back or deletes the objects"


def _named(found: Mapping[str, list[str]]) -> str:
    return "; ".join(f"{name}: {', '.join(keys[:SHOWN])}" + (f" and {len(keys) - SHOWN} more" if len(keys) > SHOWN else "") for name, keys in found.items())


def check(params: Mapping[str, Any], warn: Callable[[str], None], root: Path = Path("/")) -> int:
    """Return the number of objects, or raise Refused."""
    there = read(root)
    before = (there["layout"] if there["flag"] == FILE else there.get("own_layout")) or {}
    after = layout_in((root / params["file"].lstrip("/")).read_text(encoding="utf-8")) if params["file"] else with_marks(params["layout"], before)
    try:
        found = stored_objects.examine(*stored_objects.read_objects(root), before, after)
    except (EtcdError, OSError) as error:
        raise Refused(f"no key was removed, since etcd does not show which ones its objects need: {error}. Check etcd's health, and run again") from None
    if there["flag"] and not before:
        # Its present file is not understood, and may well have these keys.
        found = found._replace(needed={**found.needed, **found.unreadable}, unreadable={})
    if found.unknown:
        warn(f"etcd has objects of other resources that are encrypted with {_named(found.unknown)}. This API server cannot read them")
    if found.unreadable:
        raise Refused(f"the API server lacks the key of objects that etcd stores with {_named(found.unreadable)}. Do not restart it. {RECOVERY}")
    if found.needed:
        advice = (
            "Run quorum.kubeadm.rotate_encryption_key again. If the API does not list an object, first install its "
            "CustomResourceDefinition again, or delete its key from etcd (docs/operations/etcd.md#run-etcdctl)"
            if there["flag"] == FILE
            else "Keep that provider in the file, after the one that is to write, until `kubectl get RESOURCE -A -o json | kubectl replace -f -` has succeeded"
        )
        raise Refused(f"no key was removed, since objects would become unreadable that etcd stores with {_named(found.needed)}. {advice}")
    return found.read


def main() -> None:
    """Entry point."""
    module = AnsibleModule(argument_spec={"layout": {"type": "dict", "default": {}}, "file": {"type": "path"}}, supports_check_mode=True)
    with failing(module):
        objects = check(module.params, module.warn)
    module.exit_json(changed=False, objects=objects, prefix=stored_objects.prefix_of(Path("/")))


if __name__ == "__main__":
    main()
