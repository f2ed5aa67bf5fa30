#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Manage Helm releases from a control plane."""

from __future__ import annotations

DOCUMENTATION = r"""
module: helm_releases
short_description: Install, upgrade and uninstall Helm releases
version_added: 0.11.0
author: Quorum contributors (@quorum)
description:
  - Runs Helm as root on a control plane. A release whose chart, version and values are as described is left alone, and needs neither Helm nor its repository.
  - All charts are fetched and validated before the first release is changed. A failed upgrade is rolled back. CRDs are upgraded, and never rolled back.
  - Diffs and errors hide the data of Secrets, C(secret_values), and values with names such as C(password).
extends_documentation_fragment: quorum.kubeadm.attributes.changes
options:
  releases:
    description: The releases, in order. Each has the keys of an item of C(cluster_charts).
    type: list
    elements: dict
    required: true
  stage:
    description: V(inspect) only compares. V(check) also fetches and validates charts, and prints what would change. V(apply) makes the changes.
    type: str
    choices: [inspect, check, apply]
    default: apply
  kubernetes_version:
    description: The version of Kubernetes for which charts are validated.
    type: str
    required: true
  cluster_exists:
    description: Set to V(false) to check charts on a host that is not a control plane yet.
    type: bool
    default: true
  bundle:
    description:
      - A bundle on the controller, with C(bin/helm) and charts in C(charts/).
      - If it has a C(contents.json), the charts of repositories come from it too, and the stage V(check) refuses a release whose images it lacks.
    type: str
    default: ""
  registries:
    description: The registries that the nodes reach. With such a bundle and without a proxy, only their images may have C(imagePullPolicy) V(Always).
    type: list
    elements: str
    default: []
    version_added: 0.17.0
  helm_version:
    description: The version of Helm to download if there is no O(bundle).
    type: str
    default: 4.3.2
  helm_url:
    description: Where the host downloads it.
    type: str
    default: https://get.helm.sh
  proxy:
    description: The variables C(http_proxy), C(https_proxy) and C(no_proxy) for downloads.
    type: dict
    default: {}
  discard_edits:
    description: Upgrade a release even if that undoes what someone has changed with C(kubectl) or C(helm upgrade).
    type: bool
    default: false
    version_added: 0.14.0
  _request:
    description: Set by the action plugin.
    type: str
"""

EXAMPLES = r"""
- name: Install metrics-server
  quorum.kubeadm.helm_releases:
    kubernetes_version: 1.37.2
    releases:
      - name: metrics-server
        namespace: kube-system
        chart: metrics-server
        repository: https://kubernetes-sigs.github.io/metrics-server
        version: 3.13.0
"""

RETURN = r"""
releases:
  description:
    - Each release with its C(name) and C(namespace), and the C(status), C(version) and C(unready) workloads that it had before.
    - C(action) is V(none), V(install), V(upgrade) or V(uninstall). C(reason) describes it, C(done) says whether it was done, and C(problem) why not.
    - C(edits) lists what someone has changed in the cluster, and an upgrade would undo.
  returned: success
  type: list
  elements: dict
"""

import json
from collections.abc import Mapping, Sequence
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm import program, reconcile
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm.client import Helm
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm.options import OPTIONS
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm.releases import Wanted
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import NoControlPlane, local_kubectl, read_control_plane
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import RESTART, Kubectl, KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ADMIN_KUBECONFIG


def work(module: AnsibleModule, request: Mapping[str, Any], releases: Sequence[reconcile.Release], kubectl: Kubectl | None) -> None:
    """Do what takes Helm."""
    source, kubernetes = program.Source(**request["helm"]), module.params["kubernetes_version"]
    applies = module.params["stage"] == "apply" and not module.check_mode
    is_installed = program.is_installed(source)
    if source.sha256 and not source.staged and not is_installed:
        module.exit_json(changed=False, needs_helm=True)
    cluster = {"KUBECONFIG": f"/{ADMIN_KUBECONFIG}", "HELM_KUBEAPISERVER": read_control_plane().api_server.url} if kubectl else {}
    # Credentials stay in memory. A program cannot: /run and the temporary directories are often mounted noexec.
    with TemporaryDirectory(prefix="helm-", dir="/run") as home, TemporaryDirectory(prefix=".helm-", dir="/usr/local") as temporary:
        path = program.INSTALLED if is_installed or applies else Path(temporary, "helm")
        if not is_installed:
            program.provide(source, request["proxy"], path)
        helm, changing = Helm(path, Path(home), cluster, request["proxy"]), [one for one in releases if one.action != "none"]
        reconcile.check(changing, helm, kubernetes, kubectl is not None)
        if kubectl:
            reconcile.check_edits(changing, kubectl, module.params["discard_edits"])
        if applies and kubectl and not any(one.problem for one in releases):
            reconcile.apply(changing, helm, kubectl, kubernetes)


def main() -> None:
    """Entry point."""
    # As one text: with no_log on the releases themselves, Ansible would also hide their names in the result.
    module = AnsibleModule(argument_spec={**OPTIONS, "_request": {"type": "str", "no_log": True}}, supports_check_mode=True)
    request = json.loads(module.params["_request"])
    try:
        kubectl = local_kubectl(Deadline(RESTART)) if module.params["cluster_exists"] else None
        releases = [reconcile.inspect(Wanted(**one), kubectl) for one in request["releases"]]
        if module.params["stage"] != "inspect" and any(one.action != "none" for one in releases):
            work(module, request, releases, kubectl)
        elif module.params["stage"] == "inspect" and kubectl:
            for release in releases:
                reconcile.find_edits(release, kubectl)
    except (Refused, KubectlError, NoControlPlane, OSError) as error:
        module.exit_json(changed=False, problem=str(error), releases=[])
    module.exit_json(changed=any(one.done for one in releases), releases=[one.result(request["diff"]) for one in releases])


if __name__ == "__main__":
    main()
