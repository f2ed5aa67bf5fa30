#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let the components of a control plane run with the files that they read."""

from __future__ import annotations

DOCUMENTATION = r"""
module: static_pods
short_description: Restart control plane components whose files have changed
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Restarts etcd, the API server, the controller manager and the scheduler on this host, in that order, if a file that their flags name changed after they
    started. Examples are a renewed certificate and a policy.
  - Each is terminated and then started by the kubelet. The next follows when it is healthy and serves the certificate from its file. Manifests are not
    changed.
  - While etcd restarts, the kubelet uses the API server of another control plane, if there is one. The kubelet is restarted for that, before and after.
  - The kubelet is also restarted if its CrashLoopBackOff would delay a component.
  - Connections to the components are closed, so move traffic away first.
  - Requires C(become), to signal the processes.
extends_documentation_fragment: quorum.kubeadm.attributes.changes
attributes: {diff_mode: {support: full}}
options:
  keep_quorum:
    description: Restart a member of an etcd with three or more voters only while the others have a quorum. Waits a minute for that, and then fails.
    type: bool
    default: false
    version_added: 0.17.0
  timeout:
    description: How many seconds each component may take to be well again. A longer startup probe or grace period than kubeadm's default adds to that.
    type: int
    default: 300
seealso:
  - module: quorum.kubeadm.kubeadm_certificates
  - module: quorum.kubeadm.node_info
"""

EXAMPLES = r"""
- name: Let the components use their new certificates
  quorum.kubeadm.static_pods:
"""

RETURN = r"""
started:
  description: The components that were restarted, or would be.
  returned: success
  type: list
  elements: str
  sample: [etcd, kube-apiserver]
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.component_restarts import bring_up


def main() -> None:
    """Entry point."""
    arguments = {"timeout": {"type": "int", "default": 300}, "keep_quorum": {"type": "bool", "default": False}}
    module = AnsibleModule(argument_spec=arguments, supports_check_mode=True)
    with failing(module):
        started = bring_up(module.params["timeout"], module.check_mode, run, keep_quorum=module.params["keep_quorum"])
    module.exit_json(changed=bool(started), started=started, diff={"prepared": "".join(f"{one}: restarted\n" for one in started)} if started else {})


if __name__ == "__main__":
    main()
