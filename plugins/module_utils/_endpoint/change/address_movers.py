# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The owner's programs on a host that may move a virtual IP: kube-vip, keepalived and the like."""

from __future__ import annotations

import contextlib
import ipaddress
import re
from pathlib import Path
from typing import Iterator, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_if_readable
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.proxy_daemons import KEEPALIVED, read_daemons
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import owners_files
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import MANIFESTS

# In the name of a pod or of its image.
PROGRAMS = re.compile(r"(?<![a-z])(vip|keepalived|vrrpd?|u?carp)(?![a-z])")


class Mover(TypedDict):
    """One such program."""

    manifest: str
    """Empty for a service."""
    addresses: list[str]
    """The addresses that its configuration has; with kube-vip, also a DNS name."""


def _addresses(text: str) -> Iterator[str]:
    for word in re.findall(r"[0-9a-fA-F:.]{3,}", re.sub(r"#.*", "", text)):
        with contextlib.suppress(ValueError):
            address = ipaddress.ip_address(word)
            if not (address.is_loopback or address.is_unspecified):
                yield str(address)


def _static_pods(root: Path) -> Iterator[Mover]:
    # What a killed reset has held comes back with the next run.
    held = root / owners_files.HELD
    pods = {path.name: path for base in (held, root) for path in owners_files.manifests(base)}
    for name, path in sorted(pods.items()):
        text = text_if_readable(path)
        entries = yaml_reader.scalars(text)
        names = [entry.value for entry in entries if entry.name == "image" or entry.path == ("metadata", "name")]
        if yaml_reader.is_true(yaml_reader.first(text, "hostNetwork")) and PROGRAMS.search(" ".join(names)):
            mounts = [mount for base in (root, held) for mount in owners_files.mounted(path, base)]
            files = [file for mount in mounts for file in (mount, mount / "keepalived.conf") if file.name == "keepalived.conf"]
            named = [value.value for key, value in zip(entries, entries[1:]) if (key.name, key.value, value.name) == ("name", "address", "value")]
            found = [*named, *_addresses("\n".join([text, *map(text_if_readable, files)]))]
            yield Mover(manifest=f"/{MANIFESTS}/{name}", addresses=list(dict.fromkeys(found)))


def read_movers(runner: Runner, root: Path) -> list[Mover]:
    """Return those of this host, without the collection's own keepalived."""
    services = [one for one in read_daemons(KEEPALIVED, runner, root) if not one["own"] and not one["manifest"]]
    return [*_static_pods(root), *(Mover(manifest="", addresses=one["addresses"]) for one in services)]
