# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wait until kube-proxy and CoreDNS run.

Waits until the pods of kube-proxy and CoreDNS on the given nodes are ready and have run for ten seconds. Otherwise fails with each pod, its node and the last
lines of its log.
An add-on that is not installed is not an error. Neither is a pod that cannot be scheduled, except with `needs_dns`.
"""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.addons import DNS, Scope, report, scheduled_pods, wait
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_wait import pod_troubles
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubernetesObject
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.registries import with_advice


def unscheduled_dns(kubectl: Kubectl) -> list[KubernetesObject]:
    """The pods of CoreDNS that wait for a node, if none has one."""
    pods = kubectl.within().objects("get", "pods", "--namespace=kube-system", f"--selector=k8s-app={DNS}")
    return [] if scheduled_pods(pods) else [pod for pod in pods if not pod["spec"].get("nodeName")]


def main(module: AnsibleModule) -> None:
    """Wait, and report."""
    given = module.params
    kubectl = Kubectl(given["kubeconfig"], Deadline(given["timeout"]))
    with failing(module, pods=[]):
        unready = [] if module.check_mode else wait(kubectl, Scope(given["nodes"], given["pod_network"], given["new_nodes"]))
        unscheduled = unscheduled_dns(kubectl) if given["pod_network"] and not (module.check_mode or unready) else []
    if unscheduled and given["needs_dns"]:
        advice = "Remove the taint or free the resources that the scheduler names, and run this again."
        lines = ["The cluster has no DNS, because no node takes CoreDNS:", *pod_troubles(unscheduled), advice]
        module.fail_json(msg="\n  ".join(lines), pods=[pod["metadata"]["name"] for pod in unscheduled])
    if unready:
        module.fail_json(msg=with_advice(report(kubectl, unready)), pods=[pod["metadata"]["name"] for pod in unready])
    module.exit_json(changed=False, pods=[], dns_unscheduled=bool(unscheduled))


STEP = ModuleStep(
    main,
    argument_spec={
        "nodes": {"type": "list", "elements": "str", "required": True},
        "pod_network": {"type": "bool", "default": True},
        "new_nodes": {"type": "bool", "default": False},
        "needs_dns": {"type": "bool", "default": False},
        "kubeconfig": {"type": "path", "default": "/etc/kubernetes/admin.conf"},
        "timeout": {"type": "float", "default": 300},
    },
    supports_check_mode=True,
)
