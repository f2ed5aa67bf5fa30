# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read which images a cluster's workloads use."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.containers import containers_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubernetesObject

# Not ReplicaSets: a Deployment keeps those of its earlier images.
PATHS = ("/api/v1/pods", "/apis/apps/v1/daemonsets", "/apis/apps/v1/deployments", "/apis/apps/v1/statefulsets", "/apis/batch/v1/cronjobs")
SECONDS = 120


def may_start(one: KubernetesObject) -> bool:
    """Tell whether containers may still be started from an object. A DaemonSet's next pod has the images of its template."""
    of_daemon_set = any(owner["kind"] == "DaemonSet" for owner in one["metadata"].get("ownerReferences", []))
    return not (of_daemon_set or "deletionTimestamp" in one["metadata"] or one.get("status", {}).get("phase") in ("Succeeded", "Failed"))


def read(kubectl: Kubectl) -> dict[str, list[str]]:
    """Return the module's results."""
    images = {container["image"] for path in PATHS for one in kubectl.pages(path) if may_start(one) for container in containers_of(one["spec"])}
    kubelets = {node["status"]["nodeInfo"]["kubeletVersion"].removeprefix("v") for node in kubectl.pages("/api/v1/nodes")}
    return {"images": sorted(images), "kubelets": sorted(kubelets)}


def main(module: AnsibleModule) -> None:
    with failing(module):
        module.exit_json(changed=False, **read(Kubectl("/etc/kubernetes/admin.conf", Deadline(SECONDS))))


STEP = ModuleStep(main, argument_spec={}, supports_check_mode=True)
