#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Make nodes and pods work with the CAs and keys of a restored cluster."""

from __future__ import annotations

DOCUMENTATION = r"""
module: restored_trust
short_description: Make nodes and pods work with the CAs and keys of a restored cluster
version_added: 0.19.0
author: Quorum contributors (@quorum)
description:
  - Changes something only if an authority was rotated between the snapshot and the restore, or a rotation was under way at either time.
  - Does nothing in check mode, in which there is no restored control plane.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.changes
  - quorum.kubeadm.internal
options:
  step:
    description:
      - V(read), on the restored control plane, returns RV(trust) when pods get its CA.
      - V(issue), there too, returns RV(client).
      - V(follow) gives a node the CA, restarts the pods that hold another CA or token, and ends a rotation. It changes nothing if it lacks O(client).
      - V(distrust), on the restored control plane, removes retired CAs from the ConfigMap C(extension-apiserver-authentication).
      - V(record) gives a control plane the list of retired CAs, and updates copies of its former C(admin.conf).
    type: str
    choices: [read, issue, follow, distrust, record]
    required: true
  known:
    description: The certificates of all CAs that the cluster has had, PEM, for V(read).
    type: str
    default: ""
  trust:
    description: What V(read) has returned.
    type: dict
  name:
    description: The name of the Node, for V(issue).
    type: str
  cluster_configuration:
    description: Fields of kubeadm's ClusterConfiguration, for V(issue).
    type: dict
    default: {}
  client:
    description: What V(issue) has returned, for a node that needs it.
    type: str
"""

EXAMPLES = r"""
- name: Read what the restored control plane trusts
  quorum.kubeadm.restored_trust:
    step: read
  register: restored
"""

RETURN = r"""
trust:
  description: The cluster's C(ca), the C(retired) ones, the C(key_ids) of valid tokens, and whether etcd had C(stale_data) of another CA.
  returned: with O(step=read)
  type: dict
client:
  description: A kubelet's client certificate and its key, PEM. It is secret.
  returned: with O(step=issue)
  type: str
needs_certificate:
  description: True if the step has to be repeated with O(client).
  returned: with O(step=follow)
  type: bool
restarted:
  description: The number of pods that restart.
  returned: with O(step=follow)
  type: int
"""

from functools import partial
from pathlib import Path
from typing import Any, Callable, Mapping

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import restored_trust
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import SilentModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import NoControlPlane, local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import RESTART, KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import NotUp

ROOT = Path("/")


def work(params: Mapping[str, Any], check_mode: bool, runner: Runner, warn: Callable[[str], None], root: Path = ROOT) -> dict[str, Any]:
    """Do one step."""
    step, trust = params["step"], params["trust"]
    if check_mode:
        return {"changed": False}
    if step == "read":
        trust = restored_trust.read(params["known"], root)
        if trust["stale_data"]:
            warn(
                "The snapshot was taken before a CA rotation ended. If the API server rejects tokens or kubeconfigs that are stored in Secrets, "
                "create them again."
            )
            if lacking := restored_trust.wait_published(trust["ca"], local_kubectl(Deadline(RESTART), root)):
                warn(f"kube-root-ca.crt lacks the cluster's CA in {', '.join(lacking)}: see the controller manager's log, and then restart the pods there.")
        return {"changed": False, "trust": trust}
    if step == "issue":
        return {"changed": False, "client": restored_trust.issue(params["name"], params["cluster_configuration"], runner, root)}
    if step == "distrust":
        return {"changed": restored_trust.distrust(trust, local_kubectl(Deadline(RESTART), root), root)}
    if step == "record":
        return {"changed": restored_trust.record(trust, root)}
    if not params["client"] and restored_trust.needs_certificate(trust, root):
        return {"changed": False, "needs_certificate": True, "restarted": 0}
    done = restored_trust.follow(trust, params["client"], runner, root)
    if done["restarted"]:
        warn(
            "Pods were restarted because their CA or token did not match the restored keys. If the restore has undone a rotation, "
            "repeat it with `ansible-playbook quorum.kubeadm.rotate_ca -e rotate=all`."
        )
    return {**done, "needs_certificate": False}


def main() -> None:
    """Entry point."""
    module = SilentModule(
        argument_spec={
            "step": {"type": "str", "choices": ["read", "issue", "follow", "distrust", "record"], "required": True},
            "known": {"type": "str", "default": ""},
            "trust": {"type": "dict"},
            "name": {"type": "str"},
            "cluster_configuration": {"type": "dict", "default": {}},
            "client": {"type": "str", "no_log": True},
        },
        required_if=[("step", "issue", ["name"]), *(("step", step, ["trust"]) for step in ("follow", "distrust", "record"))],
        supports_check_mode=True,
    )
    answer(module, partial(work, warn=module.warn), KubectlError, NoControlPlane, NotUp, Refused)


if __name__ == "__main__":
    main()
