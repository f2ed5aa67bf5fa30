# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The security profiles: the inputs that each sets, by their names without `cluster_`. Whatever the user writes goes before them.

docs/configuration/security.md has the reasons. Checks are those of CIS 1.12 as kube-bench v0.15.6 has them (cfg/cis-1.12).
"""

from __future__ import annotations

from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.api_server_fields import CLUSTER_INFO, HEALTH
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.kubeadm_fields import merged

# Those of TLS 1.2 with forward secrecy and authenticated encryption, by the names that all components and the benchmark know. TLS 1.3 has no others.
CIPHERS = tuple(
    f"TLS_ECDHE_{key}_WITH_{cipher}" for cipher in ("AES_128_GCM_SHA256", "AES_256_GCM_SHA384", "CHACHA20_POLY1305") for key in ("ECDSA", "RSA")
)
# Where the cluster's own components run, which need more of a node than `baseline` allows: those of Calico's manifest in the first, its operator's in others.
SYSTEM_NAMESPACES = ("kube-system", "calico-system", "calico-apiserver", "tigera-operator")


def _flags(**values: str) -> dict[str, list[dict[str, str]]]:
    return {"extraArgs": [{"name": name.replace("_", "-"), "value": value} for name, value in values.items()]}


_SERVES = {"tls_min_version": "VersionTLS12", "tls_cipher_suites": ",".join(CIPHERS), "profiling": "false"}

PROFILES: dict[str, dict[str, Any]] = {
    "none": {},
    "hardened": {
        "audit_log": True,
        "kubelet_serving_certificates": True,
        "authentication_config": {"anonymous": {"enabled": True, "conditions": [{"path": path} for path in (*HEALTH, CLUSTER_INFO)]}},
        "admission_config": {
            "plugins": [
                {
                    "name": "PodSecurity",
                    "configuration": {
                        "apiVersion": "pod-security.admission.config.k8s.io/v1",
                        "kind": "PodSecurityConfiguration",
                        "defaults": {"enforce": "baseline"},
                        "exemptions": {"namespaces": list(SYSTEM_NAMESPACES)},
                    },
                }
            ]
        },
        "kubeadm_config": {
            "apiServer": _flags(**_SERVES, service_account_extend_token_expiration="false"),
            "controllerManager": _flags(**_SERVES),
            "scheduler": _flags(**_SERVES),
            "etcd": {"local": _flags(tls_min_version="TLS1.2", cipher_suites=",".join(CIPHERS))},
        },
        "kubelet_config": {
            "tlsMinVersion": "VersionTLS12",
            "tlsCipherSuites": list(CIPHERS),
            "enableProfilingHandler": False,
            "enableDebugFlagsHandler": False,
            "seccompDefault": True,
            "podPidsLimit": 4096,
        },
    },
}
# Inputs whose lists have names in them, by which the user's items go before the profile's. Of others, a field of the user's takes the place of the whole field.
_NAMED = ("kubeadm_config", "admission_config")


def _with_exemptions(plugin: dict[str, Any]) -> dict[str, Any]:
    """The user's PodSecurity replaces the profile's, except for the namespaces without which the pod network would not start again."""
    if plugin["name"] != "PodSecurity" or plugin.get("configuration", {}).get("defaults", {}).get("enforce", "privileged") == "privileged":
        return plugin
    return merged({"configuration": {"exemptions": {"namespaces": list(SYSTEM_NAMESPACES)}}}, plugin)


def over(preset: Any, given: Any, name: str) -> Any:
    """The value of an input that the profile sets to one value, and the user to another, or to None."""
    if given is None or not isinstance(preset, dict):
        return preset if given is None else given
    if name == "admission_config":
        given = {**given, "plugins": [_with_exemptions(plugin) for plugin in given.get("plugins", [])]}
    return merged(preset, given) if name in _NAMED else {**preset, **given}
