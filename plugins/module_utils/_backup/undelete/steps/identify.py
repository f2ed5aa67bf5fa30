# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Resolve the kinds that the user has typed, as kubectl would, and tell which cluster this is."""

from __future__ import annotations

from collections.abc import Sequence

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.snapshot_index import Name
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused, failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import Api, local_transport, path_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.resources import Resource, resources


def resolved(word: str, namespace: str, served: Sequence[Resource]) -> Name:
    """`word` is the name of a namespace, or KIND/NAME."""
    kind, slash, name = word.rpartition("/")
    if not slash:
        return Name("namespaces", "", name)
    found = [one for one in served if one.is_called(kind)]
    if not found:
        raise Refused(f"the cluster has no kind {kind}: see `kubectl api-resources`. If its definition was deleted too, undelete crd/PLURAL.GROUP")
    # kubectl prefers a built-in kind too. The groups of the others have a dot.
    if len(found) > 1 and "." in found[0].group and not found[0].group.endswith(".k8s.io"):
        raise Refused(f"{kind} may be {' or '.join(one.name for one in found)}: write one of these")
    return Name(found[0].name, namespace if found[0].namespaced else "", name)


def main(module: AnsibleModule) -> None:
    with failing(module):
        api, words = Api(local_transport()), module.params["objects"]
        served = resources(api) if any("/" in word for word in words) else []
        wanted = [list(resolved(word, module.params["namespace"], served)) for word in words]
        system = api.get(path_of("v1", "namespaces", name="kube-system")) or {}
    module.exit_json(changed=False, wanted=wanted, cluster=system["metadata"]["uid"])


STEP = ModuleStep(main, {"objects": {"type": "list", "elements": "str", "required": True}, "namespace": {"type": "str", "required": True}}, True)
