# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fields of the documents that API servers read from files: who may ask them, what they admit, and what they audit.

The tables of each minor add the fields that are not written here. What is refused besides is what keeps an API server from starting
(pkg/apis/apiserver/validation/validation.go of k8s.io/apiserver), or the cluster from working. Expressions in CEL are left to the API server.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_FILES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import Fault
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.lists import repeated
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.go_types import document
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.kubeadm_fields import (
    DURATION,
    PATH,
    ListOf,
    OneOf,
    Pattern,
    Shape,
    faults,
    of_document,
    unknown_name,
)

# What the kubelet's probes, HAProxies and load balancers ask anonymously, and what a node reads that joins with a token: the address and the CA of the cluster,
# signed with the token (kubeadm#1105). Conditions match whole paths (pkg/authentication/request/anonymous/anonymous.go of k8s.io/apiserver).
HEALTH = ("/livez", "/readyz", "/healthz")
CLUSTER_INFO = "/api/v1/namespaces/kube-public/configmaps/cluster-info"

# The directory of these documents on control planes, which the pods of API servers see.
DIRECTORY = f"/{API_SERVER_FILES}"
# By the flags that name them.
PATHS = {
    "audit-policy-file": f"{DIRECTORY}/audit-policy.yaml",
    "authentication-config": f"{DIRECTORY}/authentication.yaml",
    "authorization-config": f"{DIRECTORY}/authorization.yaml",
    "admission-control-config-file": f"{DIRECTORY}/admission.yaml",
}

API = "apiserver.config.k8s.io/v1"
HTTPS = Pattern("https://[^/?#@]+[^?#]*", "write a URL that begins with https://, without user, query and fragment")


def _object(version: str, kind: str) -> dict[str, Shape]:
    """What upstream's examples begin with; it may be left out."""
    return {"apiVersion": OneOf((version,)), "kind": OneOf((kind,))}


EXTRA_KEY = Pattern("[a-z0-9.-]+/[^A-Z]+", "write a domain of yours before it, and all in lower case, such as example.org/department")
CLAIM: dict[str, Shape] = {"claim": "str", "prefix": "str", "expression": "str"}
_AUTHENTICATION_CONFIGURATION: dict[str, Shape] = {
    **_object(API, "AuthenticationConfiguration"),
    "jwt": ListOf(
        {
            "issuer": {
                "url": HTTPS,
                "discoveryURL": HTTPS,
                "certificateAuthority": Pattern("(?s).*-----BEGIN CERTIFICATE-----.*", "write the certificate itself, PEM, after certificateAuthority: |"),
                "audiences": "list[str]",
                "audienceMatchPolicy": OneOf(("", "MatchAny")),
                "egressSelectorType": OneOf(("controlplane", "cluster")),
            },
            "claimValidationRules": ListOf({"claim": "str", "requiredValue": "str", "expression": "str", "message": "str"}),
            "claimMappings": {
                "username": CLAIM,
                "groups": CLAIM,
                "uid": {"claim": "str", "expression": "str"},
                "extra": ListOf({"key": EXTRA_KEY, "valueExpression": "str"}),
            },
            "userValidationRules": ListOf({"expression": "str", "message": "str"}),
        }
    ),
    "anonymous": {"enabled": "bool", "conditions": ListOf({"path": PATH})},
}
AUTHENTICATION_CONFIGURATION = document("AuthenticationConfiguration", _AUTHENTICATION_CONFIGURATION)

_AUTHORIZATION_CONFIGURATION: dict[str, Shape] = {
    **_object(API, "AuthorizationConfiguration"),
    "authorizers": ListOf(
        {
            "type": OneOf(("Node", "RBAC", "Webhook")),
            "name": "str",
            "webhook": {
                "authorizedTTL": DURATION,
                "cacheAuthorizedRequests": "bool",
                "unauthorizedTTL": DURATION,
                "cacheUnauthorizedRequests": "bool",
                "timeout": DURATION,
                "subjectAccessReviewVersion": OneOf(("v1", "v1beta1")),
                "matchConditionSubjectAccessReviewVersion": OneOf(("v1",)),
                "failurePolicy": OneOf(("NoOpinion", "Deny")),
                "connectionInfo": {"type": OneOf(("KubeConfigFile",)), "kubeConfigFile": PATH},
                "matchConditions": ListOf({"expression": "str"}),
            },
        }
    ),
}
AUTHORIZATION_CONFIGURATION = document("AuthorizationConfiguration", _AUTHORIZATION_CONFIGURATION)
WEBHOOK_NEEDS = ("timeout", "authorizedTTL", "unauthorizedTTL", "subjectAccessReviewVersion", "failurePolicy", "connectionInfo")

_ADMISSION_CONFIGURATION: dict[str, Shape] = {
    **_object(API, "AdmissionConfiguration"),
    "plugins": ListOf({"name": "str", "path": PATH, "configuration": "dict[str, Any]"}),
}
ADMISSION_CONFIGURATION = document("AdmissionConfiguration", _ADMISSION_CONFIGURATION)
LEVEL = OneOf(("privileged", "baseline", "restricted"))
LEVEL_OF = Pattern(r"latest|v1\.[0-9]+", "write latest, or a version such as v1.37")
_POD_SECURITY_CONFIGURATION: dict[str, Shape] = {
    **_object("pod-security.admission.config.k8s.io/v1", "PodSecurityConfiguration"),
    "defaults": {f"{mode}{part}": shape for mode in ("enforce", "audit", "warn") for part, shape in (("", LEVEL), ("-version", LEVEL_OF))},
    "exemptions": {"usernames": "list[str]", "runtimeClasses": "list[str]", "namespaces": "list[str]"},
}
POD_SECURITY_CONFIGURATION = document("PodSecurityConfiguration", _POD_SECURITY_CONFIGURATION)

STAGES = ("RequestReceived", "ResponseStarted", "ResponseComplete", "Panic")
_AUDIT_POLICY: dict[str, Shape] = {
    **_object("audit.k8s.io/v1", "Policy"),
    "metadata": "dict[str, Any]",
    "rules": ListOf(
        {
            "level": OneOf(("None", "Metadata", "Request", "RequestResponse")),
            **dict.fromkeys(("users", "userGroups", "verbs", "namespaces", "nonResourceURLs", "omitStages"), "list[str]"),
            "resources": ListOf({"group": "str", "resources": "list[str]", "resourceNames": "list[str]"}),
            "omitManagedFields": "bool",
        }
    ),
    "omitStages": "list[str]",
    "omitManagedFields": "bool",
}
AUDIT_POLICY = document("Policy", _AUDIT_POLICY)


@of_document(AUTHENTICATION_CONFIGURATION, "the AuthenticationConfiguration")
def authentication_faults(fields: Mapping[str, Any]) -> Iterator[Fault]:
    """What is wrong with fields of the AuthenticationConfiguration."""
    for position, authenticator in enumerate(fields.get("jwt", [])):
        yield from _authenticator_faults(f"jwt[{position}]", authenticator)
    urls = [authenticator.get("issuer", {}).get("url") for authenticator in fields.get("jwt", [])]
    for url in filter(None, repeated(urls)):
        yield f"has the issuer {url} more than once in jwt, with which no API server starts", "write one entry, with all its audiences"
    anonymous = fields.get("anonymous")
    paths = [condition.get("path") for condition in (anonymous or {}).get("conditions", [])]
    missing = [path for path in ("/livez", "/readyz", CLUSTER_INFO) if paths and path not in paths]
    if anonymous is not None and not anonymous.get("enabled"):
        yield "has anonymous without enabled: true, so the kubelet's probes would fail and keep restarting the API server", _conditions()
    elif missing:
        yield f"has anonymous.conditions without {', '.join(missing)}, which probes of the API servers and nodes that join read", _conditions()


def _conditions() -> str:
    return f"write enabled: true, and in conditions the paths {', '.join([*HEALTH, CLUSTER_INFO])}"


def _authenticator_faults(where: str, authenticator: Mapping[str, Any]) -> Iterator[Fault]:
    issuer, mappings = authenticator.get("issuer", {}), authenticator.get("claimMappings", {})
    audiences, username = issuer.get("audiences", []), mappings.get("username", {})
    needed = {
        "issuer.url": issuer.get("url"),
        "issuer.audiences": audiences,
        "claimMappings.username": username.get("claim") or username.get("expression"),
    }
    if not all(needed.values()):
        missing = ", ".join(name for name, value in needed.items() if not value)
        yield f"has {where} without {missing}", 'write the URL and the client ID of the tokens, and such as username: {claim: sub, prefix: "oidc:"}'
    if issuer.get("url") and issuer["url"].rstrip("/") == issuer.get("discoveryURL", "").rstrip("/"):
        yield f"has {where}.issuer.discoveryURL, which is the url itself, with which no API server starts", "leave discoveryURL out"
    if len(audiences) > 1 and not issuer.get("audienceMatchPolicy"):
        yield f"has {where}.issuer.audiences with {len(audiences)} entries", "write audienceMatchPolicy: MatchAny beside them"
    for name in ("username", "groups"):
        mapping = mappings.get(name, {})
        if "expression" in mapping and {"claim", "prefix"} & set(mapping):
            wrong = f"has {where}.claimMappings.{name} with expression beside claim or prefix, with which no API server starts"
            yield wrong, "write expression alone, and the prefix into it: '\"oidc:\" + claims.sub'"
        elif mapping.get("claim") and "prefix" not in mapping:
            yield f"has {where}.claimMappings.{name} without prefix", 'write one, such as prefix: "oidc:", so that no token says that it is system:masters'


@of_document(AUTHORIZATION_CONFIGURATION, "the AuthorizationConfiguration")
def authorization_faults(fields: Mapping[str, Any]) -> Iterator[Fault]:
    """What is wrong with fields of the AuthorizationConfiguration."""
    authorizers = fields.get("authorizers", [])
    kinds = [authorizer.get("type") for authorizer in authorizers]
    for kind in ("Node", "RBAC"):
        if kinds.count(kind) != 1:
            yield f"has {kinds.count(kind) or 'no'} authorizers of the type {kind}", f"write {{type: {kind}, name: {kind.lower()}}} once: the cluster needs it"
    for position, authorizer in enumerate(authorizers):
        where, webhook = f"authorizers[{position}]", authorizer.get("webhook")
        if not authorizer.get("name") or not authorizer.get("type"):
            yield f"has {where} without name or type", "write both"
        elif (webhook is None) is (authorizer["type"] == "Webhook"):
            yield f"has {where} of the type {authorizer['type']} {'without' if webhook is None else 'with'} webhook", "write webhook for the type Webhook alone"
        elif webhook is not None:
            missing = [name for name in WEBHOOK_NEEDS if name not in webhook]
            kubeconfig = webhook.get("connectionInfo", {}).get("kubeConfigFile", "")
            if missing:
                yield f"has {where}.webhook without {', '.join(missing)}", "write them, they have no default"
            elif not kubeconfig.startswith(f"{DIRECTORY}/"):
                wrong = f"has {where}.webhook.connectionInfo, whose kubeConfigFile the API server does not see"
                yield wrong, f"write the kubeconfig by cluster_files to {DIRECTORY}, and its path here"


CLOSES_KUBE_SYSTEM = (
    "with which no kube-proxy and no pod network starts",
    "write kube-system into exemptions.namespaces, and the pod network's own namespaces where it has any",
)


def closes_kube_system(pod_security: Mapping[str, Any]) -> bool:
    exempt = pod_security.get("exemptions", {}).get("namespaces", [])
    return pod_security.get("defaults", {}).get("enforce", "privileged") != "privileged" and "kube-system" not in exempt


@of_document(ADMISSION_CONFIGURATION, "the AdmissionConfiguration")
def admission_faults(fields: Mapping[str, Any]) -> Iterator[Fault]:
    """What is wrong with fields of the AdmissionConfiguration."""
    for position, plugin in enumerate(fields.get("plugins", [])):
        if not plugin.get("name") or ("path" in plugin) is ("configuration" in plugin):
            yield f"has plugins[{position}] that is not complete", "write name, and configuration or path"
        elif plugin["name"] == "PodSecurity" and "configuration" in plugin:
            where = f"plugins[{position}].configuration"
            wrong = list(faults(plugin["configuration"], POD_SECURITY_CONFIGURATION, f"{where}.", "the PodSecurityConfiguration"))
            yield from wrong
            if not wrong and not {"apiVersion", "kind"} <= set(plugin["configuration"]):
                yield f"has {where} without apiVersion and kind", "write apiVersion: pod-security.admission.config.k8s.io/v1, kind: PodSecurityConfiguration"
            elif not wrong and closes_kube_system(plugin["configuration"]):
                yield f"has {where}, {CLOSES_KUBE_SYSTEM[0]}", CLOSES_KUBE_SYSTEM[1]
        elif "path" in plugin and not plugin["path"].startswith(f"{DIRECTORY}/"):
            yield f"has plugins[{position}].path, which the API server does not see", f"write the file by cluster_files to {DIRECTORY}, and its path here"


@of_document(AUDIT_POLICY, "the audit policy")
def audit_faults(fields: Mapping[str, Any]) -> Iterator[Fault]:
    """What is wrong with fields of an audit policy."""
    if not fields.get("rules"):
        yield "has no rules, with which no API server starts", "write such as rules: [{level: Metadata}]"
    for stage in fields.get("omitStages", []):
        yield from unknown_name("stage", stage, STAGES, "omitStages")
    for position, rule in enumerate(fields.get("rules", [])):
        for stage in rule.get("omitStages", []):
            yield from unknown_name("stage", stage, STAGES, f"rules[{position}].omitStages")
        if "level" not in rule:
            yield f"has rules[{position}] without level", "write None, Metadata, Request or RequestResponse"
        if "nonResourceURLs" in rule and ("resources" in rule or "namespaces" in rule):
            yield f"has rules[{position}] for nonResourceURLs and for resources", "write two rules"
