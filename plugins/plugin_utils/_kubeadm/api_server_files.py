# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The documents that API servers read from files, with the flags and volumes by which they do: one row each, an input of the user's behind it.

They are written on every control plane before kubeadm runs, and hold no secret; the content of the file by which an API server encrypts is made by
encryption.py. Of the directory, not of single files, the pod has a volume: a file that is replaced would stay the old one in a container that had it mounted,
and API servers read some of them anew while they run.
"""

from __future__ import annotations

import os
from collections.abc import Callable, Mapping
from typing import Any, NamedTuple, TypedDict

import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption import encryption_at_rest
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import RELOADED_FLAGS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._encryption.encryption import is_described
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.api_server_fields import API, DIRECTORY, PATHS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.upgrade import minor

AUDIT_LOGS = "/var/log/kubernetes/audit"
# Days, files beside the one that is written, and megabytes of each: at most 1.1 GB on a control plane.
AUDIT_ROTATION = {"audit-log-maxage": "30", "audit-log-maxbackup": "10", "audit-log-maxsize": "100"}

# Who asked for what, and not the content of objects, which may be secret. A request is logged by the first rule that it matches.
AUDIT_POLICY: dict[str, Any] = {
    # A request is logged when it is answered; one that stays open, such as `kubectl exec`, when it begins too.
    "omitStages": ["RequestReceived"],
    "omitManagedFields": True,
    "rules": [
        {"level": "None", "nonResourceURLs": ["/livez*", "/readyz*", "/healthz*", "/version", "/openapi/*", "/api*"]},
        # Whoever reads a Secret is logged, the components of the cluster too: their credentials are what an attacker gets on a node.
        {"level": "Metadata", "resources": [{"group": "", "resources": ["secrets", "serviceaccounts/token"]}]},
        # What changes every few seconds and says nothing.
        {"level": "None", "resources": [{"group": "", "resources": ["events"]}, {"group": "events.k8s.io"}]},
        {"level": "None", "userGroups": ["system:nodes", "system:serviceaccounts:kube-system"], "resources": [{"group": "coordination.k8s.io"}]},
        {
            "level": "None",
            "users": ["system:apiserver", "system:kube-controller-manager", "system:kube-scheduler"],
            "resources": [{"group": "coordination.k8s.io"}],
        },
        # What components read to do their work.
        {"level": "None", "userGroups": ["system:nodes", "system:serviceaccounts:kube-system"], "verbs": ["get", "list", "watch"]},
        {
            "level": "None",
            "users": ["system:apiserver", "system:kube-controller-manager", "system:kube-scheduler"],
            "verbs": ["get", "list", "watch"],
        },
        # What was granted to whom.
        {"level": "Request", "verbs": ["create", "update", "patch", "delete"], "resources": [{"group": "rbac.authorization.k8s.io"}]},
        {"level": "Metadata"},
    ],
}


class File(TypedDict):
    """A file for every control plane, as the role control_plane_files takes it."""

    path: str
    content: str


class Row(NamedTuple):
    """One document."""

    flag: str
    """The flag that names its file."""
    version: str
    kind: str
    fields: Callable[[ClusterInputs], Mapping[str, Any]]
    """Its fields by the inputs; nothing where API servers do without it."""
    stable_since: int = 0
    """The first minor of Kubernetes that has this version of it; those before take the same fields as v1beta1."""


DOCUMENTS = (
    Row("audit-policy-file", "audit.k8s.io/v1", "Policy", lambda inputs: (inputs.audit_policy or AUDIT_POLICY) if inputs.audit_log else {}),
    Row("authentication-config", API, "AuthenticationConfiguration", lambda inputs: inputs.authentication_config, stable_since=34),
    Row("authorization-config", API, "AuthorizationConfiguration", lambda inputs: inputs.authorization_config, stable_since=32),
    Row("admission-control-config-file", API, "AdmissionConfiguration", lambda inputs: inputs.admission_config),
)


def files(inputs: ClusterInputs, kubernetes_version: str = "") -> list[File]:
    """The documents that are wanted, for an API server of this version; by default, of the inventory's."""
    wanted = minor(kubernetes_version or inputs.kubernetes_version)
    return [File(path=PATHS[row.flag], content=_text(row, row.fields(inputs), wanted)) for row in DOCUMENTS if row.fields(inputs)]


def _text(row: Row, fields: Mapping[str, Any], kubernetes_minor: int) -> str:
    version = row.version if kubernetes_minor >= row.stable_since else f"{row.version}beta1"
    return str(yaml.safe_dump({"apiVersion": version, "kind": row.kind, **fields}, sort_keys=False, width=120))


def kubeadms_fields(situation: Situation) -> dict[str, Any]:
    """The API server's part of kubeadm's ClusterConfiguration: flags and volumes."""
    inputs = situation.inputs
    flags = {row.flag: PATHS[row.flag] for row in DOCUMENTS if row.fields(inputs)}
    if is_described(situation):
        flags |= {encryption_at_rest.FILE_FLAG: encryption_at_rest.FILE, encryption_at_rest.RELOAD_FLAG: "true"}
    directories = {"api-server-files": DIRECTORY} if flags else {}
    if inputs.encryption_kms_socket:
        directories["encryption-kms"] = os.path.dirname(inputs.encryption_kms_socket)
    if inputs.audit_log:
        flags |= {"audit-log-path": f"{AUDIT_LOGS}/audit.log", **AUDIT_ROTATION}
        directories["audit-logs"] = AUDIT_LOGS
    if not flags:
        return {}
    return {
        "extraArgs": [{"name": name, "value": value} for name, value in flags.items()],
        "extraVolumes": [
            {"name": name, "hostPath": path, "mountPath": path, "readOnly": path == DIRECTORY, "pathType": "DirectoryOrCreate"}
            for name, path in directories.items()
        ],
    }


def is_reloaded(path: str, field: str) -> bool:
    """Whether API servers read a field of a file anew while they run."""
    # Of `anonymous` they keep what they began with (pkg/kubeapiserver/options/authentication.go of k8s.io/kubernetes).
    return field != "anonymous" and any(PATHS.get(flag) == path for flag in RELOADED_FLAGS)
