# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the probes of a drill need in the cluster: a namespace, and an account that may use ConfigMaps there."""

from __future__ import annotations

import re
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import PASSING, Kubectl, KubectlError, as_list

ACCOUNT = "probe"
TERMINATING = "because it is being terminated"
PASSING_OR_TERMINATING = re.compile(f"{PASSING.pattern}|{TERMINATING}", PASSING.flags)


def objects(namespace: str) -> list[dict[str, Any]]:
    """The namespace, the account, and what it may do."""
    metadata = {"name": ACCOUNT, "namespace": namespace}
    group = "rbac.authorization.k8s.io"
    return [
        {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": namespace}},
        {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": metadata, "automountServiceAccountToken": False},
        {
            "apiVersion": f"{group}/v1",
            "kind": "Role",
            "metadata": metadata,
            "rules": [{"apiGroups": [""], "resources": ["configmaps"], "verbs": ["create", "get", "list", "watch", "patch", "delete"]}],
        },
        {
            "apiVersion": f"{group}/v1",
            "kind": "RoleBinding",
            "metadata": metadata,
            "roleRef": {"apiGroup": group, "kind": "Role", "name": ACCOUNT},
            "subjects": [{"kind": "ServiceAccount", "name": ACCOUNT, "namespace": namespace}],
        },
    ]


def grant(kubectl: Kubectl, namespace: str) -> None:
    """Create the objects, after waiting for the namespace of an earlier run to go."""
    try:
        kubectl("apply", "--server-side", "--force-conflicts", "-f", "-", stdin=as_list(objects(namespace)), passing=PASSING_OR_TERMINATING)
    except KubectlError as error:
        if TERMINATING not in str(error):
            raise
        raise KubectlError(f"the namespace of an earlier run is still terminating. `kubectl describe namespace {namespace}` shows why") from None


def revoke(kubectl: Kubectl, namespace: str) -> tuple[bool, str]:
    """Revoke the tokens and delete the namespace; return whether it existed, and a warning if it still does.

    Deleting a namespace takes the controller manager and every aggregated API. Deleting the account takes neither, and invalidates its tokens.
    """
    kubectl("delete", "serviceaccount", ACCOUNT, f"--namespace={namespace}", "--ignore-not-found")
    try:
        return bool(kubectl("delete", "namespace", namespace, "--ignore-not-found").strip()), ""
    except KubectlError as error:
        return True, f"The probes' credentials are revoked, but their namespace is not gone yet: {error}. See `kubectl describe namespace {namespace}`"
