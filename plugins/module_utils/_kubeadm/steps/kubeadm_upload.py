# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Update kubeadm's ConfigMaps and addons in a running cluster.

If kube-proxy's pods are older than its configuration, restarts them one node at a time. Each new pod must run for five seconds before the next is replaced. If
no further pod is ready within `timeout`, kube-proxy's old settings are restored and nothing else is written.
Uses the Kubernetes version of the node's kubeadm, regardless of the documents.
"""

from __future__ import annotations

import json
from contextlib import nullcontext
from pathlib import Path
from typing import Any, Mapping, TypedDict

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons import daemon_rollout
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits import addon_edits
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits.kubeadm_objects import STEADY
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner, run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Failed
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube import cluster_wait
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import NoControlPlane, local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError, KubernetesObject, Reference
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render import ADDONS, ARGUMENTS, described, documents, own_version
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import KubeadmError, kubeadm

ROOT = Path("/")
KUBE_PROXY = "kube-proxy"
PHASES = {
    "kubeadm-config": ("upload-config", "kubeadm"),
    "kubelet-config": ("upload-config", "kubelet"),
    KUBE_PROXY: ("addon", "kube-proxy"),
    "coredns": ("addon", "coredns"),
}
IN_KUBE_SYSTEM = ("--namespace", "kube-system")
DAEMON_SET = Reference("DaemonSet", "kube-system", KUBE_PROXY)


class Outcome(TypedDict):
    """What the module returns."""

    changed: bool
    restarted: bool
    diff: list[dict[str, str]]


def kept(kubectl: Kubectl) -> dict[str, str]:
    """Return what the cluster keeps: the data of the ConfigMaps, and the specifications of the addons, as text by their names."""
    objects = kubectl.objects(*IN_KUBE_SYSTEM, "get", "configmaps/kubeadm-config", "configmaps/kubelet-config", "--ignore-not-found")
    objects += kubectl.objects(*IN_KUBE_SYSTEM, "get", "configmaps/kube-proxy", "daemonsets/kube-proxy", "deployments/coredns", "--ignore-not-found")
    return {
        f"{one['kind']} {one['metadata']['name']}": (
            "".join(one["data"].values()) if "data" in one else json.dumps(one.get("spec"), indent=2, sort_keys=True) + "\n"
        )
        for one in objects
    }


def is_stale(configuration: KubernetesObject, pods: list[KubernetesObject]) -> bool:
    """Tell whether a pod began before its configuration was last written."""
    # RFC 3339 in UTC, which sorts as text.
    written = max((entry.get("time", "") for entry in configuration["metadata"].get("managedFields", [])), default="")
    return any(pod.get("status", {}).get("startTime", written) < written for pod in pods if not pod.get("metadata", {}).get("deletionTimestamp"))


def has_stale_pods(kubectl: Kubectl) -> bool:
    """Tell whether kube-proxy runs with an older configuration on some node."""
    configuration = kubectl.objects(*IN_KUBE_SYSTEM, "get", "configmap", KUBE_PROXY, "--ignore-not-found", "--show-managed-fields")
    return bool(configuration) and is_stale(configuration[0], kubectl.objects(*IN_KUBE_SYSTEM, "get", "pods", "--selector", "k8s-app=kube-proxy"))


def why_stalled(kubectl: Kubectl, down: int = 0) -> str:
    """Wait for kube-proxy's rollout as long as it reaches further nodes, and return why it does not; nothing when it has ended."""
    kubectl.deadline.renew()
    missing = daemon_rollout.wait(kubectl, DAEMON_SET, down) if down else cluster_wait.wait(kubectl, [DAEMON_SET])
    kubectl.deadline.renew()
    return cluster_wait.report(cluster_wait.explain(kubectl, missing), kubectl.deadline.seconds) if missing else ""


def roll_out(kubectl: Kubectl, restart: bool, old: list[KubernetesObject]) -> None:
    """Let kube-proxy take its settings on one node after the other; raise Failed where it does not run with them.

    restart: also where its DaemonSet is the same. old: its ConfigMap and its DaemonSet before this run wrote them, if it did.
    """
    down = daemon_rollout.nodes_down(kubectl.objects(*IN_KUBE_SYSTEM, "get", "pods", "--selector", "k8s-app=kube-proxy"), kubectl.objects("get", "nodes"))
    if not any(one["spec"].get("minReadySeconds") for one in kubectl.objects("get", *DAEMON_SET.arguments)):
        kubectl("patch", *DAEMON_SET.arguments, "--type=merge", "--patch", json.dumps({"spec": {"minReadySeconds": STEADY}}))
    if restart:
        kubectl("rollout", "restart", *DAEMON_SET.arguments)
    with daemon_rollout.passing_over(kubectl, DAEMON_SET, down):
        why = why_stalled(kubectl, down)
    if not why:
        return
    if not old:
        raise Failed(f"{why}\nAn earlier run has written these settings of kube-proxy: correct cluster_kube_proxy_config, and run again.", restored=False)
    for one in old:
        path, value = ("/data", one["data"]) if "data" in one else ("/spec/template", one["spec"]["template"])
        patch = json.dumps([{"op": "replace", "path": path, "value": value}])
        # Under kubectl's own name, the fields would count as the owner's edits from now on.
        kubectl(*IN_KUBE_SYSTEM, "patch", one["kind"], KUBE_PROXY, "--type=json", "--field-manager=kubeadm", "--patch", patch)
    with daemon_rollout.passing_over(kubectl, DAEMON_SET, down):
        trouble = why_stalled(kubectl, down)
    came_of_it = f"but it does not run with them either. {trouble}" if trouble else "and it runs with them on every node."
    raise Failed(f"{why}\nThe old settings of kube-proxy are back, {came_of_it}", restored=not trouble)


def write(part: str, version: str, params: Mapping[str, Any], runner: Runner, kubectl: Kubectl) -> None:
    """Run kubeadm's phase for one part."""
    given = (params["init_configuration"].get("patches") or {}).get("directory")
    with addon_edits.keeping([part], given, runner, kubectl, ROOT) if part in ADDONS else nullcontext(given) as patches:
        kubeadm(runner, ["init", "phase", *PHASES[part]], documents(described(params), version, patches))


def upload(params: Mapping[str, Any], check_mode: bool, runner: Runner, kubectl: Kubectl) -> Outcome:
    """Write what is to be written."""
    parts = [part for part in PHASES if part in params["parts"]]
    if check_mode:
        stale = has_stale_pods(kubectl)
        return Outcome(changed=bool(parts) or stale, restarted=stale, diff=[{"prepared": f"{part} would be written\n"} for part in parts])
    resumed = addon_edits.put_back(kubectl, ROOT)
    before = kept(kubectl) if parts else {}
    old = kubectl.objects(*IN_KUBE_SYSTEM, "get", "configmaps/kube-proxy", "daemonsets/kube-proxy", "--ignore-not-found") if KUBE_PROXY in parts else []
    version = own_version(runner) if parts else ""
    # First, since it may fail: the cluster then keeps all of its old documents.
    if KUBE_PROXY in parts:
        write(KUBE_PROXY, version, params, runner, kubectl)
    stale = has_stale_pods(kubectl)
    if stale or old:
        roll_out(kubectl, stale, old)
    for part in (one for one in parts if one != KUBE_PROXY):
        write(part, version, params, runner, kubectl)
    after = kept(kubectl) if parts else {}
    changed = [name for name, text in after.items() if text != before.get(name)]
    return Outcome(
        changed=bool(changed) or stale or resumed,
        restarted=stale,
        diff=[{"before_header": name, "after_header": name, "before": before.get(name, ""), "after": after[name]} for name in changed],
    )


def main(module: AnsibleModule) -> None:
    try:
        module.exit_json(**upload(module.params, module.check_mode, run, local_kubectl(Deadline(module.params["timeout"]))))
    except (Failed, KubeadmError) as error:
        module.fail_json(msg=str(error), **error.returned)
    except (KubectlError, NoControlPlane, OSError) as error:
        module.fail_json(msg=str(error))


STEP = ModuleStep(
    main,
    argument_spec={
        **ARGUMENTS,
        "parts": {"type": "list", "elements": "str", "choices": list(PHASES), "default": []},
        "timeout": {"type": "float", "default": 300},
    },
    supports_check_mode=True,
)
