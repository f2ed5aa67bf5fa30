# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create kubeadm's deleted objects again.

Meanwhile, its requests are exempt from admission rules, as by `recovery_exemptions`. It also removes exemptions that were there before.
"""

from __future__ import annotations

import base64
from contextlib import nullcontext
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, Mapping

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused, failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission import exemptions
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_server import denial
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render import ARGUMENTS, described
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.objects import remedy
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.objects.catalogue import ADMINISTRATORS, KUBEADM_CONFIG, OBJECTS, PROXY_CONFIG


def repair(params: Mapping[str, Any], check_mode: bool, work: Path, root: Path = Path("/")) -> dict[str, Any]:
    """Create what is missing."""
    names, version = params["objects"], params["version"]
    if unknown := sorted(set(names) - {ADMINISTRATORS, *OBJECTS}):
        raise Refused(f"kubeadm does not create {', '.join(unknown)}")
    usual = local_kubectl(Deadline(params["timeout"]), root)
    with remedy.super_admin(usual, version, run, root) if ADMINISTRATORS in names else nullcontext(usual) as kubectl:
        damaged = [name for name in params.get("damaged", ()) if name in names]
        absent = list(dict.fromkeys([*damaged, *remedy.absent(kubectl, names)]))
        if ADMINISTRATORS in names and ADMINISTRATORS not in absent and denial(root):
            advice = "As another administrator, let it bind the group kubeadm:cluster-admins to the ClusterRole cluster-admin, or delete it and run again"
            raise Refused(f"the {ADMINISTRATORS} exists, but gives admin.conf no permissions; that may be intended. {advice}")
        if KUBEADM_CONFIG in absent or PROXY_CONFIG in absent:
            remedy.require_same_endpoint(described(params), root)
        objects = remedy.render(absent, described(params), version, work, run, kubectl, root)
        if params.get("corefile"):
            objects = remedy.with_corefile(objects, base64.b64decode(params["corefile"]).decode())
        kept = [remedy.set_aside(kubectl, name) for name in damaged if not check_mode]
        changed = bool(objects or exemptions.set_condition(kubectl, "", True).changed) if check_mode else remedy.restore(kubectl, objects, root)
    return {"changed": changed, "created": absent, **({"note": f"the damaged objects are in {' and '.join(kept)}"} if kept else {})}


def main(module: AnsibleModule) -> None:
    # Not module.tmpdir: with pipelining that warns of a missing ~/.ansible/tmp.
    with failing(module), TemporaryDirectory() as work:
        module.exit_json(**repair(module.params, module.check_mode, Path(work)))


STEP = ModuleStep(
    main,
    argument_spec={
        **ARGUMENTS,
        "objects": {"type": "list", "elements": "str", "default": []},
        "damaged": {"type": "list", "elements": "str", "default": []},
        "corefile": {"type": "str", "no_log": True},
        "version": {"type": "str", "required": True},
        "timeout": {"type": "float", "default": 300},
    },
    supports_check_mode=True,
)
