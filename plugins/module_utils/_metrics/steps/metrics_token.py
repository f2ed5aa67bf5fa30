# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Have the token of Prometheus issued again if another key signs tokens now, as after a rotation."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.key_pairs import decoded
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import RESTART, Kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.credentials import claims

# Of the ServiceAccount and its Secret in roles/metrics/files/access.yml.
NAME, NAMESPACE = "quorum-metrics", "--namespace=kube-system"


def renew(kubectl: Kubectl) -> bool:
    """Return whether the token was deleted. The controller manager then writes a new one, and the old one is invalid at once."""
    stored = decoded(kubectl(NAMESPACE, "get", "secret", NAME, "--output=jsonpath={.data.token}"))
    # During a rotation several keys are valid, and only a new token tells which of them signs.
    if not stored or claims(stored, 0).get("kid") == claims(kubectl(NAMESPACE, "create", "token", NAME, "--duration=10m"), 0).get("kid"):
        return False
    kubectl(NAMESPACE, "patch", "secret", NAME, "--type=merge", '--patch={"data": {"token": null}}')
    return True


def main(module: AnsibleModule) -> None:
    with failing(module):
        changed = not module.check_mode and renew(Kubectl("/etc/kubernetes/admin.conf", Deadline(RESTART)))
    module.exit_json(changed=changed)


STEP = ModuleStep(main, argument_spec={}, supports_check_mode=True)
