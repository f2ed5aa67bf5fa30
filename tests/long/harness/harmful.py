# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Settings with which an API server becomes ready and useless, and which no check of the plan knows."""

from __future__ import annotations

PKI = "/etc/kubernetes/pki"


def flags(*pairs, **more):
    return {"apiServer": {"extraArgs": [{"name": name, "value": value} for name, value in pairs], **more}}


# Each with the line that has to name it.
SETTINGS = {
    "audience": (flags(("api-audiences", "https://elsewhere.example.org")), "- a service account token from before the change asks who it is: 401"),
    "kubelet-client": (
        flags(("kubelet-client-certificate", f"{PKI}/front-proxy-client.crt"), ("kubelet-client-key", f"{PKI}/front-proxy-client.key")),
        "- admin.conf reaches the kubelet, as for logs: 401",
    ),
    "certificate": (
        flags(("tls-cert-file", f"{PKI}/etcd/server.crt"), ("tls-private-key-file", f"{PKI}/etcd/server.key")),
        "- admin.conf asks who it is: the server's certificate is not valid",
    ),
    "signing-key": (flags(("service-account-signing-key-file", f"{PKI}/front-proxy-client.key")), "- a token that it issues now asks who it is: 401"),
    "no-deployments": (flags(("runtime-config", "apps/v1=false")), "- admin.conf lists Deployments: 404"),
    "no-jobs": (flags(("runtime-config", "batch/v1=false")), "- admin.conf reads the API batch/v1: 404"),
    "no-tokens": (flags(("disable-admission-plugins", "ServiceAccount")), "- admin.conf creates a pod .*: it gets no token"),
}
# The path of its file works only in the container, so the real API server has to show it.
IN_PLACE = flags(
    ("service-account-key-file", "/keys/../keys/front-proxy-client.key"),
    extraVolumes=[{"name": "keys", "hostPath": PKI, "mountPath": "/keys", "readOnly": True}],
)
TAKEN_BACK = ("is ready, but does not answer its clients as before", "The old settings are back on this node, and it serves with them", r"^✗  cp\d")
