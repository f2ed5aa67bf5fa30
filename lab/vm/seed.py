"""What cloud-init reads at the first boot of a guest: a volume for its data source NoCloud."""

from __future__ import annotations

import json
import tempfile
from pathlib import Path
from typing import Any

from .places import GATEWAY, KEYS, PREFIX_LENGTH, PROXY
from .processes import run


def user_data(proxied: bool) -> dict[str, Any]:
    """With `proxied`, the package manager reaches the distribution's archive through the lab's HTTP proxy."""
    keys = [(KEYS / "id_ed25519.pub").read_text().strip()]
    data: dict[str, Any] = {
        "users": [{"name": "deploy", "shell": "/bin/bash", "sudo": "ALL=(ALL) NOPASSWD: ALL", "ssh_authorized_keys": keys}],
        "ssh_keys": {"ed25519_private": (KEYS / "host_ed25519").read_text(), "ed25519_public": (KEYS / "host_ed25519.pub").read_text()},
    }
    if proxied:
        data["apt"] = {"proxy": PROXY, "https_proxy": PROXY}
        data["runcmd"] = [f"[ ! -f /etc/dnf/dnf.conf ] || echo proxy={PROXY} >> /etc/dnf/dnf.conf"]
    return data


def network_config(address: str, mac: str) -> dict[str, Any]:
    interface = {
        "match": {"macaddress": mac},
        "set-name": "eth0",
        "addresses": [f"{address}/{PREFIX_LENGTH}"],
        # Not `default`, which only netplan is sure to understand.
        "routes": [{"to": "0.0.0.0/0", "via": GATEWAY}],
        "nameservers": {"addresses": [GATEWAY]},
    }
    return {"version": 2, "ethernets": {"eth0": interface}}


def write(volume: Path, name: str, address: str, mac: str, proxied: bool) -> None:
    files = {
        "meta-data": json.dumps({"instance-id": name, "local-hostname": name}),
        "user-data": "#cloud-config\n" + json.dumps(user_data(proxied)),
        "network-config": json.dumps(network_config(address, mac)),
    }
    with tempfile.TemporaryDirectory() as directory:
        for file, text in files.items():
            Path(directory, file).write_text(text + "\n")
        # It has the guests' private host key.
        volume.touch(mode=0o600)
        run("genisoimage", "-quiet", "-output", volume, "-volid", "cidata", "-joliet", "-rock", directory)
