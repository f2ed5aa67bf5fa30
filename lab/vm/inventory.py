"""The inventory of the guests: what a user would write, as in inventories/onprem."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from .guests import Guest, has_kvm
from .places import KEYS, PROXY, SERVER, VIP


def inputs(source: str, bundle: Path) -> dict[str, Any]:
    if source == "upstream":
        # The guests have no other way out.
        return {"cluster_endpoint_address": VIP, "cluster_http_proxy": PROXY}
    found: dict[str, Any] = {"cluster_endpoint_name": "api.lab.test", "cluster_endpoint_address": VIP}
    if source == "bundle":
        found |= {"cluster_install_source": "bundle", "cluster_bundle_path": str(bundle)}
    else:
        found |= {
            "cluster_repository_url": SERVER + "/core:/stable:/v{minor}",
            "cluster_containerd_repository_url": f"{SERVER}/docker",
            "cluster_registry_mirrors": [{"registry": "_default", "endpoints": [{"url": SERVER}]}],
        }
    # A compiled bundle has no Calico.
    if (podnet := bundle / "manifests/podnet.yaml").exists():
        found |= {"cluster_pod_network": "manifests", "cluster_pod_network_manifests": [str(podnet)]}
    elif source != "bundle":
        found["cluster_calico_manifest"] = str(bundle / "manifests/calico.yaml")
    return found


def _write(file: Path, values: Mapping[str, Any]) -> None:
    file.write_text("---\n" + "".join(f"{name}: {json.dumps(value)}\n" for name, value in values.items()))


def write(directory: Path, guests: Iterable[Guest], source: str, bundle: Path) -> None:
    (directory / "group_vars/all").mkdir(parents=True)
    groups: dict[str, dict[str, dict[str, Any]]] = {group: {"hosts": {}} for group in ("control_planes", "workers", "proxies")}
    for guest in guests:
        groups[guest.group]["hosts"][guest.name] = {"ansible_host": guest.address}
    _write(directory / "hosts.yml", groups)
    connection = {"ansible_ssh_private_key_file": str(KEYS / "id_ed25519"), "ansible_ssh_common_args": f"-o UserKnownHostsFile={KEYS / 'known_hosts'}"}
    # It also limits the wait for sudo, for which a busy emulated guest needs more than the default of 10 seconds.
    connection["ansible_ssh_timeout"] = "60"
    # An emulated API server cannot complete the TLS handshakes of the default rates.
    measuring = {} if has_kvm() else {"measured_rate": 1, "measured_write_rate": 1}
    _write(directory / "group_vars/all/lab.yml", inputs(source, bundle) | {"ansible_user": "deploy"} | connection | measuring)
