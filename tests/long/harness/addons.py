"""Bundles with Helm and add-ons, and what the lab's builds of those need."""

import json
from pathlib import Path

from .commands import AS_ROOT, ROOT, STATE, command
from .inventory import VERSION
from .machines import CP1

# The lab's CNI plugin for Flannel is older than CNI 1.0.
FLANNEL_CNI = {"name": "cbr0", "cniVersion": "0.4.0", "plugins": [{"type": "flannel", "delegate": {"hairpinMode": True, "isDefaultGateway": True}}]}
FLANNEL = {
    "cluster_pod_network": "flannel",
    "cluster_pod_network_manifests": [],
    "cluster_pod_network_values": {"flannel": {"cniConf": json.dumps(FLANNEL_CNI)}},
}
# The chart's, without SYS_RESOURCE, which the lab's containers lack, and SYS_MODULE.
CAPABILITIES = "CHOWN KILL NET_ADMIN NET_RAW IPC_LOCK SYS_ADMIN DAC_OVERRIDE FOWNER SETGID SETUID SYSLOG".split()
CILIUM_VALUES = {
    "envoy": {"enabled": False},
    "l7Proxy": False,
    "securityContext": {"capabilities": {"ciliumAgent": CAPABILITIES, "cleanCiliumState": CAPABILITIES}},
}
CILIUM = {"cluster_pod_network": "cilium", "cluster_pod_network_manifests": [], "cluster_pod_network_values": CILIUM_VALUES}


def bundle(*addons, version=VERSION):
    return STATE / "bundles" / "+".join([version, *addons])


def make_bundle(*addons, version=VERSION):
    source, output = bundle(version=version), bundle(*addons, version=version)
    # As root, like the bundle, whose cache it uses.
    command(AS_ROOT, "env", f"HOME={Path.home()}", ROOT / ".venv/bin/python", "-m", "lab.addons.make", source, output, *addons, seconds=3600)


def helm(*words):
    return CP1.run("/usr/local/libexec/quorum-kubeadm/helm", "--kubeconfig=/etc/kubernetes/admin.conf", *words)


def history(name, namespace="kube-system"):
    return [one["status"] for one in json.loads(helm("history", name, f"--namespace={namespace}", "--output=json"))]
